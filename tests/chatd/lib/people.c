/* tests/chatd/lib/people.c -- see people.h. */
#include "tests/chatd/lib/people.h"

#include <criterion/criterion.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/operations.h"
#include "chatd/task/task.h"
#include "log/env/env_uv.h"
#include "raft/client/client.h"

void restart_front(const struct cluster *cluster, unsigned j, const char *options)
{
    cluster_kill(cluster, "chatd", j, SIGKILL);
    start_front(cluster, j, options);
}

void start_front(const struct cluster *cluster, unsigned j, const char *options)
{
    struct ws ws;
    cluster_restart_chatd_with(cluster, j, options);
    for (int tries = 0; !ws_try(&ws, cluster_front(cluster, j)); tries++) {
        cr_assert_lt(tries, 3000);
        poll(NULL, 0, 10);
    }
    ws_close(&ws);
}

char *namespace_token(const struct cluster *cluster, const char *args)
{
    char *out = NULL;
    cr_assert_eq(cluster_parley(cluster, &out, "namespace %s --json", args), 0, "%s", out);
    json_t *result = json_loads(out, 0, NULL);
    cr_assert_not_null(result, "%s", out);
    char *token = mem_string(slice_str(json_string_value(json_object_get(result, "token"))));
    json_decref(result);
    free(out);
    return token;
}

void connect_with(struct talker *p, const struct cluster *cluster, const char *token,
                  unsigned front)
{
    p->user = "a token's owner";
    ws_open(&p->ws, cluster_front(cluster, front));
    say(p, "{\"i\":1,\"hello\":{\"v\":[1,1],\"dev\":\"d\",\"tok\":\"%s\"}}", token);
    json_t *reply = answer(p, 1);
    cr_assert_not_null(json_object_get(reply, "ok"));
    expect_fields(json_object_get(reply, "ok"), op_row_find("hello")->answers, "hello");
    json_decref(reply);
}

/* A client of the log store, for one request. */
struct behind {
    struct env_uv *uv;
    struct client *client;
    struct client_txn txn;
    struct client_query query;
    bool done;
};

static void behind_open(struct behind *behind, const struct cluster *cluster)
{
    struct env_address node = {"127.0.0.1", (uint16_t)(cluster->port + 1)};
    struct client_config config = {&node, 1};
    cr_assert_eq(env_uv_create(NULL, &behind->uv), 0);
    cr_assert_eq(client_create(env_uv_env(behind->uv), &config, &behind->client), 0);
}

static void behind_closed(void *arg)
{
    ((struct behind *)arg)->client = NULL;
}

/* When the request is done. */
static void behind_close(struct behind *behind)
{
    while (!behind->done)
        uv_run(env_uv_loop(behind->uv), UV_RUN_ONCE);
    client_destroy(behind->client, behind_closed, behind);
    while (behind->client != NULL)
        uv_run(env_uv_loop(behind->uv), UV_RUN_ONCE);
    env_uv_destroy(behind->uv);
}

static void put_done(struct client_txn *request, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    (void)after_ms;
    cr_assert(err == 0 && outcome->status == 0);
    CONTAINER_OF(request, struct behind, txn)->done = true;
}

void put_txn(const struct cluster *cluster, struct txn txn)
{
    struct behind behind = {.txn = {.txn = &txn, .done = put_done}};
    behind_open(&behind, cluster);
    client_txn(behind.client, &behind.txn);
    behind_close(&behind);
}

void put_attribute(const struct cluster *cluster, const char *stream, struct txn_set set)
{
    put_txn(cluster, (struct txn){.stream = slice_str(stream), .sets = &set, .sets_count = 1});
}

void put_identity(const struct cluster *cluster, const char *user)
{
    struct buf value = {0};
    buf_slice(&value, slice_str(user));
    for (int i = 0; i < 3; i++)
        buf_slice(&value, slice_str("{}"));
    buf_varint(&value, 1);
    const struct txn_set sets[] = {
        {.key = slice_str(KEYS_IDENTITY), .value = buf_bytes(&value)},
        {.key = slice_str(KEYS_SECRET "00"), .value = slice_str("\10recovery\1s")},
        {.key = slice_str(KEYS_VERSION), .value = {(char[8]){0}, 8}}};
    put_txn(cluster, (struct txn){.stream = KEY(KEYS_STREAM, slice_str(user)),
                                  .sets = sets,
                                  .sets_count = ARRAY_COUNT(sets)});
    buf_free(&value);
}

