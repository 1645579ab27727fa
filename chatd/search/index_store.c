/* chatd/search/index_store.c -- see index_store.h.
 *
 * FTS5 starts a new segment whenever a row id decreases. So a batch is written in row order: first
 * its messages, and then its edits and deletions of older ones. FTS5 stores no text, so removing a
 * row from it requires the text that was indexed. */
#include "chatd/search/index_store.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "chatd/db/chat_codec.h"
#include "chatd/search/index_copy.h"
#include "chatd/search/query.h"
#include "chatd/search/sql.h"
#include "log/base/bytes.h"

#define INDEX_FORMAT "4" /* The version of tables and terms. See create_or_upgrade. */
#define INDEX_FILE "search.db"
#define COPY_FILE INDEX_FILE ".new"

enum { PURGE_PAGES = 64 }; /* The number of pages that one index_store_purge call merges. */

/* Prefixes of two and four characters are indexed. index_reader.c relies on that. */
static const char TABLES[] =
    "CREATE TABLE form(text TEXT);"
    "CREATE TABLE part(part INTEGER PRIMARY KEY, entry INTEGER);"
    "CREATE TABLE dirty(since INTEGER PRIMARY KEY);"
    "CREATE TABLE chat(id INTEGER PRIMARY KEY, name TEXT UNIQUE, first INTEGER, last INTEGER,"
    " ts INTEGER, shared INTEGER, title TEXT, late INTEGER);"
    "CREATE TABLE message(id INTEGER PRIMARY KEY, ts INTEGER, user TEXT, thread INTEGER,"
    " has INTEGER, text TEXT, names TEXT);"
    "CREATE VIRTUAL TABLE word USING fts5(text, content='', columnsize=0, detail=none,"
    " prefix='2 4', tokenize='ascii');"
    "INSERT INTO word(word, rank) VALUES('hashsize', 8388608);"
    "PRAGMA user_version=-1;"; /* INDEX_REQUEST_UNSET */

/* The schema changes of format 4, which allow indexing history backward. The table `hidden` lists
 * messages with an encrypted edit. When the backfill reaches such a message, it skips the old
 * text. */
static const char UPGRADE[] =
    "ALTER TABLE part ADD complete INTEGER DEFAULT 1;"
    "ALTER TABLE chat ADD low INTEGER DEFAULT 0;"
    "CREATE TABLE hidden(id INTEGER PRIMARY KEY);"
    "DELETE FROM form;";

enum statement {
    PART_GET,
    PART_PUT,
    CHAT_GET,
    CHAT_NEW,
    CHAT_PUT,
    MESSAGE_NEW,
    MESSAGE_GET,
    MESSAGE_SET,
    MESSAGE_DROP,
    MESSAGE_NEXT,
    MESSAGE_SEEN,
    MESSAGE_HIDE,
    MESSAGE_LATE,
    WORD_ADD,
    WORD_DROP,
    WORD_MERGE,
    DIRTY,
    STATEMENTS
};
static const char *const STATEMENT_TEXTS[STATEMENTS] = {
    [PART_GET] = "SELECT entry, complete FROM part WHERE part=?",
    [PART_PUT] = "REPLACE INTO part VALUES(?,?,?)",
    [CHAT_GET] = "SELECT id, first, last, ts, late, low FROM chat WHERE name=?",
    [CHAT_NEW] = "INSERT INTO chat VALUES(NULL,?,0,0,0,0,'',0,0)",
    [CHAT_PUT] = ("UPDATE chat SET first=?2, last=?3, ts=?4, shared=ifnull(?5,shared),"
                  " title=ifnull(?6,title), late=?7, low=?8 WHERE id=?1"),
    [MESSAGE_NEW] = "INSERT INTO message VALUES(?,?,?,?,?,?,?)",
    [MESSAGE_GET] = "SELECT text, has, names FROM message WHERE id=?",
    [MESSAGE_SET] = "UPDATE message SET text=?2, has=?3 WHERE id=?1",
    [MESSAGE_DROP] = "DELETE FROM message WHERE id=?",
    [MESSAGE_NEXT] = "SELECT id FROM message WHERE id>=? AND id<? LIMIT 1",
    [MESSAGE_SEEN] =
        "SELECT id FROM message WHERE id=?1 UNION ALL SELECT id FROM hidden WHERE id=?1",
    [MESSAGE_HIDE] = "REPLACE INTO hidden VALUES(?)",
    /* The subquery is a shortcut. These rows are sorted by time, so if the first is too new, none
     * can match. That is the usual case. */
    [MESSAGE_LATE] = ("SELECT id FROM message WHERE id>?1 AND id<=?2 AND ts<?3 AND"
                      " (SELECT ts FROM message WHERE id>?1 ORDER BY id LIMIT 1)<?3"
                      " ORDER BY id DESC LIMIT 1"),
    [WORD_ADD] = "INSERT INTO word(rowid, text) VALUES(?,?)",
    [WORD_DROP] = "INSERT INTO word(word, rowid, text) VALUES('delete',?,?)",
    [WORD_MERGE] = "INSERT INTO word(word, rank) VALUES('merge',?)",
    [DIRTY] = "REPLACE INTO dirty VALUES(1)",
};

