/* admin/import/stage.c -- see stage.h. */
#include "admin/import/stage.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "admin/cli/output.h"
#include "chatd/accounts/account.h"
#include "chatd/accounts/text.h"
#include "chatd/db/group_state.h"
#include "chatd/proto/out.h"
#include "chatd/proto/secret.h"
#include "chatd/search/wipe.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

enum {
    TITLE_BYTES_MAX = 256, /* The same limit as in chat.new. */
    FILES_MAX = 10,        /* The most files per message, as in the `send` operation. */
    /* The most reactions to import per message. This is well below the server's limit, so that
     * users can still react to the message. */
    REACTIONS_MAX = 900,
    EMOJI_BYTES_MAX = 64,
};

#define SKIP_DUPLICATE "records that the archive has twice"

_Static_assert(EVENT_MSG == 1 && EVENT_CALL == 20, "the index stored_native has these numbers");

static const char TABLES[] =
    "PRAGMA journal_mode=OFF; PRAGMA cache_size=-16384; PRAGMA temp_store=FILE; BEGIN;"
    /* The archive's files (see archive.h). `sha` is set only for attachments. */
    "CREATE TABLE entries(path TEXT PRIMARY KEY, place INT, disk TEXT, size INT, sha BLOB)"
    "    WITHOUT ROWID;"
    /* The archive's users (see accounts.c). `id` is the Parley user id. `known` is set if the user
     * already had an account. `supplied` is the address from --emails. `login` is the address to
     * set as the account's login. `link` is an id derived from the archive; the import links it to
     * the existing account. `doubtful` is set if the user has left, but an earlier import matched
     * them to an account that stays active, and may be a successor's. */
    "CREATE TABLE people(key TEXT PRIMARY KEY, name TEXT, mail TEXT, bot INT, gone INT, guest INT,"
    "    id TEXT, known INT DEFAULT 0, username TEXT, file INT, line INT, supplied TEXT,"
    "    supplied_file INT, supplied_line INT, login TEXT, link TEXT, listed INT, doubtful INT,"
    "    photo TEXT, small_photo TEXT) WITHOUT ROWID;"
    /* The addresses that accounts have from single sign-on or LDAP (provided.c). */
    "CREATE TABLE provided(login TEXT, off INT, id TEXT, PRIMARY KEY(login, off, id)) WITHOUT "
    "ROWID;"
    /* The accounts that the archive's users certainly have from earlier imports. */
    "CREATE TABLE taken(id TEXT PRIMARY KEY) WITHOUT ROWID;"
    /* The accounts that earlier imports may have given to the archive's users (usernames.c). */
    "CREATE TABLE earlier(id TEXT, derived TEXT, login TEXT, PRIMARY KEY(id, derived))"
    "    WITHOUT ROWID;"
    "CREATE TABLE names(key TEXT PRIMARY KEY, name TEXT) WITHOUT ROWID;"
    "CREATE TABLE logins(stream TEXT PRIMARY KEY, known INT) WITHOUT ROWID;"
    /* Who created or left a chat (owners.c). */
    "CREATE TABLE candidates(chat TEXT, person TEXT, creator INT, left_at INT,"
    "    PRIMARY KEY(chat, person)) WITHOUT ROWID;"
    /* `authors` holds the Parley ids of the archive's users. `erased` holds the ids of the users
     * who were erased in Parley (see erased.c). */
    "CREATE TABLE authors(id TEXT PRIMARY KEY) WITHOUT ROWID;"
    "CREATE TABLE erased(id TEXT PRIMARY KEY) WITHOUT ROWID;"
    /* The candidate exports that were found in the archive (see recognize.c). */
    "CREATE TABLE exports(top TEXT, depth INT, lines TEXT, UNIQUE(top, lines));"
    /* `id` is the Parley id, which is set only if the archive has links. */
    "CREATE TABLE chats(key TEXT PRIMARY KEY, kind INT, title TEXT, archived INT, file INT,"
    "    line INT, topic TEXT, id TEXT);"
    "CREATE INDEX chats_title ON chats(title);"
    "CREATE TABLE preferences(chat TEXT, person TEXT, pinned INT, muted INT, rule TEXT,"
    "    PRIMARY KEY(chat, person)) WITHOUT ROWID;"
    "CREATE TABLE members(chat TEXT, person TEXT, leads INT, file INT, line INT, guessed INT,"
    "    UNIQUE(chat, person));"
    /* `kind` is the event kind. `about` is the key of the thread's root, or of the message that the
     * event changes. `links` lists the keys of the channels that the text names, and is NULL if the
     * text has neither those nor URLs that may lead into the archive. */
    "CREATE TABLE events(chat TEXT, at INT, kind INT, key TEXT, about TEXT, person TEXT, file INT,"
    "    line INT, hash INT, root_at INT, edited INT, name TEXT, mentions TEXT, files TEXT,"
    "    text TEXT, broadcast INT, links TEXT);"
    "CREATE INDEX events_links ON events(kind) WHERE links IS NOT NULL;"
    "CREATE UNIQUE INDEX events_key ON events(chat, key);"
    "CREATE TABLE emoji(name TEXT UNIQUE, path TEXT, file INT, line INT);"
    /* `why` is the reason why a download has failed (see download.h). */
    "CREATE TABLE downloads(path TEXT UNIQUE, url TEXT, kind INT, size INT, person TEXT, why TEXT);"
    /* The messages that links lead to, and the stored messages that have links (see links.h). */
    "CREATE TABLE targets(chat TEXT, key TEXT, at INT, seq INT, root INT, PRIMARY KEY(chat, key))"
    "    WITHOUT ROWID;"
    "CREATE TABLE linking(chat TEXT, event INT, seq INT, user TEXT, links_left INT,"
    "    PRIMARY KEY(chat, seq)) WITHOUT ROWID;"
    /* The next tables describe the chat that is being written (see plan.h). In `plan`, `seq` is the
     * seq of the event's record, and `root` that of its thread. `loose` marks a reply that is
     * written outside its thread. For a PLAN_LATE_FILE, `parent` is the message's row and `file` is
     * the attachment's index. See plan_channel_copies for the other rows with a `parent`. */
    "CREATE TABLE plan(n INTEGER PRIMARY KEY, event INT, at INT, kind INT, key TEXT, threaded INT,"
    "    user TEXT, state INT DEFAULT 0, seq INT, root INT, loose INT, parent INT, file INT,"
    "    links_left INT);"
    "CREATE INDEX plan_key ON plan(key) WHERE key IS NOT NULL;"
    "CREATE INDEX plan_at ON plan(at);"
    /* The records that are already in the chat (see stored.c). `message` marks an imported message,
     * and `unmatched` marks one that is not yet matched to a row of `plan`. `newest` is the latest
     * original time up to this record. For a deleted message, `earliest` and `latest` are the
     * bounds of its original time. */
    "CREATE TABLE stored(seq INTEGER PRIMARY KEY, ordinal INT, kind INT, user TEXT, ref INT,"
    "    listed INT, erased INT, imported INT, message INT, unmatched INT, at INT, newest INT,"
    "    clamped INT, hash INT, edited INT, earliest INT, latest INT, links_left INT);"
    "CREATE INDEX stored_at ON stored(at) WHERE message;"
    "CREATE INDEX stored_text ON stored(at, user, hash) WHERE unmatched;"
    "CREATE INDEX stored_author ON stored(at, user) WHERE unmatched;"
    "CREATE INDEX stored_clamped ON stored(user, hash) WHERE unmatched AND clamped;"
    "CREATE INDEX stored_deleted ON stored(user, latest) WHERE latest IS NOT NULL;"
    "CREATE INDEX stored_ranges ON stored(user, latest) WHERE earliest < latest;"
    "CREATE INDEX stored_unpaired ON stored(user, latest) WHERE unmatched AND latest IS NOT NULL;"
    "CREATE INDEX stored_anybody ON stored(latest) WHERE unmatched AND latest IS NOT NULL;"
    "CREATE INDEX stored_ref ON stored(ref, kind) WHERE ref != 0;"
    "CREATE INDEX stored_native ON stored(seq) WHERE NOT imported AND kind IN (1, 20);"
    "CREATE TABLE stored_files(at INT, file TEXT, PRIMARY KEY(at, file)) WITHOUT ROWID;"
    /* A row for each user whom a stored join, leave or kick names. */
    "CREATE TABLE member_events(user TEXT, seq INT, kind INT, by_import INT, by_self INT,"
    "    PRIMARY KEY(user, seq)) WITHOUT ROWID;"
    "CREATE TABLE roster(n INTEGER PRIMARY KEY, id TEXT UNIQUE, name TEXT, leads INT, state INT,"
    "    copies INT, file INT, line INT);"
    "CREATE TABLE followers(key TEXT PRIMARY KEY) WITHOUT ROWID;"
    "CREATE TABLE cursors(id TEXT PRIMARY KEY, seq INT) WITHOUT ROWID;"
    /* `numbers` holds each author's last transaction number. `created` holds the chats that a dry
     * run would have created. */
    "CREATE TABLE numbers(id TEXT PRIMARY KEY, n INT) WITHOUT ROWID;"
    "CREATE TABLE created(id TEXT PRIMARY KEY) WITHOUT ROWID;"
    /* The rows of the import report. `type` is the skipped record's type, or NULL. `file` is an id
     * in `places`. */
    "CREATE TABLE places(id INTEGER PRIMARY KEY, path TEXT UNIQUE);"
    "CREATE TABLE remarks(how TEXT, what TEXT, which TEXT, type INT, file INT, line INT);";

