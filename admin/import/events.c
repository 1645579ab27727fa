/* admin/import/events.c -- write the pending events of a chat as records: see plan.h.
 *
 * Many transactions are in flight at once. The first transaction requires that the chat is
 * unchanged since stored_sync. Each later transaction must directly follow the previous one. So the
 * seq of every event is known in advance. No event is written twice, even if it has since been
 * deleted.
 *
 * If anyone else writes to the chat, the remaining transactions are rejected, and a new attempt
 * starts from the chat's new state. Each attempt uses a new device id. */
#include <stdlib.h>

#include "admin/data/file_transfer.h"
#include "admin/import/links.h"
#include "admin/import/report.h"
#include "chatd/db/hold.h"
#include "chatd/proto/json.h"
#include "chatd/proto/out.h"
#include "chatd/slack/body.h"
#include "log/base/bytes.h"

enum {
    WINDOW = 128, /* The most transactions in flight. They total at most 4 MiB. */
    /* Give up after this many attempts in a row without progress. Attempts that end in errors and
     * in write conflicts are counted separately. */
    FAILURES_MAX = 5,
    CONFLICTS_MAX = 10000,
};

struct import_attempt {
    struct plan *plan;
    char device[32];
    seq_t last;        /* The chat's last seq once all sent transactions have committed. */
    int64_t newest_ms; /* The latest original timestamp among the records up to `last`. */
    /* Each transaction's response wakes this task. It is separate from the import's own task, which
     * waits for uploads. */
    struct task *window;
    unsigned pending_count; /* The number of responses that have not been waited for yet. */
    int err;                /* The first error. */
    /* If the log store rejected a record, this is the record's row in the `plan` table. Otherwise
     * it is 0. */
    int64_t refused;
};

struct event_request {
    struct client_txn txn;
    struct import_attempt *attempt;
    int64_t row;
    seq_t seq;
    unsigned checks_count;
};

/* A record that is being built, in the task's memory. */
struct event_draft {
    struct task *task;
    struct buf *text, *ment, *media, *payload;
    struct slice tags[RECORD_TAGS_MAX];
    unsigned tags_count;
    bool mentions_all;
};

static void add_tag(struct event_draft *draft, struct slice tag)
{
    if (slice_in(tag, draft->tags, draft->tags_count)) return;
    CHECK(draft->tags_count < RECORD_TAGS_MAX);
    draft->tags[draft->tags_count++] = task_copy(draft->task, tag);
}

/* ---- files ---- */

/* Return the file's MIME type from the archive. If that is missing or invalid, guess from the file
 * extension. */
static struct slice mime_of(const json_t *file)
{
    static const char *const TYPES[][2] = {
        {".png", "image/png"},   {".jpg", "image/jpeg"},      {".jpeg", "image/jpeg"},
        {".gif", "image/gif"},   {".webp", "image/webp"},     {".mp4", "video/mp4"},
        {".webm", "video/webm"}, {".mov", "video/quicktime"}, {".mp3", "audio/mpeg"},
        {".ogg", "audio/ogg"},   {".m4a", "audio/mp4"},       {".wav", "audio/wav"},
        {".txt", "text/plain"},  {".pdf", "application/pdf"}};
    struct slice staged = slice_str(json_member_text(file, "mime"));
    const char *ending = strrchr(json_member_text(file, "name"), '.');
    if (file_mime_fit(&staged)) return staged;
    for (size_t i = 0; i < ARRAY_COUNT(TYPES) && ending != NULL; i++)
        if (strcasecmp(ending, TYPES[i][0]) == 0) return slice_str(TYPES[i][1]);
    return slice_str("application/octet-stream");
}

static void add_media(const struct file *file, const char *id, const json_t *staged,
                      struct buf *out)
{
    char hex[2 * SHA_BYTES];
    json_int_t w = json_integer_value(json_object_get(staged, "w"));
    json_int_t h = json_integer_value(json_object_get(staged, "h"));
    out_object(out);
    out_key_string(out, "id", slice_str(id));
    out_key_string(out, "name", file->name);
    out_key_string(out, "mime", file->mime);
    out_key_string(out, "sha256", hex_encode(file->sha, SHA_BYTES, hex));
    out_key_uint(out, "size", file->size);
    if (w > 0 && h > 0) {
        out_key_uint(out, "w", (uint64_t)w);
        out_key_uint(out, "h", (uint64_t)h);
    }
    out_object_end(out);
}

