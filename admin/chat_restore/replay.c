/* admin/chat_restore/replay.c -- write the restored events and members to the new group.
 *
 * The records look like imported ones (chatd/db/imported.h), so they show their original times and
 * trigger no notifications or webhooks. Each record's transaction succeeds only at the seq that was
 * planned for it. A member joins at the first event that they could read in the original chat.
 *
 * A leader change can reorder the transactions in flight, which are then rejected. The next attempt
 * continues after the last committed record. It uses a new device id for the authors, so that their
 * transaction numbers start again. */
#include <stdlib.h>

#include "admin/chat_restore/chat_restore.h"
#include "admin/cli/dates.h"
#include "admin/cli/sync.h"
#include "admin/import/original_times.h"
#include "chatd/db/bulk/batch.h"
#include "chatd/db/imported.h"
#include "chatd/files/file.h"
#include "chatd/proto/out.h"
#include "chatd/proto/scan.h"
#include "log/base/bytes.h"

#define OPERATOR "operator"
/* A fake seq that sorts the final "This chat was restored" message after all original events. */
#define CLOSING_SEQ INT64_MAX

enum {
    WINDOW = 128, /* Transactions in flight: at most 8 MiB. */
    JOINS_MAX = 500,
    FAILURES_MAX = 5,     /* Give up after this many consecutive attempts that write nothing. */
    ADDED_BYTES_MAX = 96, /* The most that build_payload adds to a payload. */
};

struct replay {
    struct chat_restore *restore;
    struct task *window;    /* Woken each time a transaction completes. */
    unsigned pending_count; /* Transactions that were sent but not yet waited for. */
    int err;                /* The first error. */
    seq_t last; /* The new group's last seq, once all transactions in flight have committed. */
    /* Members who joined the original chat at or before this seq have been added. */
    int64_t joined;
    int64_t newest_ms; /* The latest original timestamp among the events written so far. */
    struct buf times;
    seq_t timed; /* The last record that `times` covers. */
    char device[32];
};

struct replay_request {
    struct client_txn txn;
    struct replay *replay;
};

/* ---- transactions ---- */

static void committed(struct client_txn *txn, int err, const struct outcome *outcome,
                      uint32_t after_ms)
{
    struct replay_request *request = CONTAINER_OF(txn, struct replay_request, txn);
    struct replay *replay = request->replay;
    (void)after_ms;
    if (replay->err == 0) replay->err = err != 0 ? err : outcome->status;
    free(request);
    task_wake(replay->window, 0);
}

static void await_answers(struct replay *replay, unsigned count)
{
    (void)task_wait_all(replay->window, count);
    replay->pending_count -= count;
}

/* Make `txn` fail unless it directly follows this restore's previous record. Checking the stream's
 * last seq is not enough, because another writer may have taken that seq. So each append stores its
 * seq in CHAT_IMPORT_WRITER, and `txn` checks that value too. */
static void require_succession(struct replay *replay, struct db_txn *txn)
{
    db_check(txn, (struct txn_check){.kind = TXN_IF_LAST, .number = replay->last});
    if (replay->last > 0)
        db_if_equals(txn, slice_str(CHAT_IMPORT_WRITER),
                     task_format(txn->task, "%" PRIu64, replay->last));
}

static void append(struct replay *replay, struct slice user, struct txn_record record)
{
    char producer[PRODUCER_BYTES_MAX];
    struct stage *stage = &replay->restore->stage;
    struct db_txn *txn = db_txn(replay->restore->task, replay->restore->copy);
    txn->txn.producer = producer_name(producer, user, slice_str(replay->device));
    txn->txn.n = stage_next_number(stage, user);
    if (replay->err == 0) replay->err = stage->err;
    if (replay->err != 0) return;
    require_succession(replay, txn);
    db_set(txn, slice_str(CHAT_IMPORT_WRITER), task_format(txn->task, "%" PRIu64, ++replay->last));
    db_append(txn, record);
    if (record.flags & RECORD_DEPENDENT) txn->txn.dependents_max = DEPENDENTS_MAX;
    if (replay->last > replay->timed)
        original_times_add(&replay->times, 0,
                           (struct keep_time){++replay->timed, (uint64_t)replay->newest_ms});
    struct replay_request *request = mem_alloc(sizeof(*request));
    *request = (struct replay_request){{.txn = &txn->txn, .done = committed}, replay};
    client_txn(txn->task->client, &request->txn);
    if (++replay->pending_count == WINDOW) await_answers(replay, WINDOW / 2);
}

/* Wait for all transactions in flight, and then commit `batch`. */
static void flush(struct replay *replay, struct batch *batch)
{
    await_answers(replay, replay->pending_count);
    require_succession(replay, batch->txn);
    if (replay->err == 0) replay->err = batch_flush(batch);
}

/* Add the members who joined the original chat at or before `seq`. Their visible history starts at
 * the last record written so far. */
