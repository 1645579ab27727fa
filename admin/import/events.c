/* admin/import/events.c -- write a chat's messages, reactions and pins as records: see import.h.
 *
 * Event k of the plan becomes record k of the chat, and commits only if the last record is k - 1.
 * So many can be in flight, none is written twice, and after any failure the chat's head shows
 * where to continue. Each attempt writes as a new device of the authors. */
#include <stdlib.h>

#include "admin/data/bytes.h"
#include "admin/data/imported.h"
#include "admin/import/import.h"
#include "chatd/proto/json.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"

enum {
    WINDOW = 128,     /* Transactions in flight: at most 4 MiB. */
    ATTEMPTS_MAX = 5, /* Consecutive attempts that write nothing. */
};

enum { SEQ, AT, KIND, USER, TEXT, NAME, MENTIONS, FILES, REF }; /* Columns of EVENTS. */
static const char EVENTS[] =
    "SELECT p.seq, e.at, e.kind, people.id, e.text, e.name, e.mentions, e.files, r.seq"
    " FROM plan p CROSS JOIN events e ON e.rowid = p.event CROSS JOIN people ON people.key = "
    "e.person"
    " LEFT JOIN plan r ON r.key = e.about AND r.seq < p.seq AND (e.kind != ? OR NOT r.threaded)"
    " WHERE p.seq > ? ORDER BY p.seq";

struct import_attempt {
    struct import *import;
    struct slice chat;
    char device[32];
    /* Woken once for each answer. It is not the import's task, which also waits for files. */
    struct task *window;
    unsigned pending_count; /* Answers that have not been waited for. */
    int err;                /* The first one. */
};

