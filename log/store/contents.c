/* log/store/contents.c -- see contents.h. A file is known by its first bytes, not by its name. */
#include "log/store/contents.h"

#include "log/store/run.h"
#include "log/stream/entry.h"
#include "log/wal/wal_entries.h"

enum { CACHE_BYTES = 16 * 1024 * 1024 }; /* Blocks are read once: hardly any is kept. */

struct taker {
    contents_cb *each;
    void *arg;
};

/* What is no entry of a store is one of raft's own, or torn. */
static void entry_unpack(void *arg, struct slice entry)
{
    const struct taker *taker = arg;
    struct entry_view view;
    struct slice txn, stream;
    if (entry_open(entry, &view) != 0) return;
    while (entry_next(&view, &txn))
        if (txn_peek_stream(txn, &stream) == 0) taker->each(taker->arg, stream, txn);
    entry_view_free(&view);
}

static int rows_unpack(struct run *run, const struct taker *taker)
{
    struct run_iter iter;
    struct slice stream, rest;
    enum row_class class;
    run_iter_open(&iter, run, (struct slice){NULL, 0}, false);
    for (; iter.valid && row_key_split(iter.row.key, &stream, &class, &rest);
         run_iter_next(&iter)) {
        taker->each(taker->arg, stream, iter.row.key);
        taker->each(taker->arg, stream, iter.row.value);
    }
    int err = iter.valid ? ERR_CORRUPT : iter.err;
    run_iter_close(&iter);
    return err;
}

int contents_unpack(struct env *env, const char *path, struct slice file,
                    const struct data_keys *keys, contents_cb *each, void *arg)
{
    (void)keys;
    struct taker taker = {each, arg};
    struct reader head = reader_of(file);
    if (wal_entries(file, entry_unpack, &taker)) return 0;
    if (!slice_equal(read_bytes(&head, 8), slice_str("parlyrun"))) return 0;
    (void)read_u64(&head); /* The version. */
    struct store_budget budget = {.limit_bytes = CACHE_BYTES};
    struct cache *cache = cache_join(&budget);
    _Atomic uint64_t damage = 0;
    struct run *run;
    int err = run_open(env, cache, path, read_u64(&head), file.len, &damage, &run);
    if (err == 0) {
        err = rows_unpack(run, &taker);
        run_unref(run);
    }
    cache_leave(cache);
    return err;
}
