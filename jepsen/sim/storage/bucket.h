/* jepsen/sim/storage/bucket.h -- a simulated, versioned object store for cold history.
 *
 * A request takes effect when it is made, and the worker that made it then waits in virtual time.
 * Every version of every object is kept, including deleted ones, so that checks can search them.
 *
 * Owns:   the objects. Borrows: the world.
 * Thread: one.
 * Units:  virtual microseconds. */
#ifndef JEPSEN_SIM_STORAGE_BUCKET_H_
#define JEPSEN_SIM_STORAGE_BUCKET_H_

#include "jepsen/sim/splitmix.h"
#include "jepsen/sim/world.h"
#include "log/cold/bucket.h"

/* All zeros is a healthy bucket, which answers within 1 to 5 ms. */
struct sim_bucket_faults {
    uint64_t delay_us;            /* Each request takes up to this much longer, and may time out. */
    bool refuses;                 /* Requests fail at once. */
    bool hangs;                   /* Requests time out, and have no effect. */
    uint64_t hang_max_us;         /* If not 0, a request that hangs fails after this long. */
    unsigned lost_percent;        /* These requests take effect, but their answer never arrives. */
    unsigned altered_put_percent; /* These objects are stored with a flipped bit, or cut short. */
    unsigned altered_get_percent; /* These answers are altered in the same way. */
};

struct sim_bucket_counts {
    uint64_t puts, gets; /* All requests, including those that failed. */
    uint64_t put_bytes, get_bytes;
    uint64_t failed, lost, altered_puts, altered_gets;
};

struct sim_object {
    struct cold_name name;
    struct buf bytes; /* Tests may change them. */
    bool deleted;     /* Tests may set it. */
};

struct sim_bucket {
    struct cold_bucket bucket;       /* For store_config and node_config. */
    struct sim_bucket_faults faults; /* May be changed at any time. */
    struct sim_bucket_counts counts;
    struct sim_object *versions; /* Oldest first. */
    size_t versions_count;
    struct world *world;    /* Private. */
    struct splitmix chance; /* Private. */
};

/* world may be NULL: requests then take no time. */
void sim_bucket_init(struct sim_bucket *bucket, struct world *world, uint64_t seed);
void sim_bucket_close(struct sim_bucket *bucket);
/* The latest version of an object, borrowed until the next put. NULL if it is absent or deleted. */
struct sim_object *sim_bucket_find(struct sim_bucket *bucket, const struct cold_name *name);

#endif /* JEPSEN_SIM_STORAGE_BUCKET_H_ */
