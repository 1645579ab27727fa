/* jepsen/target.h -- the cluster that a run is aimed at: one started for it, which can be hurt, or
 * one that runs already, which is left alone.
 *
 * Owns:   processes it started; they end with it, however it ends.
 * Thread: the loop's; target_open and target_stop_* block for seconds.
 * Errors: 0 or ERR_*, with one line for people in why. */
#ifndef JEPSEN_TARGET_H_
#define JEPSEN_TARGET_H_

#include "log/base/codec.h"
#include "log/base/limits.h"
#include "log/env/env.h"

enum { TARGET_FRONTS_MAX = 16, TARGET_WHY_BYTES = 512, TARGET_NAME_BYTES = 80 };

struct target_address {
    char name[TARGET_NAME_BYTES]; /* "n1", or HOST:PORT. */
    struct env_address at;
};

struct target_config {
    /* To be started. */
    const char *dir; /* Absolute: for data and logs. */
    unsigned nodes_count, fronts_count;
    const char *faults;              /* "kill,pause", "all" or "none". */
    const struct schedule *schedule; /* Replaces the random faults, unless it is NULL. */
    const char *alerts; /* Prometheus runs with the rules in this file; NULL: it does not. */
    uint64_t seed;
    uint32_t faults_ms;
    bool plain; /* Use loopback and ordinary directories, even as root. */
    /* Or there already: of the above only the counts and the seed. */
    const struct env_address *nodes, *fronts;
    const char *secret; /* NULL: to be started. */
    const char *orders; /* The file that allows it to be hurt (jepsen/orders.h), or NULL. */
};

struct target {
    struct target_address nodes[NODES_MAX], fronts[TARGET_FRONTS_MAX];
    unsigned nodes_count, fronts_count;
    const char *secret;            /* Signs tokens (HS256). */
    size_t faults_count;           /* In the schedule. */
    struct env_address prometheus; /* Port 0: there is none. */
    struct target_own *own;        /* Private; NULL: it was there already. */
    struct orders *orders;         /* Private; NULL: nothing is done to it. */
};

/* Something was done to the cluster. */
struct target_event {
    unsigned id; /* The same when it begins and when it ends; from 1. */
    bool begins;
    bool reachable;       /* From now on clients can reach a majority that works. */
    const char *name;     /* "kill" */
    struct slice details; /* EDN: how, and to whom. Borrowed until return. */
};
struct target_handlers {
    void (*event)(void *arg, const struct target_event *event);
    void (*healed)(void *arg, const char *why); /* why: what did not come back, or NULL. */
};

/* config: borrowed until return. On success why tells which faults cannot be had here, or "".
 * ERR_INVAL: the faults asked for are not known, or not to be had. */
MUST_CHECK int target_open(const struct target_config *config, struct target *out,
                           char why[TARGET_WHY_BYTES]);
/* Returns the processes of a cluster that target_open started; borrowed until target_close. */
struct rig *target_rig(const struct target *target);
/* The schedule in EDN: appended to out. */
void target_schedule(const struct target *target, struct buf *out);
/* Faults begin now; healed comes once, after the last, perhaps from inside a call here. handlers:
 * borrowed until target_close. */
void target_hurt(struct target *target, struct env *env, const struct target_handlers *handlers,
                 void *arg);
void target_heal(struct target *target); /* At once; healed still comes. */
/* Stop a node as an operator does, which hands its leaderships over; or start it, and wait until it
 * has caught up. Not of a cluster that was there already. */
void target_absent(struct target *target, unsigned node, bool absent);
/* End processes as an operator does. */
void target_stop_fronts(struct target *target);
void target_stop_nodes(struct target *target);
/* Append a line for each thing that processes must never do: crashes, failed CHECKs, reports. */
void target_troubles(struct target *target, struct buf *lines);
void target_close(struct target *target); /* Kills what is left. */

#endif /* JEPSEN_TARGET_H_ */
