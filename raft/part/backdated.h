/* raft/part/backdated.h -- the period in which a doubted clock kept timestamps back.
 *
 * If the clock was right after all, the records of that period are younger than their timestamps.
 * Retention therefore treats them all as written at its end.
 *
 * Thread: any; the caller owns the state. Tests: grid_keep_test. */
#ifndef RAFT_PART_BACKDATED_H_
#define RAFT_PART_BACKDATED_H_

#include <stdint.h>

/* A zeroed struct means that there was no such period. */
struct backdated {
    int64_t from_ms;  /* The first backdated timestamp. */
    int64_t until_ms; /* The clocks' time when the last one was given. */
};

/* Extend `period` to cover `other`. The records between two periods then expire late, which is
 * better than dropping the first period and expiring its records early. */
static inline void backdated_merge(struct backdated *period, struct backdated other)
{
    if (other.until_ms == 0) return;
    if (period->until_ms == 0 || other.from_ms < period->from_ms) period->from_ms = other.from_ms;
    if (other.until_ms > period->until_ms) period->until_ms = other.until_ms;
}

/* Return the timestamp below which every record was really written before cutoff_ms. */
static inline int64_t backdated_cutoff(struct backdated period, int64_t cutoff_ms)
{
    return cutoff_ms > period.from_ms && cutoff_ms <= period.until_ms ? period.from_ms : cutoff_ms;
}

#endif /* RAFT_PART_BACKDATED_H_ */
