/* tests/chatd/files/files_rig.c -- see files_rig.h. */
#include "tests/chatd/files/files_rig.h"

#include <criterion/criterion.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/files/gc.h"
#include "chatd/files/remove.h"
#include "log/env/env_uv.h"

struct cluster cluster;
struct buf whole_answer;
struct slice body;
static char *tokens[PEOPLE];

void files_set_up(void)
{
    static const char *const USERS[] = {"alice", "bob", "carol"};
    cluster_set_up(&cluster, 1, 2);
    for (int i = 0; i < PEOPLE; i++)
        tokens[i] = cluster_token(&cluster, USERS[i]);
}
void files_tear_down(void)
{
    for (int i = 0; i < PEOPLE; i++)
        free(tokens[i]);
    buf_free(&whole_answer);
    cluster_tear_down(&cluster);
}

void put_request(struct buf *out, int who, const char *line, const char *fields, struct slice bytes,
                 size_t length)
{
    char head[2048];
    int len = snprintf(head, sizeof(head),
                       "%s HTTP/1.1\r\nHost: x\r\nConnection: close\r\nAuthorization: Bearer "
                       "%s\r\n%sContent-Length: %zu\r\n\r\n",
                       line, tokens[who], fields, length);
    cr_assert_lt(len, (int)sizeof(head));
    buf_put(out, head, (size_t)len);
    buf_put(out, bytes.data, bytes.len);
}

int exchange(uint16_t port, struct buf *request)
{
    buf_free(&whole_answer);
    int status = http_exchange(port, buf_bytes(request), &whole_answer);
    buf_free(request);
    const uint8_t *end = memmem(whole_answer.data, whole_answer.len, "\r\n\r\n", 4);
    cr_assert_not_null(end);
    body = (struct slice){end + 4, whole_answer.len - (size_t)(end + 4 - whole_answer.data)};
    buf_u8(&whole_answer, 0);
    body.data = whole_answer.data + whole_answer.len - 1 - body.len;
    return status;
}

int ask(int who, unsigned front, const char *line, const char *fields, struct slice bytes)
{
    struct buf request = {0};
    put_request(&request, who, line, fields, bytes, bytes.len);
    return exchange(cluster_front(&cluster, front), &request);
}

const char *field(const char *name)
{
    static char value[2048];
    char line[64];
    snprintf(line, sizeof(line), "\r\n%s: ", name);
    const char *at = strstr((char *)whole_answer.data, line);
    value[0] = '\0';
    if (at != NULL) {
        at += strlen(line);
        snprintf(value, sizeof(value), "%.*s", (int)strcspn(at, "\r"), at);
    }
    return value;
}

struct buf make_bytes(size_t count)
{
    struct buf bytes = {0};
    uint64_t x = count + 1;
    while (bytes.len < count) {
        x = x * 6364136223846793005u + 1442695040888963407u;
        buf_u64(&bytes, x);
    }
    bytes.len = count;
    return bytes;
}

void announce(int who, size_t bytes, const char *metadata, char id[64])
{
    char fields[512];
    snprintf(fields, sizeof(fields), "Upload-Length: %zu\r\nUpload-Metadata: %s\r\n", bytes,
             metadata);
    cr_assert_eq(ask(who, 1, "POST /v1/files?c=" CHAT, fields, slice_str("")), 201, "%s",
                 (char *)whole_answer.data);
    snprintf(id, 64, "%s", field("location") + strlen("/v1/files/"));
}

int patch(int who, unsigned front, const char *id, size_t offset, struct slice bytes)
{
    char line[128], fields[128];
    snprintf(line, sizeof(line), "PATCH /v1/files/%s", id);
    snprintf(fields, sizeof(fields), OCTETS "Upload-Offset: %zu\r\n", offset);
    return ask(who, front, line, fields, bytes);
}

int get(int who, unsigned front, const char *id, const char *fields)
{
    char line[128];
    snprintf(line, sizeof(line), "GET /v1/files/%s?c=" CHAT, id);
    return ask(who, front, line, fields, slice_str(""));
}

void upload(int who, size_t count, const char *metadata, char id[64])
{
    struct buf bytes = make_bytes(count);
    announce(who, count, metadata, id);
    cr_assert_eq(patch(who, 1, id, 0, buf_bytes(&bytes)), 204, "%s", (char *)whole_answer.data);
    buf_free(&bytes);
}

int post(int who, const char *op, const char *format, ...)
{
    char line[64], text[2048];
    va_list args;
    va_start(args, format);
    vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    snprintf(line, sizeof(line), "POST /v1/%s", op);
    return ask(who, 1, line, "", slice_str(text));
}

struct looking {
    bool done, closed;
};

static void looked(void *arg, int err, int64_t again_ms)
{
    struct looking *looking = arg;
    cr_expect_eq(err, 0, "%s", err_text(err));
    (void)again_ms;
    looking->done = true;
}

static void closed(void *arg)
{
    ((struct looking *)arg)->closed = true;
}

static void client_open(struct env_uv **uv, struct client **client)
{
    struct env_address node = {"127.0.0.1", (uint16_t)(cluster.port + 1)};
    struct client_config config = {&node, 1};
    cr_assert_eq(env_uv_create(NULL, uv), 0);
    cr_assert_eq(client_create(env_uv_env(*uv), &config, client), 0);
}

static void client_close(struct env_uv *uv, struct client *client)
{
    struct looking looking = {.closed = false};
    client_destroy(client, closed, &looking);
    while (!looking.closed)
        uv_run(env_uv_loop(uv), UV_RUN_ONCE);
    env_uv_destroy(uv);
}

void look_in(int64_t later_ms, const char *id)
{
    struct looking looking = {.done = false};
    struct env_uv *uv;
    struct client *client;
    client_open(&uv, &client);
    file_look(client, env_wall_ms(env_uv_env(uv)) + later_ms, slice_str(id), looked, &looking);
    while (!looking.done)
        uv_run(env_uv_loop(uv), UV_RUN_ONCE);
    client_close(uv, client);
}

static unsigned answers_count;

static void removed(void *arg, int err)
{
    (void)arg;
    cr_expect(err == 0 || err == ERR_REJECTED, "%s", err_text(err));
    answers_count++;
}

static int changes_err;

static void changes_read(struct client_query *query, int err)
{
    changes_err = err;
    buf_free(&query->query.rows);
    answers_count++;
}

bool remove_twice(const char *id)
{
    char stream[FILE_STREAM_BYTES];
    struct client_query changes = {.query = {.kind = STORE_CHANGES,
                                             .stream = file_stream(stream, slice_str(id)),
                                             .from = 1,
                                             .limit_count = 1,
                                             .limit_bytes = 1},
                                   .done = changes_read};
    struct env_uv *uv;
    struct client *client;
    client_open(&uv, &client);
    answers_count = 0;
    file_remove(client, slice_str(id), 0, removed, NULL);
    file_remove(client, slice_str(id), 0, removed, NULL);
    while (answers_count < 2)
        uv_run(env_uv_loop(uv), UV_RUN_ONCE);
    client_query(client, &changes);
    while (answers_count < 3)
        uv_run(env_uv_loop(uv), UV_RUN_ONCE);
    client_close(uv, client);
    return changes_err == ERR_RESET;
}
