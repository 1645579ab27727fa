/* log/store/merge.h -- several tables and runs read as one: key order, of equal keys the newest
 * row.
 *
 * Owns:   its places in the sources. Borrows: the sources, until merge_close.
 * Thread: a worker's when runs are among the sources.
 * Errors: in err, and valid is false: ERR_CORRUPT, ERR_IO. */
#ifndef LOG_STORE_MERGE_H_
#define LOG_STORE_MERGE_H_

#include "log/store/memtable.h"
#include "log/store/run.h"

struct merge_source; /* Opaque. */

struct merge {
    bool valid;                        /* row is one. */
    int err;                           /* 0 at the end. */
    index_t since;                     /* Of runs that are added from now on, only later rows. */
    struct row row;                    /* Borrowed until the next call. */
    unsigned source;                   /* Where it is from: the first one that was added is 0. */
    bool unique;                       /* No other source has the key of `row`. */
    struct merge_source *sources;      /* Private, as the rest. */
    const struct merge_source *second; /* The other source with the smallest key, or NULL. */
    unsigned count, room;
};

/* For at most this many sources, which are added newest first. */
void merge_init(struct merge *merge, unsigned sources_max);
void merge_add_table(struct merge *merge, const struct memtable *table);
void merge_add_run(struct merge *merge, struct run *run, bool keep_blocks);
/* Stand at the first row whose key is at least key; may be called again. */
void merge_seek(struct merge *merge, struct slice key);
void merge_next(struct merge *merge); /* From a valid row. */
/* On to the first row whose key is at least key; from a valid row with a smaller one. */
void merge_skip(struct merge *merge, struct slice key);
/* Keep no further blocks in the cache, until the next merge_seek. */
void merge_bypass_cache(struct merge *merge);
void merge_close(struct merge *merge);

#endif /* LOG_STORE_MERGE_H_ */
