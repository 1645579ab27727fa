/* admin/data/erase_chat.c -- erase one user's data from one chat: see erase.h.
 *
 * A `del` event is appended for each of the user's events, as if the user had deleted it. That
 * makes clients and search indexes drop their copies. */
#include "admin/cli/sync.h"
#include "admin/data/batch.h"
#include "admin/data/erase.h"
#include "chatd/db/deletion.h"
#include "chatd/db/hold.h"
#include "chatd/db/timers.h"
#include "chatd/proto/scan.h"
#include "log/base/bytes.h"
#include "log/base/level.h"
#include "raft/part/keep.h"

/* The most deletions per transaction. A replica takes a few milliseconds to apply that many. */
enum { DELETIONS_MAX = 100 };

/* Comparing the raw JSON string is enough, because user ids contain no characters that JSON
 * escapes. */
bool erase_field_is_user(const struct erasure *erasure, struct slice object, const char *key)
{
    struct slice value;
    return scan_member(object, key, &value) && value.len >= 2 &&
           slice_equal(slice_range(value, 1, value.len - 1), erasure->user);
}

static void append_notice(struct db_txn *txn, struct slice user, struct txn_record record,
                          struct slice body)
{
    struct buf *payload = task_buf(txn->task);
    notice_encode(payload, user, body);
    record.payload = buf_bytes(payload);
    db_append(txn, record);
}

static int leave_group(struct task *task, struct slice chat, struct slice user)
{
    struct slice key = db_name(task, CHAT_MEMBER, user);
    struct item_view member;
    int err = db_get(task, chat, key, &member);
    if (err != 0 || member.version == 0) return err;
    struct db_txn *txn = db_txn(task, chat);
    db_if_present(txn, key);
    db_drop(txn, key);
    append_notice(txn, user, (struct txn_record){.kind = EVENT_LEAVE},
                  task_format(task, "{\"users\":[\"%.*s\"]}", (int)user.len, (char *)user.data));
    err = sync_commit_removal(txn, user);
    return err == ERR_REJECTED ? 0 : err;
}

static int drop_thread_reads(struct task *task, struct slice chat, struct slice user)
{
    struct item_view reads;
    int err = db_get(task, chat, db_name(task, CHAT_THREAD_READS, user), &reads);
    if (err != 0 || reads.version == 0) return err;
    struct db_txn *txn = db_txn(task, chat);
    db_drop(txn, reads.key);
    return sync_commit(txn);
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
    struct slice chat = batch->txn->txn.stream;
    if (!preserved) db_if_absent(batch->txn, slice_str(KEEP_HOLD));
    int err = batch_flush(batch);
    if (preserved || err != ERR_REJECTED) return err;
    output_note("parley: %.*s has just been put under a legal hold\n", (int)chat.len,
                (const char *)chat.data);
    return ERR_CANCELED;
}

static int delete_events(struct erasure *erasure, struct slice chat)
{
    bool held;
    int err = hold_read(erasure->link->task, chat, &held);
    struct db_scan *scan = scan_records(erasure->link->task, chat);
    struct batch batch = batch_begin(erasure->link->task, chat);
    seq_t first = 0, next = 0;
    for (struct record_view record;
         err == 0 && scan_next_readable(scan, &record, &erasure->lost_count);) {
        output_progress("erasing: %" PRIu64 " chat%s read, %" PRIu64 " message%s so far",
                        PLURAL(erasure->chats_count), PLURAL(erasure->messages_count));
        if (record.seq != next) first = record.seq;
        next = record.seq + 1;
        if (!needs_deletion(erasure, &record, first)) continue;
        /* Skip pins below this cluster level, because older front-ends treat a message as deleted
         * if its pin is erased. */
        if (record.kind == EVENT_PIN && client_level(erasure->link->client) < LEVEL_DELETE_ANY) {
            erasure->pins_left++;
            continue;
        }
        if (held) err = hold_preserve(erasure->link->task, chat, record.seq);
        if (err != 0) break;
        erasure->held_count += held;
        erasure->messages_count += record.kind == EVENT_MSG;
        erasure->reactions_count += record.kind == EVENT_REACT;
        deletion_add(batch.txn, erasure->user, &record);
        if (batch.txn->txn.erases_count == DELETIONS_MAX) err = flush_deletions(&batch, held);
    }
    if (err == 0) err = scan->err;
    return err != 0 ? err : flush_deletions(&batch, held);
}

/* Remove the user from a group first, so that the user cannot add events that the scan would
 * miss. */
int erase_chat(void *arg, struct slice chat)
{
    struct erasure *erasure = arg;
    struct task *task = erasure->link->task;
    bool group = chat_parse(chat, NULL, NULL) == CHAT_GROUP;
    int err = group ? leave_group(task, chat, erasure->user) : 0;
    if (err == 0) err = drop_thread_reads(task, chat, erasure->user);
    if (err == 0) err = delete_events(erasure, chat);
    erasure->chats_count++;
    return err;
}
