/* admin/import/stage.c -- see stage.h. */
#include "admin/import/stage.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/accounts/account.h"
#include "chatd/accounts/text.h"
#include "chatd/proto/out.h"

enum {
    TITLE_BYTES_MAX = 256, /* As chat.new allows. */
    FILES_MAX = 10,        /* Of one message, as `send` allows. */
    REACTIONS_MAX = 900,   /* Of one message: of the 1,000 changes that it takes some stay free. */
    EMOJI_BYTES_MAX = 64,
};

static const char TABLES[] =
    "PRAGMA journal_mode=OFF; PRAGMA cache_size=-16384; PRAGMA temp_store=FILE; BEGIN;"
    /* The archive's files (archive.h); sha of those that messages carry. */
    "CREATE TABLE entries(path TEXT PRIMARY KEY, place INT, disk TEXT, size INT, sha BLOB)"
    "    WITHOUT ROWID;"
    /* id: who they are here; known: they had an account before. supplied: their address in the
     * mapping file. login: the address that this run gives their account. link: the id that is to
     * be remembered as theirs (accounts.c). */
    "CREATE TABLE people(key TEXT PRIMARY KEY, name TEXT, mail TEXT, bot INT, gone INT, guest INT,"
    "    id TEXT, known INT DEFAULT 0, username TEXT, file INT, line INT, supplied TEXT,"
    "    supplied_file INT, supplied_line INT, login TEXT, link TEXT) WITHOUT ROWID;"
    "CREATE TABLE names(key TEXT PRIMARY KEY, name TEXT) WITHOUT ROWID;"
    "CREATE TABLE logins(stream TEXT PRIMARY KEY, known INT) WITHOUT ROWID;"
    /* Who created or left a chat (owners.c). */
    "CREATE TABLE candidates(chat TEXT, person TEXT, creator INT, left_at INT,"
    "    PRIMARY KEY(chat, person)) WITHOUT ROWID;"
    "CREATE TABLE chats(key TEXT PRIMARY KEY, kind INT, title TEXT, archived INT);"
    "CREATE TABLE members(chat TEXT, person TEXT, leads INT, UNIQUE(chat, person));"
    /* kind: of the record; about: the key of a thread's root, or of the message that it changes. */
    "CREATE TABLE events(chat TEXT, at INT, kind INT, key TEXT, about TEXT, person TEXT, text TEXT,"
    "    name TEXT, mentions TEXT, files TEXT);"
    "CREATE UNIQUE INDEX events_key ON events(chat, key);"
    /* The chat that is being written: its events in order, and the last n of each author. */
    "CREATE TABLE plan(seq INTEGER PRIMARY KEY, event INT, at INT, key TEXT UNIQUE, threaded INT);"
    "CREATE TABLE numbers(id TEXT PRIMARY KEY, n INT) WITHOUT ROWID;"
    /* The report. type: of the record that was skipped, or NULL; file: a row of `places`. */
    "CREATE TABLE places(id INTEGER PRIMARY KEY, path TEXT UNIQUE);"
    "CREATE TABLE remarks(how TEXT, what TEXT, which TEXT, type INT, file INT, line INT);";

void stage_open(struct stage *stage)
{
    *stage = (struct stage){0};
    stage->err = sql_err(sqlite3_open("", &stage->db));
    if (stage->err == 0) stage->err = sql_run(stage->db, TABLES);
}

void stage_close(struct stage *stage)
{
    for (unsigned i = 0; i < stage->statements_count; i++)
        (void)sqlite3_finalize(stage->statements[i].statement);
    sql_close(stage->db);
}

/* ---- statements ---- */

static sqlite3_stmt *prepared(struct stage *stage, const char *text)
{
    for (unsigned i = 0; i < stage->statements_count; i++)
        if (stage->statements[i].text == text) return stage->statements[i].statement;
    CHECK(stage->statements_count < STAGE_STATEMENTS_MAX);
    sqlite3_stmt *statement = sql_prepare(stage->db, text);
    if (statement == NULL && stage->err == 0) stage->err = sql_err(sqlite3_errcode(stage->db));
    stage->statements[stage->statements_count].text = text;
    stage->statements[stage->statements_count++].statement = statement;
    return statement;
}

sqlite3_stmt *stage_ask(struct stage *stage, const char *text, const char *kinds, ...)
{
    va_list args;
    sqlite3_stmt *statement = prepared(stage, text);
    (void)sqlite3_reset(statement);
    va_start(args, kinds);
    for (int i = 0; kinds[i] != '\0' && statement != NULL; i++) {
        if (kinds[i] == 'i') {
            (void)sqlite3_bind_int64(statement, i + 1, va_arg(args, int64_t));
        } else if (kinds[i] == 's') {
            (void)sqlite3_bind_text(statement, i + 1, va_arg(args, const char *), -1,
                                    SQLITE_TRANSIENT);
        } else {
            struct slice bytes = va_arg(args, struct slice);
            (void)sqlite3_bind_text(statement, i + 1, bytes.len == 0 ? "" : bytes.data,
                                    (int)bytes.len, SQLITE_TRANSIENT);
        }
    }
    va_end(args);
    return statement;
}

