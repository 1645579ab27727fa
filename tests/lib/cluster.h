/* tests/lib/cluster.h -- a real cluster for one test: `parley dev` in a temporary folder, on ports
 * that nobody else uses.
 *
 * With PARLEY_CLUSTER=virtual, the programs run inside the test's process on virtual time
 * (virtual/README.md). Otherwise they are processes.
 *
 * Owns:   the processes and the folder, until cluster_tear_down.
 * Errors: what cannot be started aborts the test (CHECK), after the logs were printed. */
#ifndef TESTS_LIB_CLUSTER_H_
#define TESTS_LIB_CLUSTER_H_

#include <sys/types.h>

#include "tests/lib/dir.h"

struct cluster {
    struct dir dir;
    uint16_t port; /* Node i serves clients on port + i, front-end j people on port + 1000 + j. */
    unsigned nodes, fronts;
    bool search; /* Set before set_up: front-ends have a search index. */
};

/* Start so many logd and chatd and wait until they serve; tear_down stops them and fails the test
 * when one of them left a sanitizer's report or a failed CHECK in its log. */
void cluster_set_up(struct cluster *cluster, unsigned nodes, unsigned fronts);
void cluster_tear_down(struct cluster *cluster);
/* Replace the cluster with one of this many partitions, restored from the folder `backups`. */
void cluster_restore(const struct cluster *cluster, const char *backups, unsigned partitions);

static inline uint16_t cluster_front(const struct cluster *cluster, unsigned j)
{
    return (uint16_t)(cluster->port + 1000 + j);
}

/* The process of "logd" or "chatd" number i; 0 when it does not run. */
pid_t cluster_pid(const struct cluster *cluster, const char *name, unsigned i);
/* Kill it by signal and wait until it is gone. */
void cluster_kill(const struct cluster *cluster, const char *name, unsigned i, int signal);
/* Start logd i again with the arguments it had, and write its .pid file. */
void cluster_restart_logd(const struct cluster *cluster, unsigned i);
void cluster_restart_chatd(const struct cluster *cluster, unsigned j); /* Likewise. */
void cluster_restart_chatd_with(const struct cluster *cluster, unsigned j, const char *options);
/* Wait until `parley status` finds nothing wrong: what was started needs a while, and a leadership
 * may just be moving. */
void cluster_settle(const struct cluster *cluster);

/* Run `parley ARGS... --dir D`; its exit code, its output (both streams) in out, which the caller
 * frees. */
int cluster_parley(const struct cluster *cluster, char **out, const char *args, ...)
    PRINTF_LIKE(3, 4);
/* A token for user, signed with the cluster's secret; the caller frees it. */
char *cluster_token(const struct cluster *cluster, const char *user);

/* Whether the environment selects virtual time. */
bool cluster_is_virtual(void);
/* Let the cluster run for this long. On real processes, this sleeps. */
void cluster_advance(int ms);

/* ---- only on virtual time ---- */

/* Let each message travel one hop. If there is none, run the next timer. */
void cluster_step(void);
/* Move the wall clock of all programs. No time passes for their timers. */
void cluster_set_clock_forward(uint64_t ms);
/* The same, but the last 2 seconds really pass, so that the front-ends learn the cluster time.
 * Until then, their writes miss their deadlines. */
void cluster_skip_time(uint64_t ms);
/* Delay everything that the store sends to front-end j, until the link is released. The
 * front-end's own requests still reach the store. */
void cluster_hold_link(const struct cluster *cluster, unsigned j);
void cluster_release_link(const struct cluster *cluster, unsigned j);
/* Hold back all replies on the connections that node i opens to the peer ports of nodes `first` to
 * `last`. */
void cluster_hold_peers(const struct cluster *cluster, unsigned i, unsigned first, unsigned last);

#endif /* TESTS_LIB_CLUSTER_H_ */
