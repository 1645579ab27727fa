/* admin/bench/kill_target.h -- a process of `parley dev` that a benchmark kills, and starts again
 * as it was.
 *
 * Borrows: cli. Thread: one. */
#ifndef ADMIN_BENCH_KILL_TARGET_H_
#define ADMIN_BENCH_KILL_TARGET_H_

#include "admin/cli/cli.h"

enum {
    VICTIM_ARGUMENTS_BYTES = 8192,
    VICTIM_ARGUMENTS_MAX = 64,
};

struct victim {
    const struct cli *cli; /* Its --dir. */
    char name[16];         /* Of its files: "logd-1". */
    long pid;
    char text[VICTIM_ARGUMENTS_BYTES];    /* Its arguments, each with its end, */
    char *argv[VICTIM_ARGUMENTS_MAX + 1]; /* and pointers into them. */
};

/* Number `number` (1 ..) of the cluster's program. False: it does not run. */
bool victim_find(struct victim *victim, const struct cli *cli, const char *program,
                 unsigned number);
bool victim_kill(const struct victim *victim); /* SIGKILL. False: it ended before. */
bool victim_gone(const struct victim *victim); /* What it locked and its ports are free. */
void victim_start(const struct victim *victim);

#endif /* ADMIN_BENCH_KILL_TARGET_H_ */