struct index_store {
    char folder[INDEX_PATH_BYTES], path[INDEX_PATH_BYTES], copy_path[INDEX_PATH_BYTES];
    char format[64];
    struct index_key key;
    struct index_copy *copy; /* NULL unless the key is being changed. */
    size_t cache_bytes;      /* 0: SQLite's default. */
    int lock;                /* The descriptor of the lock file. Closing it unlocks the folder. */
    sqlite3 *db;             /* NULL if index_store_switch could not reopen it. */
    sqlite3_stmt *statements[STATEMENTS];
    struct buf terms; /* Scratch space for one message. */
    int request;
    bool dirty;   /* Something was deleted since the last purge began. */
    bool purging; /* A purge is running. */
};

/* ---- the file ---- */

static int path_make(char out[INDEX_PATH_BYTES], const char *folder, const char *name)
{
    int len = snprintf(out, INDEX_PATH_BYTES, "%s/%s", folder, name);
    return len < INDEX_PATH_BYTES - 8 ? 0 : ERR_TOO_BIG; /* SQLite appends -wal and -shm. */
}

/* If this fails, the cache keeps its small default size. */
void index_store_set_cache(struct index_store *store, size_t bytes)
{
    char text[64];
    store->cache_bytes = bytes;
    snprintf(text, sizeof(text), "PRAGMA cache_size=-%zu", bytes / 1024);
    (void)!sql_run(store->db, text);
}

static const char *const SIDE_FILES[] = {INDEX_FILE "-wal", INDEX_FILE "-shm",
                                         INDEX_FILE "-journal"};

static void file_remove(const char *folder, const char *name)
{
    char path[INDEX_PATH_BYTES];
    if (path_make(path, folder, name) == 0) (void)unlink(path);
}

static void side_files_remove(const char *folder)
{
    for (size_t i = 0; i < ARRAY_COUNT(SIDE_FILES); i++)
        file_remove(folder, SIDE_FILES[i]);
}

void index_store_erase(const char *folder)
{
    file_remove(folder, INDEX_FILE);
    side_files_remove(folder);
}

static void db_close(struct index_store *store)
{
    index_store_copy_discard(store);
    for (unsigned i = 0; i < STATEMENTS; i++)
        (void)sqlite3_finalize(store->statements[i]);
    memset(store->statements, 0, sizeof(store->statements));
    sql_close(store->db);
    store->db = NULL;
}

/* Whether the database stores this format string, which includes the version and the cluster id. */
static bool format_matches(struct index_store *store, const char *format)
{
    sqlite3_stmt *get = sql_prepare(store->db, "SELECT text FROM form");
    bool right = get != NULL && sqlite3_step(get) == SQLITE_ROW &&
                 slice_equal(sql_text(get, 0), slice_str(format));
    (void)sqlite3_finalize(get);
    return right;
}

/* Create the tables in an empty file, or upgrade format 3 in place. Returns ERR_CORRUPT for any
 * other format, because the tables already exist. */
static int create_or_upgrade(struct index_store *store)
{
    char text[128];
    snprintf(text, sizeof(text), "3%s", store->format + strlen(INDEX_FORMAT));
    int err = sql_run(store->db, "BEGIN");
    if (err == 0 && !format_matches(store, text)) err = sql_run(store->db, TABLES);
    if (err == 0) err = sql_run(store->db, UPGRADE);
    snprintf(text, sizeof(text), "INSERT INTO form VALUES('%s'); COMMIT", store->format);
    return err != 0 ? err : sql_run(store->db, text);
}