void put_imported(const struct cluster *cluster, const char *chat, const char *user,
                  const char *text, int64_t at_ms)
{
    put_imported_with(cluster, chat, user, text, at_ms, "");
}

void put_imported_with(const struct cluster *cluster, const char *chat, const char *user,
                       const char *text, int64_t at_ms, const char *fields)
{
    char producer[PRODUCER_BYTES_MAX], payload[256];
    snprintf(producer, sizeof(producer), "%s/import-%lld", user, (long long)at_ms);
    snprintf(payload, sizeof(payload), "{\"text\":\"%s\"},\"at\":%lld%s", text, (long long)at_ms,
             fields);
    const struct txn_record record = {
        .kind = EVENT_MSG, .flags = RECORD_COUNTED, .payload = slice_str(payload)};
    put_txn(cluster, (struct txn){.stream = slice_str(chat),
                                  .producer = slice_str(producer),
                                  .n = 1,
                                  .records = &record,
                                  .records_count = 1});
}

static void read_done(struct client_query *request, int err)
{
    cr_assert_eq(err, 0, "%s", err_text(err));
    CONTAINER_OF(request, struct behind, query)->done = true;
}

struct buf read_rows(const struct cluster *cluster, struct store_query query)
{
    struct behind behind = {.query = {.query = query, .done = read_done}};
    behind_open(&behind, cluster);
    client_query(behind.client, &behind.query);
    behind_close(&behind);
    return behind.query.query.rows;
}

static void run_behind(void *behind)
{
    uv_run(env_uv_loop(((struct behind *)behind)->uv), UV_RUN_ONCE);
}

void with_task(const struct cluster *cluster, void (*run)(struct task *task))
{
    struct behind behind = {.done = true};
    behind_open(&behind, cluster);
    while (client_partitions(behind.client) == 0)
        run_behind(&behind);
    struct scheduler scheduler = {env_uv_env(behind.uv), behind.client, .run_loop = run_behind,
                                  .run_loop_arg = &behind};
    struct task *task = task_create(&scheduler);
    run(task);
    task_destroy(task);
    scheduler_close(&scheduler);
    behind_close(&behind);
}

void require_real_time(struct cluster *cluster)
{
    if (!cluster_is_virtual()) return;
    /* Criterion does not tear down a skipped case, and LeakSanitizer would report waiting tasks. */
    cluster_tear_down(cluster);
    cr_skip_test("it runs a shell script, so only stage process has it");
}

static const struct field *heard[1024]; /* Each test runs in its own process. */

bool field_heard(const struct field *field)
{
    size_t i = 0;
    while (i < ARRAY_COUNT(heard) && heard[i] != NULL && heard[i] != field)
        i++;
    cr_assert_lt(i, ARRAY_COUNT(heard));
    return heard[i] == field;
}

static void field_hear(const struct field *field)
{
    size_t i = 0;
    if (field_heard(field)) return;
    while (heard[i] != NULL)
        i++;
    heard[i] = field;
}

static const struct field *object_fields(struct slice name)
{
    size_t count;
    const struct op_object *objects = op_objects(&count);
    for (size_t i = 0; i < count; i++)
        if (slice_equal(name, slice_str(objects[i].name))) return objects[i].fields;
    cr_assert(false, "%.*s is no type", (int)name.len, (const char *)name.data);
    return NULL;
}

static bool among(struct slice type, const char *const names[], size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (slice_equal(type, slice_str(names[i]))) return true;
    return false;
}

