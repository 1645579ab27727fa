/* chatd/users/op_block.c -- me.block, me.unblock and me.blocks: whom the user does not want to hear
 * from.
 *
 * The user's own list changes first, with a record; then the direct chat of the two
 * (chatd/live/block.h), so that what is answered holds at the commit point of each message. */
#include <stdlib.h>

#include "chatd/live/block.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/ops.h"
#include "chatd/worker.h"

enum {
    RECORDS_MAX = 1000, /* Of the user's stream: then all but the latest go. */
    RECORDS_KEPT = 100,
    PAGE_BYTES = 256 * 1024,
    PAGE_ROWS = 4000,
    ATTEMPTS_MAX = 10, /* Each fails only if another worker changes the list at that moment. */
};

struct blocking {
    struct call call;
    struct budget_waiter place;
    struct client_txn txn;
    unsigned attempts_count;
    struct client_query query;
    bool block;
    char stream[USER_STREAM_BYTES], user[ID_BYTES_MAX];
    uint8_t stream_len, user_len;
};

static struct blocking *blocking_make(struct session *session, struct op *op)
{
    struct blocking *blocking = mem_zero(sizeof(*blocking));
    call_begin(&blocking->call, session, op->id);
    blocking->stream_len = (uint8_t)user_stream(blocking->stream, session_user(session)).len;
    return blocking;
}

static void blocking_free(struct blocking *blocking)
{
    budget_leave(&blocking->place);
    buf_free(&blocking->query.query.rows);
    free(blocking);
}

/* Only the head is read if rows_max is 0. */
static void list_read(struct blocking *blocking, uint32_t rows_max,
                      void (*done)(struct client_query *query, int err))
{
    buf_free(&blocking->query.query.rows);
    blocking->query =
        (struct client_query){.query = {.kind = rows_max > 0 ? STORE_ATTRIBUTES : STORE_HEAD,
                                        .stream = {blocking->stream, blocking->stream_len},
                                        .prefix = slice_str(USER_BLOCK),
                                        .limit_count = rows_max,
                                        .limit_bytes = PAGE_BYTES},
                              .done = done};
    client_query(blocking->call.worker->client, &blocking->query);
}

static void blocking_end(struct blocking *blocking, int err)
{
    struct buf ok = {0};
    if (err == 0) {
        out_object(&ok);
        out_object_end(&ok);
        call_ok(&blocking->call, &ok);
    } else {
        call_err(&blocking->call, err);
    }
    blocking_free(blocking);
}

/* The list says so already: whoever comes later finishes it. */
static void written(void *arg, int err)
{
    blocking_end(arg, err == ERR_NO_LEADER || err == ERR_BUSY ? ERR_UNKNOWN : err);
}

static void head_read(struct client_query *query, int err);

static void listed(struct client_txn *txn, int err, const struct outcome *outcome,
                   uint32_t after_ms)
{
    struct blocking *blocking = CONTAINER_OF(txn, struct blocking, txn);
    struct slice by = {blocking->stream + 2, blocking->stream_len - 2U};
    (void)after_ms;
    if (err == 0) err = outcome->status;
    if (err == ERR_REJECTED && ++blocking->attempts_count < ATTEMPTS_MAX) {
        list_read(blocking, 0, head_read);
    } else if (err != 0) {
        blocking_end(blocking, err == ERR_REJECTED ? ERR_BUSY : err);
    } else {
        budget_leave(&blocking->place);
        block_write(blocking->call.worker->client, by,
                    (struct slice){blocking->user, blocking->user_len}, blocking->block,
                    outcome->last, written, blocking);
    }
}

/* Every change of the list is a record, so the list is still as it was read if last is. */
static void list_write(struct blocking *blocking, seq_t last)
{
    char key[CHAT_KEY_BYTES];
    struct slice user = {blocking->user, blocking->user_len};
    bool block = blocking->block;
    struct txn_check check = {.kind = TXN_IF_LAST, .number = last};
    if (blocking->query.query.head.version == 0) check.kind = TXN_IF_STREAM_ABSENT;
    struct txn_set set = {.key = KEY_IN(key, USER_BLOCK, user),
                          .value = slice_str(block ? "1" : ""),
                          .flags = block ? 0 : TXN_SET_DROP};
    struct txn_record record = {.kind = block ? USER_BLOCKED : USER_UNBLOCKED, .payload = user};
    struct txn txn = {.stream = {blocking->stream, blocking->stream_len},
                      .trim = last > RECORDS_MAX ? last - RECORDS_KEPT : 0,
                      .checks = &check,
                      .checks_count = block,
                      .sets = &set,
                      .sets_count = 1,
                      .records = &record,
                      .records_count = 1};
    blocking->txn = (struct client_txn){.txn = &txn, .done = listed};
    client_txn(blocking->call.worker->client, &blocking->txn);
}

