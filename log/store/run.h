/* log/store/run.h -- a run: rows in key order in one immutable file, each key once.
 *
 * A writer adds rows in order and ends with a footer; a run is then opened, and read by key or in
 * order. Every byte read is covered by a checksum: what is damaged is never served.
 *
 * Owns:   its file, which may stay open between reads (log/store/run_files.h). Borrows: env and the
 *         block cache, both longer-lived.
 * Thread: a writer, and all reading, belong to workers; a run is immutable and read by many at
 *         once. References are counted on the loop.
 * Errors: ERR_CORRUPT, ERR_IO, ERR_NO_SPACE, ERR_VERSION.
 * Format: log/FORMAT.md, chapter Run. */
#ifndef LOG_STORE_RUN_H_
#define LOG_STORE_RUN_H_

#include "log/crypt/data_file.h"
#include "log/store/cache.h"
#include "log/store/remover.h"
#include "log/store/run_block.h"

/* ---- writing ---- */

struct run_writer; /* Opaque. */

/* Create the file, or empty an existing one. id identifies the run, and is never reused. key is as
 * for data_writer_open. */
MUST_CHECK int run_writer_open(struct env *env, const char *path, const struct file_key *key,
                               uint64_t id, struct run_writer **out);
/* A writer that appends to `sink` instead of a file, unencrypted. The caller may remove bytes from
 * it between calls. The same id and rows always give the same bytes. */
struct run_writer *run_writer_to_memory(struct buf *sink, uint64_t id);
/* row: copied; its key is larger than the one before. */
MUST_CHECK int run_writer_add(struct run_writer *writer, const struct row *row);
/* Write index, filter and footer, and sync the file; it holds commit indexes (from, to]. time_ms:
 * of the entry `to`. */
MUST_CHECK int run_writer_finish(struct run_writer *writer, index_t from, index_t to,
                                 int64_t time_ms, uint64_t *file_bytes);
uint64_t run_writer_bytes(const struct run_writer *writer); /* So far. */
/* Write what gathered, and sync it: a large file at once would make the log's syncs wait. */
MUST_CHECK int run_writer_sync(struct run_writer *writer);
void run_writer_close(struct run_writer *writer); /* The file stays; NULL is fine. */

/* ---- reading ---- */

struct run; /* Opaque; one reference by run_open. */

/* Blocks: reads head, tail and footer. path: copied. key: the file's (see data_file_key), copied;
 * NULL for a plain file. bytes: the run's length as the manifest says, another is ERR_CORRUPT. id:
 * likewise. damage: counts blocks found damaged, atomically; borrowed. */
MUST_CHECK int run_open(struct env *env, struct cache *cache, const char *path,
                        const struct file_key *key, uint64_t id, uint64_t bytes,
                        _Atomic uint64_t *damage, struct run **out);
/* In the place of one that cannot be opened, so that others can be read: all reading of it answers
 * ERR_CORRUPT, until it is replaced. from, to: as its manifest says. */
struct run *run_lost(struct env *env, struct cache *cache, const char *path, uint64_t id,
                     uint64_t bytes, index_t from, index_t to, _Atomic uint64_t *damage);
void run_ref(struct run *run);
void run_unref(struct run *run);
/* With the last reference the file goes to remover, which is borrowed until then. NULL: it stays,
 * as at first. */
void run_doom(struct run *run, struct remover *remover);
bool run_is_doomed(const struct run *run);
/* Damage was met in it: by reading, or by somebody who says so. Its rows are to be had anew. */
void run_blame(struct run *run);
bool run_is_damaged(const struct run *run);
const struct run_footer *run_facts(const struct run *run); /* top: empty. */
uint64_t run_file_bytes(const struct run *run);            /* Without the overhead of encryption. */
const struct file_key *run_key(const struct run *run);     /* Borrowed from run. */
/* The highest commit index of its rows, or a higher one. */
index_t run_newest(const struct run *run);

/* Bits: there are rows of bulk streams (log/base/bulk.h), and of others. Runs without a bit in
 * common share no key: it does not matter which of them is the newer one. */
enum run_holds {
    RUN_BULK = 1,
    RUN_OTHERS = 2,
    RUN_UNKNOWN = 4, /* With both: an earlier build wrote it. */
};
unsigned run_holds(const struct run *run);

/* A stream as it is looked for in many runs. */
struct run_stream {
    uint64_t hash;
    enum run_holds kind;
};
struct run_stream run_stream_of(struct slice name);

enum run_answer { RUN_ABSENT = 0, RUN_MAYBE = 1 };
/* By kind and filter: RUN_ABSENT, RUN_MAYBE or an error. Loop's thread with wait false: ERR_BUSY
 * when the filter's block is not in memory. */
MUST_CHECK int run_may_have(struct run *run, struct run_stream stream, bool wait);

/* A place in a run, with the blocks it stands in held. */
struct run_iter {
    struct run *run;
    bool keep;      /* Blocks read stay in the cache. */
    index_t since;  /* Rows of later commit indexes alone are given. */
    int err;        /* What stopped it: 0 at the end. */
    bool valid;     /* row holds a row. */
    struct row row; /* Borrowed until the next call. */
    index_t newest; /* Private, as the rest: highest of block; 0: not known. */
    struct block *index_block, *block;
    struct rows_reader top, index, rows;
};
/* Stand at the first row whose key is at least key; borrows run until run_iter_close. */
void run_iter_open(struct run_iter *iter, struct run *run, struct slice key, bool keep);
/* The same among the rows written after index `since`. Blocks without any are not read. */
void run_iter_open_since(struct run_iter *iter, struct run *run, struct slice key, bool keep,
                         index_t since);
/* Stand at the first row of the block that lies at about this offset of the file. */
void run_iter_open_at(struct run_iter *iter, struct run *run, uint64_t offset);
void run_iter_next(struct run_iter *iter);
/* Go on to the first row whose key is at least key, which is larger than that of the present row.
 * Costs less than opening anew, nothing mostly when it is near. */
void run_iter_skip(struct run_iter *iter, struct slice key);
void run_iter_close(struct run_iter *iter);

/* Rules out absent keys by fingerprints of each block's keys. These are computed on first use, and
 * take two bytes per row in the block cache. Start with a zeroed `probe`, pass keys in ascending
 * order, and finish with run_iter_close. Returns RUN_ABSENT, RUN_MAYBE or an error. */
MUST_CHECK int run_probe(struct run_iter *probe, struct run *run, struct slice key);

/* Reads the whole file and checks all of it, in steps: order, counts, filter, indexes within (from,
 * to] and not above what the index says, what is erased. */
struct run_check {
    struct run_iter iter; /* Private, as the rest. */
    struct row_key last;
    uint64_t rows_count, streams_count;
};
/* Begin, and read the first blocks; borrows run until run_check_close. */
void run_check_open(struct run_check *check, struct run *run);
/* Check some MiB more. 1: there is more; 0: that was all; or what is wrong. */
MUST_CHECK int run_check_step(struct run_check *check);
void run_check_close(struct run_check *check);
MUST_CHECK int run_verify(struct run *run); /* All of it at once. */

#endif /* LOG_STORE_RUN_H_ */
