/* log/store/recent.h -- the names of the streams that changed last, so that feeds, which ask again
 * and again what changed, cost what changed and not what there is.
 *
 * Owns:   copies of the names, some KiB. Thread: the loop's. */
#ifndef LOG_STORE_RECENT_H_
#define LOG_STORE_RECENT_H_

#include "log/base/codec.h"

struct recent { /* All zeroes: nothing is known yet. */
    struct buf old,
        young; /* Private, as the rest: {stream, u8 its length, u64 index}, oldest first. */
    index_t old_floor, young_floor;
};

/* Forget all; what changes after entry `index` will be noted. */
void recent_reset(struct recent *recent, index_t index);
/* Entry index changed a stream; indexes never go back. stores_count: of the node. */
void recent_note(struct recent *recent, struct slice stream, index_t index, unsigned stores_count);
/* Whether all that changed after entry `since` is known. */
bool recent_knows(const struct recent *recent, index_t since);

struct recent_walk {
    struct slice notes, older; /* Those that have not been visited yet. */
    index_t since;
};
/* Visit the streams that changed after `since`, newest first, and some more than once. The caller
 * must not call recent_note during the walk. */
void recent_open(const struct recent *recent, index_t since, struct recent_walk *walk);
bool recent_next(struct recent_walk *walk, struct slice *stream); /* False at the end. */

#endif /* LOG_STORE_RECENT_H_ */
