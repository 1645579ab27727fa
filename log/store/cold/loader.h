/* log/store/cold/loader.h -- loads the pieces that queries lack from the bucket into the block
 * cache.
 *
 * All stores that share a budget share one queue of requests. Pieces that are neighbors in an
 * object take one request. A query that times out leaves its requests behind: they touch only their
 * own memory, and are canceled.
 *
 * Thread: the loop's, except for cold_set_* and cold_near, which a query's worker calls too. */
#ifndef LOG_STORE_COLD_LOADER_H_
#define LOG_STORE_COLD_LOADER_H_

#include "log/cold/bucket.h"
#include "log/env/job.h"
#include "log/store/cache.h"

/* A piece that a query uses. */
struct cold_slot {
    struct cold_piece piece;
    struct block *block; /* Its records, held in the cache; NULL until they are loaded. */
    bool ahead;          /* Only a later query will need it, so it may fail to load. */
};

/* The pieces of one query. They are held until it ends, so eviction cannot make it start over. */
struct cold_set {
    struct cache *cache;
    struct cold_slot *slots;
    unsigned count;
    size_t plain_bytes;
    bool lacking; /* The query stopped at a slot without a block. */
};
/* Add a slot, with its block if the cache has it. It is valid until the next one is added. */
struct cold_slot *cold_set_add(struct cold_set *set, const struct cold_piece *piece, bool ahead);
bool cold_set_cached(const struct cold_set *set, const struct cold_piece *piece);
void cold_set_close(struct cold_set *set);

/* Whether two pieces are so close in one object that one request should read both. */
bool cold_near(const struct cold_piece *a, const struct cold_piece *b);

/* One store's use of the loader; embedded in the store. */
struct cold_source {
    struct env *env;
    struct cold_bucket *bucket; /* May be NULL. */
    struct store_budget *budget;
    struct cold_wait *waits;
    uint64_t requests_count, read_bytes, failed_count, lost_count;
};
void cold_source_open(struct cold_source *source, struct env *env,
                      const struct store_config *config);
/* Ends every wait with ERR_CLOSED, and cancels its requests. Only the last source of a budget
 * waits for those that are running. abandon: as in store_abandon. */
void cold_source_close(struct cold_source *source, bool abandon);

/* A query that waits for its pieces, in the caller's memory until done runs. */
struct cold_wait {
    struct slice stream;  /* Borrowed. */
    struct cold_set *set; /* Borrowed. */
    uint64_t deadline_ms; /* By env_now_ms. */
    /* 0: every slot has its block. Otherwise ERR_COLD, ERR_COLD_LOST or ERR_CLOSED. */
    void (*done)(struct cold_wait *wait, int err);

    struct cold_source *source; /* Private, as is the rest. */
    struct cold_wait *next, **link;
    struct env_timer timer;
    unsigned loads_count;
};
/* Load what the set lacks; done runs on a later turn. ERR_COLD, and done does not run: there is no
 * bucket, the deadline has passed, or too many queries are waiting. */
MUST_CHECK int cold_load(struct cold_source *source, struct cold_wait *wait);
void cold_source_stop(struct cold_source *source); /* See store_stop_cold_reads. */

#endif /* LOG_STORE_COLD_LOADER_H_ */
