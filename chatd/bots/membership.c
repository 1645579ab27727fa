/* chatd/bots/membership.c -- see membership.h. */
#include "chatd/bots/membership.h"

#include "chatd/db/lists.h"
#include "chatd/db/roster.h"
#include "chatd/proto/out.h"

enum { PAGE_GROUPS = 100 };

/* Add the event to txn, commit it, and update the bot's chat list. */
static int commit_change(struct db_txn *txn, enum event_kind kind, struct slice id, struct slice by)
{
    struct buf *body = task_buf(txn->task), *payload = task_buf(txn->task);
    out_object(body);
    out_key(body, "users");
    out_array(body);
    out_string(body, id);
    out_array_end(body);
    out_object_end(body);
    notice_encode(payload, by, buf_bytes(body));
    db_append(txn, (struct txn_record){.kind = (uint8_t)kind, .payload = buf_bytes(payload)});
    int err = kind == EVENT_JOIN ? db_commit(txn) : roster_commit_removal(txn, id);
    if (err != 0) return err;
    const struct list_entry entry = {id, {kind == EVENT_JOIN, txn->outcome.last}};
    lists_write(txn->task->client, txn->txn.stream, &entry, 1, task_wake, txn->task);
    return task_wait(txn->task);
}

int bot_join_group(struct task *task, struct slice chat, struct slice id, struct slice by,
                   seq_t *seq)
{
    enum { CHECK_GROUP, CHECK_NOT_DELETED, CHECK_NOT_BANNED, CHECK_NOT_ENCRYPTED };
    struct slice member = db_name(task, CHAT_MEMBER, id);
    struct db_txn *txn = db_txn(task, chat);
    db_if_present(txn, slice_str(CHAT_KIND));
    db_if_absent(txn, slice_str(CHAT_DELETED));
    db_if_absent(txn, db_name(task, CHAT_BAN, id));
    roster_if_plain(txn);
    db_if_absent(txn, member);
    db_put(txn,
           (struct txn_set){
               .key = member, .value = slice_str(role_name(ROLE_MEMBER)), .flags = TXN_SET_STAMP});
    db_advance(txn, (struct txn_advance){.key = db_name(task, CHAT_DELIVERED, id),
                                         .flags = TXN_ADVANCE_WRITTEN});
    db_advance(txn, (struct txn_advance){.key = db_name(task, CHAT_READ, id),
                                         .flags = TXN_ADVANCE_WRITTEN});
    int err = commit_change(txn, EVENT_JOIN, id, by);
    *seq = err == 0 ? txn->outcome.last : 0;
    if (txn->outcome.status != ERR_REJECTED) return err;
    if (txn->outcome.failed <= CHECK_NOT_DELETED) return ERR_NO_STREAM;
    return txn->outcome.failed <= CHECK_NOT_ENCRYPTED ? ERR_PERM : 0;
}

static int leave_group(struct task *task, struct slice chat, struct slice id, struct slice by)
{
    struct slice member = db_name(task, CHAT_MEMBER, id);
    struct db_txn *txn = db_txn(task, chat);
    db_check(txn,
             (struct txn_check){
                 .kind = TXN_IF_DIFFERS, .key = member, .value = slice_str(role_name(ROLE_OWNER))});
    db_drop(txn, member);
    int err = commit_change(txn, EVENT_KICK, id, by);
    return txn->outcome.status == ERR_REJECTED ? 0 : err;
}

int bot_leave_groups(struct task *task, struct slice id, struct slice by)
{
    struct slice stream = db_name(task, USER_STREAM, id), chat;
    struct db_scan *scan =
        db_scan(task, query_attributes(stream, slice_str(USER_GROUPS), PAGE_GROUPS));
    const struct task_block *mark = task_mark(task);
    for (struct item_view item; db_next_item(scan, &item); task_free_since(task, mark)) {
        struct listing listing;
        if (!key_strip(item.key, USER_CHAT, &chat)) break;
        if (listing_decode(item.value, &listing) != 0 || !listing.member) continue;
        int err = leave_group(task, chat, id, by);
        if (err != 0) return err;
    }
    return scan->err == 0 && scan->query.head.version == 0 ? ERR_NO_STREAM : scan->err;
}
