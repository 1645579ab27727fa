/* jepsen/sim/storage/bucket.h -- a simulated, versioned object store for cold history.
 *
 * A request takes effect immediately. The calling worker then waits in virtual time for the
 * response. The bucket keeps all versions of all objects, even after a delete, so that checks can
 * search them.
 *
 * Owns:   the objects. Borrows: the world.
 * Thread: one.
 * Units:  virtual microseconds. */
#ifndef JEPSEN_SIM_STORAGE_BUCKET_H_
#define JEPSEN_SIM_STORAGE_BUCKET_H_

#include "jepsen/sim/splitmix.h"
#include "jepsen/sim/world.h"
#include "log/cold/bucket.h"

/* The faults to inject. If all fields are zero, the bucket is healthy and responds in 1 to 5 ms. */
struct sim_bucket_faults {
    uint64_t delay_us;     /* Each request takes up to this much longer, and may time out. */
    bool refuses;          /* Requests fail at once. */
    bool hangs;            /* Requests time out, and have no effect. */
    uint64_t hang_max_us;  /* If not 0, a request that hangs fails after this long. */
    unsigned lost_percent; /* The share of requests that take effect but lose their response. */
    /* The share of objects that are stored truncated or with a flipped bit. */
    unsigned altered_put_percent;
    /* The share of responses that are truncated or have a flipped bit. */
    unsigned altered_get_percent;
};

struct sim_bucket_counts {
    uint64_t puts, gets; /* All requests, including those that failed. */
    uint64_t put_bytes, get_bytes;
    uint64_t failed, lost, altered_puts, altered_gets;
};

struct sim_object {
    struct cold_name name;
    struct buf bytes; /* The contents, which tests may modify. */
    bool deleted;     /* Tests may set this to delete the object. */
};

struct sim_bucket {
    struct cold_bucket bucket;       /* Pass this in store_config or node_config. */
    struct sim_bucket_faults faults; /* May be changed at any time. */
    struct sim_bucket_counts counts;
    struct sim_object *versions; /* Oldest first. */
    size_t versions_count;
    struct world *world;    /* Private. */
    struct splitmix chance; /* Private. */
};

/* Create an empty bucket. If `world` is NULL, requests take no virtual time. */
void sim_bucket_init(struct sim_bucket *bucket, struct world *world, uint64_t seed);
void sim_bucket_close(struct sim_bucket *bucket);
/* The latest version of an object, borrowed until the next put. NULL if it is absent or deleted. */
struct sim_object *sim_bucket_find(struct sim_bucket *bucket, const struct cold_name *name);

#endif /* JEPSEN_SIM_STORAGE_BUCKET_H_ */