/* Upload and attach a file. If the archive lacks it, add a placeholder line to the text instead. An
 * edit repeats only the placeholder, because attachments stay with the original message. */
static int add_file(struct plan *plan, sqlite3_stmt *event, const json_t *staged,
                    struct event_draft *draft)
{
    struct import *import = plan->import;
    char id[FILE_ID_BYTES + 1], tag[FILE_STREAM_BYTES];
    const char *path = json_member_text(staged, "path"), *name = json_member_text(staged, "name");
    bool edit = sqlite3_column_int(event, PLAN_KIND) == EVENT_EDIT;
    struct file file = {
        .chat = plan->chat, .user = sql_text(event, PLAN_USER), .mime = mime_of(staged)};
    struct archived entry;
    struct buf *fitted = task_buf(draft->task);
    file_name_fit(slice_str(name), FILE_NAME_BYTES_MAX, fitted);
    file.name = fitted->len > 0 ? buf_bytes(fitted) : slice_str("");
    if (archive_measure(&import->archive, path, &file) != NULL) {
        if (!edit || !plan_has_file(plan, sqlite3_column_int64(event, PLAN_AT), name))
            buf_printf(draft->text, "%s" MISSING_FILE_START "%.*s" MISSING_FILE_END,
                       draft->text->len > 0 ? "\n" : "", (int)file.name.len,
                       (const char *)file.name.data);
        return import->stage.err;
    }
    if (edit) return 0;
    int err = archived_open(&import->archive, path, &entry);
    if (err == 0) err = file_transfer_put(import->link, &file, archived_read, &entry, id);
    archived_close(&entry);
    if (err != 0) return err;
    add_tag(draft, file_tag(tag, slice_str(id)));
    add_media(&file, id, staged, draft->media);
    return 0;
}

/* ---- payloads ---- */

static bool is_broadcast(sqlite3_stmt *event)
{
    return sqlite3_column_int(event, PLAN_KIND) == EVENT_MSG &&
           sqlite3_column_int(event, PLAN_BROADCAST) != 0;
}

static json_t *list_of(sqlite3_stmt *event, int column)
{
    return sql_text(event, column).len == 0 ? NULL : json_loads(stage_text(event, column), 0, NULL);
}

/* Add the message's mentions, and tag the record for each as the `send` operation does. The author
 * gets no tag, and neither does MENTION_ALL in a thread. Add no tags in a chat that is already in
 * use, because they would show up as unread mentions. */
static void add_mentions(struct plan *plan, sqlite3_stmt *event, bool threaded,
                         struct event_draft *draft)
{
    struct stage *stage = plan->stage;
    json_t *keys = list_of(event, PLAN_MENTIONS), *key;
    size_t i;
    json_array_foreach(keys, i, key)
    {
        bool all = strcmp(json_string_value(key), MENTION_ALL) == 0;
        sqlite3_stmt *row =
            stage_query(stage, "SELECT id FROM people WHERE key = ?", "s", json_string_value(key));
        if (!all && !stage_row(stage, row)) continue;
        struct slice id = all ? slice_str(MENTION_ALL) : sql_text(row, 0);
        out_string(draft->ment, id);
        if (plan->live || (all && threaded)) continue;
        if (!slice_equal(id, sql_text(event, PLAN_USER))) add_tag(draft, id);
        draft->mentions_all |= all;
    }
    json_decref(keys);
}

static void write_list(struct buf *out, const char *key, const struct buf *items)
{
    if (items->len == 0) return;
    out_key(out, key);
    out_array(out);
    out_raw(out, buf_bytes(items));
    out_array_end(out);
}