/* Returns 0 if the statement has no row. */
static int select_number(struct index_store *store, const char *text)
{
    sqlite3_stmt *get = sql_prepare(store->db, text);
    int number = get != NULL && sqlite3_step(get) == SQLITE_ROW ? sqlite3_column_int(get, 0) : 0;
    (void)sqlite3_finalize(get);
    return number;
}

static int db_open(struct index_store *store)
{
    int err = sql_open(store->path, &store->key, true, &store->db);
    if (err != 0) return err;
    if (!format_matches(store, store->format)) err = create_or_upgrade(store);
    if (err == 0)
        err = sql_run(store->db,
                      "PRAGMA synchronous=NORMAL; PRAGMA secure_delete=1;"
                      "PRAGMA wal_autocheckpoint=8000");
    for (unsigned i = 0; i < STATEMENTS && err == 0; i++) {
        store->statements[i] = sql_prepare(store->db, STATEMENT_TEXTS[i]);
        if (store->statements[i] == NULL) err = ERR_CORRUPT;
    }
    if (err != 0) db_close(store);
    return err;
}

static int folder_lock(const char *folder, int *out)
{
    char path[INDEX_PATH_BYTES];
    int err = path_make(path, folder, "lock");
    if (err != 0) return err;
    if (mkdir(folder, 0700) != 0 && errno != EEXIST) return err_from_errno(errno);
    int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (fd < 0) return err_from_errno(errno);
    if (flock(fd, LOCK_EX | LOCK_NB) != 0) {
        close(fd);
        return ERR_LOCKED;
    }
    *out = fd;
    return 0;
}

static int db_open_or_create(struct index_store *store, const struct index_store_keys *keys)
{
    int err = index_key_read(store->path, &keys->ring, &store->key);
    if (err == 0) err = db_open(store);
    /* Start a new index if the file is missing or damaged, or has another format version or
     * cluster. */
    if (err != ERR_NOT_FOUND && err != ERR_CORRUPT && err != ERR_VERSION) return err;
    index_store_erase(store->folder);
    store->key = keys->fresh;
    err = index_key_write(store->path, &store->key);
    return err != 0 ? err : db_open(store);
}

int index_store_open(const char *folder, uint64_t cluster, uint64_t epoch,
                     const struct index_store_keys *keys, struct index_store **out)
{
    static const struct index_store_keys NO_KEYS;
    struct index_store *store = mem_zero(sizeof(*store));
    snprintf(store->folder, sizeof(store->folder), "%s", folder);
    int err = path_make(store->path, folder, INDEX_FILE);
    if (err == 0) err = path_make(store->copy_path, folder, COPY_FILE);
    if (err == 0) err = folder_lock(folder, &store->lock);
    if (err != 0) goto free_store;
    snprintf(store->format, sizeof(store->format), INDEX_FORMAT " %016llx %llu %x",
             (unsigned long long)cluster, (unsigned long long)epoch, normalize_tables_version());
    err = db_open_or_create(store, keys != NULL ? keys : &NO_KEYS);
    if (err != 0) goto unlock;
    file_remove(folder, COPY_FILE); /* A crash during re-encryption may have left a partial copy. */
    store->dirty = select_number(store, "SELECT since FROM dirty") != 0;
    store->request = select_number(store, "PRAGMA user_version");
    *out = store;
    return 0;
unlock:
    close(store->lock);
free_store:
    free(store);
    return err;
}

int index_store_path(const char *folder, char out[INDEX_PATH_BYTES])
{
    return path_make(out, folder, INDEX_FILE);
}

void index_store_close(struct index_store *store)
{
    if (store == NULL) return;
    db_close(store);
    close(store->lock);
    buf_free(&store->terms);
    free(store);
}

/* ---- changing the key ---- */

const struct index_key *index_store_key(const struct index_store *store)
{
    return &store->key;
}

void index_store_copy_discard(struct index_store *store)
{
    index_copy_destroy(store->copy);
    store->copy = NULL;
}

int index_store_copy_step(struct index_store *store, const struct index_key *key, bool *complete)
{
    int err = store->db == NULL ? ERR_CORRUPT : 0;
    if (store->copy != NULL && index_copy_key(store->copy)->id != key->id)
        index_store_copy_discard(store);
    if (err == 0 && store->copy == NULL)
        err = index_copy_create(store->db, store->copy_path, key, &store->copy);
    if (err == 0) err = index_copy_step(store->copy, complete);
    if (err != 0) index_store_copy_discard(store);
    return err;
}

