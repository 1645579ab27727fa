/* log/store/contents.c -- see contents.h. A file is identified by its first bytes, not by its
 * name. */
#include "log/store/contents.h"

#include "log/store/run.h"
#include "log/stream/entry.h"
#include "log/wal/wal_entries.h"

enum { CACHE_BYTES = 16 * 1024 * 1024 }; /* Small, since each block is read once. */

static void piece_unpack(const struct contents_visitor *visitor, struct slice stream,
                         struct slice bytes)
{
    struct cold_piece piece;
    if (visitor->piece != NULL && cold_piece_get(bytes, &piece))
        visitor->piece(visitor->arg, stream, &piece);
}

static void txn_unpack(const struct contents_visitor *visitor, struct slice stream,
                       struct slice bytes)
{
    struct txn txn;
    visitor->each(visitor->arg, stream, bytes);
    if (visitor->piece == NULL || txn_decode(bytes, &txn) != 0) return;
    if (txn.cold_kind == TXN_COLD_PIECE) piece_unpack(visitor, stream, txn.cold);
    txn_free(&txn);
}

/* Visit the transactions of a WAL entry. An entry that does not parse is skipped, because it is
 * either internal to Raft or only partly written. */
static void entry_unpack(void *arg, struct slice entry)
{
    const struct contents_visitor *visitor = arg;
    struct entry_view view;
    struct slice txn, stream;
    if (entry_open(entry, &view) != 0) return;
    while (entry_next(&view, &txn))
        if (txn_peek_stream(txn, &stream) == 0) txn_unpack(visitor, stream, txn);
    entry_view_free(&view);
}

static int rows_unpack(struct run *run, const struct contents_visitor *visitor)
{
    struct run_iter iter;
    struct slice stream, rest;
    enum row_class class;
    run_iter_open(&iter, run, (struct slice){NULL, 0}, false);
    for (; iter.valid && row_key_split(iter.row.key, &stream, &class, &rest);
         run_iter_next(&iter)) {
        visitor->each(visitor->arg, stream, iter.row.key);
        visitor->each(visitor->arg, stream, iter.row.value);
        if (class == ROW_PIECE) piece_unpack(visitor, stream, iter.row.value);
    }
    int err = iter.valid ? ERR_CORRUPT : iter.err;
    run_iter_close(&iter);
    return err;
}

/* Decode a run. `start` is the beginning of the decrypted content. `bytes` is the length of the
 * whole content. */
static int run_unpack(struct env *env, const char *path, const struct file_key *key,
                      struct slice start, uint64_t bytes, const struct contents_visitor *visitor)
{
    struct reader head = reader_of(start);
    if (!slice_equal(read_bytes(&head, 8), slice_str("parlyrun"))) return 0;
    (void)read_u64(&head); /* Skip the version. */
    uint64_t id = read_u64(&head);
    struct store_budget budget = {.limit_bytes = CACHE_BYTES};
    struct cache *cache = cache_join(&budget);
    _Atomic uint64_t damage = 0;
    struct run *run;
    int err = run_open(env, cache, path, key, id, bytes, &damage, &run);
    if (err == 0) {
        err = rows_unpack(run, visitor);
        run_unref(run);
    }
    cache_leave(cache);
    return err;
}

/* Decode an encrypted run. Runs can be huge, so only the header is decrypted here, and run_unpack
 * reads the rest block by block. */
static int sealed_unpack(struct env *env, const char *path, const struct file_key *key,
                         const struct contents_visitor *visitor)
{
    struct data_reader *reader;
    uint8_t start[RUN_HEAD_BYTES];
    uint64_t bytes = 0;
    size_t got = 0;
    int err = data_reader_open(env, path, key, false, &reader);
    if (err != 0) return err;
    err = data_reader_size(reader, &bytes);
    if (err == 0) err = data_reader_read(reader, start, sizeof(start), 0, &got);
    data_reader_close(reader);
    return err != 0 ? err : run_unpack(env, path, key, (struct slice){start, got}, bytes, visitor);
}

int contents_unpack(struct env *env, const char *path, struct slice file,
                    const struct data_keys *keys, contents_cb *each, void *arg)
{
    return contents_visit(env, path, file, keys,
                          &(struct contents_visitor){.each = each, .arg = arg});
}

int contents_visit(struct env *env, const char *path, struct slice file,
                   const struct data_keys *keys, const struct contents_visitor *given)
{
    struct contents_visitor visitor = *given;
    struct file_key key;
    int err = wal_entries(file, keys, entry_unpack, &visitor);
    if (err != ERR_NOT_FOUND) return err;
    err = file_key_open(keys, file, &key);
    if (err == ERR_NOT_FOUND) return run_unpack(env, path, NULL, file, file.len, &visitor);
    return err != 0 ? err : sealed_unpack(env, path, &key, &visitor);
}

int contents_decrypt(const struct data_keys *keys, struct slice file, struct buf *out)
{
    int err = wal_decrypt(file, keys, out);
    if (err == ERR_NOT_FOUND) err = data_file_decrypt(keys, file, out);
    if (err == 0 || err == ERR_DATA_KEY) return err;
    buf_put(out, file.data, file.len); /* The file is plain, or cannot be decrypted. */
    return 0;
}

bool contents_key_header(struct slice file, struct key_header *out)
{
    return key_header_decode(wal_key_header(file), out) == 0 || key_header_decode(file, out) == 0;
}