static bool list_has(struct slice rows, struct slice user)
{
    struct reader r = reader_of(rows);
    struct slice name;
    while (reader_left(&r) > 0) {
        struct item_view item;
        item_decode(&r, &item);
        if (r.failed) break;
        if (key_strip(item.key, USER_BLOCK, &name) && slice_equal(name, user)) return true;
    }
    return false;
}

static void list_counted(struct client_query *query, int err)
{
    struct blocking *blocking = CONTAINER_OF(query, struct blocking, query);
    struct worker *worker = blocking->call.worker;
    uint64_t max = worker->front->config->limits.blocks;
    struct fault fault = {0};
    bool full = query->query.rows_count >= max || query->query.more;
    if (err != 0) {
        blocking_end(blocking, err);
    } else if (!full || list_has(buf_bytes(&query->query.rows),
                                 (struct slice){blocking->user, blocking->user_len})) {
        list_write(blocking, query->query.head.last);
    } else {
        worker->stats.quotas[QUOTA_BLOCKS]++;
        (void)fault_set(&fault, FAULT_QUOTA, "%llu users are blocked already",
                        (unsigned long long)max);
        call_fault(&blocking->call, &fault);
        blocking_free(blocking);
    }
}

/* A list with fewer changes than the limit need not be counted. */
static void head_read(struct client_query *query, int err)
{
    struct blocking *blocking = CONTAINER_OF(query, struct blocking, query);
    seq_t last = err == 0 ? query->query.head.last : 0;
    if (err != 0 && err != ERR_NO_STREAM)
        blocking_end(blocking, err);
    else if (blocking->block && last >= blocking->call.worker->front->config->limits.blocks)
        list_read(blocking, PAGE_ROWS, list_counted);
    else
        list_write(blocking, last);
}

static void placed(struct budget_waiter *place)
{
    struct blocking *blocking = CONTAINER_OF(place, struct blocking, place);
    list_read(blocking, 0, head_read);
}

static void list_change(struct session *session, struct op *op, struct args *args, bool block)
{
    struct slice user = arg_user(args, "user", ARG_REQUIRED);
    if (!args_failed(args) && slice_equal(user, session_user(session)))
        args_refuse(args, "user", "must be somebody else");
    if (!args_failed(args) && budget_queued(session->budget, POOL_BLOCKS) >= SESSION_CALLS_MAX) {
        args->fault = fault_from_err(ERR_BUSY);
        args->failed = true;
    }
    if (args_failed(args)) {
        session_refuse(session, op->id, &args->fault, (struct slice){NULL, 0});
        return;
    }
    struct blocking *blocking = blocking_make(session, op);
    blocking->block = block;
    memcpy(blocking->user, user.data, user.len);
    blocking->user_len = (uint8_t)user.len;
    budget_wait(session->budget, POOL_BLOCKS, &blocking->place, placed);
}

void op_me_block(struct session *session, struct op *op, struct args *args)
{
    list_change(session, op, args, true);
}

void op_me_unblock(struct session *session, struct op *op, struct args *args)
{
    list_change(session, op, args, false);
}

/* ---- the list ---- */

static void blocks_read(struct client_query *query, int err)
{
    struct blocking *blocking = CONTAINER_OF(query, struct blocking, query);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct slice user;
    struct buf ok = {0};
    if (err != 0 && err != ERR_NO_STREAM) {
        blocking_end(blocking, err);
        return;
    }
    out_object(&ok);
    out_key(&ok, "users");
    out_array(&ok);
    while (reader_left(&r) > 0) {
        struct item_view item;
        item_decode(&r, &item);
        if (r.failed || !key_strip(item.key, USER_BLOCK, &user)) break;
        out_string(&ok, user);
    }
    out_array_end(&ok);
    out_object_end(&ok);
    call_ok(&blocking->call, &ok);
    blocking_free(blocking);
}

void op_me_blocks(struct session *session, struct op *op, struct args *args)
{
    (void)args;
    list_read(blocking_make(session, op), PAGE_ROWS, blocks_read);
}