static int folder_sync(const char *folder)
{
    int fd = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    int err = fd >= 0 && fsync(fd) == 0 ? 0 : err_from_errno(errno);
    if (fd >= 0) close(fd);
    return err;
}

/* Checkpoint and truncate the WAL. Unlike PRAGMA wal_checkpoint, this fails if a reader blocks
 * it. */
static int checkpoint(struct index_store *store)
{
    if (store->db == NULL) return ERR_CORRUPT;
    return sql_err(
        sqlite3_wal_checkpoint_v2(store->db, NULL, SQLITE_CHECKPOINT_TRUNCATE, NULL, NULL));
}

/* Rename `path` over the index, and reopen it. The old file is checkpointed before its WAL is
 * deleted, so that it survives a crash before the rename. */
static int replace_file(struct index_store *store, const char *path, const struct index_key *key)
{
    int err = checkpoint(store);
    if (err != 0) return err;
    db_close(store);
    side_files_remove(store->folder);
    err = rename(path, store->path) == 0 ? 0 : err_from_errno(errno);
    if (err == 0) store->key = *key;
    if (err == 0) err = folder_sync(store->folder);
    if (db_open(store) != 0) return ERR_CORRUPT;
    if (store->cache_bytes > 0) index_store_set_cache(store, store->cache_bytes);
    return err;
}

int index_store_switch(struct index_store *store)
{
    struct index_copy *copy = store->copy;
    store->copy = NULL;
    int err = replace_file(store, store->copy_path, index_copy_key(copy));
    index_copy_destroy(copy);
    return err;
}

int index_store_replace(struct index_store *store, struct index_store *other)
{
    int err = checkpoint(other);
    db_close(other);
    if (err == 0) err = replace_file(store, other->path, &other->key);
    if (err == 0) store->request = other->request;
    store->dirty |= other->dirty;
    return err;
}

static uint64_t file_bytes(const char *folder, const char *name)
{
    char path[INDEX_PATH_BYTES];
    struct stat file;
    bool exists = path_make(path, folder, name) == 0 && stat(path, &file) == 0;
    return exists ? (uint64_t)file.st_size : 0;
}

void index_store_key_usage(const struct index_store *store, struct key_usage *usage)
{
    const char *folder = store->folder;
    key_usage_add(usage, store->key.id,
                  file_bytes(folder, INDEX_FILE) + file_bytes(folder, INDEX_FILE "-wal"));
    if (store->copy != NULL)
        key_usage_add(usage, index_copy_key(store->copy)->id, file_bytes(folder, COPY_FILE));
}

/* ---- progress ---- */

static sqlite3_stmt *ready(struct index_store *store, enum statement which, int64_t id)
{
    sqlite3_stmt *statement = store->statements[which];
    (void)sqlite3_bind_int64(statement, 1, id);
    return statement;
}

/* Run a statement that returns at most one row id. *id is 0 if there is none. */
static int select_id(sqlite3_stmt *statement, int64_t *id)
{
    int rc = sqlite3_step(statement);
    *id = rc == SQLITE_ROW ? sqlite3_column_int64(statement, 0) : 0;
    (void)sqlite3_reset(statement);
    return sql_err(rc);
}

int index_store_request(const struct index_store *store)
{
    return store->request;
}

int index_store_set_request(struct index_store *store, int request)
{
    char text[64];
    snprintf(text, sizeof(text), "PRAGMA user_version=%d", request);
    int err = store->db == NULL ? ERR_CORRUPT : sql_run(store->db, text);
    if (err == 0) store->request = request;
    return err;
}

int index_store_progress(struct index_store *store, part_t part, struct index_progress *out)
{
    if (store->db == NULL) return ERR_CORRUPT;
    sqlite3_stmt *get = ready(store, PART_GET, part);
    int rc = sqlite3_step(get);
    out->entry = rc == SQLITE_ROW ? (index_t)sqlite3_column_int64(get, 0) : 0;
    out->complete = rc == SQLITE_ROW && sqlite3_column_int(get, 1) != 0;
    (void)sqlite3_reset(get);
    return sql_err(rc);
}

/* The state of one chat while a batch is being written. */
struct chat {
    int64_t id; /* 0 if the chat has no row yet. */
    struct index_chat known;
    int64_t time_ms; /* The time of its newest message. */
    seq_t late;      /* The last message that was imported after a newer one, or 0. */
    const struct batch_chat *batch;
};

