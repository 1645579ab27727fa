/* chatd/streams/op_feed.c -- stream.feed, and the operations of shared consumers.
 *
 * Like stream.follow, these are long polls. A request holds its connection's turn for large
 * responses only while it reads and answers, not while it waits for records. If too many are
 * waiting, a request returns its empty page at once, so that every reader makes progress. */
#include <inttypes.h>

#include "chatd/streams/fields.h"
#include "chatd/streams/op_history.h"
#include "chatd/streams/op_tenant.h"
#include "chatd/streams/record_json.h"
#include "chatd/streams/shared_list.h"
#include "chatd/streams/tenant_jobs.h"

enum {
    FEEDS_MAX = 1024, /* Waiting requests per namespace and worker. Each holds a stack. */
    CLOSE_CHECK_MS = 1000,
};

/* `position` is where the reader can continue after ERR_VERSION. */
static int refuse(struct rpc *rpc, int err, struct slice position)
{
    const char *text = follower_error_text(err);
    if (text == NULL) return rpc_refuse(rpc, stream_fault(err));
    if (err == ERR_LOCKED) return rpc_fail(rpc, FAULT_LEASE, "%s", text);
    if (err == ERR_NOT_OWNER) return rpc_fail(rpc, FAULT_DENIED, "%s", text);
    if (err == ERR_TOO_BIG) return rpc_fail(rpc, FAULT_QUOTA, "%s", text);
    if (err != ERR_VERSION) return rpc_fail(rpc, FAULT_FIELD, "%s", text);
    put_restored(rpc->refusal, rpc->task->client);
    out_key_string(rpc->refusal, "position", position);
    return rpc_fail(rpc, FAULT_GONE, "%s", text);
}

static struct slice arg_prefix(struct args *args)
{
    return arg_text(args, "prefix").len > 0 ? arg_app_name(args, "prefix") : slice_str("");
}

/* ---- reading a page ---- */

static bool is_open(const struct rpc *rpc)
{
    return rpc_session(rpc) != NULL && conn_is_open(rpc_session(rpc)->conn);
}

struct feed_turn {
    struct queued queued;
    struct task *task;
};

static void turn_granted(struct queued *queued)
{
    task_wake(CONTAINER_OF(queued, struct feed_turn, queued)->task, 0);
}

static void turn_dropped(struct queued *queued)
{
    task_wake(CONTAINER_OF(queued, struct feed_turn, queued)->task, ERR_CANCELED);
}

static int await_turn(struct rpc *rpc,
                      void (*enqueue)(struct session *session, struct queued *queued))
{
    struct feed_turn turn = {{.begin = turn_granted, .drop = turn_dropped}, rpc->task};
    if (!is_open(rpc)) return ERR_CANCELED;
    enqueue(rpc_session(rpc), &turn.queued);
    return task_wait(rpc->task);
}

static int read_in_turn(struct rpc *rpc, const struct lease_request *request,
                        struct prefix_page *page)
{
    if (await_turn(rpc, queue_add) != 0) return ERR_CANCELED;
    int err = follower_read(rpc->task, request, page);
    if (!is_open(rpc)) return ERR_CANCELED; /* Its token may have been revoked. */
    if (conn_blocked(rpc_session(rpc)->conn) && await_turn(rpc, queue_again) != 0)
        return ERR_CANCELED;
    queue_next(rpc_session(rpc));
    return err;
}

/* Returns false if the time is up, or the request must end. */
static bool await_records(struct rpc *rpc, struct prefix_watch *watch, uint64_t mark,
                          uint64_t until_ms)
{
    int err = ERR_TIMEOUT;
    while (err == ERR_TIMEOUT && is_open(rpc) && !rpc->worker->stop.under_way) {
        uint64_t now_ms = env_now_ms(rpc->task->env);
        if (now_ms >= until_ms) break;
        err = prefix_watch_wait(
            rpc->task, watch, mark,
            until_ms - now_ms < CLOSE_CHECK_MS ? until_ms - now_ms : CLOSE_CHECK_MS);
        rpc->call->begun_us = env_now_us(rpc->task->env); /* The latency metrics exclude waiting. */
    }
    return err == 0;
}

static void feed_ended(void *tenant)
{
    ((struct tenant *)tenant)->feeds_count--;
}

