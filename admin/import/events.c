/* admin/import/events.c -- a chat's messages, reactions and pins become its records: see import.h.
 *
 * Event k of the plan is record k of the chat, and is written only if the last record is k - 1.
 * So many are under way at once, none is written twice, and after whatever failure the chat's head
 * tells where to go on. Each attempt is a device of its own of the authors. */
#include <inttypes.h>
#include <stdlib.h>
#include <strings.h>

#include "admin/cli/sync.h"
#include "admin/data/bytes.h"
#include "admin/data/imported.h"
#include "admin/import/import.h"
#include "chatd/proto/json.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"

enum {
    WINDOW = 128,     /* Transactions under way: 4 MiB at most. */
    ATTEMPTS_MAX = 5, /* In a row that write nothing. */
};

enum { SEQ, AT, KIND, USER, TEXT, NAME, MENTIONS, FILES, REF }; /* Columns of EVENTS. */
static const char EVENTS[] =
    "SELECT p.seq, e.at, e.kind, people.id, e.text, e.name, e.mentions, e.files, r.seq"
    " FROM plan p CROSS JOIN events e ON e.rowid = p.event CROSS JOIN people ON people.key = "
    "e.person"
    " LEFT JOIN plan r ON r.key = e.about AND r.seq < p.seq AND (e.kind != ? OR NOT r.threaded)"
    " WHERE p.seq > ? ORDER BY p.seq";

struct writer {
    struct import *import;
    struct slice chat;
    char device[32];
    unsigned pending_count;
    struct sync answered;
    int err; /* The first one of the attempt. */
};

struct request {
    struct client_txn txn;
    struct writer *writer;
    bool message;
};

/* A record that is being made. */
struct making {
    struct buf text, ment, media, payload;
    struct slice tags[RECORD_TAGS_MAX];
    char names[RECORD_TAGS_MAX][TAG_BYTES_MAX];
    unsigned tags_count;
    bool all;
};

static void tag_add(struct making *making, struct slice tag)
{
    for (unsigned i = 0; i < making->tags_count; i++)
        if (slice_equal(making->tags[i], tag)) return;
    CHECK(making->tags_count < RECORD_TAGS_MAX);
    memcpy(making->names[making->tags_count], tag.data, tag.len);
    making->tags[making->tags_count] = (struct slice){making->names[making->tags_count], tag.len};
    making->tags_count++;
}

/* ---- files ---- */

/* As the source says, or by the name's ending for what browsers show. */
static const char *mime_of(const json_t *file)
{
    static const char LETTERS[] = "abcdefghijklmnopqrstuvwxyz0123456789.+-";
    static const char *const TYPES[][2] = {
        {".png", "image/png"},   {".jpg", "image/jpeg"},      {".jpeg", "image/jpeg"},
        {".gif", "image/gif"},   {".webp", "image/webp"},     {".mp4", "video/mp4"},
        {".webm", "video/webm"}, {".mov", "video/quicktime"}, {".mp3", "audio/mpeg"},
        {".ogg", "audio/ogg"},   {".m4a", "audio/mp4"},       {".wav", "audio/wav"},
        {".txt", "text/plain"},  {".pdf", "application/pdf"}};
    const char *said = json_member_text(file, "mime"), *slash = said + strspn(said, LETTERS);
    const char *ending = strrchr(json_member_text(file, "name"), '.');
    if (slash > said && slash[0] == '/' && slash[1] != '\0' &&
        slash[1 + strspn(slash + 1, LETTERS)] == '\0' && strlen(said) <= FILE_MIME_BYTES_MAX)
        return said;
    for (size_t i = 0; i < ARRAY_COUNT(TYPES) && ending != NULL; i++)
        if (strcasecmp(ending, TYPES[i][0]) == 0) return TYPES[i][1];
    return "application/octet-stream";
}

static void media_add(const struct file *file, const char *id, const json_t *said, struct buf *out)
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

