/* raft/wire/map_txn.c -- see map_txn.h. */
#include "raft/wire/map_txn.h"

#include <stdio.h>

void map_txn_init(struct map_txn *out, struct slice map, uint64_t version)
{
    CHECK(version >= 2);
    snprintf(out->old, sizeof(out->old), "%llu", (unsigned long long)version - 1);
    snprintf(out->new, sizeof(out->new), "%llu", (unsigned long long)version);
    out->check = (struct txn_check){.kind = TXN_IF_ABSENT, .key = slice_str("version")};
    if (version > 2) {
        out->check.kind = TXN_IF_EQUALS;
        out->check.value = slice_str(out->old);
    }
    out->sets[0] = (struct txn_set){.key = slice_str("map"), .value = map};
    out->sets[1] = (struct txn_set){.key = slice_str("version"), .value = slice_str(out->new)};
    out->txn = (struct txn){.stream = slice_str("sys/cluster"),
                            .checks = &out->check,
                            .checks_count = 1,
                            .sets = out->sets,
                            .sets_count = ARRAY_COUNT(out->sets)};
}
