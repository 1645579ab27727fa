/* chatd/search/sql.h -- a connection to SQLite, with our errors and settings.
 *
 * Thread: one at a time for each connection.
 * Errors: ERR_CORRUPT: the file is damaged, or is not an index. ERR_BUSY: another connection is
 * writing. ERR_TIMEOUT: it was interrupted. Also ERR_NO_SPACE and ERR_IO. */
#ifndef CHATD_SEARCH_SQL_H_
#define CHATD_SEARCH_SQL_H_

#include <sqlite3.h>

#include "chatd/search/index_key.h"

/* Translate an SQLite result code. SQLITE_OK, SQLITE_ROW and SQLITE_DONE give 0. */
int sql_err(int code);
/* Open a database, to be closed with sql_close. With `writes`, it is created if missing. `key` must
 * match the file's header, and is copied; pass NULL for an unencrypted file. */
MUST_CHECK int sql_open(const char *path, const struct index_key *key, bool writes, sqlite3 **out);
/* Open a database for writing, without a WAL or a journal. After an error, the file must be
 * deleted. */
MUST_CHECK int sql_open_scratch(const char *path, const struct index_key *key, sqlite3 **out);
void sql_close(sqlite3 *db); /* All statements must have been finalized. Accepts NULL. */
MUST_CHECK int sql_run(sqlite3 *db, const char *text); /* For statements that return no rows. */
/* Prepare a statement. Returns NULL if the database is damaged, or has another schema. */
sqlite3_stmt *sql_prepare(sqlite3 *db, const char *text);
/* Run a bound statement, and reset it. */
MUST_CHECK int sql_do(sqlite3_stmt *statement);
/* Bind a text parameter, which is borrowed until the statement is reset. */
void sql_bind(sqlite3_stmt *statement, int place, struct slice text);
struct slice sql_text(sqlite3_stmt *statement, int column); /* Borrowed until the next step. */

#endif /* CHATD_SEARCH_SQL_H_ */
