/* jepsen/load/stream_feeds.c -- see stream_feeds.h.
 *
 * Every client sometimes continues from the middle of a page, and sometimes drops its connection
 * before the response.
 *
 * A reader of a prefix is recorded as a subscriber of each stream. A page that claims to reach the
 * end is also recorded as a read of each stream's length, which must be linearizable.
 *
 * An instance of a consumer sometimes stalls with a page in hand until the other instance has taken
 * over, and then tries to commit. check_shared.c has the rules. */
#include "jepsen/load/stream_feeds.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/load/device.h"
#include "log/base/bytes.h"

enum {
    EVERY_MS = 300,
    PAGE_RECORDS = 40,
    FINAL_PAGE_RECORDS = 1000,
    WAIT_MS = 500,
    /* On average, each of these happens once in this many opportunities. */
    PARTIAL = 4,
    LOST = 30,
    RENEW = 4,
    LEAVE = 5,
    STALL = 40,
};

/* The first target must be a reader of all streams. */
static const struct target {
    const char *name, *field, *value;
    unsigned instances_count; /* 0: one reader that keeps its own position. */
} TARGETS[] = {
    {"feed-all", "prefix", "", 0},
    {"feed-one", "prefix", STREAMS_PREFIX "1", 0},
    {"shared-all", "prefix", STREAMS_PREFIX, 2},
    {"shared-one", "stream", STREAMS_PREFIX "0", 2},
};
enum { CLIENTS_MAX = 2 * ARRAY_COUNT(TARGETS) };

/* The clients of one target. */
struct group {
    const struct target *target;
    name_t name;
    uint64_t handled[STREAMS]; /* The last record that any of them has processed. */
    struct feed_client *stalled;
    bool has_stalled;
    bool at_end; /* A reader has reached the end after the last append. */
};

struct feed_client {
    struct stream_feeds *all;
    struct group *group;
    struct device *device;
    struct splitmix chance;
    struct env_timer timer;
    struct ask ask;
    bool asking, retrying, final;
    enum { CONSUME, RENEW_ONLY, RENEW_AND_LEAVE } request;
    json_t *page; /* The latest page, or NULL. */
    uint64_t page_id, asked_id;
    size_t handled_count;       /* How many of its records have been processed. */
    struct op ops[2 * STREAMS]; /* The history's view of the pending request. */
    unsigned ops_count;
};

struct stream_feeds {
    struct load *load;
    name_t logs[STREAMS];
    uint64_t pages_count;
    bool stopped, appends_done;
    bool violated; /* The run has failed, so consumers may never catch up. */
    struct group groups[ARRAY_COUNT(TARGETS)];
    struct feed_client clients[CLIENTS_MAX];
    unsigned clients_count;
};

static bool one_in(struct feed_client *c, uint64_t count)
{
    return !c->all->stopped && splitmix_below(&c->chance, count) == 0;
}

static bool covers(const struct feed_client *c, unsigned stream)
{
    return starts_with(history_text(c->all->load->history, c->all->logs[stream]),
                       c->group->target->value);
}

/* ---- pages ---- */

static uint64_t number_of(json_t *object, const char *key)
{
    return (uint64_t)json_integer_value(json_object_get(object, key));
}

static const char *text_of(json_t *object, const char *key)
{
    const char *text = json_string_value(json_object_get(object, key));
    return text != NULL ? text : "";
}

static size_t records_count(const struct feed_client *c)
{
    return json_array_size(json_object_get(c->page, "records"));
}

static json_t *record_at(const struct feed_client *c, size_t i)
{
    return json_array_get(json_object_get(c->page, "records"), i);
}

static unsigned stream_of(const struct feed_client *c, json_t *record)
{
    const char *name = text_of(record, "stream");
    name_t log = history_word(c->all->load->history, name);
    for (unsigned s = 0; s < STREAMS; s++)
        if (c->all->logs[s] == log && covers(c, s)) return s;
    load_trouble(c->all->load, "%s got a record of \"%s\"", c->group->target->name, name);
    return 0;
}

