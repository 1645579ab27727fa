/* admin/bench/load_clients.c -- see load_clients.h. */
#include "admin/bench/load_clients.h"

#include <stdio.h>
#include <stdlib.h>

#include "chatd/client/auth.h"
#include "chatd/proto/out.h"

enum { TOKEN_MS = 7 * 24 * 3600 * 1000 }; /* Longer than any run. */

int crowd_open(struct crowd *crowd, struct cli *cli)
{
    char why[CERT_WHY_BYTES];
    crowd->cli = cli;
    int rv = cli_find_fronts(cli);
    if (rv == 0) rv = cli_read_secret(cli->secret, cli->dir, &crowd->secret);
    if (rv == 0 && (cli->https || cli->ca[0] != '\0') &&
        tls_keys_open_web(cli->ca, &crowd->keys, why) != 0)
        rv = cli_fail(EXIT_USAGE, "%s", why);
    return rv == 0 ? cli_acts(cli) : rv;
}

void crowd_begin(struct crowd *crowd, const struct cli_link *link)
{
    diag_init(&crowd->diag, DIAG_WARN, NULL, NULL, NULL);
    crowd->tls = tls_create(link->uv, crowd->keys, &crowd->diag);
    crowd->env = tls_env(crowd->tls, link->uv);
    crowd->expires_ms = env_wall_ms(crowd->env) + TOKEN_MS;
}

void crowd_close(struct crowd *crowd)
{
    tls_destroy(crowd->tls);
    tls_keys_close(crowd->keys);
    free(crowd->secret);
}

bool crowd_line_is(struct slice line, const char *key)
{
    const char *text = line.data;
    size_t bytes = strlen(key);
    return line.len > 2 + bytes && memcmp(text + 2, key, bytes) == 0 && text[2 + bytes] == '"';
}

const struct value *crowd_read(struct crowd *crowd, struct slice line, struct values *values)
{
    *values = (struct values){0};
    const struct value *value = values_read(line, JSON_DEPTH_MAX, values);
    if (value == NULL) crowd->errors++;
    return value;
}

void crowd_ask(struct buf *out, uint64_t id, const char *op)
{
    out_object(out);
    out_key_uint(out, "i", id);
    out_key(out, op);
    out_object(out);
}

void crowd_send(struct crowd_user *user, struct buf *out)
{
    out_object_end(out);
    out_object_end(out);
    if (user->ws != NULL) ws_client_send(user->ws, buf_bytes(out));
    buf_free(out);
}

static void ws_opened(void *arg)
{
    struct crowd_user *user = arg;
    struct crowd *crowd = user->crowd;
    struct buf out = {0}, token = {0};
    struct auth_grant grant = {.user = slice_str(user->name), .exp_ms = crowd->expires_ms};
    if (auth_sign(&grant, slice_str(crowd->secret), &token) != 0) crowd->errors++;
    crowd_ask(&out, CROWD_HELLO, "hello");
    out_key_raw(&out, "v", slice_str("[1,1]"));
    out_key_string(&out, "tok", buf_bytes(&token));
    out_key_string(&out, "dev", slice_str("bench"));
    if (user->pos[0] != '\0') out_key_raw(&out, "pos", slice_str(user->pos));
    if (user->iv.len > 0) out_key_string(&out, "iv", buf_bytes(&user->iv));
    crowd_send(user, &out);
    buf_free(&token);
}

static void ws_text(void *arg, struct slice text)
{
    struct crowd_user *user = arg;
    const char *at = text.data, *end = at + text.len;
    while (at < end) {
        const char *stop = memchr(at, '\n', (size_t)(end - at));
        if (stop == NULL) stop = end;
        if (stop > at) user->crowd->told(user, (struct slice){at, (size_t)(stop - at)});
        at = stop + 1;
    }
}

static void ws_closed(void *arg, int err, int code)
{
    struct crowd_user *user = arg;
    user->ws = NULL;
    /* Their words are for nodes; diag has ours. */
    if (err == ERR_TLS_OFF || err == ERR_CERT) err = ERR_TLS;
    if (!user->crowd->closing) user->crowd->lost(user, err, code);
}

void crowd_name(struct crowd *crowd, struct crowd_user *user, unsigned number)
{
    if (crowd->run == 0) crowd->run = (unsigned)(env_random(crowd->env) & 0xffffff) | 1;
    user->crowd = crowd;
    snprintf(user->name, sizeof(user->name), "b%06x-%05u", crowd->run, number);
}

void crowd_connect(struct crowd_user *user, unsigned front)
{
    static const struct ws_client_handlers HANDLERS = {ws_opened, ws_text, ws_closed};
    const struct crowd *crowd = user->crowd;
    user->ws = ws_client_open(crowd->env, &crowd->cli->fronts[front], &HANDLERS, user);
}

void crowd_join(struct crowd *crowd, struct crowd_user *user, unsigned number)
{
    crowd_name(crowd, user, number);
    crowd_connect(user, number % crowd->cli->fronts_count);
}