/* Add the text with its links replaced. An edit's row follows that of its message. */
static void add_linked_text(struct plan *plan, sqlite3_stmt *event, struct event_draft *draft)
{
    int64_t left = links_replace(plan, sql_text(event, PLAN_TEXT), draft->text);
    bool edit = sqlite3_column_int(event, PLAN_KIND) == EVENT_EDIT;
    stage_do(plan->stage, "UPDATE plan SET links_left = ? WHERE n = ? AND kind = ?", "iii", left,
             (int64_t)sqlite3_column_int64(event, PLAN_ROW) - edit, (int64_t)EVENT_MSG);
}

/* Build the payload of a message, an edit or a PLAN_LATE_FILE. */
static int build_message(struct plan *plan, sqlite3_stmt *event, const struct plan_step *step,
                         struct event_draft *draft)
{
    json_t *files = list_of(event, PLAN_FILES);
    struct buf *out = draft->payload;
    int kind = sqlite3_column_int(event, PLAN_KIND), err = 0;
    int64_t edited_ms = sqlite3_column_int64(event, PLAN_EDITED);
    bool linked = kind != PLAN_LATE_FILE && sql_text(event, PLAN_LINKS).len > 0;
    if (linked)
        add_linked_text(plan, event, draft);
    else if (kind != PLAN_LATE_FILE)
        buf_append(draft->text, sql_text(event, PLAN_TEXT));
    if (kind == EVENT_MSG) add_mentions(plan, event, step->threaded && !is_broadcast(event), draft);
    for (size_t i = 0; i < json_array_size(files) && err == 0; i++)
        if (kind != PLAN_LATE_FILE || i == (size_t)sqlite3_column_int(event, PLAN_FILE))
            err = add_file(plan, event, json_array_get(files, i), draft);
    json_decref(files);
    out_object(out);
    body_write_text(out, buf_bytes(draft->text));
    if (linked)
        links_write_channels(plan->stage, buf_bytes(draft->text), stage_text(event, PLAN_LINKS),
                             out);
    if (step->quoted != 0) {
        out_key(out, "quote");
        out_object(out);
        out_key_uint(out, "s", step->quoted);
        out_key_uint(out, "ts", (uint64_t)sqlite3_column_int64(event, PLAN_AT));
        out_object_end(out);
    }
    /* The author has not edited the message, so clients should not say so. */
    if (kind == EVENT_EDIT && edited_ms == 0) out_key_bool(out, "link_only", true);
    if (id_is_bot(sql_text(event, PLAN_USER)) && sql_text(event, PLAN_NAME).len > 0)
        out_key_string(out, "as", sql_text(event, PLAN_NAME));
    out_object_end(out);
    write_list(out, "ment", draft->ment);
    write_list(out, "media", draft->media);
    if (kind == EVENT_EDIT && edited_ms != 0)
        out_key_uint(out, IMPORTED_EDITED, (uint64_t)edited_ms);
    return err;
}

static void build_change(sqlite3_stmt *event, struct event_draft *draft)
{
    out_object(draft->payload);
    if (sqlite3_column_int(event, PLAN_KIND) == EVENT_PIN)
        add_tag(draft, slice_str(PIN_TAG));
    else
        out_key_string(draft->payload, "e", sql_text(event, PLAN_TEXT));
    out_key_bool(draft->payload, "on", true);
    out_object_end(draft->payload);
}

/* Add the event's original time to the payload. See stored.c for IMPORTED_TAG. */
static void add_time(struct import_attempt *attempt, sqlite3_stmt *event, struct event_draft *draft)
{
    int64_t original_ms = sqlite3_column_int64(event, PLAN_AT);
    int64_t now_ms = env_wall_ms(draft->task->env);
    /* Clamp future times, which would sort after the next message that a user sends. */
    int64_t at_ms = original_ms < now_ms ? original_ms : now_ms;
    bool late = at_ms < attempt->newest_ms;
    if (attempt->plan->live || late || at_ms != original_ms)
        add_tag(draft, task_format(draft->task, IMPORTED_TAG "%" PRId64, original_ms));
    out_key_uint(draft->payload, IMPORTED_AT, (uint64_t)at_ms);
    if (late)
        out_key_uint(draft->payload, IMPORTED_AFTER, (uint64_t)attempt->newest_ms);
    else
        attempt->newest_ms = at_ms;
}