bool stage_row(struct stage *stage, sqlite3_stmt *statement)
{
    if (stage->err != 0) return false;
    int code = sqlite3_step(statement);
    stage->err = sql_err(code);
    return code == SQLITE_ROW;
}

const char *stage_text(sqlite3_stmt *statement, int column)
{
    const char *text = (const char *)sqlite3_column_text(statement, column);
    return text == NULL ? "" : text;
}

/* ---- people and chats ---- */

static struct slice cut(const char *text, size_t bytes_max)
{
    struct slice slice = text_trim(slice_str(text));
    if (slice.len > bytes_max) slice.len = bytes_max;
    slice.len = utf8_valid_bytes(slice);
    return slice;
}

static void name_apply(struct stage *stage, const char *key)
{
    stage_do(stage,
             "UPDATE people SET name = names.name FROM names"
             " WHERE names.key = ?1 AND people.key = ?1 AND people.name = ?1",
             "s", key);
}

void stage_person(struct stage *stage, const struct staged_person *person)
{
    struct slice name = cut(person->name, ACCOUNT_NAME_BYTES_MAX);
    if (name.len == 0) name = cut(person->key, ACCOUNT_NAME_BYTES_MAX);
    if (name.len == 0) name = slice_str("?");
    stage_do(stage,
             "INSERT OR IGNORE INTO people(key, name, mail, bot, gone, guest, username, file, line)"
             " VALUES(?, ?, ?, ?, ?, ?, ?, ?, ?)",
             "sbbiiisii", person->key, name,
             cut(person->mail == NULL ? "" : person->mail, LOGIN_BYTES_MAX), (int64_t)person->bot,
             (int64_t)person->gone, (int64_t)person->guest, person->username, stage->file,
             stage->line);
    if (sqlite3_changes(stage->db) > 0) name_apply(stage, person->key);
}

void stage_name(struct stage *stage, const char *key, const char *name)
{
    struct slice text = cut(name, ACCOUNT_NAME_BYTES_MAX);
    if (text.len == 0) return;
    stage_do(stage, "INSERT OR IGNORE INTO names VALUES(?, ?)", "sb", key, text);
    if (sqlite3_changes(stage->db) > 0) name_apply(stage, key);
}

/* Whom the archive names and does not describe cannot sign in. */
static void person_named(struct stage *stage, const char *key)
{
    stage_person(stage, &(struct staged_person){.key = key, .name = key, .gone = true});
}

bool stage_mention(struct stage *stage, const char *key, struct buf *text, json_t *mentions)
{
    sqlite3_stmt *row = stage_ask(stage, "SELECT name FROM people WHERE key = ?", "s", key);
    if (!stage_row(stage, row)) return false;
    struct slice name = sql_text(row, 0);
    buf_u8(text, '@');
    buf_put(text, name.data, name.len);
    json_array_append_new(mentions, json_string(key));
    return true;
}

void stage_chat(struct stage *stage, const char *key, enum staged_kind kind, const char *title,
                bool archived)
{
    stage_do(stage, "INSERT OR IGNORE INTO chats VALUES(?, ?, ?, ?)", "sibi", key, (int64_t)kind,
             cut(title, TITLE_BYTES_MAX), (int64_t)archived);
    if (archived && title[0] != '\0' && sqlite3_changes(stage->db) > 0)
        stage_remark(stage, "note",
                     "archived channels, in which only the owner and admins can write", title);
}

void stage_member(struct stage *stage, const char *chat, const char *person, bool leads)
{
    person_named(stage, person);
    stage_do(stage, "INSERT OR IGNORE INTO members VALUES(?, ?, ?)", "ssi", chat, person,
             (int64_t)leads);
}

/* ---- messages ---- */

size_t stage_piece(struct slice text)
{
    enum { HALF = STAGE_TEXT_BYTES_MAX / 2 };
    if (text.len <= STAGE_TEXT_BYTES_MAX) return text.len;
    const char *begin = text.data, *end = memrchr(begin + HALF, '\n', HALF);
    if (end == NULL) end = memrchr(begin + HALF, ' ', HALF);
    if (end != NULL) return (size_t)(end + 1 - begin);
    size_t bytes = STAGE_TEXT_BYTES_MAX;
    while (bytes > HALF && (begin[bytes] & 0xc0) == 0x80)
        bytes--;
    return bytes;
}

