/* raft/client/choice.h -- decides which cluster a client uses when its addresses lead to several.
 * That happens after a restore or a recovery, if old nodes are running.
 *
 * A client uses one cluster for life, by default the first that responds. It refuses a cluster as
 * soon as any node reports that it is superseded (raft/wire/supersedes.h), even its own. It ignores
 * such reports from addresses that have left its cluster's map.
 *
 * Thread: the client's loop, or any before that loop runs. Tests: grid_fence_test. */
#ifndef RAFT_CLIENT_CHOICE_H_
#define RAFT_CLIENT_CHOICE_H_

#include "raft/client/client.h"

enum { CHOICE_WAIT_MS_MAX = 1000 }; /* Below the time limit for a node's greeting. */

/* The choice of several clients, which may run on different threads. It starts zeroed. */
struct cluster_choice {
    _Atomic uint64_t cluster; /* Private, like the next field. */
    _Atomic bool superseded;
};

/* Call the next three functions right after client_create.
 *
 * Use only the cluster with this id. Pass 0 to accept any cluster. */
void client_pin_cluster(struct client *client, uint64_t cluster);
/* Use the same cluster as the other clients of `shared`, which must outlive them. */
void client_share_choice(struct client *client, struct cluster_choice *shared);
/* Before choosing, wait until every configured node and every node in their maps has responded or
 * failed, but at most wait_ms after the first response. Then use the cluster of the first
 * configured node that is not superseded. */
void client_await_all_nodes(struct client *client, uint32_t wait_ms);

/* Whether the client has no cluster to use, because its own or the only one found is superseded. */
bool client_is_superseded(const struct client *client);
/* The cluster of the configured node at index `place` if that cluster is superseded, or else 0. */
uint64_t client_superseded_at(const struct client *client, unsigned place);
/* Whether a configured node belongs to a drill, which this process may not use
 * (raft/program/drill.h). */
bool client_refused_drill(const struct client *client);

#endif /* RAFT_CLIENT_CHOICE_H_ */