/* Returns NULL if the request cannot wait. */
static struct prefix_watch *begin_watching(struct rpc *rpc, struct tenant *tenant,
                                           struct app_stream target)
{
    struct prefix_watch *watch;
    if (tenant->feeds_count >= FEEDS_MAX || scheduler_is_crowded(rpc->task->scheduler) ||
        tenant_watch_prefix(rpc->task, tenant, target, &watch) != 0)
        return NULL;
    tenant->feeds_count++;
    task_defer(rpc->task, feed_ended, tenant);
    rpc_begin_long_poll(rpc);
    return watch;
}

static int poll_page(struct rpc *rpc, struct tenant *tenant, struct lease_request request,
                     struct prefix_page *page)
{
    struct task *task = rpc->task;
    uint64_t wait_ms = (uint64_t)arg_number(rpc->args, "wait_ms");
    /* An instance must ask again in time to renew its lease, or to get one. */
    uint64_t renew_ms = request.lease != 0 ? request.lease_ms / 3 : LEASE_RENEW_MS;
    if (request.consumer.len > 0 && wait_ms > renew_ms) wait_ms = renew_ms;
    struct prefix_page empty = {
        .limit = (uint32_t)arg_number(rpc->args, "limit"),
        .limit_bytes = page_bytes_max((enum encoding)arg_choice(rpc->args, "encoding")),
        .skip_trimmed = arg_flag(rpc->args, "skip_trimmed"),
        .watch = wait_ms > 0 ? begin_watching(rpc, tenant, request.target) : NULL};
    int err = 0;
    struct buf *position = task_buf(task);
    for (const struct task_block *memory = task_mark(task); err == 0;
         task_free_since(task, memory)) {
        uint64_t mark = empty.watch != NULL ? prefix_watch_mark(empty.watch) : 0;
        *page = empty;
        err = read_in_turn(rpc, &request, page);
        if (err != 0 || page->count > 0 || page->more || empty.watch == NULL ||
            !await_records(rpc, empty.watch, mark, rpc->received_ms + wait_ms))
            break;
        buf_keep(position, page->position);
        request.position = buf_bytes(position);
    }
    return err;
}

static int refuse_gap(struct rpc *rpc, const struct prefix_page *page, uint64_t lease)
{
    out_key_string(rpc->refusal, "stream", page->gap.stream);
    out_key_uint(rpc->refusal, "first", page->gap.seq + 1);
    out_key_string(rpc->refusal, "position", page->position);
    if (page->gap_deleted) out_key_bool(rpc->refusal, "deleted", true);
    if (lease != 0) out_key_uint(rpc->refusal, "lease", lease);
    return rpc_fail(rpc, FAULT_TRIM,
                    "unread records of %.*s up to %" PRIu64
                    " have been deleted: continue from `position` to go on without them",
                    (int)page->gap.stream.len, (const char *)page->gap.stream.data, page->gap.seq);
}

static void write_run(struct buf *out, const struct feed_row *first, uint64_t count)
{
    if (count == 0) return;
    out_object(out);
    out_key_string(out, "stream", first->stream);
    out_key_uint(out, "seq", first->seq);
    out_key_uint(out, "count", count);
    out_object_end(out);
}

/* Attach the records, and write the runs that say which streams they are from. */
static void attach_records(struct rpc *rpc, const struct prefix_page *page)
{
    struct reader rows = reader_of(buf_bytes(page->rows));
    struct page_writer writer =
        page_writer_begin(&rpc->call->attachment, page->count, page->rows->len);
    struct feed_row first = {0};
    uint64_t count = 0;
    out_key(rpc->reply, "runs");
    out_array(rpc->reply);
    for (struct feed_row row; feed_row_next(&rows, &row); count++) {
        page_writer_add(&writer, row.time_ms, row.payload);
        if (row.seq == first.seq + count && slice_equal(row.stream, first.stream)) continue;
        write_run(rpc->reply, &first, count);
        first = row;
        count = 0;
    }
    write_run(rpc->reply, &first, count);
    out_array_end(rpc->reply);
    page_writer_end(&writer);
}

