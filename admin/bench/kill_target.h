/* admin/bench/kill_target.h -- lets a benchmark kill a process of a `parley dev` cluster, and
 * restart it with the same arguments. */
#ifndef ADMIN_BENCH_KILL_TARGET_H_
#define ADMIN_BENCH_KILL_TARGET_H_

#include "admin/dev/process.h"

enum { TARGET_ARGUMENTS_BYTES = 8192, TARGET_ARGUMENTS_MAX = 64 };

struct kill_target {
    /* The caller sets `dir`, `name` and `number`; see admin/dev/process.h. */
    const char *dir, *name;
    unsigned number;
    long pid;
    char text[TARGET_ARGUMENTS_BYTES];    /* The arguments, each NUL-terminated. */
    char *argv[TARGET_ARGUMENTS_MAX + 1]; /* Pointers into `text`. */
};

/* target_find reads the process's arguments, and target_kill sends it SIGKILL. Both return false if
 * it is not running. */
bool target_find(struct kill_target *target);
bool target_kill(const struct kill_target *target);
void target_restart(const struct kill_target *target);

#endif /* ADMIN_BENCH_KILL_TARGET_H_ */