static int chat_get(struct index_store *store, struct slice name, struct chat *out)
{
    sqlite3_stmt *get = store->statements[CHAT_GET];
    *out = (struct chat){0};
    sql_bind(get, 1, name);
    int rc = sqlite3_step(get);
    if (rc == SQLITE_ROW) {
        out->id = sqlite3_column_int64(get, 0);
        out->known = (struct index_chat){.first = (seq_t)sqlite3_column_int64(get, 1),
                                         .last = (seq_t)sqlite3_column_int64(get, 2),
                                         .low = (seq_t)sqlite3_column_int64(get, 5),
                                         .described = true};
        out->time_ms = sqlite3_column_int64(get, 3);
        out->late = (seq_t)sqlite3_column_int64(get, 4);
    }
    (void)sqlite3_reset(get);
    return sql_err(rc);
}

int index_store_chat(struct index_store *store, struct slice name, struct index_chat *out)
{
    struct chat chat;
    int err = store->db == NULL ? ERR_CORRUPT : chat_get(store, name, &chat);
    if (err == 0) *out = chat.known;
    return err;
}

/* ---- messages ---- */

static int update_words(struct index_store *store, enum statement which, int64_t id,
                        struct slice text)
{
    store->terms.len = 0;
    terms_write(text, &store->terms);
    if (store->terms.len == 0) return 0;
    sqlite3_stmt *statement = ready(store, which, id);
    sql_bind(statement, 2, buf_bytes(&store->terms));
    return sql_do(statement);
}

static int message_new(struct index_store *store, int64_t id, const struct message_change *message)
{
    const struct record_view *record = &message->record;
    struct buf text = {0}, names = {0};
    unsigned has = message_file_names(record, &names);
    has |= message_search_text(message->body, buf_bytes(&names), &text);
    sqlite3_stmt *insert = ready(store, MESSAGE_NEW, id);
    (void)sqlite3_bind_int64(insert, 2, event_written_ms(record));
    sql_bind(insert, 3, event_user(record));
    (void)sqlite3_bind_int64(insert, 4, (int64_t)message_thread(record));
    (void)sqlite3_bind_int64(insert, 5, has);
    sql_bind(insert, 6, buf_bytes(&text));
    sql_bind(insert, 7, buf_bytes(&names));
    int err = sql_do(insert);
    if (err == 0) err = update_words(store, WORD_ADD, id, buf_bytes(&text));
    buf_free(&names);
    buf_free(&text);
    return err;
}

/* A message's stored columns. The caller frees the strings, which are NULL if there is no such
 * row. */
struct indexed {
    char *text, *names;
    unsigned has;
};

/* Remove a message's words from FTS5, and return its stored columns in *old. */
static int message_unindex(struct index_store *store, int64_t id, struct indexed *old)
{
    sqlite3_stmt *get = ready(store, MESSAGE_GET, id);
    int rc = sqlite3_step(get);
    if (rc == SQLITE_ROW)
        *old = (struct indexed){.text = mem_string(sql_text(get, 0)),
                                .has = (unsigned)sqlite3_column_int(get, 1),
                                .names = mem_string(sql_text(get, 2))};
    (void)sqlite3_reset(get);
    if (rc != SQLITE_ROW) return sql_err(rc);
    if (!store->dirty) {
        store->dirty = true;
        int err = sql_do(store->statements[DIRTY]);
        if (err != 0) return err;
    }
    return update_words(store, WORD_DROP, id, slice_str(old->text));
}

static int message_drop(struct index_store *store, int64_t id)
{
    struct indexed old = {0};
    int err = message_unindex(store, id, &old);
    if (err == 0 && old.text != NULL) err = sql_do(ready(store, MESSAGE_DROP, id));
    free(old.text);
    free(old.names);
    return err;
}

/* An edit replaces the whole text, and cannot change the files. */
static int message_edit(struct index_store *store, int64_t id, struct slice body)
{
    struct indexed old = {0};
    struct buf text = {0};
    int err = message_unindex(store, id, &old);
    if (err != 0 || old.text == NULL) goto out;
    unsigned has_now = message_search_text(body, slice_str(old.names), &text) |
                       (old.has & (QUERY_FILE | QUERY_IMAGE));
    sqlite3_stmt *set = ready(store, MESSAGE_SET, id);
    sql_bind(set, 2, buf_bytes(&text));
    (void)sqlite3_bind_int64(set, 3, has_now);
    err = sql_do(set);
    if (err == 0) err = update_words(store, WORD_ADD, id, buf_bytes(&text));
out:
    free(old.text);
    free(old.names);
    buf_free(&text);
    return err;
}