static void page_set(struct feed_client *c, json_t *page)
{
    json_decref(c->page);
    c->page = json_incref(page);
    c->page_id = c->asked_id;
    c->handled_count = 0;
}

/* Return the range of one stream's records among the first `count` of the page. */
static struct op_shared page_range(const struct feed_client *c, name_t log, size_t count)
{
    struct op_shared range = {.consumer = c->group->name, .page = c->page_id};
    for (size_t i = 0; i < count; i++) {
        uint64_t seq = number_of(record_at(c, i), "seq");
        if (c->all->logs[stream_of(c, record_at(c, i))] != log) continue;
        if (range.first == 0)
            range.first = seq;
        else if (seq != range.last + 1)
            load_trouble(c->all->load, "%s got record %" PRIu64 " after %" PRIu64 " in one page",
                         c->group->target->name, seq, range.last);
        range.last = seq;
    }
    return range;
}

/* Process the rest of the page, or at least one more record. */
static void page_process(struct feed_client *c)
{
    struct load *load = c->all->load;
    size_t count = records_count(c) - c->handled_count;
    if (count > 0 && one_in(c, PARTIAL)) count = 1 + splitmix_below(&c->chance, count);
    for (; count > 0; count--) {
        json_t *record = record_at(c, c->handled_count++);
        json_t *body = json_loads(text_of(record, "data"), 0, NULL);
        unsigned s = stream_of(c, record);
        struct push push = {.time_ns = load_now_ns(load),
                            .subscriber = c->group->name,
                            .connection = 1,
                            .log = c->all->logs[s],
                            .seq = number_of(record, "seq"),
                            .entry = load_entry(body)};
        push.entry.time_ms = number_of(record, "ts");
        history_push(load->history, &push);
        json_decref(body);
        c->all->violated |= push.seq > c->group->handled[s] + 1;
        if (push.seq > c->group->handled[s]) c->group->handled[s] = push.seq;
    }
}

/* ---- requests ---- */

static struct op *op_add(struct feed_client *c, enum op_f f, unsigned stream)
{
    CHECK(c->ops_count < ARRAY_COUNT(c->ops));
    c->ops[c->ops_count] =
        load_op(c->all->load, f, c->all->logs[stream], 0, device_front(c->device));
    return &c->ops[c->ops_count++];
}

static void ops_end(struct feed_client *c, enum op_outcome outcome, enum op_why why)
{
    for (unsigned i = 0; i < c->ops_count; i++)
        load_op_done(c->all->load, &c->ops[i], outcome, why);
    c->asking = false;
}

/* A request may have committed its position before its read failed, so the outcome is unknown. */
static void request_failed(struct feed_client *c, json_t *err)
{
    enum op_why why = WHY_LEADER;
    if (err != NULL) (void)load_refusal(c->all->load, err, &why);
    ops_end(c, OP_INFO, why);
}

static void put_page_size(const struct feed_client *c, int wait_ms, struct buf *fields)
{
    buf_printf(fields, ",\"limit\":%d,\"wait_ms\":%d",
               c->all->stopped ? FINAL_PAGE_RECORDS : PAGE_RECORDS, wait_ms);
}

/* Send a request with the target, the position and `fields`, which is freed. */
static void request_send(struct feed_client *c, const char *op, struct buf *fields)
{
    if (c->handled_count < records_count(c)) {
        json_t *record = record_at(c, c->handled_count - 1);
        buf_printf(fields, ",\"position\":\"%s~%" PRIu64 "~%s~\"", text_of(c->page, "partial"),
                   number_of(record, "seq"), text_of(record, "stream"));
    } else if (c->page != NULL) {
        buf_printf(fields, ",\"position\":\"%s\"", text_of(c->page, "position"));
    }
    c->asking = device_ask(c->device, &c->ask, op, "\"%s\":\"%s\"%.*s", c->group->target->field,
                           c->group->target->value, (int)fields->len, (const char *)fields->data);
    buf_free(fields);
    for (unsigned i = 0; i < c->ops_count && c->asking; i++)
        history_invoke(c->all->load->history, &c->ops[i]);
    if (one_in(c, LOST)) device_lose(c->device);
}

