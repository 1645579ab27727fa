/* jepsen/rig/proc.h -- processes that never outlive the one that started them.
 *
 * The kernel kills a child when the thread that made it ends (PR_SET_PDEATHSIG). So one thread, the
 * keeper, makes them all and does nothing else: it ends with keeper_destroy, or with the harness.
 *
 * Thread: any. Errors: 0 or ERR_*; errno's text in why where there is one. */
#ifndef JEPSEN_RIG_PROC_H_
#define JEPSEN_RIG_PROC_H_

#include <sys/types.h>

#include "log/env/env.h"

struct keeper; /* Opaque. Made by keeper_create, freed by keeper_destroy. */

/* Its children live in the network and among the mounts of the thread that calls this. */
struct keeper *keeper_create(void);
void keeper_destroy(struct keeper *keeper); /* What it started and still runs is killed. */

struct proc_start {
    char *const *argv; /* argv[0]: the program's path. Ends with NULL, as envs does. */
    char *const *envs; /* NAME=VALUE, beside those of the harness. NULL: none. */
    const char *log;   /* Standard output and error are appended to this file. */
    int net_fd;        /* The network namespace to run in; -1: the keeper's. */
    int in_fd;         /* Standard input; -1: /dev/null. */
};

/* A child that is running or was not looked after yet. */
struct proc {
    pid_t pid; /* 0: none. */
    int fd;    /* Its pidfd. */
};

/* Start a program. All of start is borrowed until return. */
MUST_CHECK int proc_start(struct keeper *keeper, const struct proc_start *start, struct proc *out);
/* It ended, now or within ms (-1: wait for ever). */
bool proc_ended(const struct proc *proc, int ms);
/* Something listens at this IPv4 address in its network. */
bool proc_listens(const struct proc *proc, struct env_address address);
/* Of one that ended: *status is as waitpid gives it, and proc is none afterwards. */
void proc_reap(struct proc *proc, int *status);
void proc_signal(const struct proc *proc, int signal); /* To one that ended: does nothing. */

/* Run a program to its end: its exit code, or -1 when it cannot start, was killed or took longer
 * than ms (then it is killed). */
int proc_run(struct keeper *keeper, const struct proc_start *start, int ms);

#endif /* JEPSEN_RIG_PROC_H_ */
