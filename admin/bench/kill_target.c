/* admin/bench/kill_target.c -- see kill_target.h. */
#include "admin/bench/kill_target.h"

#include <unistd.h>

#include "raft/program/small_file.h"

bool target_find(struct kill_target *target)
{
    char path[64];
    struct slice all;
    int count = 0;
    target->pid = process_pid(target->dir, target->name, target->number);
    snprintf(path, sizeof(path), "/proc/%ld/cmdline", target->pid);
    if (!small_file_read(path, target->text, sizeof(target->text) - 1, &all)) return false;
    for (size_t at = 0; at < all.len && count < TARGET_ARGUMENTS_MAX;
         at += strlen(target->text + at) + 1)
        target->argv[count++] = target->text + at;
    return count > 0;
}

bool target_kill(const struct kill_target *target)
{
    char path[PATH_BYTES];
    process_path(target->dir, path, target->name, target->number, ".pid");
    /* Remove the pid file, so that `parley dev` does not restart the process. */
    (void)unlink(path);
    return kill((pid_t)target->pid, SIGKILL) == 0;
}

void target_restart(const struct kill_target *target)
{
    (void)process_spawn(target->dir, target->name, target->number, target->argv);
}