/* ---- readers of a prefix ---- */

static void reader_subscribe(struct feed_client *c)
{
    struct load *load = c->all->load;
    for (unsigned s = 0; s < STREAMS; s++) {
        if (!covers(c, s)) continue;
        struct op op = load_op(load, OP_FOLLOW, c->all->logs[s], 0, 0);
        op.follow =
            (struct op_follow){.subscriber = c->group->name, .connection = 1, .head = UNSAID};
        history_invoke(load->history, &op);
        load_op_done(load, &op, OP_OK, WHY_NONE);
    }
}

static void reader_turn(struct feed_client *c)
{
    struct buf fields = {0};
    bool waits = one_in(c, 2);
    if (c->group->at_end) return;
    c->final = c->all->appends_done;
    for (unsigned s = 0; s < STREAMS && !waits; s++)
        if (covers(c, s)) op_add(c, OP_HIST, s)->hist = (struct op_hist){.head = UNSAID};
    put_page_size(c, waits ? WAIT_MS : 0, &fields);
    request_send(c, "stream.feed", &fields);
}

static void reader_answered(struct ask *ask, json_t *ok, json_t *err)
{
    struct feed_client *c = CONTAINER_OF(ask, struct feed_client, ask);
    if (ok == NULL) {
        request_failed(c, err);
        return;
    }
    page_set(c, ok);
    page_process(c);
    if (c->handled_count < records_count(c) || json_is_true(json_object_get(ok, "more"))) {
        ops_end(c, OP_FAIL, WHY_OTHER); /* It has not learned the lengths. */
        return;
    }
    for (unsigned s = 0, i = 0; s < STREAMS && i < c->ops_count; s++)
        if (covers(c, s)) c->ops[i++].hist.head = c->group->handled[s];
    c->group->at_end = c->final;
    ops_end(c, OP_OK, WHY_NONE);
}

/* ---- instances of a consumer ---- */

static bool is_taken_over(const struct feed_client *c)
{
    json_t *first = record_at(c, 0);
    return c->group->handled[stream_of(c, first)] >= number_of(first, "seq");
}

static void instance_turn(struct feed_client *c)
{
    struct buf fields = {0};
    if (c->group->stalled == c) {
        if (!is_taken_over(c)) return;
        c->group->stalled = NULL;
    }
    if (!c->retrying) {
        page_process(c);
        c->request = CONSUME;
        if (c->page != NULL && one_in(c, RENEW))
            c->request = one_in(c, LEAVE) ? RENEW_AND_LEAVE : RENEW_ONLY;
    }
    c->asked_id = ++c->all->pages_count;
    for (unsigned s = 0; s < STREAMS; s++) {
        struct op_shared range = page_range(c, c->all->logs[s], c->handled_count);
        if (range.last != 0) op_add(c, OP_COMMIT, s)->shared = range;
        if (c->request == CONSUME && covers(c, s))
            op_add(c, OP_CONSUME, s)->shared =
                (struct op_shared){.consumer = c->group->name, .page = c->asked_id};
    }
    buf_printf(&fields, ",\"consumer\":\"%s\",\"instance\":\"i%td\"", c->group->target->name,
               c - c->all->clients);
    if (c->page != NULL) buf_printf(&fields, ",\"lease\":%" PRIu64, number_of(c->page, "lease"));
    if (c->request == CONSUME) put_page_size(c, WAIT_MS, &fields);
    if (c->request == RENEW_AND_LEAVE) buf_str(&fields, ",\"leave\":true");
    request_send(c, c->request == CONSUME ? "stream.consume" : "stream.renew", &fields);
}

/* Each consumer stalls at its first records, so that even a short run tests the fence. */
static void instance_take_page(struct feed_client *c, json_t *page)
{
    struct group *group = c->group;
    page_set(c, page);
    for (struct op *op = c->ops; op < c->ops + c->ops_count; op++)
        if (op->f == OP_CONSUME) op->shared = page_range(c, op->log, records_count(c));
    if (records_count(c) == 0 || group->stalled != NULL) return;
    if (!group->has_stalled || one_in(c, STALL)) group->stalled = c;
    group->has_stalled = true;
}

