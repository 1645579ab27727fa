/* raft/client/resize.h -- changes a cluster's nodes and replica placement: `parley cluster add`,
 * `remove`, `drain`, `undrain`, `replicas`, `balance` and `regions`.
 *
 * A single update of the cluster map records the request and the planned placement of all replicas
 * (raft/client/spread.h). The nodes then carry out the plan on their own (raft/wire/placement.h).
 * New nodes are sent the map after that update. Nodes to be removed are marked as leaving, and a
 * second update deletes them, and revokes their certificates, once they have no replicas. The plan
 * also creates and dissolves node groups as needed (raft/client/layout.h).
 *
 * Each call to client_resize performs one step, so repeat it until req->over is set. All progress
 * is stored in the cluster, so any client can resume a change. A change starts only if all other
 * nodes with replicas are up and connected. For any change except a removal, those nodes must also
 * be voters in all their partitions.
 *
 * Thread: the client's. Tests: grid_resize_test, grid_place_test. */
#ifndef RAFT_CLIENT_RESIZE_H_
#define RAFT_CLIENT_RESIZE_H_

#include "raft/client/client.h"
#include "raft/client/spread.h"
#include "raft/wire/identity.h"

enum resize_kind {
    RESIZE_ADD,      /* Add nodes that run logd with an empty data directory. */
    RESIZE_REMOVE,   /* Remove nodes permanently. */
    RESIZE_DRAIN,    /* Move all replicas off nodes, which stay in the cluster. */
    RESIZE_UNDRAIN,  /* Drained nodes get replicas again. */
    RESIZE_REPLICAS, /* Set the number of replicas per partition. */
    RESIZE_BALANCE,  /* Only rebalance the replicas. */
    RESIZE_REGIONS,  /* Set the preferred zones for leaders, without moving replicas. */
};

/* Region settings. See the fields of the same names in struct identity. */
struct resize_regions {
    char lead_zones[IDENTITY_LEAD_ZONES_MAX][ZONE_BYTES];
    unsigned lead_zones_count, round_trip_ms;
};
/* Return a copy of the map's region settings. */
struct resize_regions resize_regions_of(const struct identity *map);

/* The current and target placement of replicas. */
struct resize_plan {
    uint64_t version; /* The map version that the plan is based on, or 0 if there is no plan. */
    struct spread spread;
    struct placement from, to;
    struct resize_regions regions;
};

struct client_resize {
    enum resize_kind kind;
    unsigned count; /* The number of nodes in `at` or `numbers`, up to NODES_MAX. */
    struct env_address at[NODES_MAX]; /* For RESIZE_ADD, the new nodes' client addresses. */
    /* The numbers of the affected nodes. For RESIZE_ADD, this is an output. */
    uint8_t numbers[NODES_MAX];
    /* For RESIZE_REPLICAS, 3 to REPLICAS_MAX, or 0 for a replica on every node. */
    unsigned replicas_count;
    struct resize_regions regions; /* The new settings, for RESIZE_REGIONS. */
    bool dry;                      /* Dry run: plan, but change nothing. */
    uint32_t deadline_ms;          /* Timeout for each request that a call makes. */
    /* The following fields are outputs, valid when `done` gets no error. Zero them before the first
     * call. */
    /* The plan. After a dry run, the next call reuses it unless the map has changed. */
    struct resize_plan plan;
    unsigned nodes_count; /* Cluster size after the change. */
    bool begun;           /* The change is recorded in the cluster map. */
    unsigned done_count;  /* The number of partitions whose replicas match the map exactly. */
    unsigned partitions_count;
    bool over;
    /* For RESIZE_REMOVE: whether the nodes have certificates, and whether the removal revokes them.
     * It cannot below DENYLIST_LEVEL, or if the list is full. */
    bool has_certificates, revokes;
    int64_t now_ms; /* Private: the wall clock time of this step. */
    /* Called after each step. On failure, `why` describes the error. On success, it may say what
     * the change is waiting for. `why` is valid only during the call. These errors need an
     * operator: ERR_INVAL (too few or too many nodes), ERR_NOT_FOUND (no such node), ERR_EXISTS
     * (node number or data directory in use), ERR_LEVEL (a member must be upgraded) and ERR_VERSION
     * (a program does not support the cluster level). Other errors may be transient. */
    void (*done)(struct client_resize *req, int err, const char *why);
};
/* Perform the next step of the change. The client must already have the cluster map. */
void client_resize(struct client *client, struct client_resize *req);

#endif /* RAFT_CLIENT_RESIZE_H_ */
