/* jepsen/sim/plan.h -- what will go wrong in a simulated run: drawn from the seed before it starts.
 *
 * Each fault draws from a stream of its own, so that leaving some out moves no other: that is how
 * a failing run is made shorter. A run has a random subset of the kinds (swarm testing: a bug that
 * one kind hides is found where that kind is absent).
 *
 * Nodes and replicas come and go in a quarter of the runs (seeds that leave 15 to 19 when divided
 * by 20), and in all runs for which add, remove or place are asked for by name. Those have five
 * machines, of which some are spare, and no other addresses (move): their clients would not know
 * where to look.
 *
 * A run with more than seven nodes has node groups and three spare machines, and there whole groups
 * come and go. It has no other addresses and no restore. One seed in 23 is such a run with nine
 * nodes, unless the size of the cluster or the faults are given.
 *
 * A seventh of the runs end with a restore, and all for which it is asked for by name. Likewise,
 * a fifth get a phase of gray failures (jepsen/sim/liveness.h), another fifth one with a firewall
 * (jepsen/sim/firewall.h), a tenth an outage, and another tenth a repair
 * (jepsen/sim/repair.h). Independently of those, three runs in four use encryption at rest, and
 * three in four use cold history (jepsen/sim/storage/). One run in twenty spans three regions
 * (jepsen/sim/region_loss.h).
 *
 * Another seed in 23 has a single node, and none of the faults that need a second one. In those
 * runs and in a tenth of the others, nodes start with wrong clocks (jepsen/sim/retention.h).
 *
 * Owns: nothing. Units: virtual us from the begin of the faults. */
#ifndef JEPSEN_SIM_PLAN_H_
#define JEPSEN_SIM_PLAN_H_

#include "log/base/base.h"

/* Name, weight among the others, and what it is. */
#define FAULTS(X)                                                                                  \
    X(kill, 8, "a process is killed and restarted")                                                \
    X(power, 6, "power fails at one node: unsynced writes are torn, lost or kept")                 \
    X(blackout, 2, "power fails at all nodes at once")                                             \
    X(pause, 5, "a process is paused for a while")                                                 \
    X(cut, 5, "a link between two nodes drops everything in one direction")                        \
    X(isolate, 6, "a node is isolated from the other nodes, and sometimes from its clients")       \
    X(halves, 4, "the network is partitioned into two groups of nodes")                            \
    X(lossy, 3, "connections break at random")                                                     \
    X(slow, 3, "links have high latency, which differs from link to link")                         \
    X(narrow, 3, "links have too little bandwidth for the load")                                   \
    X(clock, 3, "a wall clock jumps, up to two hours either way")                                  \
    X(drift, 2, "a node's clock runs up to 50% slower or faster")                                  \
    X(stall, 4, "a disk hangs for a while")                                                        \
    X(full, 3, "a disk is full")                                                                   \
    X(eio, 3, "a disk fails to sync: the process must stop")                                       \
    X(transfer, 5, "a node transfers its leaderships")                                             \
    X(restart, 3, "a node is stopped gracefully and restarted")                                    \
    X(damage, 3, "a file of a node that is down is damaged; the node is replaced later")           \
    X(deaf, 4, "a leader with a slow clock is isolated, along with some clients")                  \
    X(scarce, 2, "a disk is full, while another node's disk hangs or its replicas stop")           \
    X(replace, 3, "a node loses its disk and rejoins with an empty one")                           \
    X(past, 3, "a node's disk is restored from a copy that is a few seconds old")                  \
    X(copy, 2, "a copy of a running node is started at another address")                           \
    X(swap, 1, "two nodes' disks are swapped")                                                     \
    X(client, 8, "a client's machine crashes and restarts without its state")                      \
    X(move, 2, "one node or all nodes get new addresses")                                          \
    X(future, 2, "one wall clock or all of them are 100 days ahead for a while")                   \
    X(add, 9, "nodes are added to the cluster")                                                    \
    X(remove, 9, "nodes are removed from the cluster")                                             \
    X(place, 24, "replicas move: to three nodes or all, off a drained node, or back")              \
    X(slowdisk, 4, "syncs take 0.1 to 2 s, on one disk or on all")                                 \
    X(slowcpu, 3, "each event loop iteration of a node takes up to 400 ms")                        \
    X(gray, 0,                                                                                     \
      "afterward, a leader dies while disks or CPUs are slow; writes must resume in time")         \
    X(restore, 0, "backups run during the faults; the checks run on a cluster restored from them") \
    X(firewall, 0, "afterward, a leader's client port or peer port is blocked")                    \
    X(outage, 0, "afterward, all nodes fail the same way for 8 s; `parley status` must notice")    \
    X(repair, 0, "at the end, one node repairs damaged runs, and then a record is erased")         \
    X(region, 0, "the cluster spans three distant regions; afterward, one of them is lost")        \
    X(wrongkey, 5, "a node is started without a data key that it needs; implies keys")             \
    X(keys, 0, "encryption at rest is turned on and off, and keys are rotated and deleted")        \
    X(cold, 0, "records move to a bucket that is slow, is down, loses answers and alters bytes")   \
    X(boot, 4, "one node or all nodes start with a clock that is 100 days ahead or behind")

enum fault_kind {
#define X(name, weight, what) FAULT_##name,
    FAULTS(X)
#undef X
        FAULT_KINDS
};
#define FAULTS_ALL ((UINT64_C(1) << FAULT_KINDS) - 1)

enum { FAULT_SYNC_US_MIN = 100000, FAULT_SYNC_US_MAX = 2000000, FAULT_TURN_US_MAX = 400000 };

enum { BOOT_ALL = 1, BOOT_BEHIND = 2 }; /* Bits in the dice of FAULT_boot. */

/* A fault to come. What only some kinds need is drawn for all. */
struct fault_planned {
    enum fault_kind kind;
    uint64_t at_us, for_us;
    unsigned node, other; /* Not the same, unless there is only one machine. */
    uint64_t dice;        /* For how bad it is. */
};

enum { PLAN_MAX = 192, PLAN_MACHINES = 5 };

struct plan_size {
    unsigned nodes_count, parts_count; /* 0: the seed decides. */
};

struct plan {
    unsigned nodes_count;    /* As asked for; a small run that resizes may begin with others. */
    unsigned machines_count; /* Faults hit any of them. */
    unsigned parts_count;    /* 0: the grid's default. */
    bool groups;             /* The cluster begins with node groups. */
    uint64_t kinds;          /* A bit for each kind that may come. */
    bool resizes;            /* Nodes come and go. */
    bool restores; /* It is no fault that comes at some time, but a way for the run to end. */
    bool gray;     /* The same for the phase that checks liveness. */
    bool firewall, outage, repair; /* And for three more phases. */
    bool regions;    /* The nodes are far apart. Unless it resizes, the run then loses a region. */
    bool keys, cold; /* The run uses encryption at rest, or cold history. */
    bool boots;      /* Nodes start with wrong clocks, among the faults and once more afterward. */
    unsigned count;
    struct fault_planned faults[PLAN_MAX]; /* By at_us. */
};

/* kinds: what may be chosen from; all of them are taken when all is false is a swarm's subset. */
void plan_make(struct plan *plan, uint64_t seed, struct plan_size size, uint64_t kinds,
               uint64_t for_us);

const char *fault_name(enum fault_kind kind);
const char *fault_what(enum fault_kind kind);
/* The bits of a list as "kill,power" or "all" or "none". False: it has a name that is none. */
bool faults_parse(const char *text, uint64_t *kinds);

#endif /* JEPSEN_SIM_PLAN_H_ */