/* One that is not in the archive is named in the text. */
static int file_add(struct writer *writer, struct slice user, const json_t *said,
                    struct making *making)
{
    static const char MISSING[] = "\n\U0001f4ce ", NOTE[] = " (not imported)";
    struct import *import = writer->import;
    char id[FILE_ID_BYTES + 1], tag[FILE_STREAM_BYTES];
    const char *path = json_member_text(said, "path"), *name = json_member_text(said, "name");
    struct file file = {.chat = writer->chat, .user = user, .mime = slice_str(mime_of(said))};
    struct archived entry;
    file.name = (struct slice){name, strnlen(name, FILE_NAME_BYTES_MAX)};
    file.name.len = utf8_valid_bytes(file.name);
    sqlite3_stmt *row =
        stage_ask(&import->stage, "SELECT size, sha FROM entries WHERE path = ?", "s", path);
    if (!stage_row(&import->stage, row) || sqlite3_column_bytes(row, 1) != SHA_BYTES) {
        size_t first = making->text.len == 0;
        buf_put(&making->text, &MISSING[first], strlen(MISSING) - first);
        buf_put(&making->text, file.name.data, file.name.len);
        buf_str(&making->text, NOTE);
        return import->stage.err;
    }
    file.size = (uint64_t)sqlite3_column_int64(row, 0);
    memcpy(file.sha, sqlite3_column_blob(row, 1), SHA_BYTES);
    int err = archived_open(&import->archive, path, &entry);
    if (err == 0) err = bytes_put(&import->link, &file, archived_read, &entry, id);
    archived_close(&entry);
    if (err != 0) return err;
    import->count.files++;
    tag_add(making, file_tag(tag, slice_str(id)));
    media_add(&file, id, said, &making->media);
    return 0;
}

/* ---- payloads ---- */

static json_t *list_of(sqlite3_stmt *event, int column)
{
    return sql_text(event, column).len == 0 ? NULL : json_loads(stage_text(event, column), 0, NULL);
}

/* Tags as `send` makes them: none of the author, nor of everybody in a thread. */
static void mentions_add(struct stage *stage, sqlite3_stmt *event, struct making *making)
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
        out_string(&making->ment, id);
        if (all && sqlite3_column_int64(event, REF) != 0) continue;
        if (!slice_equal(id, sql_text(event, USER))) tag_add(making, id);
        making->all |= all;
    }
    json_decref(keys);
}

static void list_write(struct buf *out, const char *key, const struct buf *items)
{
    if (items->len == 0) return;
    out_key(out, key);
    out_array(out);
    out_raw(out, buf_bytes(items));
    out_array_end(out);
}

static int message_make(struct writer *writer, sqlite3_stmt *event, struct making *making)
{
    json_t *files = list_of(event, FILES);
    struct buf *out = &making->payload;
    int err = 0;
    buf_put(&making->text, stage_text(event, TEXT), sql_text(event, TEXT).len);
    mentions_add(&writer->import->stage, event, making);
    for (size_t i = 0; i < json_array_size(files) && err == 0; i++)
        err = file_add(writer, sql_text(event, USER), json_array_get(files, i), making);
    json_decref(files);
    out_object(out);
    out_key_string(out, "text", buf_bytes(&making->text));
    if (id_is_bot(sql_text(event, USER)) && sql_text(event, NAME).len > 0)
        out_key_string(out, "as", sql_text(event, NAME));
    out_object_end(out);
    list_write(out, "ment", &making->ment);
    list_write(out, "media", &making->media);
    return err;
}

static void change_make(sqlite3_stmt *event, struct making *making)
{
    out_object(&making->payload);
    if (sqlite3_column_int(event, KIND) == EVENT_PIN)
        tag_add(making, slice_str(PIN_TAG));
    else
        out_key_string(&making->payload, "e", sql_text(event, TEXT));
    out_key_bool(&making->payload, "on", true);
    out_object_end(&making->payload);
}

/* ---- transactions ---- */

static void answered(struct client_txn *txn, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    struct request *request = CONTAINER_OF(txn, struct request, txn);
    struct writer *writer = request->writer;
    (void)after_ms;
    if (err == 0) err = outcome->status;
    if (err == 0) writer->import->count.messages += request->message;
    if (writer->err == 0) writer->err = err;
    writer->pending_count--;
    sync_done(&writer->answered, 0);
    free(request);
}

static void wait_for_room(struct writer *writer, unsigned pending_max)
{
    while (writer->pending_count > pending_max)
        CHECK(sync_wait(&writer->import->link, &writer->answered) == 0);
}

static uint64_t number_take(struct stage *stage, const char *user)
{
    stage_do(stage, "INSERT INTO numbers VALUES(?, 1) ON CONFLICT DO UPDATE SET n = n + 1", "s",
             user);
    sqlite3_stmt *row = stage_ask(stage, "SELECT n FROM numbers WHERE id = ?", "s", user);
    return stage_row(stage, row) ? (uint64_t)sqlite3_column_int64(row, 0) : 0;
}