static void join_members(struct replay *replay, int64_t seq)
{
    struct chat_restore *restore = replay->restore;
    struct batch batch = batch_begin(restore->task, restore->copy);
    sqlite3_stmt *row = stage_query(
        &restore->stage, "SELECT user, role FROM joining WHERE joined > ? AND joined <= ?", "ii",
        replay->joined, seq);
    while (replay->err == 0 && stage_row(&restore->stage, row)) {
        const char *role = role_name((enum role)sqlite3_column_int(row, 1));
        db_put(batch.txn, (struct txn_set){db_name(restore->task, CHAT_MEMBER, sql_text(row, 0)),
                                           slice_str(role), TXN_SET_STAMP});
        if (batch.txn->txn.sets_count == JOINS_MAX) flush(replay, &batch);
    }
    if (batch.txn->txn.sets_count > 0) flush(replay, &batch);
    if (replay->err == 0 && seq > replay->joined) replay->joined = seq;
}

/* ---- events ---- */

/* Map a seq in the original chat to the seq in the new group, or to 0 if the event is not
 * restored. */
static seq_t new_seq(struct chat_restore *restore, seq_t old)
{
    struct stage *stage = &restore->stage;
    return (seq_t)stage_number(
        stage, stage_query(stage, "SELECT new FROM renumbered WHERE old = ?", "i", (int64_t)old));
}

/* Return `time_ms` capped at the current time, and update replay->newest_ms. A future timestamp
 * would be out of order with the next message that a user sends. */
static uint64_t note_time(struct replay *replay, int64_t time_ms)
{
    int64_t now_ms = env_wall_ms(replay->window->env);
    if (time_ms > now_ms) time_ms = now_ms;
    if (time_ms > replay->newest_ms) replay->newest_ms = time_ms;
    return (uint64_t)time_ms;
}

/* Append an event's body, with the new seq of the message that it quotes. */
static void put_body(struct chat_restore *restore, struct slice body, struct buf *out)
{
    struct slice quote, seq;
    bool quotes = scan_member((struct slice){body.data, scan_value(body)}, "quote", &quote) &&
                  scan_member(quote, "s", &seq);
    seq_t renumbered = quotes ? new_seq(restore, (seq_t)slice_integer(seq)) : 0;
    size_t at =
        renumbered != 0 ? (size_t)((const char *)seq.data - (const char *)body.data) : body.len;
    buf_put(out, body.data, at);
    if (renumbered == 0) return;
    buf_printf(out, "%" PRIu64, renumbered);
    buf_append(out, slice_from(body, at + seq.len));
}

static struct slice build_payload(struct replay *replay, const struct record_view *old)
{
    struct buf *out = task_buf(replay->restore->task);
    struct slice body = event_body(old), value;
    uint64_t time_ms = note_time(replay, event_written_ms(old));
    bool dated = event_beside(old, IMPORTED_AT, &value);
    put_body(replay->restore, body, out);
    if (!dated && body.len + ADDED_BYTES_MAX > PAYLOAD_BYTES_MAX) {
        fprintf(stderr,
                "parley: warning: message %" PRIu64
                " is at the size limit, so it loses its attachments and mentions\n",
                old->seq);
        out->len = scan_value(buf_bytes(out));
        if (event_beside(old, "fwd", &value)) out_key_raw(out, "fwd", value);
    }
    if (!dated && old->kind == EVENT_EDIT) out_key_uint(out, IMPORTED_EDITED, time_ms);
    if (!dated) out_key_uint(out, IMPORTED_AT, time_ms);
    if ((old->flags & RECORD_LISTED) &&
        scan_behind(slice_from(old->payload, body.len), "to", &value)) {
        seq_t to = new_seq(replay->restore, (seq_t)slice_integer(value));
        if (to != 0) out_key_uint(out, "to", to);
    }
    return buf_bytes(out);
}

/* Append one original event to the new group. Mention tags are dropped, or old mentions would
 * reappear on users' Activity pages. */
static int write_event(struct replay *replay, const struct record_view *old)
{
    struct slice tags[RECORD_TAGS_MAX], id;
    struct txn_record record = {
        .kind = old->kind,
        .flags = old->flags & (RECORD_COUNTED | RECORD_DEPENDENT | RECORD_LISTED),
        .ref = new_seq(replay->restore, old->ref),
        .payload = build_payload(replay, old),
        .tags = tags};
    struct reader r = reader_of(old->tags);
    for (uint64_t left = read_bounded(&r, RECORD_TAGS_MAX); left > 0; left--) {
        struct slice tag = read_slice(&r, TAG_BYTES_MAX);
        bool file = old->kind == EVENT_MSG && key_strip(tag, FILE_TAG, &id) && file_id_valid(id);
        int rv = file ? attachments_restore(replay->restore, id) : 0;
        if (rv != 0) return rv;
        if (file || slice_is(tag, PIN_TAG)) tags[record.tags_count++] = tag;
    }
    append(replay, event_user(old), record);
    return 0;
}