static int answer_page(struct rpc *rpc, struct tenant *tenant, const struct lease_request *request)
{
    struct prefix_page page = {0};
    struct buf *out = rpc->reply;
    enum encoding encoding = (enum encoding)arg_choice(rpc->args, "encoding");
    int err = poll_page(rpc, tenant, *request, &page);
    if (err != 0)
        return err == ERR_RESET ? refuse_gap(rpc, &page, request->lease)
                                : refuse(rpc, err, page.position);
    struct reader rows = reader_of(buf_bytes(page.rows));
    out_key(out, "records");
    out_array(out);
    for (struct feed_row row; encoding != ENCODING_BINARY && feed_row_next(&rows, &row);) {
        out_object(out);
        app_row_members(out, &row, encoding == ENCODING_BASE64);
        out_object_end(out);
    }
    out_array_end(out);
    if (encoding == ENCODING_BINARY) attach_records(rpc, &page);
    out_key_string(out, "position", page.position);
    out_key_string(out, "partial", page.partial);
    out_key_bool(out, "more", page.more);
    out_key_uint(out, "epoch", client_epoch(rpc->task->client));
    return 0;
}

static int op_feed(struct rpc *rpc)
{
    struct tenant *tenant = hold_tenant(rpc);
    struct lease_request request = {.target = {tenant->name, arg_prefix(rpc->args)},
                                    .position = arg_text(rpc->args, "position")};
    if (args_failed(rpc->args)) return rpc_refuse(rpc, rpc->args->fault);
    return answer_page(rpc, tenant, &request);
}

/* ---- shared consumers ---- */

static struct lease_request request_of(struct rpc *rpc, const struct tenant *tenant)
{
    struct args *args = rpc->args;
    struct lease_request request = {.target = {tenant->name, arg_prefix(args)},
                                    .one_stream = arg_given(args, "stream"),
                                    .consumer = arg_app_name(args, "consumer"),
                                    .instance = arg_app_name(args, "instance"),
                                    .caller = consumer_caller_of(rpc),
                                    .lease_ms = (uint64_t)arg_number(args, "lease_ms"),
                                    .lease = (uint64_t)arg_number(args, "lease"),
                                    .position = arg_text(args, "position")};
    if (request.one_stream) request.target.name = arg_app_name(args, "stream");
    if (request.one_stream && arg_given(args, "prefix"))
        args_refuse(args, "stream", "cannot be combined with prefix");
    if (request.lease == 0 && request.position.len > 0)
        args_refuse(args, "position", "needs the lease that came with it");
    return request;
}

static int sync_lease(struct rpc *rpc, struct tenant *tenant, struct lease_request *request)
{
    int err = follower_sync(rpc->task, request);
    /* The lease on one stream needs to expire only if another instance waits for it. */
    if (err == 0 && !(request->one_stream && request->alone))
        err = tenant_monitor_leases(rpc->task, tenant, request);
    if (err == ERR_TOO_BIG)
        (void)!tenant_monitor_leases(rpc->task, tenant, request); /* All instances may be dead. */
    if (err == ERR_INVAL && request->from != 0)
        return rpc_bad_field(rpc, "from", "must be at most the last record + 1");
    return err == 0 ? 0 : refuse(rpc, err, request->position);
}

static int op_consume(struct rpc *rpc)
{
    struct tenant *tenant = hold_tenant(rpc);
    struct lease_request request = request_of(rpc, tenant);
    request.action = LEASE_REBALANCE;
    request.from = (seq_t)arg_number(rpc->args, "from");
    request.take_over = arg_flag(rpc->args, "take_over");
    if (!request.one_stream && (request.from != 0 || request.take_over))
        args_refuse(rpc->args, "stream", "is required with from or take_over");
    int err = rpc_check_history(rpc, request.target, request.from > 0 ? request.from - 1 : 0);
    bool joins_stream = request.one_stream && request.lease == 0;
    if (err == 0 && joins_stream) err = check_may_create(rpc->task, request.caller, request.target);
    if (err == 0 && joins_stream) err = open_for_writing(rpc, tenant, request.target.name);
    if (err == 0) err = sync_lease(rpc, tenant, &request);
    if (err != 0 && err != ERR_NO_STREAM) return err; /* It stands by until the stream exists. */
    out_key_uint(rpc->reply, "lease", request.lease);
    out_key_uint(rpc->reply, "lease_ms", request.lease_ms);
    return answer_page(rpc, tenant, &request);
}

static int op_renew(struct rpc *rpc)
{
    struct tenant *tenant = hold_tenant(rpc);
    struct lease_request request = request_of(rpc, tenant);
    request.action = arg_flag(rpc->args, "leave") ? LEASE_LEAVE : LEASE_RENEW;
    if (args_failed(rpc->args)) return rpc_refuse(rpc, rpc->args->fault);
    int err = sync_lease(rpc, tenant, &request);
    out_key_bool(rpc->reply, "rebalance", request.rebalance_due);
    return err;
}

