/* jepsen/sim/trial.h -- one simulated run: a cluster, clients, faults, and a verdict.
 *
 * Everything in it follows from the options. Faults come for a while, under load; then all heals,
 * and within bounds of virtual time every partition must lead and commit, every client must have
 * its answer, and what was told must be what the cluster holds. Two days later, by the clocks on
 * the wall, or one day later with cold history, no disk has anything of what was erased.
 *
 * Clusters of even seeds are made at the first level (log/base/level.h), which is raised on the
 * way.
 *
 * Thread: one; a process may run several, one after the other. Units: virtual us. */
#ifndef JEPSEN_SIM_TRIAL_H_
#define JEPSEN_SIM_TRIAL_H_

#include "jepsen/sim/load.h"
#include "jepsen/sim/plan.h"
#include "jepsen/sim/scenario.h"
#include "jepsen/sim/storage/counts.h"

struct trial_options {
    uint64_t seed;
    struct plan_size
        size;           /* 3, 5 or 8 to 64 nodes; a third of small runs that resize begin with 1. */
    uint64_t faults;    /* Kinds to draw from; 0: none come. */
    uint64_t faults_us; /* How long they come. */
    uint8_t skip[PLAN_MAX / 8]; /* Faults of the plan that do not happen: a bit for each. */
    FILE *out;                  /* The trace goes there too; NULL: nowhere. */
};

enum trial_end {
    TRIAL_OPEN, /* It did not end. */
    TRIAL_HELD,
    TRIAL_VIOLATED,
    TRIAL_THIN, /* Too little happened to say anything. */
};

/* The caller's memory; complete at any moment, so that it tells of a run that died, too. */
struct trial {
    enum trial_end end;
    char why[512]; /* What was violated; or what was too little. */
    uint64_t now_us;
    uint64_t load_us; /* Of it, what was not idle waiting for the end of erased payloads. */
    uint64_t hash;    /* Of every event: the same run, the same hash. */
    unsigned planned_count, faults_count, leaders_count;
    unsigned added_count, removed_count; /* Nodes. */
    uint32_t scenarios;                  /* The set of those that occurred. */
    struct load_counts counts;
    struct storage_counts storage;
    struct trace trace;
};

/* After a violation what it made is not freed: who goes on runs it in a process of its own. */
void trial_run(const struct trial_options *options, struct trial *trial);

#endif /* JEPSEN_SIM_TRIAL_H_ */