static void expect_type(json_t *value, struct slice type, const char *where)
{
    static const char *const INTS[] = {"int", "seq", "time"};
    static const char *const STRINGS[] = {"string", "chat", "user", "device"};
    const char *text = type.data, *key;
    json_t *item;
    size_t i;
    bool fits = true;
    if (text[0] == '{') { /* {chat: seq} */
        fits = json_is_object(value);
        size_t skip = strlen("{chat: ");
        json_object_foreach(value, key, item)
            expect_type(item, (struct slice){text + skip, type.len - skip - 1}, where);
    } else if (text[type.len - 1] == ']') {
        fits = json_is_array(value);
        json_array_foreach(value, i, item)
            expect_type(item, (struct slice){text, type.len - 2}, where);
    } else if (among(type, INTS, ARRAY_COUNT(INTS))) {
        fits = json_is_integer(value);
    } else if (among(type, STRINGS, ARRAY_COUNT(STRINGS))) {
        fits = json_is_string(value);
    } else if (slice_equal(type, slice_str("bool"))) {
        fits = json_is_boolean(value);
    } else if (slice_equal(type, slice_str("array"))) {
        fits = json_is_array(value);
    } else if (slice_equal(type, slice_str("object"))) {
        fits = json_is_object(value);
    } else {
        expect_fields(value, object_fields(type), where);
    }
    cr_expect(fits, "%s is no %.*s", where, (int)type.len, text);
}

void expect_fields(json_t *object, const struct field fields[], const char *where)
{
    size_t count = 0;
    char *text = json_dumps(object, 0), place[128];
    for (const struct field *field = fields; field->name != NULL; field++) {
        json_t *value = json_object_get(object, field->name);
        snprintf(place, sizeof(place), "%s.%s", where, field->name);
        if (value == NULL) {
            cr_expect_eq(field->presence, ARG_OPTIONAL, "%s is missing: %s", place, text);
            continue;
        }
        count++;
        field_hear(field);
        expect_type(value, slice_str(field->type), place);
    }
    cr_expect_eq(json_object_size(object), count, "%s has more than chatd/operations.c tells: %s",
                 where, text);
    free(text);
}

static void expect_described(json_t *tree)
{
    json_t *err = json_object_get(tree, "err");
    if (err != NULL)
        expect_fields(err, object_fields(slice_str("error")), "err");
    else if (json_object_get(tree, "i") == NULL)
        expect_fields(tree, object_fields(slice_str("push")), "push");
}

json_t *hear(struct talker *p, const char *key)
{
    for (int i = 0; i < 200; i++) {
        struct slice text = ws_text(&p->ws);
        cr_assert_not_null(text.data, "%s hears nothing of %s", p->user, key);
        json_t *tree = json_loadb(text.data, text.len, 0, NULL);
        cr_assert_not_null(tree, "%.*s", (int)text.len, (const char *)text.data);
        expect_described(tree);
        if (json_object_get(tree, key) != NULL) return tree;
        json_decref(tree);
    }
    cr_assert(false, "%s never hears %s", p->user, key);
    return NULL;
}

json_t *answer(struct talker *p, int i)
{
    for (;;) {
        json_t *tree = hear(p, "i");
        if (json_integer_value(json_object_get(tree, "i")) == i) return tree;
        json_decref(tree);
    }
}

void expect_ok(struct talker *p, int i)
{
    json_t *tree = answer(p, i);
    char *text = json_dumps(tree, 0);
    cr_assert_not_null(json_object_get(tree, "ok"), "%s: %s", p->user, text);
    free(text);
    json_decref(tree);
}

void expect_err(struct talker *p, int i, int code, const char *name)
{
    json_t *tree = answer(p, i), *err = json_object_get(tree, "err");
    char *text = json_dumps(tree, 0);
    cr_expect_eq(json_integer_value(json_object_get(err, "code")), code, "%s", text);
    cr_expect_str_eq(json_string_value(json_object_get(err, "t")), name, "%s", text);
    free(text);
    json_decref(tree);
}

json_int_t member(json_t *tree, const char *outer, const char *inner)
{
    return json_integer_value(json_object_get(json_object_get(tree, outer), inner));
}

void connect_as(struct talker *p, const struct cluster *cluster, const char *user,
                const char *device, unsigned front)
{
    char *token = cluster_token(cluster, user);
    p->user = user;
    ws_open(&p->ws, cluster_front(cluster, front));
    chat_hello(&p->ws, 1, token, device, "");
    free(token);
    expect_ok(p, 1);
}