/* ---- transactions ---- */

static void event_committed(struct client_txn *txn, int err, const struct outcome *outcome,
                            uint32_t after_ms)
{
    struct event_request *request = CONTAINER_OF(txn, struct event_request, txn);
    struct import_attempt *attempt = request->attempt;
    struct plan *plan = attempt->plan;
    (void)after_ms;
    if (err == 0) err = outcome->status;
    if (err == 0 && request->seq > plan->acknowledged) {
        plan->acknowledged = request->seq;
        plan->settled = request->row;
    }
    if (err == ERR_REJECTED && outcome->failed >= request->checks_count)
        attempt->refused = request->row;
    if (attempt->err == 0) attempt->err = err;
    free(request);
    task_wake(attempt->window, 0);
}

static void await_responses(struct import_attempt *attempt, unsigned count)
{
    (void)task_wait_all(attempt->window, count);
    attempt->pending_count -= count;
}

/* Make `txn` commit only directly after this attempt's previous transaction. Checking the chat's
 * last seq is not enough, because another writer could have appended that record. So each
 * transaction also stores its device and seq in CHAT_IMPORT_WRITER, and the next one checks that
 * value. */
static void require_in_order(struct import_attempt *attempt, struct db_txn *txn)
{
    struct plan *plan = attempt->plan;
    struct slice writer = slice_str(CHAT_IMPORT_WRITER);
    db_check(txn, (struct txn_check){.kind = TXN_IF_LAST, .number = attempt->last});
    db_if_version(txn, slice_str(CHAT_IMPORT_REPLACED), plan->replaced_version);
    stored_guard(plan, txn);
    /* Never write plaintext into an encrypted chat. A chat in use is encrypted if it has a
     * CHAT_ROSTER. A new chat cannot be encrypted until an import sets CHAT_IMPORT_WHOLE. */
    db_if_absent(txn, slice_str(plan->live ? CHAT_ROSTER : CHAT_IMPORT_WHOLE));
    if (attempt->last > plan->scanned)
        db_if_equals(txn, writer,
                     task_format(txn->task, "%s %" PRIu64, attempt->device, attempt->last));
    db_set(txn, writer, task_format(txn->task, "%s %" PRIu64, attempt->device, attempt->last + 1));
}

/* Submit an event's transaction. Unlike db_commit, this does not wait for the result, so the next
 * events can be built in the meantime. */
static void send_record(struct import_attempt *attempt, sqlite3_stmt *event,
                        const struct plan_step *step, const struct event_draft *draft)
{
    struct stage *stage = attempt->plan->stage;
    struct db_txn *txn = db_txn(draft->task, attempt->plan->chat);
    int kind = sqlite3_column_int(event, PLAN_KIND);
    struct txn_record record = {.kind = (uint16_t)(kind == PLAN_LATE_FILE ? EVENT_MSG : kind),
                                .flags = RECORD_DEPENDENT,
                                .ref = step->ref,
                                .payload = buf_bytes(draft->payload),
                                .tags = draft->tags,
                                .tags_count = draft->tags_count};
    if (record.kind == EVENT_MSG) record.flags = step->threaded ? RECORD_LISTED : RECORD_COUNTED;
    if (is_broadcast(event)) record.flags |= RECORD_COUNTED;
    txn->txn.producer =
        task_format(draft->task, "%s/%s", stage_text(event, PLAN_USER), attempt->device);
    txn->txn.n = stage_next_number(stage, sql_text(event, PLAN_USER));
    if (stage->err != 0) return;
    require_in_order(attempt, txn);
    if (draft->mentions_all) db_set(txn, slice_str(CHAT_MENTIONS_ALL), slice_str(""));
    db_append(txn, record);
    struct event_request *request = mem_alloc(sizeof(*request));
    *request = (struct event_request){.txn = {.txn = &txn->txn, .done = event_committed},
                                      .attempt = attempt,
                                      .row = sqlite3_column_int64(event, PLAN_ROW),
                                      .seq = attempt->last + 1,
                                      .checks_count = txn->txn.checks_count};
    attempt->pending_count++;
    client_txn(draft->task->client, &request->txn);
}