/* ---- a chat's part of a batch ---- */

/* An edit or deletion of a message from an earlier batch. */
struct update {
    int64_t id;
    struct slice body; /* Empty for a deletion. */
};

static int64_t message_id(const struct chat *chat, seq_t seq)
{
    return (chat->id << INDEX_SEQ_BITS) | (int64_t)(seq & ((1ULL << INDEX_SEQ_BITS) - 1));
}

/* Remove the messages that have expired. */
static int chat_trim(struct index_store *store, struct chat *chat)
{
    int err = 0;
    if (chat->batch->first < chat->known.first) chat->known.first = chat->batch->first;
    while (err == 0 && chat->batch->first > chat->known.first) {
        int64_t id;
        sqlite3_stmt *next = ready(store, MESSAGE_NEXT, message_id(chat, 0));
        (void)sqlite3_bind_int64(next, 2, message_id(chat, chat->batch->first));
        err = select_id(next, &id);
        if (id != 0)
            err = message_drop(store, id);
        else
            chat->known.first = chat->batch->first;
    }
    return err;
}

/* Update the chat's `time_ms` and `late`. */
static int chat_note_times(struct index_store *store, struct chat *chat,
                           const struct chat_changes *changes)
{
    bool history = chat->batch->history;
    int64_t newest_ms = history ? 0 : chat->time_ms, id;
    seq_t last = 0;
    for (size_t i = 0; i < changes->count; i++) {
        if (changes->messages[i].kind != CHANGE_MESSAGE) continue;
        int64_t written_ms = event_written_ms(&changes->messages[i].record);
        last = changes->messages[i].seq;
        if (written_ms >= newest_ms)
            newest_ms = written_ms;
        else if (last > chat->late)
            chat->late = last;
    }
    if (newest_ms > chat->time_ms) chat->time_ms = newest_ms;
    if (!history || last == 0) return 0;
    /* An imported message can have a higher seq than this backfilled batch, but an earlier time.
     * Advance chat->late to the last such message. */
    sqlite3_stmt *late =
        ready(store, MESSAGE_LATE, message_id(chat, last > chat->late ? last : chat->late));
    (void)sqlite3_bind_int64(late, 2, message_id(chat, chat->known.last));
    (void)sqlite3_bind_int64(late, 3, newest_ms);
    int err = select_id(late, &id);
    if (id != 0) chat->late = (seq_t)(id - message_id(chat, 0));
    return err;
}

static int chat_put(struct index_store *store, const struct chat *chat,
                    const struct chat_changes *changes)
{
    seq_t last = changes->last > chat->known.last ? changes->last : chat->known.last;
    (void)sqlite3_clear_bindings(store->statements[CHAT_PUT]);
    sqlite3_stmt *put = ready(store, CHAT_PUT, chat->id);
    (void)sqlite3_bind_int64(put, 2, (int64_t)chat->known.first);
    (void)sqlite3_bind_int64(put, 3, (int64_t)last);
    (void)sqlite3_bind_int64(put, 4, chat->time_ms);
    if (changes->has_settings) (void)sqlite3_bind_int(put, 5, changes->shared);
    if (changes->has_title)
        sql_bind(put, 6, changes->title.len > 0 ? buf_bytes(&changes->title) : slice_str(""));
    (void)sqlite3_bind_int64(put, 7, (int64_t)chat->late);
    (void)sqlite3_bind_int64(put, 8, (int64_t)chat->batch->low);
    return sql_do(put);
}

/* Insert a new message now. An edit or deletion of an indexed message is deferred by appending a
 * struct update to `updates`. */
static int change_write(struct index_store *store, const struct chat *chat,
                        const struct message_change *change, struct buf *updates)
{
    struct update update = {.id = message_id(chat, change->seq)};
    bool older = change->seq <= chat->known.last;
    int64_t seen = 0;
    if (change->kind == CHANGE_MESSAGE) {
        int err = older ? select_id(ready(store, MESSAGE_SEEN, update.id), &seen) : 0;
        if (seen == 0) return err != 0 ? err : message_new(store, update.id, change);
    }
    if (change->kind == CHANGE_MESSAGE || change->kind == CHANGE_EDIT) update.body = change->body;
    if (older && change->version > chat->known.last) buf_put(updates, &update, sizeof(update));
    bool hides = change->kind == CHANGE_HIDE && change->seq < chat->batch->low;
    return hides ? sql_do(ready(store, MESSAGE_HIDE, update.id)) : 0;
}

