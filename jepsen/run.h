/* jepsen/run.h -- one run: clients and faults let loose on a cluster, and what they saw written
 * down.
 *
 * Set up, a healthy while, faults, heal, calm, stop writing, catch up, read everything, compare the
 * replicas, stop politely. Each phase ends within a bound.
 * Files in config->dir: history.edn, schedule.edn, and cluster/ with data and logs of the nodes. */
#ifndef JEPSEN_RUN_H_
#define JEPSEN_RUN_H_

#include "jepsen/load/workload.h"

enum { RUN_PATH_BYTES = 512 };

struct run_config {
    char dir[RUN_PATH_BYTES];        /* Absolute. */
    char command[RUN_PATH_BYTES];    /* The command line, for the report. */
    uint32_t workloads;              /* Bit i: row i of WORKLOAD_TABLE. */
    const char *faults;              /* "kill,pause", "all" or "none". */
    const struct schedule *schedule; /* Replaces the random faults, unless it is NULL. */
    const char *alerts;              /* A file of alerting rules to be checked too, or NULL. */
    bool smoke;                      /* The script of jepsen/smoke.h replaces the timed faults. */
    unsigned nodes;
    double seconds; /* Of faults. */
    uint64_t seed, rate, floor, patience;
    /* A cluster that runs already; secret NULL: one is started. */
    struct env_address cluster[NODES_MAX], fronts[LOAD_FRONTS_MAX];
    unsigned cluster_count, fronts_count;
    const char *secret;
    const char *orders; /* The file that allows to hurt it, or NULL. */
};

/* 0: there is a history to be judged, in which everything stands that went wrong after faults
 * began. Otherwise an exit code, after a message. */
int run(const struct run_config *config);

/* Begin config->dir/history.edn with what is known of the run; the caller closes *out. 0, or an
 * exit code after a message. */
int run_history(const struct run_config *config, struct history **out);

#endif /* JEPSEN_RUN_H_ */