/* A concurrent deletion of the message may already have made its copies for the legal hold. */
static int preserve_change(struct import_attempt *attempt, const struct event_draft *draft)
{
    await_responses(attempt, attempt->pending_count);
    if (attempt->err != 0 || attempt->plan->stage->err != 0) return 0;
    return hold_preserve_change(draft->task, attempt->plan->chat, attempt->last + 1,
                                buf_bytes(draft->payload));
}

static int send_event(struct import_attempt *attempt, sqlite3_stmt *event,
                      const struct plan_step *step)
{
    struct task *task = attempt->plan->task;
    const struct task_block *mark = task_mark(task);
    struct event_draft draft = {.task = task,
                                .text = task_buf(task),
                                .ment = task_buf(task),
                                .media = task_buf(task),
                                .payload = task_buf(task)};
    int kind = sqlite3_column_int(event, PLAN_KIND), err = 0;
    if (kind == EVENT_REACT || kind == EVENT_PIN)
        build_change(event, &draft);
    else
        err = build_message(attempt->plan, event, step, &draft);
    add_time(attempt, event, &draft);
    /* In a thread, only this field marks a late file (is_late_file in stored.c). */
    if (step->quoted != 0 && step->threaded) out_key_uint(draft.payload, "to", step->quoted);
    if (err == 0) send_record(attempt, event, step, &draft);
    if (err == 0 && attempt->plan->hold_version != 0 && hold_keeps_change((unsigned)kind))
        err = preserve_change(attempt, &draft);
    task_free_since(task, mark);
    return err;
}

/* Send pending events until one fails. If `retry` is set, wait for the first event to commit before
 * sending more. */
static int send_events(struct plan *plan, bool retry)
{
    struct import_attempt attempt = {.plan = plan,
                                     .last = plan->scanned,
                                     .newest_ms = plan->newest_ms,
                                     .window = task_create(plan->task->scheduler)};
    int64_t row = plan->settled;
    int err = 0;
    snprintf(attempt.device, sizeof(attempt.device), IMPORTED_DEVICE "%013" PRIx64,
             env_random(plan->task->env) >> 12);
    stage_do(plan->stage, "DELETE FROM numbers", "");
    sqlite3_stmt *event = plan_pending(plan);
    while (err == 0 && attempt.err == 0 && stage_row(plan->stage, event)) {
        struct plan_step step = plan_decide(plan, event, attempt.last + 1);
        row = sqlite3_column_int64(event, PLAN_ROW);
        report_progress(plan->import, row);
        if (step.state != PLAN_SENT) continue;
        if (attempt.last == plan->scanned) plan->settled = row - 1;
        plan->sent = row;
        if (!plan->import->dry_run) err = send_event(&attempt, event, &step);
        attempt.last++;
        if (retry && attempt.last == plan->scanned + 1)
            await_responses(&attempt, attempt.pending_count);
        if (attempt.pending_count == WINDOW) await_responses(&attempt, WINDOW / 2);
    }
    await_responses(&attempt, attempt.pending_count);
    task_destroy(attempt.window);
    if (err == 0) err = attempt.err;
    if (err == 0) plan->settled = row;
    if (err != 0) plan_reset_sent(plan);
    if (attempt.refused != 0) plan_set_state(plan, attempt.refused, PLAN_REFUSED);
    return plan->stage->err != 0 ? plan->stage->err : err;
}

int events_write(struct plan *plan)
{
    unsigned failures_count = 0, conflicts_count = 0;
    for (bool retry = false;; retry = true) {
        int64_t settled = plan->settled;
        int failed = send_events(plan, retry);
        if (failed == 0 || plan->stage->err != 0) return failed;
        int err = stored_sync(plan);
        if (err != 0) return err;
        if (plan->settled > settled) failures_count = conflicts_count = 0;
        if (failed == ERR_REJECTED ? ++conflicts_count == CONFLICTS_MAX
                                   : ++failures_count == FAILURES_MAX)
            return failed == ERR_REJECTED ? ERR_BUSY : failed;
    }
}