static int op_reset(struct rpc *rpc)
{
    struct args *args = rpc->args;
    struct shared_reset reset = {.prefix = {hold_tenant(rpc)->name, arg_prefix(args)},
                                 .any_prefix = !arg_given(args, "prefix"),
                                 .consumer = arg_app_name(args, "consumer"),
                                 .caller = consumer_caller_of(rpc),
                                 .position = arg_text(args, "position"),
                                 .remove = arg_flag(args, "remove")};
    if (reset.remove == (reset.position.len > 0))
        args_refuse(args, "position", "or remove is required, but not both");
    if (args_failed(args)) return rpc_refuse(rpc, args->fault);
    int err = shared_reset(rpc->task, &reset);
    if (err == ERR_NOT_FOUND)
        return rpc_bad_field(rpc, "consumer",
                             "is not a prefix consumer: pass prefix to create one, or reset a "
                             "consumer of one stream with stream.commit");
    return err == 0 ? 0 : refuse(rpc, err, reset.position);
}

/* One request can read 640,000 records, so it is not enough to check the budget at its start. */
static int await_budget(void *arg)
{
    struct rpc *rpc = arg;
    const struct session *session = rpc_session(rpc);
    if (session == NULL) return ERR_CANCELED;
    uint64_t delay_ms = budget_delay_ms(session->budget);
    return delay_ms > 0 ? task_sleep(rpc->task, delay_ms) : 0;
}

static int op_consumers(struct rpc *rpc)
{
    struct shared_info *all;
    struct buf *out = rpc->reply;
    size_t count;
    struct shared_pacer pacer = {await_budget, rpc};
    int err = shared_list(rpc->task, hold_tenant(rpc)->name, pacer, &all, &count);
    if (err != 0) return rpc_refuse(rpc, stream_fault(err));
    out_key(out, "consumers");
    out_array(out);
    for (size_t i = 0; i < count; i++)
        shared_info_json(out, &all[i]);
    out_array_end(out);
    return 0;
}

#define CONSUMER_FIELD \
    REQUIRED("consumer", STRING, "the consumer's name", .max = APP_NAME_BYTES_MAX)
#define PREFIX_FIELD                                                                    \
    OPTIONAL("prefix", STRING, "the start of the streams' names; default: all streams", \
             .max = APP_NAME_BYTES_MAX)
#define POSITION_FIELD(text) OPTIONAL("position", STRING, text, .max = POSITION_TEXT_BYTES_MAX)
#define SKIP_FIELD \
    OPTIONAL("skip_trimmed", BOOL, "`true` skips deleted records instead of failing with `TRIM`")
#define INSTANCE_FIELDS                                                                        \
    CONSUMER_FIELD,                                                                            \
        REQUIRED("instance", STRING, "a name that no other running instance has", .max = 64),  \
        PREFIX_FIELD,                                                                          \
        OPTIONAL("stream", STRING,                                                             \
                 "instead of `prefix`: one stream, whose consumer is that of `stream.commit`", \
                 .max = APP_NAME_BYTES_MAX),                                                   \
        POSITION_FIELD("the position to commit"),                                              \
        OPTIONAL("lease_ms", INT, "how long the lease lasts; default 3000", .min = LEASE_MS,   \
                 .max = LEASE_MS_MAX, .absent = LEASE_MS)
#define FEED_ANSWERS                                                                              \
    ALWAYS("records", "record[]", "the next records, in order within each stream"),               \
        MAYBE("runs", "run[]", "with `binary`: the streams and seqs of the attached records"),    \
        ALWAYS("position", "string", "the position after this page"),                             \
        ALWAYS("partial", "string",                                                               \
               "append `~SEQ~STREAM~` for the position after one of its records"),                \
        ALWAYS("more", "bool", "whether more records may be waiting, even if the page is empty"), \
        ALWAYS("epoch", "int", "changes when the cluster is restored; positions contain it")
#define FEED_EXAMPLE                                                                            \
    "\"records\":[{\"stream\":\"orders\",\"seq\":1,\"ts\":1790000000000,\"data\":\"placed\"}]," \
    "\"position\":\"AdGk0w\",\"partial\":\"AdGk4Q\",\"more\":true,\"epoch\":1"

