/* tests/raft/resources_test.c -- cgroup limits, read from a folder that imitates /sys/fs/cgroup. */
#include "raft/program/resources.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "tests/lib/dir.h"

enum { MACHINE_CORES = 16, MACHINE_BYTES = 1000000 };

static struct dir dir;

static void set_up(void)
{
    static const char *const FOLDERS[] = {"a", "a/b", "cpu,cpuacct", "memory", "memory/a"};
    dir_set_up(&dir);
    for (size_t i = 0; i < ARRAY_COUNT(FOLDERS); i++)
        cr_assert_eq(mkdirat(dir.fd, FOLDERS[i], 0700), 0);
}
static void tear_down(void)
{
    dir_tear_down(&dir);
}
TestSuite(resources, .init = set_up, .fini = tear_down, .timeout = 20);

static void put(const char *name, const char *text)
{
    dir_put(&dir, name, 0, slice_str(text));
    dir_cut_to(&dir, name, strlen(text));
}

static void expect(uint64_t cores, uint64_t memory_bytes)
{
    struct resources found = {MACHINE_CORES, MACHINE_BYTES};
    char *membership = dir_path(&dir, "self");
    resources_apply_cgroups(&found, membership, dir.path);
    cr_expect_eq(found.cores, cores);
    cr_expect_eq(found.memory_bytes, memory_bytes);
    free(membership);
}

Test(resources, the_lowest_limit_of_a_cgroup_and_its_ancestors_applies)
{
    put("self", "0::/a/b\n");
    put("a/b/cpu.max", "max 100000\n");
    put("a/b/memory.max", "max\n");
    expect(MACHINE_CORES, MACHINE_BYTES);
    put("a/b/cpu.max", "400000 100000\n");
    put("a/b/memory.max", "8192\n");
    expect(4, 8192);
    put("a/cpu.max", "125000 50000\n");
    put("a/memory.high", "4096\n");
    put("cpu.max", "800000 100000\n");
    expect(3, 4096);
}

Test(resources, a_container_with_a_fraction_of_a_core_has_one)
{
    put("self", "0::/\n");
    put("cpu.max", "25000 100000\n");
    expect(1, MACHINE_BYTES);
}

Test(resources, version_1_has_a_path_for_each_controller)
{
    put("self", "9:name=systemd:/\n4:memory:/a\n2:cpu,cpuacct:/only/on:the/host\n0::/\n");
    put("cpu,cpuacct/cpu.cfs_quota_us", "-1\n");
    put("cpu,cpuacct/cpu.cfs_period_us", "100000\n");
    put("memory/memory.limit_in_bytes", "9223372036854771712\n");
    expect(MACHINE_CORES, MACHINE_BYTES);
    put("cpu,cpuacct/cpu.cfs_quota_us", "200000\n");
    put("memory/a/memory.limit_in_bytes", "4096\n");
    expect(2, 4096);
}

Test(resources, missing_and_malformed_files_set_no_limit)
{
    expect(MACHINE_CORES, MACHINE_BYTES);
    put("self", "\nnonsense\n::\n0::/a/b");
    put("cpu.max", "100000 0\n");
    put("a/cpu.max", "100000");
    put("a/b/cpu.max", "\n");
    put("memory.max", "99999999999999999999999\n");
    expect(MACHINE_CORES, MACHINE_BYTES);
}
