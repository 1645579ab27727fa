/* raft/program/resources.c -- see resources.h. */
#include "raft/program/resources.h"

#include <limits.h>
#include <sched.h>
#include <stdio.h>
#include <unistd.h>

#include "log/base/bytes.h"
#include "log/base/mutant.h"
#include "raft/program/small_file.h"

struct cgroup {
    const char *mount;
    struct slice controllers; /* In v1, also the name of the hierarchy's folder. Empty in v2. */
    struct slice path;
};

/* Return the number in this column of a file, or 0 for anything else, such as "max" or -1. */
static uint64_t cgroup_number(const struct cgroup *group, const char *file, unsigned column)
{
    char path[PATH_MAX], memory[64];
    struct slice text;
    uint64_t number;
    int len = snprintf(path, sizeof(path), "%s/%.*s%.*s/%s", group->mount,
                       (int)group->controllers.len, (const char *)group->controllers.data,
                       (int)group->path.len, (const char *)group->path.data, file);
    if (len >= PATH_MAX || !small_file_read(path, memory, sizeof(memory), &text)) return 0;
    struct slice line = slice_split(&text, '\n');
    for (unsigned i = 0; i < column; i++)
        (void)slice_split(&line, ' ');
    return slice_number(slice_split(&line, ' '), &number) ? number : 0;
}

static void lower(uint64_t *value, uint64_t limit)
{
    if (limit != 0 && limit < *value) *value = limit;
}

static void cgroup_apply(const struct cgroup *group, struct resources *resources)
{
    uint64_t quota_us, period_us;
    if (group->controllers.len == 0) {
        quota_us = cgroup_number(group, "cpu.max", 0);
        period_us = cgroup_number(group, "cpu.max", 1);
        lower(&resources->memory_bytes, cgroup_number(group, "memory.max", 0));
        lower(&resources->memory_bytes, cgroup_number(group, "memory.high", 0));
    } else {
        quota_us = cgroup_number(group, "cpu.cfs_quota_us", 0);
        period_us = cgroup_number(group, "cpu.cfs_period_us", 0);
        lower(&resources->memory_bytes, cgroup_number(group, "memory.limit_in_bytes", 0));
    }
    if (period_us != 0) lower(&resources->cores, (quota_us + period_us - 1) / period_us);
}

/* Each line is ID:CONTROLLERS:PATH. A container may see the host's path although its own cgroup is
 * mounted as the root, which the walk through the ancestors also covers. */
void resources_apply_cgroups(struct resources *resources, const char *membership, const char *mount)
{
    char memory[8192];
    struct slice lines;
    if (!small_file_read(membership, memory, sizeof(memory), &lines)) return;
    while (lines.len > 0) {
        struct cgroup group = {.mount = mount, .path = slice_split(&lines, '\n')};
        (void)slice_split(&group.path, ':');
        group.controllers = slice_split(&group.path, ':');
        if (group.path.len > 1) cgroup_apply(&group, resources);
        while (group.path.len > 0 && !MUTANT(cgroup_parents_ignored))
            if (((const char *)group.path.data)[--group.path.len] == '/')
                cgroup_apply(&group, resources);
    }
}

struct resources resources_available(void)
{
    struct resources resources = {CPU_SETSIZE,
                                  (uint64_t)sysconf(_SC_PHYS_PAGES) * (uint64_t)getpagesize()};
    cpu_set_t allowed;
    lower(&resources.cores, (uint64_t)sysconf(_SC_NPROCESSORS_ONLN));
    if (sched_getaffinity(0, sizeof(allowed), &allowed) == 0)
        lower(&resources.cores, (uint64_t)CPU_COUNT(&allowed));
    resources_apply_cgroups(&resources, "/proc/self/cgroup", "/sys/fs/cgroup");
    return resources;
}