const struct op_row STREAM_FEED_OPS[] = {
    {.name = "stream.feed",
     .run = op_feed,
     .flags = OP_NAMESPACE,
     .guards = GUARD_READ_ONLY,
     .does = "Returns the next records of [all streams with a "
             "prefix](PROTOCOL.md#following-many-streams), and waits until there is one.",
     .fields =
         FIELDS(PREFIX_FIELD,
                POSITION_FIELD("`start` (default), `end`, or a position from an earlier page"),
                PAGE_FORMAT_FIELDS, WAIT_FIELD, SKIP_FIELD),
     .answers = FIELDS(FEED_ANSWERS),
     .example = "{\"prefix\":\"order\",\"limit\":1}",
     .answer = "{" FEED_EXAMPLE "}"},

    {.name = "stream.consume",
     .run = op_consume,
     .flags = OP_REPEATABLE | OP_NAMESPACE | OP_CONSUMER,
     .does = "Commits the position of one instance of a [shared "
             "consumer](PROTOCOL.md#shared-consumers), and returns the next records of its "
             "streams. A new consumer starts at the oldest records.",
     .fields = FIELDS(
         INSTANCE_FIELDS, OPTIONAL("lease", INT, "from the previous page; omit it to join"),
         PAGE_FORMAT_FIELDS,
         OPTIONAL(
             "wait_ms", INT,
             "return an empty page after this long, or after a third of the lease; default 1000",
             .max = 25000, .absent = LEASE_RENEW_MS),
         OPTIONAL("from", SEQ, "with `stream`: the first record of a new consumer"),
         EPOCH_FIELD("from"),
         OPTIONAL("take_over", BOOL,
                  "with `stream`: `true` ends another instance's lease instead of standing by"),
         SKIP_FIELD),
     .answers = FIELDS(
         ALWAYS("lease", "int",
                "rises when the instance's streams change; 0 while another instance has the one "
                "`stream`"),
         ALWAYS("lease_ms", "int", "how long the lease lasts, counted from sending the request"),
         FEED_ANSWERS),
     .example = "{\"consumer\":\"mailer\",\"instance\":\"host-1\",\"limit\":1}",
     .answer = "{\"lease\":1,\"lease_ms\":3000," FEED_EXAMPLE "}"},

    {.name = "stream.renew",
     .run = op_renew,
     .flags = OP_REPEATABLE | OP_NAMESPACE | OP_CONSUMER,
     .does = "Renews an instance's lease while it works on a page, or ends it. Fails with `LEASE` "
             "if the lease has ended.",
     .fields =
         FIELDS(INSTANCE_FIELDS, REQUIRED("lease", INT, "from the latest page"),
                OPTIONAL("leave", BOOL, "`true` gives the streams to the other instances at once")),
     .answers = FIELDS(
         ALWAYS("rebalance", "bool",
                "`true`: streams need to move, so call `stream.consume` after the current record")),
     .example = "{\"consumer\":\"mailer\",\"instance\":\"host-1\",\"lease\":1}",
     .answer = "{\"rebalance\":false}"},

    {.name = "stream.consumers",
     .run = op_consumers,
     .flags = OP_NAMESPACE | OP_LARGE,
     .pool = POOL_SCAN,
     .guards = GUARD_READ_ONLY,
     .does = "Lists the namespace's prefix consumers. `stream.info` lists those of one stream.",
     .fields = NO_FIELDS,
     .answers = FIELDS(ALWAYS("consumers", "prefix_consumer[]", "the consumers, sorted by name")),
     .example = "{}",
     .answer = "{\"consumers\":[{\"name\":\"mailer\",\"prefix\":\"\",\"instances\":[\"host-1\"],"
               "\"lag\":2,\"lag_ms\":40}]}"},

    {.name = "stream.reset",
     .run = op_reset,
     .flags = OP_NAMESPACE,
     .does = "Creates, moves or removes a prefix consumer. Its instances lose their leases, and "
             "continue from the new position.",
     .fields =
         FIELDS(CONSUMER_FIELD,
                OPTIONAL("prefix", STRING, "required for a new consumer; empty for all streams",
                         .max = APP_NAME_BYTES_MAX),
                POSITION_FIELD("`start`, `end`, or a position from `stream.feed`"),
                OPTIONAL("remove", BOOL, "`true` deletes the consumer")),
     .answers = NO_FIELDS,
     .example = "{\"consumer\":\"mailer\",\"position\":\"start\"}",
     .answer = "{}"},
    {0},
};
