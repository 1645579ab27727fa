/* raft/wire/epoch.h -- derives a cluster's epoch from its id; see client_epoch. */
#ifndef RAFT_WIRE_EPOCH_H_
#define RAFT_WIRE_EPOCH_H_

#include "raft/wire/identity.h"

static inline uint64_t epoch_of(uint64_t cluster)
{
    return identity_is_restored(cluster) ? cluster >> 12 | 2 : 1;
}

#endif /* RAFT_WIRE_EPOCH_H_ */