void stage_open(struct stage *stage)
{
    *stage = (struct stage){0};
    /* That VFS encrypts a temporary file with a random key. */
    stage->err = sql_err(sqlite3_open_v2(
        "", &stage->db, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_NOMUTEX,
        wipe_vfs(true)));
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

sqlite3_stmt *stage_query(struct stage *stage, const char *text, const char *kinds, ...)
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

void stage_yield(struct stage *stage)
{
    if (stage->yield != NULL) stage->yield(stage->yield_arg);
}

bool stage_row(struct stage *stage, sqlite3_stmt *statement)
{
    if (stage->err != 0) return false;
    int code = sqlite3_step(statement);
    stage->err = sql_err(code);
    stage_yield(stage);
    return code == SQLITE_ROW;
}

struct slow_step {
    struct stage *stage;
    const char *doing;
};

static int show_progress(void *arg)
{
    const struct slow_step *step = arg;
    output_progress("%s", step->doing);
    stage_yield(step->stage);
    return 0;
}

bool stage_row_with_progress(struct stage *stage, sqlite3_stmt *statement, const char *doing)
{
    /* The number of SQLite instructions between progress callbacks. They take a few
     * milliseconds. */
    enum { INSTRUCTIONS = 1000000 };
    if (stage->err != 0) return false;
    struct slow_step step = {stage, doing};
    sqlite3_progress_handler(stage->db, INSTRUCTIONS, show_progress, &step);
    bool found = stage_row(stage, statement);
    sqlite3_progress_handler(stage->db, 0, NULL, NULL);
    return found;
}

int64_t stage_number(struct stage *stage, sqlite3_stmt *statement)
{
    return stage_row(stage, statement) ? sqlite3_column_int64(statement, 0) : 0;
}

const char *stage_text(sqlite3_stmt *statement, int column)
{
    const char *text = (const char *)sqlite3_column_text(statement, column);
    return text == NULL ? "" : text;
}

uint64_t stage_next_number(struct stage *stage, struct slice user)
{
    stage_do(stage, "INSERT INTO numbers VALUES(?, 1) ON CONFLICT DO UPDATE SET n = n + 1", "b",
             user);
    return (uint64_t)stage_number(
        stage, stage_query(stage, "SELECT n FROM numbers WHERE id = ?", "b", user));
}

/* ---- people and chats ---- */

static struct slice shorten(struct slice slice, size_t bytes_max)
{
    if (slice.len > bytes_max) slice.len = bytes_max;
    slice.len = utf8_valid_bytes(slice);
    return slice;
}

static struct slice cut(const char *text, size_t bytes_max)
{
    return shorten(text_trim_name(slice_str(text)), bytes_max);
}

static void name_apply(struct stage *stage, const char *key)
{
    stage_do(stage,
             "UPDATE people SET name = names.name FROM names"
             " WHERE names.key = ?1 AND people.key = ?1 AND people.name = ?1",
             "s", key);
}

void stage_time(struct stage *stage, int64_t at_ms)
{
    if (at_ms > stage->archive_ms && at_ms / 1000 <= time(nullptr)) stage->archive_ms = at_ms;
}

void stage_person(struct stage *stage, const struct staged_person *person)
{
    struct slice name = cut(person->name, ACCOUNT_NAME_BYTES_MAX);
    if (name.len == 0) name = cut(person->key, ACCOUNT_NAME_BYTES_MAX);
    if (name.len == 0) name = slice_str("?");
    struct slice mail = text_trim(slice_str(person->mail == NULL ? "" : person->mail));
    stage_do(stage,
             "INSERT OR IGNORE INTO people(key, name, mail, bot, gone, guest, username, file, line,"
             " listed, photo, small_photo) VALUES(?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
             "sbbiiisiiiss", person->key, name, shorten(mail, LOGIN_BYTES_MAX),
             (int64_t)person->bot, (int64_t)person->gone, (int64_t)person->guest, person->username,
             stage->file, stage->line, (int64_t)person->listed, person->photo, person->small_photo);
    if (sqlite3_changes(stage->db) > 0) name_apply(stage, person->key);
}

void stage_name(struct stage *stage, const char *key, const char *name)
{
    struct slice text = cut(name, ACCOUNT_NAME_BYTES_MAX);
    if (text.len == 0) return;
    stage_do(stage, "INSERT OR IGNORE INTO names VALUES(?, ?)", "sb", key, text);
    if (sqlite3_changes(stage->db) > 0) name_apply(stage, key);
}

/* A user whom the archive mentions but does not define is staged as deactivated. */
static void ensure_person(struct stage *stage, const char *key)
{
    stage_person(stage, &(struct staged_person){.key = key, .name = key, .gone = true});
}

bool stage_mention(struct stage *stage, const char *key, struct buf *text, json_t *mentions)
{
    sqlite3_stmt *row = stage_query(stage, "SELECT name FROM people WHERE key = ?", "s", key);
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
    stage_do(stage, "INSERT OR IGNORE INTO chats VALUES(?, ?, ?, ?, ?, ?, NULL, NULL)", "sibiii",
             key, (int64_t)kind, cut(title, TITLE_BYTES_MAX), (int64_t)archived, stage->file,
             stage->line);
    if (archived && title[0] != '\0' && sqlite3_changes(stage->db) > 0)
        stage_remark(stage, "note", "archived channels, which are read-only", title);
}

void stage_topic(struct stage *stage, const char *key, const char *topic, const char *description)
{
    struct buf text = {0};
    struct slice first = cut(topic, TOPIC_BYTES_MAX), second = cut(description, TOPIC_BYTES_MAX);
    if (slice_equal(first, second)) second.len = 0;
    buf_append(&text, first);
    if (first.len > 0 && second.len > 0) buf_str(&text, " - ");
    buf_append(&text, second);
    buf_u8(&text, 0);
    if (text.len > 1)
        stage_do(stage, "UPDATE chats SET topic = ? WHERE key = ? AND topic IS NULL", "bs",
                 cut((const char *)text.data, TOPIC_BYTES_MAX), key);
    buf_free(&text);
}

void stage_member(struct stage *stage, const char *chat, const char *person, bool leads)
{
    ensure_person(stage, person);
    stage_do(stage, "INSERT OR IGNORE INTO members VALUES(?, ?, ?, ?, ?, 0)", "ssiii", chat, person,
             (int64_t)leads, stage->file, stage->line);
}

void stage_preferences(struct stage *stage, const char *chat, const char *person, bool pinned,
                       bool muted, const char *rule)
{
    if (!pinned && !muted && rule == NULL) return;
    stage_do(stage,
             "INSERT INTO preferences VALUES(?1, ?2, ?3, ?4, ?5) ON CONFLICT DO UPDATE"
             " SET pinned = pinned OR ?3, muted = muted OR ?4, rule = coalesce(?5, rule)",
             "ssiis", chat, person, (int64_t)pinned, (int64_t)muted, rule);
}

/* ---- downloads ---- */

void stage_download(struct stage *stage, const struct staged_download *download)
{
    stage_do(stage,
             "INSERT INTO downloads VALUES(?1, ?2, ?3, max(?4, 0), ?5, NULL)"
             " ON CONFLICT DO UPDATE SET person = iif(person = ?5, person, NULL)",
             "ssiis", download->path, download->url, (int64_t)download->kind, download->size,
             download->person);
}

/* The dot keeps the file out of the report of unknown files. */
const char *stage_image(struct stage *stage, const char *url, const char *person,
                        char path[IMAGE_PATH_BYTES])
{
    char hash[SECRET_HASH_BYTES + 1];
    secret_hash(slice_str(url), hash);
    snprintf(path, IMAGE_PATH_BYTES, ".image-%s", hash);
    stage_download(stage, &(struct staged_download){DOWNLOAD_IMAGE, path, url, .person = person});
    return path;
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

/* Returns up to `count` list items as JSON text, or NULL if there are none. The caller frees it. */
static char *dump_range(const json_t *list, size_t from, size_t count)
{
    if (from >= json_array_size(list)) return NULL;
    json_t *some = json_array();
    for (size_t i = from; i < from + count && i < json_array_size(list); i++)
        json_array_append(some, json_array_get(list, i));
    char *text = json_dumps(some, JSON_COMPACT);
    json_decref(some);
    return text;
}

/* A quick test, which keeps most messages away from links.c. */
static bool may_have_links(struct slice text)
{
    static const char *const SIGNS[] = {SLACK_IN_URL, "/pl/", "/channels/"};
    if (text.len == 0 || memchr(text.data, '/', text.len) == NULL) return false;
    for (size_t i = 0; i < ARRAY_COUNT(SIGNS); i++)
        if (memmem(text.data, text.len, SIGNS[i], strlen(SIGNS[i])) != NULL) return true;
    return false;
}

/* Return the length of the URL that `text` starts with, including any punctuation after it. */
static size_t url_bytes(struct slice text)
{
    size_t bytes = 0;
    if (!slice_starts(text, "https://") && !slice_starts(text, "http://")) return 0;
    for (const uint8_t *at = text.data; bytes < text.len && at[bytes] > ' ' && at[bytes] <= '~';)
        bytes++;
    return bytes;
}

int64_t stage_hash(struct slice text)
{
    struct buf letters = {0};
    const uint8_t *at = text.data;
    for (size_t i = 0; i < text.len; i++) {
        struct slice url = {at + i, at[i] == 'h' ? url_bytes(slice_from(text, i)) : 0};
        if (url.len > 0) {
            bool changes = may_have_links(url) ||
                           memmem(url.data, url.len, CHAT_IN_URL, strlen(CHAT_IN_URL)) != NULL;
            buf_append(&letters, changes ? slice_str(CHAT_IN_URL) : url);
            i += url.len - 1;
        } else if (slice_starts(slice_from(text, i), "\ufe0f")) {
            i += strlen("\ufe0f") - 1;
        } else if (at[i] > ' ') {
            buf_u8(&letters, at[i]);
        }
    }
    int64_t hash = (int64_t)hash64(buf_bytes(&letters));
    buf_free(&letters);
    return hash;
}

/* Stage one piece of a message. Only the first piece gets the key and the mentions. If the message
 * was edited, that piece also gets an edit with the same text, so that it shows as edited. Returns
 * false if the key is a duplicate. */
static bool piece_add(struct stage *stage, const struct staged_message *message, size_t number,
                      struct slice text)
{
    /* Reserve a tag for each file, and one for the original timestamp. */
    enum { MENTIONS_MAX = RECORD_TAGS_MAX - FILES_MAX - 1 };
    char *files = dump_range(message->files, number * FILES_MAX, FILES_MAX);
    char *mentions = number > 0 ? NULL : dump_range(message->mentions, 0, MENTIONS_MAX);
    char *channels = dump_range(message->channels, 0, MENTIONS_MAX);
    stage_do(stage,
             "INSERT OR IGNORE INTO events"
             " VALUES(?, ?, ?, ?, ?, ?, ?, ?, ?, ?, 0, ?, ?, ?, ?, ?, ?)",
             "siisssiiiibssbis", message->chat, message->at_ms, (int64_t)EVENT_MSG,
             number == 0 ? message->key : NULL, message->root, message->person, stage->file,
             stage->line, stage_hash(text), message->root_at_ms, cut(message->as, ID_BYTES_MAX),
             mentions, files, text, (int64_t)message->broadcast,
             channels != NULL       ? channels
             : may_have_links(text) ? "[]"
                                    : NULL);
    free(channels);
    free(files);
    free(mentions);
    bool added = sqlite3_changes(stage->db) > 0;
    if (added && number == 0 && message->edited_ms > 0)
        stage_do(stage,
                 "INSERT INTO events SELECT chat, at, ?, NULL, key, person, file, line, hash, 0, ?,"
                 " name, NULL, files, text, 0, links FROM events WHERE rowid = last_insert_rowid()",
                 "ii", (int64_t)EVENT_EDIT, message->edited_ms);
    return added;
}

bool stage_message(struct stage *stage, const struct staged_message *message)
{
    /* The text without control characters, which would take six bytes each in JSON. */
    struct buf plain = {0};
    const uint8_t *raw = message->text.data;
    size_t number = 0;
    bool added = true;
    for (size_t i = 0; i < message->text.len; i++)
        if (raw[i] >= ' ' || raw[i] == '\n' || raw[i] == '\t') buf_u8(&plain, raw[i]);
    struct reader text = reader_of(buf_bytes(&plain));
    while (added &&
           (reader_left(&text) > 0 || number * FILES_MAX < json_array_size(message->files))) {
        size_t bytes = stage_piece((struct slice){text.at, reader_left(&text)});
        added = piece_add(stage, message, number++, read_bytes(&text, bytes));
    }
    buf_free(&plain);
    if (number > 0) ensure_person(stage, message->person);
    if (number == 0) stage_skip(stage, STAGED_MESSAGE, "messages without text or files", "");
    if (!added) stage_skip(stage, STAGED_MESSAGE, SKIP_DUPLICATE, "");
    return added && number > 0;
}

static void change_add(struct stage *stage, const struct staged_message *message,
                       enum event_kind kind, const char *person, struct slice text)
{
    ensure_person(stage, person);
    stage_do(stage,
             "INSERT OR IGNORE INTO events(chat, at, kind, about, person, text, file, line, key)"
             " VALUES(?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?4 || char(10) || ?5 || char(10) || ?6)",
             "siissbii", message->chat, message->at_ms, (int64_t)kind, message->key, person, text,
             stage->file, stage->line);
    if (sqlite3_changes(stage->db) == 0)
        stage_skip(stage, kind == EVENT_PIN ? STAGED_PIN : STAGED_REACTION, SKIP_DUPLICATE, "");
}

void stage_reaction(struct stage *stage, const struct staged_message *message, const char *person,
                    const char *emoji)
{
    sqlite3_stmt *row = stage_query(stage,
                                    "SELECT (SELECT max(rowid) FROM events) - rowid FROM events"
                                    " WHERE chat = ? AND key = ?",
                                    "ss", message->chat, message->key);
    if (stage_row(stage, row) && sqlite3_column_int64(row, 0) < REACTIONS_MAX)
        change_add(stage, message, EVENT_REACT, person, cut(emoji, EMOJI_BYTES_MAX));
    else
        stage_skip(stage, STAGED_REACTION, "reactions beyond 900 to one message", emoji);
}

void stage_emoji(struct stage *stage, const char *name, const char *path)
{
    stage_do(stage, "INSERT OR IGNORE INTO emoji VALUES(?, ?, ?, ?)", "ssii", name, path,
             stage->file, stage->line);
    if (sqlite3_changes(stage->db) == 0) stage_skip(stage, STAGED_OTHER, SKIP_DUPLICATE, name);
}

void stage_pin(struct stage *stage, const struct staged_message *message, const char *person)
{
    change_add(stage, message, EVENT_PIN, person, slice_str(""));
}

/* ---- the report ---- */

void stage_place(struct stage *stage, const char *file, uint64_t line)
{
    sqlite3_stmt *row = stage_query(stage, "SELECT id FROM places WHERE path = ?", "s", file);
    stage->line = (int64_t)line;
    if (stage_row(stage, row)) {
        stage->file = sqlite3_column_int64(row, 0);
        return;
    }
    stage_do(stage, "INSERT INTO places(path) VALUES(?)", "s", file);
    stage->file = sqlite3_last_insert_rowid(stage->db);
}

void stage_place_from(struct stage *stage, sqlite3_stmt *row, int column)
{
    stage->file = sqlite3_column_int64(row, column);
    stage->line = sqlite3_column_int64(row, column + 1);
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
