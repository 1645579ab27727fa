/* tests/admin/log/remains_fuzz.c -- fuzzes the parser of the search index's FTS5 leaf pages, which
 * `parley log search` scans for the words of deleted messages.
 *
 * Method: store the input in a real, empty index as an extra page that SQLite does not
 * reference. */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "chatd/search/index_store.h"
#include "chatd/search/remains.h"
#include "chatd/search/sql.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

static char folder[] = "/tmp/parley-remains-XXXXXX", path[INDEX_PATH_BYTES];
static sqlite3 *db;

static void index_remove(void)
{
    sql_close(db);
    CHECK(unlink(path) == 0 && rmdir(folder) == 0);
}

/* Store `leaf` in the index as an FTS5 leaf page, and return whether remains_find() finds the word
 * "zoe". */
static bool is_found(struct slice leaf)
{
    struct remains remains;
    sqlite3_stmt *put = sql_prepare(db, "REPLACE INTO word_data VALUES(11, ?)");
    CHECK(sqlite3_bind_blob(put, 1, leaf.data, (int)leaf.len, SQLITE_STATIC) == SQLITE_OK);
    CHECK(sqlite3_step(put) == SQLITE_DONE);
    (void)sqlite3_finalize(put);
    CHECK(remains_find(folder, NULL, slice_str("zoe"), &remains) == 0);
    CHECK(remains.messages_count == 0 && remains.words_count <= 1);
    return remains.words_count == 1;
}

static void index_make(void)
{
    CHECK(mkdtemp(folder) != NULL && index_store_path(folder, path) == 0);
    CHECK(sql_open(path, NULL, true, &db) == 0);
    CHECK(sql_run(db,
                  "PRAGMA synchronous=OFF; CREATE TABLE message(text TEXT);"
                  "CREATE VIRTUAL TABLE word USING fts5(text)") == 0);
    CHECK(atexit(index_remove) == 0);
    /* Try a valid leaf page that contains "zoe", to prove that inputs reach the parser. */
    CHECK(
        is_found((struct slice){"\0\0\0\11\4"
                                "0zoe\4",
                                10}));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes)
{
    if (db == NULL) index_make();
    (void)is_found((struct slice){data, bytes});
    return 0;
}