static void record_send(struct writer *writer, sqlite3_stmt *event, const struct making *making)
{
    char producer[PRODUCER_BYTES_MAX + 1];
    struct txn_record record = {.kind = (uint16_t)sqlite3_column_int(event, KIND),
                                .flags = RECORD_DEPENDENT,
                                .ref = (seq_t)sqlite3_column_int64(event, REF),
                                .payload = buf_bytes(&making->payload),
                                .tags = making->tags,
                                .tags_count = making->tags_count};
    if (record.kind == EVENT_MSG) record.flags = record.ref == 0 ? RECORD_COUNTED : RECORD_LISTED;
    snprintf(producer, sizeof(producer), "%s/%s", stage_text(event, USER), writer->device);
    const struct txn_check check = {.kind = TXN_IF_LAST,
                                    .number = (seq_t)sqlite3_column_int64(event, SEQ) - 1};
    const struct txn_set alls = {.key = slice_str(CHAT_MENTIONS_ALL)};
    const struct txn txn = {.stream = writer->chat,
                            .producer = slice_str(producer),
                            .n = number_take(&writer->import->stage, stage_text(event, USER)),
                            .checks = &check,
                            .checks_count = 1,
                            .sets = &alls,
                            .sets_count = making->all,
                            .records = &record,
                            .records_count = 1};
    if (writer->import->stage.err != 0) return;
    struct request *request = mem_alloc(sizeof(*request));
    *request = (struct request){.txn = {.txn = &txn, .done = answered},
                                .writer = writer,
                                .message = record.kind == EVENT_MSG};
    writer->pending_count++;
    client_txn(writer->import->link.client, &request->txn);
}

/* A time that has not come yet would stand before the next message's. */
static int event_send(struct writer *writer, sqlite3_stmt *event)
{
    struct making making = {.tags_count = 0};
    int64_t at_ms = sqlite3_column_int64(event, AT), now_ms = env_wall_ms(writer->import->link.env);
    int err = 0;
    if (sqlite3_column_int(event, KIND) == EVENT_MSG)
        err = message_make(writer, event, &making);
    else
        change_make(event, &making);
    out_key_uint(&making.payload, IMPORTED_AT, (uint64_t)(at_ms < now_ms ? at_ms : now_ms));
    if (err == 0) record_send(writer, event, &making);
    buf_free(&making.text);
    buf_free(&making.ment);
    buf_free(&making.media);
    buf_free(&making.payload);
    return err;
}

static int attempt(struct import *import, struct slice chat, seq_t last, seq_t count)
{
    struct writer writer = {.import = import, .chat = chat};
    int err = 0;
    snprintf(writer.device, sizeof(writer.device), IMPORTED_DEVICE "%012" PRIx64,
             env_random(import->link.env) >> 16);
    stage_do(&import->stage, "DELETE FROM numbers", "");
    sqlite3_stmt *event =
        stage_ask(&import->stage, EVENTS, "ii", (int64_t)EVENT_MSG, (int64_t)last);
    while (err == 0 && writer.err == 0 && stage_row(&import->stage, event)) {
        err = event_send(&writer, event);
        if (writer.pending_count == WINDOW) wait_for_room(&writer, WINDOW / 2);
        progress_tell(&import->archive.progress,
                      "writing: %" PRIu64 " chats, %" PRIu64 " messages so far; %" PRIu64
                      " %% of this chat",
                      import->count.chats_new, import->count.messages, 100 * ++last / count);
    }
    wait_for_room(&writer, 0);
    return import->stage.err != 0 ? import->stage.err : err != 0 ? err : writer.err;
}

/* How many events the chat has. ERR_EXISTS: the last one is not of an import. */
static int last_find(struct cli_link *link, struct slice chat, seq_t *last)
{
    const struct store_query query = {
        .kind = STORE_RECORDS, .stream = chat, .backwards = true, .limit_count = 1};
    struct client_query answer;
    struct record_view record;
    int err = cli_ask(link, &query, &answer);
    struct reader r = reader_of(buf_bytes(&answer.query.rows));
    if (err == 0 && reader_left(&r) > 0) {
        record_decode(&r, &record);
        if (r.failed || !imported_is(&record)) err = ERR_EXISTS;
    }
    *last = answer.query.head.last;
    buf_free(&answer.query.rows);
    return err;
}

int events_write(struct import *import, struct slice chat, seq_t count)
{
    seq_t last, before = 0;
    int failed = 0;
    for (unsigned tries = 0;; tries++) {
        int err = last_find(&import->link, chat, &last);
        if (err != 0 || last >= count) return err;
        if (last > before) tries = 0;
        if (tries == ATTEMPTS_MAX || import->stage.err != 0)
            return failed != 0 ? failed : ERR_CORRUPT;
        before = last;
        failed = attempt(import, chat, last, count);
    }
}