static void instance_answered(struct ask *ask, json_t *ok, json_t *err)
{
    struct feed_client *c = CONTAINER_OF(ask, struct feed_client, ask);
    c->retrying = ok == NULL && strcmp(text_of(err, "t"), "LEASE") != 0;
    if (c->retrying) {
        request_failed(c, err);
    } else if (ok == NULL) {
        page_set(c, NULL);
        ops_end(c, OP_FAIL, WHY_MISMATCH);
    } else {
        if (c->request == CONSUME) instance_take_page(c, ok);
        if (c->request == RENEW_AND_LEAVE) page_set(c, NULL);
        ops_end(c, OP_OK, WHY_NONE);
    }
}

/* ---- all clients ---- */

static void client_turn(struct env_timer *timer)
{
    struct feed_client *c = CONTAINER_OF(timer, struct feed_client, timer);
    env_timer_start(c->all->load->env, timer, EVERY_MS / 2 + splitmix_below(&c->chance, EVERY_MS));
    if (c->asking || !device_ready(c->device)) return;
    c->ops_count = 0;
    (c->group->target->instances_count == 0 ? reader_turn : instance_turn)(c);
}

static struct feed_client *client_add(struct stream_feeds *all, struct group *group)
{
    static const struct device_handlers HANDLERS = {.ready = NULL};
    struct load *load = all->load;
    char user[LOAD_NAME_BYTES];
    CHECK(all->clients_count < CLIENTS_MAX);
    struct feed_client *c = &all->clients[all->clients_count++];
    snprintf(user, sizeof(user), "%s-feed%u", load->tag, all->clients_count);
    *c = (struct feed_client){
        .all = all, .group = group, .chance = load_chance(load, "feed", all->clients_count)};
    c->ask.done = group->target->instances_count == 0 ? reader_answered : instance_answered;
    c->device = device_open(load, user, "app", &HANDLERS, c);
    device_use_token(c->device, load->namespace_token);
    env_timer_init(&c->timer, client_turn);
    env_timer_start(load->env, &c->timer, 0);
    return c;
}

struct stream_feeds *stream_feeds_begin(struct load *load)
{
    struct stream_feeds *all = mem_zero(sizeof(*all));
    all->load = load;
    for (unsigned s = 0; s < STREAMS; s++) {
        char name[LOAD_NAME_BYTES];
        snprintf(name, sizeof(name), STREAMS_PREFIX "%u", s);
        all->logs[s] = history_word(load->history, name);
    }
    for (size_t i = 0; i < ARRAY_COUNT(TARGETS); i++) {
        struct group *group = &all->groups[i];
        group->target = &TARGETS[i];
        group->name = history_word(load->history, TARGETS[i].name);
        if (TARGETS[i].instances_count == 0) reader_subscribe(client_add(all, group));
        for (unsigned k = 0; k < TARGETS[i].instances_count; k++)
            (void)client_add(all, group);
    }
    return all;
}

void stream_feeds_stop(struct stream_feeds *feeds)
{
    feeds->stopped = true;
}

static bool client_settled(const struct feed_client *c)
{
    if (c->group->target->instances_count == 0) return c->group->at_end;
    bool settled = records_count(c) == 0; /* Its last commit has been answered. */
    for (unsigned s = 0; s < STREAMS; s++)
        settled &= !covers(c, s) || c->group->handled[s] >= c->all->groups[0].handled[s];
    return settled || c->all->violated;
}

bool stream_feeds_settled(struct stream_feeds *feeds)
{
    feeds->appends_done = true;
    for (unsigned i = 0; i < feeds->clients_count; i++)
        if (!client_settled(&feeds->clients[i])) return false;
    return true;
}

void stream_feeds_end(struct stream_feeds *feeds)
{
    for (struct feed_client *c = feeds->clients; c < feeds->clients + feeds->clients_count; c++) {
        env_timer_stop(feeds->load->env, &c->timer);
        device_close(c->device);
        json_decref(c->page);
    }
    free(feeds);
}
