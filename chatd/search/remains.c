/* chatd/search/remains.c -- see remains.h.
 *
 * No FTS5 query returns the words of deleted rows, so this file parses FTS5's leaf pages directly.
 * A leaf starts with two big-endian u16 values. The second points to a list of term offsets, which
 * are delta-encoded varints. The first term is stored as (length, bytes). Each later term shares a
 * prefix with the previous term, and is stored as (prefix length, suffix length, suffix). A term
 * starts with '0' if it is a whole word rather than an entry of a prefix index. */
#include "chatd/search/remains.h"

#include "chatd/search/index_store.h"
#include "chatd/search/sql.h"
#include "chatd/search/terms.h"

/* Selects FTS5's leaf pages. Ids up to 10 are metadata, and a leaf's id has bits 31 to 36 clear. */
static const char LEAVES[] = "SELECT block FROM word_data WHERE id>10 AND (id>>31)&63=0";

/* Read an SQLite varint, which has its most significant seven bits first. */
static size_t sqlite_varint(struct reader *r)
{
    size_t number = 0;
    for (uint8_t byte = 0x80; byte & 0x80;) {
        byte = read_u8(r);
        number = number << 7 | (byte & 0x7f);
    }
    return number;
}

static bool leaf_has(struct slice leaf, struct slice wanted, struct buf *term)
{
    struct reader list = reader_of(leaf);
    (void)read_u16(&list);
    size_t list_at = (size_t)read_u8(&list) << 8, at = 0;
    list_at |= read_u8(&list);
    list = reader_of(leaf);
    (void)read_bytes(&list, list_at);
    for (bool first = true; !list.failed && reader_left(&list) > 0; first = false) {
        struct reader r = reader_of(leaf);
        (void)read_bytes(&r, at += sqlite_varint(&list));
        size_t shared = first ? 0 : sqlite_varint(&r);
        struct slice rest = read_bytes(&r, sqlite_varint(&r));
        if (r.failed || shared > term->len) return false;
        term->len = shared;
        buf_put(term, rest.data, rest.len);
        if (slice_equal(buf_bytes(term), wanted)) return true;
    }
    return false;
}

static int leaves_have(sqlite3 *db, const struct term *word, bool *has)
{
    char wanted[1 + TERM_BYTES_MAX] = "0";
    struct buf term = {0};
    sqlite3_stmt *leaves = sql_prepare(db, LEAVES);
    int rc = SQLITE_CORRUPT;
    memcpy(wanted + 1, word->text, word->len);
    while (leaves != NULL && !*has && (rc = sqlite3_step(leaves)) == SQLITE_ROW) {
        struct slice leaf = {.data = sqlite3_column_blob(leaves, 0)};
        leaf.len = (size_t)sqlite3_column_bytes(leaves, 0);
        *has = leaf_has(leaf, (struct slice){wanted, 1 + (size_t)word->len}, &term);
    }
    (void)sqlite3_finalize(leaves);
    buf_free(&term);
    return sql_err(rc);
}

static int select_number(sqlite3 *db, const char *sql_query, struct slice text, uint64_t *out)
{
    sqlite3_stmt *statement = sql_prepare(db, sql_query);
    if (statement == NULL) return ERR_CORRUPT;
    sql_bind(statement, 1, text);
    int rc = sqlite3_step(statement);
    if (rc == SQLITE_ROW) *out = (uint64_t)sqlite3_column_int64(statement, 0);
    (void)sqlite3_finalize(statement);
    return sql_err(rc);
}

int remains_find(const char *folder, const struct data_keys *keys, struct slice text,
                 struct remains *out)
{
    char path[INDEX_PATH_BYTES];
    struct term_reader terms = terms_of(text);
    struct term word;
    sqlite3 *db;
    struct index_key key;
    if (index_store_path(folder, path) != 0) return ERR_NOT_FOUND;
    int err = index_key_read(path, keys, &key);
    if (err == 0) err = sql_open(path, &key, false, &db);
    if (err != 0) return err;
    *out = (struct remains){0};
    err = select_number(db, "SELECT count(*) FROM message WHERE instr(lower(text), lower(?))", text,
                        &out->messages_count);
    while (err == 0 && term_next(&terms, &word)) {
        uint64_t used = 0;
        bool left = false;
        err = select_number(db, "SELECT EXISTS(SELECT 1 FROM word WHERE word MATCH '\"'||?||'\"')",
                            (struct slice){word.text, word.len}, &used);
        if (err == 0 && used == 0) err = leaves_have(db, &word, &left);
        out->words_count += left;
    }
    sql_close(db);
    return err;
}
