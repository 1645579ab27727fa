/* chatd/sync/op_saved.c -- `saved` and `saved.set`, for the messages that a user has saved for
 * later.
 *
 * The list holds only references, and clients read each message with `hist`. It therefore needs no
 * update when a message is edited or deleted, or when the user loses access. The list has its own
 * stream, so that it is not loaded at login. After each change, a write to the user's stream
 * notifies their devices. */
#include "chatd/sync/op_saved.h"

#include <stdlib.h>

#include "chatd/db/conflicts.h"
#include "chatd/db/message_ref.h"
#include "chatd/rpc/rpc.h"
#include "log/base/bytes.h"

enum {
    SAVED_MAX = 1000, /* Saved messages per user; few enough for a single read. */
    PAGE_DEFAULT = 50,
    SWEEP_CHANGES = 100,
};

static struct slice saved_stream(struct rpc *rpc)
{
    return db_name(rpc->task, SAVED_STREAM, rpc->user);
}

/* Read the list. The first row is SAVED_FENCE, whose version detects concurrent changes, and the
 * messages follow. There are no rows if nothing was ever saved. */
static int read_rows(struct rpc *rpc, struct slice *rows)
{
    return db_list(rpc->task, saved_stream(rpc), slice_str(""), SAVED_MAX + 1, rows);
}

static int op_saved(struct rpc *rpc)
{
    unsigned limit = (unsigned)arg_number(rpc->args, "limit"), count = 0;
    struct message_ref cursor;
    struct slice rows, name;
    if (!message_cursor_read(rpc->task, arg_text(rpc->args, "from"), &cursor))
        return rpc_bad_field(rpc, "from", "must be the value of next from the previous page");
    int err = read_rows(rpc, &rows);
    if (err != 0) return err;

    struct message_ref *all = task_alloc(rpc->task, SAVED_MAX * sizeof(*all));
    for (struct item_view item; count < SAVED_MAX && next_item(&rows, &item);)
        if (key_strip(item.key, SAVED_MESSAGE, &name) &&
            saved_decode(name, item.value, &all[count]) &&
            message_ref_is_after(&all[count], &cursor))
            count++;
    qsort(all, count, sizeof(*all), message_ref_order);
    out_key(rpc->reply, "items");
    out_array(rpc->reply);
    for (unsigned i = 0; i < count && i < limit; i++)
        saved_write(&all[i], rpc->reply);
    out_array_end(rpc->reply);
    if (count > limit)
        out_key_string(rpc->reply, "next", message_cursor_write(rpc->task, &all[limit - 1]));
    out_key_bool(rpc->reply, "more", count > limit);
    return 0;
}

/* Check that the user can read the message, and find its thread. */
static int find_message(struct rpc *rpc, struct message_ref *ref)
{
    struct store_query query = {
        .kind = STORE_RECORDS, .stream = ref->chat, .from = ref->seq, .limit_count = 1};
    struct record_view record;
    struct room *room;
    int err = rpc_enter_chat(rpc, ref->chat);
    if (err == 0) err = rpc_read_chat(rpc, &query);
    if (err == 0 || err == ERR_RESET) err = rpc_await_room(rpc, query.head.version, &room);
    if (err != 0) return err;
    struct slice rows = buf_bytes(&query.rows);
    if (ref->seq < room_first_visible(room, rpc->user) || !next_record(&rows, &record) ||
        record.kind != EVENT_MSG)
        return rpc_bad_field(rpc, "s", "must be the seq of a message that you can read");
    if (record.flags & RECORD_ERASED) return rpc_fail(rpc, FAULT_GONE, "the message was deleted");
    ref->thread = (record.flags & RECORD_LISTED) ? record.ref : 0;
    return 0;
}

/* Each removed message leaves a tombstone, and tombstones slow down reads of the list. Periodically
 * rewrite all entries, so that the store can discard the older tombstones. */
static void sweep(struct db_txn *txn, struct slice rows, struct slice except, uint64_t version)
{
    /* A change and the deletion of its intent each raise the version. */
    if (version / 2 % SWEEP_CHANGES != SWEEP_CHANGES - 1) return;
    for (struct item_view item; next_item(&rows, &item);)
        if (slice_starts(item.key, SAVED_MESSAGE) && !slice_equal(item.key, except))
            db_set(txn, item.key, item.value);
    txn->txn.forget = version;
}

/* Try once to add a message, or to remove it if `value` is empty. Returns ERR_REJECTED if the list
 * changed concurrently. */
