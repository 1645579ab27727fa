/* raft/client/isolation.h -- tells whether a client is on the minority side of a network partition.
 *
 * Thread: the client's loop. Tests: grid_relay_test. */
#ifndef RAFT_CLIENT_ISOLATION_H_
#define RAFT_CLIENT_ISOLATION_H_

#include "raft/client/client.h"

/* Return whether only a minority of the nodes responds, and leads less than half of the partitions.
 * This notices a partition within four seconds, much sooner than client_is_serving. Nodes respond
 * during an election and with a slow disk, so neither makes it true. It is also false if no node
 * responds at all, because the client itself may then have been paused. */
bool client_is_isolated(const struct client *client);

#endif /* RAFT_CLIENT_ISOLATION_H_ */