/* JSON text of up to count items of a list; NULL: there are none. The caller frees it. */
static char *some_of(const json_t *list, size_t from, size_t count)
{
    if (from >= json_array_size(list)) return NULL;
    json_t *some = json_array();
    for (size_t i = from; i < from + count && i < json_array_size(list); i++)
        json_array_append(some, json_array_get(list, i));
    char *text = json_dumps(some, JSON_COMPACT);
    json_decref(some);
    return text;
}

/* The first piece has the key and the mentions. False: one with this key is there. */
static bool piece_add(struct stage *stage, const struct staged_message *message, size_t number,
                      struct slice text)
{
    char *files = some_of(message->files, number * FILES_MAX, FILES_MAX);
    char *mentions = number > 0 ? NULL : some_of(message->mentions, 0, RECORD_TAGS_MAX - FILES_MAX);
    stage_do(stage, "INSERT OR IGNORE INTO events VALUES(?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
             "siisssbbss", message->chat, message->at_ms, (int64_t)EVENT_MSG,
             number == 0 ? message->key : NULL, message->root, message->person, text,
             cut(message->as, ID_BYTES_MAX), mentions, files);
    free(files);
    free(mentions);
    return sqlite3_changes(stage->db) > 0;
}

bool stage_message(struct stage *stage, const struct staged_message *message)
{
    struct buf plain = {0}; /* Without control characters, which take six bytes each in JSON. */
    const uint8_t *said = message->text.data;
    size_t number = 0;
    bool added = true;
    for (size_t i = 0; i < message->text.len; i++)
        if (said[i] >= ' ' || said[i] == '\n' || said[i] == '\t') buf_u8(&plain, said[i]);
    struct reader text = reader_of(buf_bytes(&plain));
    while (added &&
           (reader_left(&text) > 0 || number * FILES_MAX < json_array_size(message->files))) {
        size_t bytes = stage_piece((struct slice){text.at, reader_left(&text)});
        added = piece_add(stage, message, number++, read_bytes(&text, bytes));
    }
    buf_free(&plain);
    if (number > 0) person_named(stage, message->person);
    return added && number > 0;
}

static void change_add(struct stage *stage, const struct staged_message *message,
                       enum event_kind kind, const char *person, struct slice text)
{
    person_named(stage, person);
    stage_do(stage,
             "INSERT INTO events(chat, at, kind, about, person, text) VALUES(?, ?, ?, ?, ?, ?)",
             "siissb", message->chat, message->at_ms, (int64_t)kind, message->key, person, text);
}

void stage_reaction(struct stage *stage, const struct staged_message *message, const char *person,
                    const char *emoji)
{
    sqlite3_stmt *row = stage_ask(stage,
                                  "SELECT (SELECT max(rowid) FROM events) - rowid FROM events"
                                  " WHERE chat = ? AND key = ?",
                                  "ss", message->chat, message->key);
    if (stage_row(stage, row) && sqlite3_column_int64(row, 0) < REACTIONS_MAX)
        change_add(stage, message, EVENT_REACT, person, cut(emoji, EMOJI_BYTES_MAX));
    else
        stage_left_out(stage, "reactions beyond 900 to one message", emoji);
}

void stage_pin(struct stage *stage, const struct staged_message *message, const char *person)
{
    change_add(stage, message, EVENT_PIN, person, slice_str(""));
}

/* ---- the report ---- */

void stage_place(struct stage *stage, const char *file, uint64_t line)
{
    sqlite3_stmt *row = stage_ask(stage, "SELECT id FROM places WHERE path = ?", "s", file);
    stage->line = (int64_t)line;
    if (stage_row(stage, row)) {
        stage->file = sqlite3_column_int64(row, 0);
        return;
    }
    stage_do(stage, "INSERT INTO places(path) VALUES(?)", "s", file);
    stage->file = sqlite3_last_insert_rowid(stage->db);
}

static void remark_add(struct stage *stage, const char *how, int64_t type, const char *reason,
                       const char *detail)
{
    stage_do(stage, "INSERT INTO remarks VALUES(?, ?, ?, nullif(?, -1), ?, ?)", "ssbiii", how,
             reason, cut(detail, KEY_BYTES_MAX), type, stage->file, stage->line);
}

void stage_skip(struct stage *stage, enum staged_type type, const char *reason, const char *detail)
{
    remark_add(stage, "left out", type, reason, detail);
}

void stage_left_out(struct stage *stage, const char *reason, const char *detail)
{
    remark_add(stage, "left out", -1, reason, detail);
}

void stage_remark(struct stage *stage, const char *how, const char *reason, const char *detail)
{
    remark_add(stage, how, -1, reason, detail);
}