struct event_request {
    struct client_txn txn;
    struct import_attempt *attempt;
    bool message;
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

/* The type that the source gives, or else one that browsers display, by the file's extension. */
static struct slice mime_of(const json_t *file)
{
    static const char *const TYPES[][2] = {
        {".png", "image/png"},   {".jpg", "image/jpeg"},      {".jpeg", "image/jpeg"},
        {".gif", "image/gif"},   {".webp", "image/webp"},     {".mp4", "video/mp4"},
        {".webm", "video/webm"}, {".mov", "video/quicktime"}, {".mp3", "audio/mpeg"},
        {".ogg", "audio/ogg"},   {".m4a", "audio/mp4"},       {".wav", "audio/wav"},
        {".txt", "text/plain"},  {".pdf", "application/pdf"}};
    struct slice said = slice_str(json_member_text(file, "mime"));
    const char *ending = strrchr(json_member_text(file, "name"), '.');
    if (file_mime_fit(&said)) return said;
    for (size_t i = 0; i < ARRAY_COUNT(TYPES) && ending != NULL; i++)
        if (strcasecmp(ending, TYPES[i][0]) == 0) return slice_str(TYPES[i][1]);
    return slice_str("application/octet-stream");
}

static void add_media(const struct file *file, const char *id, const json_t *said, struct buf *out)
{
    char hex[2 * SHA_BYTES];
    json_int_t w = json_integer_value(json_object_get(said, "w"));
    json_int_t h = json_integer_value(json_object_get(said, "h"));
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

/* A file that is missing from the archive is mentioned in the text instead. */
static int add_file(struct import_attempt *attempt, struct slice user, const json_t *said,
                    struct event_draft *draft)
{
    struct import *import = attempt->import;
    char id[FILE_ID_BYTES + 1], tag[FILE_STREAM_BYTES];
    const char *path = json_member_text(said, "path"), *name = json_member_text(said, "name");
    struct file file = {.chat = attempt->chat, .user = user, .mime = mime_of(said)};
    struct archived entry;
    struct buf *fitted = task_buf(draft->task);
    file_name_fit(slice_str(name), FILE_NAME_BYTES_MAX, fitted);
    file.name = fitted->len > 0 ? buf_bytes(fitted) : slice_str("");
    sqlite3_stmt *row =
        stage_ask(&import->stage, "SELECT size, sha FROM entries WHERE path = ?", "s", path);
    if (!stage_row(&import->stage, row) || sqlite3_column_bytes(row, 1) != SHA_BYTES) {
        buf_printf(draft->text, "%s\U0001f4ce %.*s (not imported)",
                   draft->text->len > 0 ? "\n" : "", (int)file.name.len,
                   (const char *)file.name.data);
        return import->stage.err;
    }
    file.size = (uint64_t)sqlite3_column_int64(row, 0);
    memcpy(file.sha, sqlite3_column_blob(row, 1), SHA_BYTES);
    int err = archived_open(&import->archive, path, &entry);
    if (err == 0) err = bytes_put(import->link, &file, archived_read, &entry, id);
    archived_close(&entry);
    if (err != 0) return err;
    import->count.files++;
    add_tag(draft, file_tag(tag, slice_str(id)));
    add_media(&file, id, said, draft->media);
    return 0;
}

/* ---- payloads ---- */

static json_t *list_of(sqlite3_stmt *event, int column)
{
    return sql_text(event, column).len == 0 ? NULL : json_loads(stage_text(event, column), 0, NULL);
}

/* The tags are those that `send` writes: none for the author, and no MENTION_ALL in a thread. */
static void add_mentions(struct stage *stage, sqlite3_stmt *event, struct event_draft *draft)
{
    json_t *keys = list_of(event, MENTIONS), *key;
    size_t i;
    json_array_foreach(keys, i, key)
    {
        bool all = strcmp(json_string_value(key), MENTION_ALL) == 0;
        sqlite3_stmt *row =
            stage_ask(stage, "SELECT id FROM people WHERE key = ?", "s", json_string_value(key));
        if (!all && !stage_row(stage, row)) continue;
        struct slice id = all ? slice_str(MENTION_ALL) : sql_text(row, 0);
        out_string(draft->ment, id);
        if (all && sqlite3_column_int64(event, REF) != 0) continue;
        if (!slice_equal(id, sql_text(event, USER))) add_tag(draft, id);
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

static int build_message(struct import_attempt *attempt, sqlite3_stmt *event,
                         struct event_draft *draft)
{
    json_t *files = list_of(event, FILES);
    struct buf *out = draft->payload;
    int err = 0;
    buf_append(draft->text, sql_text(event, TEXT));
    add_mentions(&attempt->import->stage, event, draft);
    for (size_t i = 0; i < json_array_size(files) && err == 0; i++)
        err = add_file(attempt, sql_text(event, USER), json_array_get(files, i), draft);
    json_decref(files);
    out_object(out);
    out_key_string(out, "text", buf_bytes(draft->text));
    if (id_is_bot(sql_text(event, USER)) && sql_text(event, NAME).len > 0)
        out_key_string(out, "as", sql_text(event, NAME));
    out_object_end(out);
    write_list(out, "ment", draft->ment);
    write_list(out, "media", draft->media);
    return err;
}

static void build_change(sqlite3_stmt *event, struct event_draft *draft)
{
    out_object(draft->payload);
    if (sqlite3_column_int(event, KIND) == EVENT_PIN)
        add_tag(draft, slice_str(PIN_TAG));
    else
        out_key_string(draft->payload, "e", sql_text(event, TEXT));
    out_key_bool(draft->payload, "on", true);
    out_object_end(draft->payload);
}

/* ---- transactions ---- */

static void event_committed(struct client_txn *txn, int err, const struct outcome *outcome,
                            uint32_t after_ms)
{
    struct event_request *request = CONTAINER_OF(txn, struct event_request, txn);
    struct import_attempt *attempt = request->attempt;
    (void)after_ms;
    if (err == 0) err = outcome->status;
    if (err == 0) attempt->import->count.messages += request->message;
    if (attempt->err == 0) attempt->err = err;
    free(request);
    task_wake(attempt->window, 0);
}

static void await_answers(struct import_attempt *attempt, unsigned count)
{
    (void)task_wait_all(attempt->window, count);
    attempt->pending_count -= count;
}

/* The next producer number of this user's device. */
static uint64_t next_number(struct stage *stage, const char *user)
{
    stage_do(stage, "INSERT INTO numbers VALUES(?, 1) ON CONFLICT DO UPDATE SET n = n + 1", "s",
             user);
    sqlite3_stmt *row = stage_ask(stage, "SELECT n FROM numbers WHERE id = ?", "s", user);
    return stage_row(stage, row) ? (uint64_t)sqlite3_column_int64(row, 0) : 0;
}

/* Unlike db_commit, this does not wait, so the next events are built while the cluster works. */
static void send_record(struct import_attempt *attempt, sqlite3_stmt *event,
                        const struct event_draft *draft)
{
    struct stage *stage = &attempt->import->stage;
    struct db_txn *txn = db_txn(draft->task, attempt->chat);
    struct txn_record record = {.kind = (uint16_t)sqlite3_column_int(event, KIND),
                                .flags = RECORD_DEPENDENT,
                                .ref = (seq_t)sqlite3_column_int64(event, REF),
                                .payload = buf_bytes(draft->payload),
                                .tags = draft->tags,
                                .tags_count = draft->tags_count};
    if (record.kind == EVENT_MSG) record.flags = record.ref == 0 ? RECORD_COUNTED : RECORD_LISTED;
    txn->txn.producer = task_format(draft->task, "%s/%s", stage_text(event, USER), attempt->device);
    txn->txn.n = next_number(stage, stage_text(event, USER));
    if (stage->err != 0) return;
    db_check(txn, (struct txn_check){.kind = TXN_IF_LAST,
                                     .number = (seq_t)sqlite3_column_int64(event, SEQ) - 1});
    if (draft->mentions_all) db_set(txn, slice_str(CHAT_MENTIONS_ALL), slice_str(""));
    db_append(txn, record);
    struct event_request *request = mem_alloc(sizeof(*request));
    *request = (struct event_request){
        {.txn = &txn->txn, .done = event_committed}, attempt, record.kind == EVENT_MSG};
    attempt->pending_count++;
    client_txn(draft->task->client, &request->txn);
}

static int send_event(struct import_attempt *attempt, sqlite3_stmt *event)
{
    struct task *task = attempt->import->task;
    const struct task_block *mark = task_mark(task);
    struct event_draft draft = {.task = task,
                                .text = task_buf(task),
                                .ment = task_buf(task),
                                .media = task_buf(task),
                                .payload = task_buf(task)};
    int64_t at_ms = sqlite3_column_int64(event, AT), now_ms = env_wall_ms(task->env);
    int err = 0;
    if (sqlite3_column_int(event, KIND) == EVENT_MSG)
        err = build_message(attempt, event, &draft);
    else
        build_change(event, &draft);
    /* A time in the future would be out of order with the next message that somebody sends. */
    out_key_uint(draft.payload, IMPORTED_AT, (uint64_t)(at_ms < now_ms ? at_ms : now_ms));
    if (err == 0) send_record(attempt, event, &draft);
    task_free_since(task, mark);
    return err;
}

/* Send the events after `last`, until one fails. */
static int send_events(struct import *import, struct slice chat, seq_t last, seq_t count)
{
    struct import_attempt attempt = {
        .import = import, .chat = chat, .window = task_create(import->task->scheduler)};
    int err = 0;
    snprintf(attempt.device, sizeof(attempt.device), IMPORTED_DEVICE "%012" PRIx64,
             env_random(import->task->env) >> 16);
    stage_do(&import->stage, "DELETE FROM numbers", "");
    sqlite3_stmt *event =
        stage_ask(&import->stage, EVENTS, "ii", (int64_t)EVENT_MSG, (int64_t)last);
    while (err == 0 && attempt.err == 0 && stage_row(&import->stage, event)) {
        err = send_event(&attempt, event);
        if (attempt.pending_count == WINDOW) await_answers(&attempt, WINDOW / 2);
        output_progress("writing: %" PRIu64 " chat%s, %" PRIu64 " message%s so far; %" PRIu64
                        " %% of this chat",
                        PLURAL(import->count.chats_new), PLURAL(import->count.messages),
                        100 * ++last / count);
    }
    await_answers(&attempt, attempt.pending_count);
    task_destroy(attempt.window);
    return import->stage.err != 0 ? import->stage.err : err != 0 ? err : attempt.err;
}

/* Read how many events the chat has. ERR_EXISTS: the last one was not imported. */
static int read_last(struct task *task, struct slice chat, seq_t *last)
{
    const struct task_block *mark = task_mark(task);
    struct store_query query = query_records(chat, 0, 1);
    struct record_view record;
    query.backwards = true;
    int err = db_query(task, &query);
    struct slice rows = buf_bytes(&query.rows);
    if (err == 0 && rows.len > 0 && !(next_record(&rows, &record) && imported_is(&record)))
        err = ERR_EXISTS;
    *last = query.head.last;
    task_free_since(task, mark);
    return err;
}

int events_write(struct import *import, struct slice chat, seq_t count)
{
    seq_t last, before = 0;
    int failed = 0;
    for (unsigned tries = 0;; tries++) {
        int err = read_last(import->task, chat, &last);
        if (err != 0 || last >= count) return err;
        if (last > before) tries = 0;
        if (tries == ATTEMPTS_MAX || import->stage.err != 0)
            return failed != 0 ? failed : ERR_CORRUPT;
        before = last;
        failed = send_events(import, chat, last, count);
    }
}