static void write_text(struct replay *replay, struct slice user, struct slice text)
{
    struct buf *out = task_buf(replay->restore->task);
    out_object(out);
    out_key_string(out, "text", text);
    out_object_end(out);
    out_key_uint(out, IMPORTED_AT, (uint64_t)replay->newest_ms);
    append(replay, user, (struct txn_record){EVENT_MSG, RECORD_COUNTED, .payload = buf_bytes(out)});
}

/* Write the original event `seq`, or a placeholder for it. For CLOSING_SEQ, write the final "This
 * chat was restored" message. If a member may not read any restored event, their history starts at
 * that message. */
static int write_kept(struct replay *replay, int64_t seq, bool placeholder)
{
    char time[DATE_TEXT_BYTES];
    struct chat_restore *restore = replay->restore;
    struct slice bytes = extract_record(restore, restore->chat, (seq_t)seq), text = slice_str("");
    struct record_view old;
    bool found = next_record(&bytes, &old);
    if (found) edits_apply(restore, &old);
    if (found && !placeholder) return write_event(replay, &old);
    if (seq == CLOSING_SEQ) {
        (void)note_time(replay, INT64_MAX);
        text = task_format(restore->task, "This chat was restored from the backup of %s.",
                           date_text(restore->time_ms, time));
    }
    write_text(replay, found ? event_user(&old) : slice_str(OPERATOR), text);
    return 0;
}

/* Erase the placeholder that was just written. A thread whose first message is gone then starts
 * with a deleted message, as it did in the original chat. */
static void erase_placeholder(struct replay *replay)
{
    struct batch batch = batch_begin(replay->restore->task, replay->restore->copy);
    db_erase(batch.txn, replay->last);
    flush(replay, &batch);
}

/* ---- writing with retries ---- */

/* Write the events after replay->last. Two steps follow each record: erase it if it is a
 * placeholder, and add the members who join at its seq. An earlier attempt may have failed before
 * those steps, so repeat them for replay->last. Both are idempotent. */
static int write_rest(struct replay *replay)
{
    struct chat_restore *restore = replay->restore;
    const struct task_block *mark = task_mark(restore->task);
    int rv = 0;
    stage_do(&restore->stage, "DELETE FROM numbers", "");
    sqlite3_stmt *row = stage_query(
        &restore->stage, "SELECT new, old, placeholder FROM renumbered WHERE new >= ? ORDER BY new",
        "i", (int64_t)replay->last);
    while (rv == 0 && replay->err == 0 && stage_row(&restore->stage, row)) {
        int64_t seq = sqlite3_column_int64(row, 1);
        bool placeholder = sqlite3_column_int(row, 2);
        output_progress("restoring: %" PRIu64 " event%s so far", PLURAL(replay->last));
        if ((seq_t)sqlite3_column_int64(row, 0) > replay->last)
            rv = write_kept(replay, seq, placeholder);
        if (rv == 0 && placeholder) erase_placeholder(replay);
        if (rv == 0) join_members(replay, seq);
        task_free_since(restore->task, mark);
    }
    await_answers(replay, replay->pending_count);
    return rv;
}

static int write_all(struct replay *replay)
{
    struct chat_restore *restore = replay->restore;
    for (unsigned attempt = 0, failures = 0; failures < FAILURES_MAX; attempt++) {
        struct item_view written;
        seq_t before = replay->last;
        snprintf(replay->device, sizeof(replay->device), IMPORTED_DEVICE "%u", attempt);
        replay->err = 0;
        int rv = write_rest(replay);
        if (rv != 0) return rv;
        if (replay->err == 0) break;
        int err = db_get(restore->task, restore->copy, slice_str(CHAT_IMPORT_WRITER), &written);
        if (err != 0) return chat_restore_check(restore, err);
        replay->last = (seq_t)slice_integer(written.value);
        failures = replay->last > before ? 0 : failures + 1;
    }
    if (replay->err != ERR_REJECTED) return chat_restore_check(restore, replay->err);
    return cli_fail(EXIT_FAILED,
                    "the chat was not restored, because an erasure or another restore changed the "
                    "new channel; run the same command again");
}

int replay_events(struct chat_restore *restore, struct buf *times)
{
    struct stage *stage = &restore->stage;
    struct replay replay = {restore, task_create(restore->task->scheduler), .joined = -1};
    stage_do(stage, "INSERT INTO kept VALUES(?, 0)", "i", CLOSING_SEQ);
    (void)stage_row_with_progress(
        stage,
        stage_query(stage, "INSERT INTO renumbered SELECT NULL, * FROM kept ORDER BY seq", ""),
        "numbering the events");
    (void)note_time(&replay, restore->first_ms);
    int rv = write_all(&replay);
    task_destroy(replay.window);
    original_times_encode(&replay.times, times);
    buf_free(&replay.times);
    return rv;
}
