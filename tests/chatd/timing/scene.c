/* tests/chatd/timing/scene.c -- see scene.h. */
#include "tests/chatd/timing/scene.h"

#include <criterion/criterion.h>
#include <stdlib.h>

enum { TEXT_BYTES = 8192, REQUEST_ID = 2, LISTEN_STEP_MS = 100 };

struct cluster cluster;
struct browser response = {.cluster = &cluster};

static unsigned number;
static char group[64], kept[256];
/* Caches one token per user, so that a user's requests share one server-side session and its
 * caches. */
static json_t *tokens;

#define EXPAND(template) expand(template, (char[TEXT_BYTES]){0})
static const char *expand(const char *template, char out[TEXT_BYTES])
{
    FILE *text = fmemopen(out, TEXT_BYTES, "w");
    for (const char *at = template; *at != '\0'; at++) {
        if (*at == '$')
            fputs(*++at == 'C' ? group : kept, text);
        else if (*at == '#')
            fprintf(text, "%u", number);
        else
            fputc(*at == '\'' ? '"' : *at, text);
    }
    CHECK(fclose(text) == 0);
    return out;
}

void scene_set_up(void)
{
    scene_set_up_with(1, 2);
}

void scene_set_up_with(unsigned nodes, unsigned fronts)
{
    CHECK(setenv("PARLEY_CLUSTER", "virtual", 1) == 0);
    cluster_set_up(&cluster, nodes, fronts);
    tokens = json_object();
    scene_next();
}

void scene_tear_down(void)
{
    json_decref(tokens);
    browser_close(&response);
    cluster_tear_down(&cluster);
}

void scene_next(void)
{
    number++;
    must("ann#", "chat.new",
         "'key':'k','title':'Group #','users':['bob#','eve#'],'settings':{'join':'open'}");
    snprintf(group, sizeof(group), "%s", said(&response, "c"));
}

void scene_make_admin(const char *user)
{
    CHECK(cluster_parley(&cluster, NULL, "user role u/%s admin", EXPAND(user)) == 0);
}

void scene_keep(const char *field)
{
    CHECK(snprintf(kept, sizeof(kept), "%s", said(&response, field)) > 0);
}

void scene_move_clock(int64_t ms)
{
    cluster_skip_time((uint64_t)ms);
    json_object_clear(tokens);
}

void scene_reactivate(const char *user)
{
    char fields[64];
    snprintf(fields, sizeof(fields), "'user':'%s'", user);
    must("ann#", "user.activate", fields);
    cluster_advance(1000); /* Tokens of the same second as the deactivation are revoked too. */
    json_object_clear(tokens);
}

static const char *token_of(const char *user)
{
    if (json_object_get(tokens, user) == NULL) {
        char *token = cluster_token(&cluster, user);
        json_object_set_new(tokens, user, json_string(token));
        free(token);
    }
    return json_string_value(json_object_get(tokens, user));
}

void attempt_begin(struct ws *ws, unsigned front, struct request_template request)
{
    char header[TEXT_BYTES] = "", body[TEXT_BYTES];
    struct buf text = {0};
    if (request.user != NULL)
        snprintf(header, sizeof(header), "Authorization: Bearer %s\r\n",
                 token_of(EXPAND(request.user)));
    snprintf(body, sizeof(body), "{%s}", EXPAND(request.fields));
    put_post(&text, request.op, header, body);
    ws_connect(ws, cluster_front(&cluster, front));
    ws_write(ws, buf_bytes(&text));
    buf_free(&text);
}

int attempt_finish(struct ws *ws)
{
    struct buf text = {0};
    int status = http_answer(ws, &text);
    browser_read(&response, &text);
    return status;
}

int attempt(const char *user, const char *op, const char *fields)
{
    struct ws ws;
    attempt_begin(&ws, 1, (struct request_template){user, op, fields});
    return attempt_finish(&ws);
}

void must(const char *user, const char *op, const char *fields)
{
    int status = attempt(user, op, fields);
    cr_assert_eq(status, 200, "%s: %s", op, json_dumps(response.body, 0));
}

int occurrences(const char *text)
{
    const char *wanted = EXPAND(text);
    char *all = json_dumps(response.body, JSON_COMPACT);
    int count = 0;
    for (const char *at = all; (at = strstr(at, wanted)) != NULL; at++)
        count++;
    free(all);
    return count;
}

void scene_connect(struct talker *p, const char *user)
{
    connect_as(p, &cluster, EXPAND(user), "phone", 2);
    p->user = user;
    submit(p, "open", "'c':'$C'");
    cr_assert_eq(status_of(p), 200);
}

void submit(struct talker *p, const char *op, const char *fields)
{
    say(p, "{\"i\":%d,\"%s\":{%s}}", REQUEST_ID, op, EXPAND(fields));
}

int status_of(struct talker *p)
{
    json_decref(response.body);
    response.body = answer(p, REQUEST_ID);
    bool ok = json_object_get(response.body, "ok") != NULL;
    return ok ? 200 : (int)member(response.body, "err", "code");
}

int listen_for(struct talker *p, int ms)
{
    struct ws_frame frame;
    json_decref(response.body);
    response.body = json_array();
    for (int waited_ms = 0; waited_ms < ms; waited_ms += LISTEN_STEP_MS) {
        cluster_advance(LISTEN_STEP_MS);
        while (ws_waits(&p->ws, 0)) {
            cr_assert(ws_read(&p->ws, &frame), "the connection ended without a close frame");
            if (frame.opcode == WS_CLOSE) return frame.close_code;
            if (frame.opcode == WS_PING) ws_send_frame(&p->ws, WS_PONG, true, frame.payload);
            if (frame.opcode == WS_TEXT)
                json_array_append_new(response.body, chat_objects(frame.payload));
        }
    }
    return 0;
}