static int try_change(struct rpc *rpc, struct slice key, struct slice value)
{
    struct slice rows, fence = slice_str(SAVED_FENCE);
    unsigned count = 0;
    int err = read_rows(rpc, &rows);
    if (err != 0 || (find_item(rows, key).version != 0) == (value.len > 0)) return err;
    uint64_t version = find_item(rows, fence).version;
    struct slice rest = rows;
    for (struct item_view item; next_item(&rest, &item);)
        count += slice_starts(item.key, SAVED_MESSAGE);
    if (value.len > 0 && count >= SAVED_MAX)
        return rpc_fail(rpc, FAULT_QUOTA, "you have reached the limit of %d saved messages",
                        SAVED_MAX);
    struct db_txn *txn = db_txn(rpc->task, saved_stream(rpc));
    db_if_version(txn, fence, version);
    db_set(txn, fence, slice_str(VALUE_SET));
    db_set_or_drop(txn, key, value);
    sweep(txn, rows, key, version);
    intent_record(txn, (struct intent){.kind = &SAVED_INTENT});
    return db_decide(txn);
}

static int change(struct rpc *rpc, struct slice key, struct slice value)
{
    return RETRY_CONFLICTS(rpc->task, try_change(rpc, key, value));
}

static int add(struct rpc *rpc, struct message_ref *ref, struct slice key)
{
    int err = find_message(rpc, ref);
    if (err != 0) return err;
    struct buf *value = task_buf(rpc->task);
    ref->time_ms = env_wall_ms(rpc->task->env);
    saved_encode(ref, value);
    return change(rpc, key, buf_bytes(value));
}

static int notify_devices(struct task *task, const struct intent *intent)
{
    struct slice user = slice_from(intent->stream, strlen(SAVED_STREAM));
    struct db_txn *txn = db_txn(task, db_name(task, USER_STREAM, user));
    db_if_absent(txn, slice_str(USER_ERASED));
    db_set(txn, slice_str(USER_SAVED), slice_str(VALUE_SET));
    int err = db_commit(txn);
    return err == ERR_REJECTED ? 0 : err;
}

const struct intent_kind SAVED_INTENT = {"saved", .run = notify_devices};

static int op_saved_set(struct rpc *rpc)
{
    struct message_ref ref = {.chat = arg_text(rpc->args, "c"),
                              .seq = (seq_t)arg_number(rpc->args, "s")};
    struct slice key = task_format(rpc->task, SAVED_MESSAGE "%.*s/%llu", (int)ref.chat.len,
                                   (const char *)ref.chat.data, (unsigned long long)ref.seq);
    int err = arg_flag(rpc->args, "saved") ? add(rpc, &ref, key) : change(rpc, key, slice_str(""));
    if (err != 0) return err;
    return intent_resume(rpc->task, (struct intent){&SAVED_INTENT, .stream = saved_stream(rpc)});
}

const struct op_row SAVED_OPS[] = {
    {.name = "saved.set",
     .guards = GUARD_ALLOW_MUTED,
     .run = op_saved_set,
     .allow = ALLOW_MEMBERS,
     .does = "Saves a message for later, or removes it from the user's saved messages. A user can "
             "save up to 1,000. Removing works even if the message was deleted or the user has "
             "left its chat. The user's devices get a `me` push.",
     .fields = FIELDS(REQUIRED("c", CHAT, "the chat"), REQUIRED("s", SEQ, "the message", .min = 1),
                      REQUIRED("saved", BOOL, "`true` to save the message, `false` to remove it")),
     .answers = NO_FIELDS,
     .example = "{\"c\":\"<CHAT>\",\"s\":1,\"saved\":true}",
     .answer = "{}"},

    {.name = "saved",
     .guards = GUARD_READ_ONLY,
     .run = op_saved,
     .flags = OP_LARGE | OP_COMPRESS,
     .does = "Lists the user's saved messages, the most recently saved first. The list also has "
             "messages that the user can no longer read.",
     .fields = FIELDS(OPTIONAL("from", STRING, "the `next` that the previous page returned",
                               .max = MESSAGE_CURSOR_BYTES_MAX),
                      OPTIONAL("limit", INT, "messages per page; default 50", .min = 1,
                               .max = SAVED_MAX, .absent = PAGE_DEFAULT)),
     .answers = FIELDS(
         ALWAYS("items", "bookmark[]", "a page of messages"),
         MAYBE("next", "string", "if there are more: pass this as `from` to read the next page"),
         ALWAYS("more", "bool", "whether there are more")),
     .example = "{}",
     .answer = "{\"items\":[{\"c\":\"d/alice/bob\",\"s\":1,\"ts\":1790000000123}],\"more\":false}"},
    {0},
};
