/* chatd/users/op_block.c -- me.block, me.unblock and me.blocks, which manage a user's block list.
 *
 * The handler first updates the list, and appends a record to the user's stream. It then copies the
 * change to the two users' direct chat (chatd/live/block.h). Each later message in that chat is
 * checked against the block at commit time. */
#include "chatd/db/conflicts.h"
#include "chatd/live/block.h"
#include "chatd/rpc/rpc.h"

enum { LIST_ROWS_MAX = 4000 };

/* Refuse a new block if the list is full. If this function reads the list, it also refreshes *head,
 * the head of the user's stream. */
static int check_limit(struct rpc *rpc, struct slice key, struct stream_head *head)
{
    uint64_t max = rpc->worker->front->config->limits.blocks;
    /* Each block appends a record, so with fewer than `max` records the list cannot be full. */
    if (head->last < max) return 0;
    struct store_query list =
        query_attributes(rpc->user_stream, slice_str(USER_BLOCK), LIST_ROWS_MAX);
    int err = db_query(rpc->task, &list);
    if (err != 0) return err;
    *head = list.head;
    bool full = list.rows_count >= max || list.more;
    if (!full || find_item(buf_bytes(&list.rows), key).version != 0) return 0;
    rpc->worker->stats.quotas[QUOTA_BLOCKS]++;
    return rpc_fail(rpc, FAULT_QUOTA, "you have reached the limit of %llu blocked user%s",
                    (unsigned long long)max, max == 1 ? "" : "s");
}

/* Update the block list, and set *seq to the change's record. Returns ERR_REJECTED on a
 * conflict. */
static int write_list(struct rpc *rpc, struct slice user, bool block, seq_t *seq)
{
    struct slice key = db_name(rpc->task, USER_BLOCK, user);
    struct stream_head head;
    int err = db_head(rpc->task, rpc->user_stream, &head);
    if (err == 0 && block) err = check_limit(rpc, key, &head);
    if (err != 0) return err;

    struct db_txn *txn = db_txn(rpc->task, rpc->user_stream);
    if (block) {
        /* Fail if the list has changed since check_limit. Every change appends a record, so it is
         * enough to check the last seq. */
        enum txn_check_kind kind = head.version == 0 ? TXN_IF_STREAM_ABSENT : TXN_IF_LAST;
        db_check(txn, (struct txn_check){.kind = kind, .number = head.last});
        db_set(txn, key, slice_str("1"));
    } else {
        db_drop(txn, key);
    }
    /* The outbox job trims the records once it has seen them. */
    db_append(txn,
              (struct txn_record){.kind = block ? USER_BLOCKED : USER_UNBLOCKED, .payload = user});
    err = db_decide(txn);
    *seq = txn->outcome.last;
    return err;
}

static int set_blocked(struct rpc *rpc, bool block)
{
    struct slice user = arg_text(rpc->args, "user");
    if (slice_equal(user, rpc->user)) return rpc_bad_field(rpc, "user", "must not be yourself");
    seq_t seq = 0;
    int err = RETRY_CONFLICTS(rpc->task, write_list(rpc, user, block, &seq));
    if (err != 0) return err;
    rpc_leave_pool(rpc);

    err = block_apply(rpc->task, rpc->user, user, block, seq);
    /* The list has already changed, so do not return an error that means "nothing happened". The
     * outbox job will update the direct chat. */
    return err == ERR_NO_LEADER || err == ERR_BUSY ? ERR_UNKNOWN : err;
}

static int op_me_block(struct rpc *rpc)
{
    return set_blocked(rpc, true);
}

static int op_me_unblock(struct rpc *rpc)
{
    return set_blocked(rpc, false);
}

static int op_me_blocks(struct rpc *rpc)
{
    struct slice rows, user;
    int err = db_list(rpc->task, rpc->user_stream, slice_str(USER_BLOCK), LIST_ROWS_MAX, &rows);
    if (err != 0) return err;
    out_key(rpc->reply, "users");
    out_array(rpc->reply);
    for (struct item_view item; next_item(&rows, &item);)
        if (key_strip(item.key, USER_BLOCK, &user)) out_string(rpc->reply, user);
    out_array_end(rpc->reply);
    return 0;
}

const struct op_row BLOCK_OPS[] = {
    {.name = "me.block",
     .guards = GUARD_ALLOW_MUTED,
     .run = op_me_block,
     .flags = OP_DETACHED,
     .pool = POOL_BLOCKS,
     .does = "Blocks another user, who is not notified. After that, neither user can write in "
             "their direct chat (403). The caller no longer receives notes from the blocked user. "
             "The blocked user cannot see whether the caller is online, and cannot add the caller "
             "to groups.",
     .fields = FIELDS(REQUIRED(
         "user", USER, "the user to block; by default, a user can block at most 1000 others")),
     .answers = NO_FIELDS,
     .example = "{\"user\":\"mallory\"}",
     .answer = "{}"},

    {.name = "me.unblock",
     .guards = GUARD_ALLOW_MUTED,
     .run = op_me_unblock,
     .flags = OP_DETACHED,
     .pool = POOL_BLOCKS,
     .does = "Removes a block.",
     .fields = FIELDS(REQUIRED("user", USER, "the user to unblock")),
     .answers = NO_FIELDS,
     .example = "{\"user\":\"mallory\"}",
     .answer = "{}"},

    {.name = "me.blocks",
     .guards = GUARD_READ_ONLY,
     .run = op_me_blocks,
     .does = "Lists the users that the caller has blocked.",
     .fields = NO_FIELDS,
     .answers = FIELDS(ALWAYS("users", "user[]", "their ids")),
     .example = "{}",
     .answer = "{\"users\":[\"mallory\"]}"},
    {0},
};
