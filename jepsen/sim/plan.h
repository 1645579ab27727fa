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
 * A seventh of the runs end with a restore, and all for which it is asked for by name. Likewise,
 * a fifth get a phase of gray failures (jepsen/sim/liveness.h), another fifth one with a firewall
 * (jepsen/sim/firewall.h), a tenth an outage, and another tenth a repair
 * (jepsen/sim/repair.h).
 *
 * Owns: nothing. Units: virtual us from the begin of the faults. */
#ifndef JEPSEN_SIM_PLAN_H_
#define JEPSEN_SIM_PLAN_H_

#include "log/base/base.h"

/* Name, weight among the others, and what it is. */
#define FAULTS(X)                                                                                  \
    X(kill, 8, "a process is killed and started again")                                            \
    X(power, 6, "power fails at one node: what was not synced is torn, lost or kept")              \
    X(blackout, 2, "power fails at all nodes at once")                                             \
    X(pause, 5, "a process stands still for a while")                                              \
    X(cut, 5, "one way between two nodes passes nothing")                                          \
    X(isolate, 6, "a node reaches none of the others, its clients perhaps")                        \
    X(halves, 4, "the nodes fall into two groups that do not hear each other")                     \
    X(lossy, 3, "connections break now and then")                                                  \
    X(slow, 3, "links take long, each another time")                                               \
    X(narrow, 3, "links carry less than there is to be sent")                                      \
    X(clock, 3, "a wall clock jumps, up to two hours either way")                                  \
    X(drift, 2, "a node's time goes slower or faster, by up to a half")                            \
    X(stall, 4, "a disk answers nothing for a while")                                              \
    X(full, 3, "a disk is full")                                                                   \
    X(eio, 3, "a disk fails to sync: the process must stop")                                       \
    X(transfer, 5, "a node hands its leaderships over")                                            \
    X(restart, 3, "a node is stopped politely and started again")                                  \
    X(damage, 3, "a file of a node that is down is damaged; the node is replaced later")           \
    X(deaf, 4, "a leader with a slow clock hears none of the others, and some clients only it")    \
    X(scarce, 2, "a disk is full, and another node's hangs, or its replicas stop")                 \
    X(replace, 3, "a node loses its disk, and is brought back with an empty one")                  \
    X(past, 3, "a node's disk is put back as it was some seconds ago")                             \
    X(copy, 2, "a copy of a running node's disk is started beside it, at another address")         \
    X(swap, 1, "two nodes have each other's disks")                                                \
    X(client, 8, "a client's machine dies, and comes back with nothing in its memory")             \
    X(move, 2, "one node, or all of them, get other addresses")                                    \
    X(future, 2, "a wall clock, or all of them, are a hundred days ahead for a while")             \
    X(add, 9, "nodes are added to the cluster")                                                    \
    X(remove, 9, "nodes are removed from it")                                                      \
    X(place, 24, "replicas move: to three nodes or to all, away from a drained one, or back")      \
    X(slowdisk, 4, "syncs take 0.1 to 2 s, on one disk or on all")                                 \
    X(slowcpu, 3, "each turn of a node's loop takes up to 400 ms")                                 \
    X(gray, 0,                                                                                     \
      "afterwards, a leader dies amid slow disks or CPUs, and writes must resume in time")         \
    X(restore, 0, "backups are made meanwhile; in the end a new cluster gets them, and is judged") \
    X(firewall, 0, "afterwards, a leader's client port or peer port is blocked")                   \
    X(outage, 0, "afterwards, all nodes fail alike for 8 s, and `parley status` must notice")      \
    X(repair, 0, "in the end, one node repairs damaged runs, and then a record is erased")

enum fault_kind {
#define X(name, weight, what) FAULT_##name,
    FAULTS(X)
#undef X
        FAULT_KINDS
};
#define FAULTS_ALL ((UINT64_C(1) << FAULT_KINDS) - 1)

enum { FAULT_SYNC_US_MIN = 100000, FAULT_SYNC_US_MAX = 2000000, FAULT_TURN_US_MAX = 400000 };

/* A fault to come. What only some kinds need is drawn for all. */
struct fault_planned {
    enum fault_kind kind;
    uint64_t at_us, for_us;
    unsigned node, other; /* Not the same. */
    uint64_t dice;        /* For how bad it is. */
};

enum { PLAN_MAX = 192, PLAN_MACHINES = 5 };
struct plan {
    uint64_t kinds; /* A bit for each kind that may come. */
    bool resizes;   /* Nodes come and go: faults hit any of PLAN_MACHINES. */
    bool restores;  /* It is no fault that comes at some time, but a way for the run to end. */
    bool gray;      /* The same for the phase that checks liveness. */
    bool firewall, outage, repair; /* And for three more phases. */
    unsigned count;
    struct fault_planned faults[PLAN_MAX]; /* By at_us. */
};

/* kinds: what may be chosen from; all of them are taken when all is false is a swarm's subset. */
void plan_make(struct plan *plan, uint64_t seed, unsigned nodes_count, uint64_t kinds,
               uint64_t for_us);

const char *fault_name(enum fault_kind kind);
const char *fault_what(enum fault_kind kind);
/* The bits of a list as "kill,power" or "all" or "none". False: it has a name that is none. */
bool faults_parse(const char *text, uint64_t *kinds);

#endif /* JEPSEN_SIM_PLAN_H_ */
