/* raft/client/node_groups.h -- divides the nodes of a large cluster into node groups.
 *
 * A node group is a set of replicas_count nodes that hold the same partitions. A node therefore has
 * the same few peers in a cluster of any size. Two failures stop a partition only if they hit the
 * same group. The nodes of a group are always on different machines, and are in as many zones as
 * possible. Nodes that are left over are spares, which hold no partitions.
 *
 * Thread: any. Tests: layout_test. */
#ifndef RAFT_CLIENT_NODE_GROUPS_H_
#define RAFT_CLIENT_NODE_GROUPS_H_

#include "raft/client/spread.h"

/* Set the group of every node in `spread`, changing the existing groups as little as possible.
 * Nodes that share partitions in `from` stay together if possible. The usable nodes must be on at
 * least spread->replicas_count machines. */
void node_groups_form(struct spread *spread, const struct placement *from);

#endif /* RAFT_CLIENT_NODE_GROUPS_H_ */
