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
struct buf raw_response;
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
    buf_free(&raw_response);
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
    buf_free(&raw_response);
    int status = http_exchange(port, buf_bytes(request), &raw_response);
    buf_free(request);
    const uint8_t *end = memmem(raw_response.data, raw_response.len, "\r\n\r\n", 4);
    cr_assert_not_null(end);
    body = (struct slice){end + 4, raw_response.len - (size_t)(end + 4 - raw_response.data)};
    buf_u8(&raw_response, 0);
    body.data = raw_response.data + raw_response.len - 1 - body.len;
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
    const char *at = strstr((char *)raw_response.data, line);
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
    char fields[1024];
    snprintf(fields, sizeof(fields), "Upload-Length: %zu\r\nUpload-Metadata: %s\r\n", bytes,
             metadata);
    cr_assert_eq(ask(who, 1, "POST /v1/files?c=" CHAT, fields, slice_str("")), 201, "%s",
                 (char *)raw_response.data);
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
    cr_assert_eq(patch(who, 1, id, 0, buf_bytes(&bytes)), 204, "%s", (char *)raw_response.data);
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

static void run_loop(void *uv)
{
    uv_run(env_uv_loop(uv), UV_RUN_ONCE);
}

struct task *task_open(struct scheduler *scheduler)
{
    struct env_address node = {"127.0.0.1", (uint16_t)(cluster.port + 1)};
    struct client_config config = {&node, 1};
    struct env_uv *uv;
    cr_assert_eq(env_uv_create(NULL, &uv), 0);
    *scheduler = (struct scheduler){
        .env = env_uv_env(uv), .stacks_max = 2, .run_loop = run_loop, .run_loop_arg = uv};
    cr_assert_eq(client_create(scheduler->env, &config, &scheduler->client), 0);
    return task_create(scheduler);
}

static void closed(void *task)
{
    task_wake(task, 0);
}

void task_close(struct task *task)
{
    struct scheduler *scheduler = task->scheduler;
    client_destroy(task->client, closed, task);
    (void)task_wait(task);
    task_destroy(task);
    scheduler_close(scheduler);
    env_uv_destroy(scheduler->run_loop_arg);
}

void run_gc_after(int64_t later_ms, const char *id)
{
    struct scheduler scheduler;
    struct task *task = task_open(&scheduler);
    int64_t again_ms;
    int err = gc_check_file(task, env_wall_ms(task->env) + later_ms, slice_str(id), &again_ms);
    cr_expect_eq(err, 0, "%s", err_text(err));
    task_close(task);
}

struct removal {
    struct task *waiter;
    struct slice id;
};

static void remove_file(struct task *task, void *arg)
{
    const struct removal *removal = arg;
    int err = file_remove(task, removal->id, 0);
    task_wake(removal->waiter, err == ERR_REJECTED ? 0 : err);
}

bool remove_twice(const char *id)
{
    struct scheduler scheduler;
    struct task *task = task_open(&scheduler);
    struct removal removal = {task, slice_str(id)};
    task_start(task_create(&scheduler), remove_file, &removal);
    task_start(task_create(&scheduler), remove_file, &removal);
    int err = task_wait_all(task, 2);
    cr_expect_eq(err, 0, "%s", err_text(err));
    struct store_query changes = {.kind = STORE_CHANGES,
                                  .stream = db_name(task, FILE_STREAM, slice_str(id)),
                                  .from = 1,
                                  .limit_count = 1,
                                  .limit_bytes = 1};
    err = db_query(task, &changes);
    task_close(task);
    return err == ERR_RESET;
}
