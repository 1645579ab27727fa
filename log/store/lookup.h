/* log/store/lookup.h -- many rows of a view, looked up in the order of their keys.
 *
 * Each run is passed once, and the blocks that the last key led to stay held: so a block is read
 * once for all rows in it, also when the cache has no room for what they need together.
 *
 * Thread: a worker's. Borrows: the reading, which waits for runs.
 * Tests: lookup_test. */
#ifndef LOG_STORE_LOOKUP_H_
#define LOG_STORE_LOOKUP_H_

#include "log/store/view.h"

struct lookup {
    const struct reading *reading;
    struct row_key stream;   /* The front of the last key: length and name. */
    int8_t *answers;         /* Whether each run has rows of that stream; -1: not asked. */
    struct run_iter **iters; /* One for each run; NULL: not opened. */
    index_t since;           /* The caller may set this to skip the runs that have no later rows. */

    bool expect_absent;      /* The caller may set this to try run_probe first. */
    struct run_iter *probes; /* One for each run, or NULL. */
};
void lookup_begin(struct lookup *lookup, const struct reading *reading);
/* key is not below the last one. 1: *out is the newest row, borrowed until the next call; 0: there
 * is none. ERR_CORRUPT, ERR_IO. */
MUST_CHECK int lookup_row(struct lookup *lookup, struct slice key, struct row *out);
void lookup_end(struct lookup *lookup);

#endif /* LOG_STORE_LOOKUP_H_ */