static int chat_write(struct index_store *store, struct chat *chat, struct buf *updates)
{
    struct chat_changes changes;
    chat_changes_init(&changes, chat->batch);
    int err = chat_trim(store, chat);
    for (size_t i = 0; i < changes.count && err == 0; i++)
        err = change_write(store, chat, &changes.messages[i], updates);
    if (err == 0) err = chat_note_times(store, chat, &changes);
    if (err == 0) err = chat_put(store, chat, &changes);
    chat_changes_close(&changes);
    return err;
}

/* ---- a batch ---- */

static int chat_order(const void *a, const void *b)
{
    const struct chat *one = a, *other = b;
    return (one->id > other->id) - (one->id < other->id);
}

/* Append a struct chat for each chat of the batch, and create the missing rows. */
static int chats_find(struct index_store *store, const struct index_batch *batch, struct buf *list)
{
    int err = 0;
    for (unsigned i = 0; i < batch->chats_count && err == 0; i++) {
        struct chat chat;
        struct slice name = buf_bytes(&batch->chats[i].name);
        err = chat_get(store, name, &chat);
        if (err == 0 && chat.id == 0) {
            sql_bind(store->statements[CHAT_NEW], 1, name);
            err = sql_do(store->statements[CHAT_NEW]);
            chat.id = sqlite3_last_insert_rowid(store->db);
        }
        chat.batch = &batch->chats[i];
        buf_put(list, &chat, sizeof(chat));
    }
    return err;
}

static int batch_write(struct index_store *store, const struct index_batch *batch)
{
    struct buf list = {0}, updates = {0};
    int err = 0;
    for (; batch != NULL && err == 0; batch = batch->next)
        err = chats_find(store, batch, &list);
    struct chat *chats = (void *)list.data;
    size_t count = list.len / sizeof(*chats);
    if (count > 1) qsort(chats, count, sizeof(*chats), chat_order);
    for (size_t i = 0; i < count && err == 0; i++)
        err = chat_write(store, &chats[i], &updates);
    const struct update *update = (void *)updates.data;
    for (size_t i = 0; i < updates.len / sizeof(*update) && err == 0; i++)
        err = update[i].body.len > 0 ? message_edit(store, update[i].id, update[i].body)
                                     : message_drop(store, update[i].id);
    buf_free(&list);
    buf_free(&updates);
    return err;
}

int index_store_write(struct index_store *store, const struct index_batch *batch)
{
    bool dirty = store->dirty;
    int err = store->db == NULL ? ERR_CORRUPT : sql_run(store->db, "BEGIN IMMEDIATE");
    if (err != 0) return err;
    err = batch_write(store, batch);
    for (; batch != NULL && err == 0; batch = batch->next) {
        if (batch->progress.entry == 0) continue;
        sqlite3_stmt *put = ready(store, PART_PUT, batch->part);
        (void)sqlite3_bind_int64(put, 2, (int64_t)batch->progress.entry);
        (void)sqlite3_bind_int(put, 3, batch->progress.complete);
        err = sql_do(put);
    }
    if (err == 0) err = sql_run(store->db, "COMMIT");
    if (err == 0) return 0;
    store->dirty = dirty;
    int undone = sqlite3_get_autocommit(store->db) != 0 ? 0 : sql_run(store->db, "ROLLBACK");
    return undone == 0 ? err : undone;
}

bool index_store_purge(struct index_store *store)
{
    if (store->db == NULL || (!store->purging && !store->dirty)) return false;
    /* A negative count makes FTS5 start merging all segments. */
    int pages = store->purging ? PURGE_PAGES : -PURGE_PAGES;
    if (!store->purging) store->dirty = false;
    store->purging = true;
    int before = sqlite3_total_changes(store->db);
    int err = sql_do(ready(store, WORD_MERGE, pages));
    if (err == 0 && sqlite3_total_changes(store->db) - before >= 2) return true;
    store->purging = false;
    if (err == 0) err = checkpoint(store); /* The WAL still contains the deleted words. */
    if (err == 0 && !store->dirty) err = sql_run(store->db, "DELETE FROM dirty");
    if (err != 0) store->dirty = true;
    return false;
}
