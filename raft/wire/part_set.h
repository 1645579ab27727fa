/* raft/wire/part_set.h -- a bitset of partition numbers. Iterate over it like this:
 *
 *     for (unsigned p = part_set_next(set, 0); p < PARTITIONS_MAX; p = part_set_next(set, p + 1))
 *
 * The set may change during such a loop. Thread: any. */
#ifndef RAFT_WIRE_PART_SET_H_
#define RAFT_WIRE_PART_SET_H_

#include "log/base/base.h"
#include "log/base/limits.h"

/* A zeroed struct is the empty set. */
struct part_set {
    uint64_t words[PARTITIONS_MAX / 64];
};

static inline void part_set_add(struct part_set *set, unsigned part)
{
    set->words[part / 64] |= (uint64_t)1 << part % 64;
}

static inline void part_set_remove(struct part_set *set, unsigned part)
{
    set->words[part / 64] &= ~((uint64_t)1 << part % 64);
}

static inline bool part_set_has(const struct part_set *set, unsigned part)
{
    return (set->words[part / 64] >> part % 64 & 1) != 0;
}

static inline bool part_sets_overlap(const struct part_set *a, const struct part_set *b)
{
    for (size_t i = 0; i < ARRAY_COUNT(a->words); i++)
        if ((a->words[i] & b->words[i]) != 0) return true;
    return false;
}

/* The smallest member that is at least `from`, or PARTITIONS_MAX if there is none. */
static inline unsigned part_set_next(const struct part_set *set, unsigned from)
{
    for (; from < PARTITIONS_MAX; from = (from / 64 + 1) * 64) {
        uint64_t rest = set->words[from / 64] >> from % 64;
        if (rest != 0) return from + (unsigned)__builtin_ctzll(rest);
    }
    return PARTITIONS_MAX;
}

#endif /* RAFT_WIRE_PART_SET_H_ */
