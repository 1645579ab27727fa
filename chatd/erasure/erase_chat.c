/* chatd/erasure/erase_chat.c -- erase one user's data from one chat: see erase.h.
 *
 * A `del` event is appended for each of the user's events, which makes clients and search indexes
 * drop their copies. All new events name the operator, because the user did not cause them. */
#include "chatd/db/bulk/batch.h"
#include "chatd/db/deletion.h"
#include "chatd/db/group_state.h"
#include "chatd/db/hold.h"
#include "chatd/db/outbox/queue.h"
#include "chatd/db/timers.h"
#include "chatd/db/tombstone.h"
#include "chatd/erasure/erase.h"
#include "chatd/proto/scan.h"
#include "log/base/bytes.h"
#include "raft/part/keep.h"

/* The most deletions per transaction. A replica takes a few milliseconds to apply that many. */
enum { DELETIONS_MAX = 100 };

void erasure_tick(struct erasure *erasure)
{
    struct task *task = erasure->task;
    if (erasure->progress != NULL) erasure->progress(erasure);
    if (erasure->intent == NULL || env_now_ms(task->env) < erasure->renew_ms) return;
    erasure->renew_ms = env_now_ms(task->env) + outbox_grace_ms(erasure->intent->kind) / 4;
    (void)!outbox_enqueue(task, erasure->intent); /* A second run would only waste work. */
}

/* Comparing the raw JSON string is enough, because user ids contain no characters that JSON
 * escapes. */
bool erase_field_is_user(const struct erasure *erasure, struct slice object, const char *key)
{
    struct slice value;
    return scan_member(object, key, &value) && value.len >= 2 &&
           slice_equal(slice_range(value, 1, value.len - 1), erasure->user);
}

/* Otherwise, undeleting the group would bring the user back. */
static int erase_tombstone(struct task *task, struct slice chat, struct slice user)
{
    struct slice key = db_name(task, TOMBSTONE_MEMBER, user);
    struct item_view item;
    int err = db_get(task, chat, key, &item);
    if (err != 0 || item.version == 0) return err;
    struct db_txn *txn = db_txn(task, chat);
    db_drop(txn, key);
    return sync_commit(txn);
}

int erase_membership(struct erasure *erasure, struct slice chat)
{
    if (chat_parse(chat, NULL, NULL) != CHAT_GROUP) return 0;
    struct task *task = erasure->task;
    struct slice user = erasure->user, key = db_name(task, CHAT_MEMBER, user);
    struct item_view member;
    int err = erase_tombstone(task, chat, user);
    if (err == 0) err = db_get(task, chat, key, &member);
    /* A deletion may have removed the user between the two reads. */
    if (err != 0 || member.version == 0) return err != 0 ? err : erase_tombstone(task, chat, user);
    struct db_txn *txn = db_txn(task, chat);
    db_if_present(txn, key);
    db_drop(txn, key);
    group_append_event(
        txn, EVENT_KICK, slice_str("operator"),
        task_format(task, "{\"users\":[\"%.*s\"]}", (int)user.len, (char *)user.data));
    err = sync_commit_removal(txn, user);
    return err == ERR_REJECTED ? erase_tombstone(task, chat, user) : err;
}

bool erase_covers(const struct erasure *erasure, const struct record_view *record)
{
    struct slice origin;
    if ((record->flags & RECORD_ERASED) || !event_posted(record)) return false;
    return slice_equal(producer_user(record->producer), erasure->user) ||
           reminder_belongs_to(record, erasure->user) ||
           (record->kind == EVENT_MSG && event_beside(record, "fwd", &origin) &&
            erase_field_is_user(erasure, origin, "u"));
}

/* Whether `record` needs its own `del` event. Deleting a message also erases its edits, so an edit
 * needs a `del` event only if the scan missed the message. That can happen before the seq `first`,
 * where records have expired or are lost. */
static bool needs_deletion(const struct erasure *erasure, const struct record_view *record,
                           seq_t first)
{
    return (record->kind != EVENT_EDIT || record->ref < first) && erase_covers(erasure, record);
}

/* Commit the batch. `preserved` means that the events were saved for a legal hold. If they were
 * not, the commit fails when the chat has a hold. */
static int flush_deletions(struct batch *batch, bool preserved)
{
    if (!preserved) db_if_absent(batch->txn, slice_str(KEEP_HOLD));
    int err = batch_flush(batch);
    return preserved || err != ERR_REJECTED ? err : ERR_CANCELED;
}

static int delete_events(struct erasure *erasure, struct slice chat, bool held)
{
    int err = 0;
    struct db_scan *scan = scan_stored_records(erasure->task, chat);
    struct batch batch = batch_begin(erasure->task, chat);
    seq_t first = 0, next = 0;
    for (struct record_view record;
         err == 0 && scan_next_readable(scan, &record, &erasure->lost_count);) {
        erasure_tick(erasure);
        if (record.seq != next) first = record.seq;
        next = record.seq + 1;
        if (!needs_deletion(erasure, &record, first)) continue;
        if (held) err = hold_preserve(erasure->task, chat, record.seq);
        if (err != 0) break;
        erasure->held_count += held;
        erasure->messages_count += record.kind == EVENT_MSG;
        erasure->reactions_count += record.kind == EVENT_REACT;
        deletion_add(batch.txn, slice_str("operator"), &record);
        if (batch.txn->txn.erases_count == DELETIONS_MAX) err = flush_deletions(&batch, held);
    }
    if (err == 0) err = scan->err;
    return err != 0 ? err : flush_deletions(&batch, held);
}

int erase_meets_hold(const struct erasure *erasure, struct slice chat, bool *held)
{
    struct task *task = erasure->task;
    struct item_view listing;
    int err = hold_read(task, chat, held);
    if (err != 0 || !*held) return err;
    err = db_get(task, KEY(USER_STREAM, erasure->user), KEY(USER_CHAT, chat), &listing);
    if (err != 0 || listing.version != 0) return err;
    /* Imports and forwards put a user's messages into chats that the user never joined. */
    struct db_scan *scan = scan_stored_records(task, chat);
    const struct task_block *mark = task_mark(task);
    for (struct record_view record; scan_next_readable(scan, &record, &(uint64_t){0});) {
        if (record.flags & RECORD_ERASED) err = hold_recover(task, chat, &record);
        if (err != 0 || erase_covers(erasure, &record)) return err;
        task_free_since(task, mark);
    }
    *held = false;
    return scan->err;
}

static int preserve_name(struct erasure *erasure, struct slice chat)
{
    bool needed;
    int err = erase_meets_hold(erasure, chat, &needed);
    if (err != 0 || !needed) return err;
    err = hold_preserve_name(erasure->task, chat, erasure->user);
    erasure->held_names_count += err == 0;
    return err == ERR_NOT_FOUND ? 0 : err;
}

int erase_events(struct erasure *erasure, struct slice chat)
{
    bool held;
    if (chat_parse(chat, NULL, NULL) == CHAT_INVALID) return 0;
    int err = hold_read(erasure->task, chat, &held);
    if (err == 0 && held) err = preserve_name(erasure, chat);
    if (err == 0) err = delete_events(erasure, chat, held);
    erasure->chats_count++;
    return err;
}
