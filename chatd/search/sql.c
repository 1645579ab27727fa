/* chatd/search/sql.c -- see sql.h. */
#include "chatd/search/sql.h"

#include "chatd/search/wipe.h"

int sql_err(int code)
{
    switch (code & 0xff) {
        case SQLITE_OK:
        case SQLITE_ROW:
        case SQLITE_DONE:
            return 0;
        case SQLITE_FULL:
            return ERR_NO_SPACE;
        case SQLITE_BUSY:
        case SQLITE_LOCKED:
            return ERR_BUSY;
        case SQLITE_INTERRUPT:
            return ERR_TIMEOUT;
        case SQLITE_IOERR:
        case SQLITE_CANTOPEN:
        case SQLITE_READONLY:
        case SQLITE_PERM:
            return ERR_IO;
        default: /* SQLITE_CORRUPT, SQLITE_NOTADB, and errors from an unexpected schema. */
            return ERR_CORRUPT;
    }
}

int sql_run(sqlite3 *db, const char *text)
{
    return sql_err(sqlite3_exec(db, text, NULL, NULL, NULL));
}

static int open_with(const char *path, const struct index_key *key, int flags, const char *pragma,
                     sqlite3 **out)
{
    /* How long to wait for another connection's lock, which is normally held for milliseconds. */
    enum { WAIT_MS = 5000 };
    bool encrypted = key != NULL && key->id != KEY_ID_PLAIN;
    sqlite3 *db = NULL;
    flags |= SQLITE_OPEN_NOMUTEX | SQLITE_OPEN_READWRITE;
    int err = sql_err(sqlite3_open_v2(path, &db, flags, wipe_vfs(encrypted)));
    if (err == 0) {
        if (encrypted) xts_set_key(db, key->bytes);
        (void)sqlite3_busy_timeout(db, WAIT_MS);
        err = sql_run(db, pragma);
    }
    if (err == 0)
        *out = db;
    else
        sql_close(db);
    return err;
}

int sql_open(const char *path, const struct index_key *key, bool writes, sqlite3 **out)
{
    return writes ? open_with(path, key, SQLITE_OPEN_CREATE, "PRAGMA journal_mode=WAL", out)
                  : open_with(path, key, 0, "PRAGMA query_only=1", out);
}

int sql_open_scratch(const char *path, const struct index_key *key, sqlite3 **out)
{
    return open_with(path, key, SQLITE_OPEN_CREATE, "PRAGMA journal_mode=OFF", out);
}

void sql_close(sqlite3 *db)
{
    CHECK(sqlite3_close(db) == SQLITE_OK);
}

sqlite3_stmt *sql_prepare(sqlite3 *db, const char *text)
{
    sqlite3_stmt *statement = NULL;
    int rc = sqlite3_prepare_v3(db, text, -1, SQLITE_PREPARE_PERSISTENT, &statement, NULL);
    return rc == SQLITE_OK ? statement : NULL;
}

int sql_do(sqlite3_stmt *statement)
{
    int rc = sqlite3_step(statement);
    (void)sqlite3_reset(statement);
    return sql_err(rc);
}

void sql_bind(sqlite3_stmt *statement, int place, struct slice text)
{
    const char *data = text.len == 0 ? "" : text.data;
    (void)sqlite3_bind_text(statement, place, data, (int)text.len, SQLITE_STATIC);
}

struct slice sql_text(sqlite3_stmt *statement, int column)
{
    const void *data = sqlite3_column_text(statement, column);
    return (struct slice){data, (size_t)sqlite3_column_bytes(statement, column)};
}
