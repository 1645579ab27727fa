/* raft/client/resize.h -- changing which nodes a cluster has, and which of them have which
 * partitions: `parley cluster add`, `remove`, `drain`, `undrain`, `replicas`, `balance` and
 * `regions`.
 *
 * One change of the cluster map says what is wanted, with a plan for all replicas
 * (raft/client/spread.h); the cluster carries it out by itself (raft/wire/placement.h). Nodes that
 * are added are given the map then. Nodes that are removed are marked as leaving, and a second
 * change takes them out of the map once they have no replica.
 *
 * The plan also forms and dissolves node groups (raft/client/layout.h), for any set of nodes.
 *
 * One call does what can be done now, and it is called until `over`. All progress is in the
 * cluster, so anyone can go on after an interruption. Nothing is begun unless all other nodes that
 * have replicas are up and connected; and, but for a removal, vote wherever the map says.
 *
 * Thread: the client's. Tests: grid_resize_test, grid_place_test. */
#ifndef RAFT_CLIENT_RESIZE_H_
#define RAFT_CLIENT_RESIZE_H_

#include "raft/client/client.h"
#include "raft/client/spread.h"
#include "raft/wire/identity.h"

enum resize_kind {
    RESIZE_ADD,      /* Nodes whose logd runs on an empty folder. */
    RESIZE_REMOVE,   /* Nodes, for good. */
    RESIZE_DRAIN,    /* Nodes stay in the cluster, without replicas. */
    RESIZE_UNDRAIN,  /* They get replicas again. */
    RESIZE_REPLICAS, /* How many each partition has. */
    RESIZE_BALANCE,  /* Nothing but a new plan. */
    RESIZE_REGIONS,  /* The zones that are preferred for leaders. No replica moves. */
};

/* These are the fields of struct identity. */
struct resize_regions {
    char lead_zones[IDENTITY_LEAD_ZONES_MAX][ZONE_BYTES];
    unsigned lead_zones_count, round_trip_ms;
};
struct resize_regions resize_regions_of(const struct identity *map); /* map: borrowed. */

/* Where the replicas are, and where they are to be. */
struct resize_plan {
    uint64_t version; /* Of the map that it was made for; 0: there is none. */
    struct spread spread;
    struct placement from, to;
    struct resize_regions regions;
};

struct client_resize {
    enum resize_kind kind;
    unsigned count;                   /* 0 .. NODES_MAX, */
    struct env_address at[NODES_MAX]; /* of nodes to add: where they serve clients; */
    uint8_t numbers[NODES_MAX];       /* of nodes otherwise. Of those to add it is an answer. */
    unsigned replicas_count;       /* RESIZE_REPLICAS: 3 .. REPLICAS_MAX; 0: one on every node. */
    struct resize_regions regions; /* RESIZE_REGIONS. */
    bool dry;                      /* Answer, and change nothing. */
    uint32_t deadline_ms;          /* Of each of a few steps. */
    /* Answers, when err is 0; zeroes before the first call. */
    struct resize_plan plan; /* A dry call's is carried out, unless the map has changed since. */
    unsigned nodes_count;    /* Of the cluster afterwards. */
    bool begun;              /* The cluster map says it. */
    unsigned done_count;     /* Partitions that are where the map says, and nowhere else. */
    unsigned partitions_count;
    bool over;
    /* why: the reason of err, or with 0 what keeps it, if anything does; borrowed until return. For
     * an operator to mend: ERR_INVAL, it would leave too few nodes or too many; ERR_NOT_FOUND, the
     * cluster has no such node; ERR_EXISTS, a number or folder is in use; ERR_LEVEL; ERR_VERSION, a
     * build does not know the cluster's level. Whatever else passes, or may. */
    void (*done)(struct client_resize *req, int err, const char *why);
};
void client_resize(struct client *client, struct client_resize *req); /* The map is known. */

#endif /* RAFT_CLIENT_RESIZE_H_ */
