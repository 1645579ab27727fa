/* admin/bench/load_clients.c -- see load_clients.h. */
#include "admin/bench/load_clients.h"

#include <stdlib.h>

#include "chatd/client/auth.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"

enum { TOKEN_MS = 7 * 24 * 3600 * 1000 }; /* Longer than any run. */

static int set_fronts(void *field, const char *value, const char **why)
{
    struct front_list *list = field;
    return option_addresses(value, list->at, CLI_FRONTS_MAX, &list->count, why);
}

const struct command_option FRONT_OPTIONS[] = {
    {"frontends", "HOST:PORT,...", "Connect to these front-ends; required if you pass --nodes",
     OPTION_CUSTOM(front_options, fronts, set_fronts)},
    {"tls", NULL, "Connect to the front-ends with TLS", OPTION_FLAG(front_options, https)},
    {"ca", "FILE", "With --tls, trust the certificate authorities in FILE instead of the system's",
     OPTION_TEXT(front_options, ca)},
    {"secret", "FILE", "Sign the users' tokens with the secret in FILE",
     OPTION_TEXT(front_options, secret)},
    {0},
};

/* The front-ends of `parley dev`. With named nodes they must be named too, or the load would go to
 * one cluster and be checked at another. */
static int fronts_find(struct cli *cli, struct front_list *out, bool *https)
{
    struct cli_cluster cluster;
    int rv = cli_find_nodes(cli);
    if (rv == 0 && cli->dir[0] == '\0' && cli->port == 0 && !cli->guessed)
        return cli_fail(
            EXIT_USAGE,
            "--frontends HOST:PORT,... is required: the addresses of the cluster's front-ends");
    if (rv == 0) rv = cli_cluster_find(cli, &cluster);
    if (rv != 0) return rv;
    for (uint64_t j = 1; j <= cluster.fronts_count; j++)
        out->at[out->count++] =
            (struct env_address){"127.0.0.1", (uint16_t)(cluster.port + CLI_FRONT_OFFSET + j)};
    *https = starts_with(cluster.page, "https:");
    return 0;
}

int crowd_open(struct crowd *crowd, struct cli *cli, const struct front_options *options)
{
    char why[CERT_WHY_BYTES], ca[CLI_PATH_BYTES + 16];
    bool dev_https = false;
    crowd->fronts = options->fronts;
    int rv = crowd->fronts.count > 0 ? 0 : fronts_find(cli, &crowd->fronts, &dev_https);
    if (rv == 0) rv = cli_read_secret(options->secret, cli->dir, &crowd->secret);
    snprintf(ca, sizeof(ca), "%s", options->ca);
    if (dev_https && ca[0] == '\0') snprintf(ca, sizeof(ca), "%s/https/ca.pem", cli->dir);
    if (rv == 0 && (options->https || ca[0] != '\0') &&
        tls_keys_open_web(ca, &crowd->keys, why) != 0)
        return cli_fail(EXIT_USAGE, "%s", why);
    return rv;
}

void crowd_begin(struct crowd *crowd, const struct cli_link *link, size_t text_bytes)
{
    char *text = memset(mem_alloc(text_bytes + 2), 'x', text_bytes + 2);
    text[0] = text[text_bytes + 1] = '"';
    crowd->text = (struct slice){text, text_bytes + 2};
    list_init(&crowd->connected);
    diag_init(&crowd->diag, DIAG_WARN, NULL, NULL, NULL);
    crowd->tls = tls_create(link->uv, crowd->keys, &crowd->diag);
    crowd->env = tls_env(crowd->tls, link->uv);
    crowd->expires_ms = env_wall_ms(crowd->env) + TOKEN_MS;
}

void crowd_disconnect(struct crowd *crowd)
{
    crowd->closing = true;
    for (struct list *at = crowd->connected.next; at != &crowd->connected; at = at->next)
        ws_client_close(CONTAINER_OF(at, struct crowd_user, link)->ws);
}

void crowd_close(struct crowd *crowd)
{
    tls_destroy(crowd->tls);
    tls_keys_close(crowd->keys);
    free(crowd->secret);
    free((void *)crowd->text.data);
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

struct slice crowd_name_of(const struct crowd *crowd, unsigned number, char out[CROWD_NAME_BYTES])
{
    snprintf(out, CROWD_NAME_BYTES, "b%06x-%05u", crowd->run, number);
    return slice_str(out);
}

unsigned crowd_number_of(struct slice name)
{
    unsigned number = 0;
    (void)slice_split(&name, '-');
    for (size_t i = 0; i < name.len; i++)
        number = number * 10 + (unsigned)(((const char *)name.data)[i] - '0');
    return number;
}

struct slice crowd_direct(const struct crowd_user *user, unsigned other,
                          char out[CHAT_BYTES_MAX + 1])
{
    char name[CROWD_NAME_BYTES];
    struct slice chat =
        chat_direct(slice_str(user->name), crowd_name_of(user->crowd, other, name), out);
    out[chat.len] = '\0';
    return chat;
}

void crowd_follow(struct crowd_user *user, uint64_t id, const char *chat)
{
    struct buf out = {0};
    crowd_ask(&out, id, "open");
    out_key_string(&out, "c", slice_str(chat));
    out_key_raw(&out, "from", slice_str("-1"));
    out_key_raw(&out, "what", slice_str("[\"ev\"]"));
    crowd_send(user, &out);
}

void crowd_message(struct crowd_user *user, uint64_t id, const char *chat, uint64_t n,
                   uint64_t due_us)
{
    struct buf out = {0};
    crowd_ask(&out, id, "send");
    out_key_string(&out, "c", slice_str(chat));
    out_key_uint(&out, "n", n);
    out_key_string(&out, "k", slice_str("msg"));
    out_key_bool(&out, "keep_unread", user->keep_unread);
    out_key(&out, "b");
    out_object(&out);
    out_key_raw(&out, "text", user->crowd->text);
    if (due_us != 0) out_key_uint(&out, "due", due_us);
    out_object_end(&out);
    crowd_send(user, &out);
}

static void send_with_users(struct crowd_user *user, struct buf *out, struct crowd_group group)
{
    char name[CROWD_NAME_BYTES];
    out_key(out, "users");
    out_array(out);
    for (unsigned i = 0; i < group.count; i++) {
        unsigned number = (group.first + i) % group.modulo;
        if (number != user->number) out_string(out, crowd_name_of(user->crowd, number, name));
    }
    out_array_end(out);
    crowd_send(user, out);
}

void crowd_group(struct crowd_user *user, uint64_t id, struct crowd_group group)
{
    struct buf out = {0};
    crowd_ask(&out, id, "chat.new");
    out_key_string(&out, "key", slice_str(group.key));
    out_key_string(&out, "title", slice_str(group.title));
    send_with_users(user, &out, group);
}

void crowd_add(struct crowd_user *user, uint64_t id, const char *chat, struct crowd_group group)
{
    struct buf out = {0};
    crowd_ask(&out, id, "chat.add");
    out_key_string(&out, "c", slice_str(chat));
    send_with_users(user, &out, group);
}

void crowd_report_lost(struct crowd_user *user, int err, int code)
{
    user->crowd->errors++;
    (void)cli_fail(EXIT_FAILED, "the connection of %s was closed: %s %d", user->name, err_text(err),
                   code);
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
    if (crowd->web) {
        out_key_string(&out, "ua", slice_str("bench"));
        out_key_bool(&out, "lean", true);
        out_key_raw(&out, "pos", user->pos.len > 0 ? buf_bytes(&user->pos) : slice_str("{}"));
    }
    if (user->iv.len > 0) {
        out_key_uint(&out, "epoch", (uint64_t)user->epoch);
        out_key_string(&out, "iv", buf_bytes(&user->iv));
    }
    crowd_send(user, &out);
    if (crowd->keep_alive) ws_client_keep_alive(user->ws);
    buf_free(&token);
}

static void ws_text(void *arg, struct slice text)
{
    struct crowd_user *user = arg;
    while (text.len > 0) {
        struct slice line = slice_split(&text, '\n');
        if (line.len > 0) user->crowd->told(user, line);
    }
}

static void ws_closed(void *arg, int err, int code)
{
    struct crowd_user *user = arg;
    user->ws = NULL;
    list_remove(&user->link);
    /* Their words are for nodes; diag has ours. */
    if (err == ERR_TLS_OFF || err == ERR_CERT) err = ERR_TLS;
    if (!user->crowd->closing) user->crowd->lost(user, err, code);
}

void crowd_name(struct crowd *crowd, struct crowd_user *user, unsigned number)
{
    if (crowd->run == 0) crowd->run = (unsigned)(env_random(crowd->env) & 0xffffff) | 1;
    user->crowd = crowd;
    user->number = number;
    crowd_name_of(crowd, number, user->name);
}

void crowd_connect(struct crowd_user *user, unsigned front)
{
    static const struct ws_client_handlers HANDLERS = {ws_opened, ws_text, ws_closed};
    struct crowd *crowd = user->crowd;
    if (user->ws == NULL) list_init(&user->link);
    list_append(&crowd->connected, &user->link);
    user->ws = ws_client_open(crowd->env, &crowd->fronts.at[front], &HANDLERS, user);
}

void crowd_join(struct crowd *crowd, struct crowd_user *user, unsigned number)
{
    crowd_name(crowd, user, number);
    crowd_connect(user, number % crowd->fronts.count);
}
