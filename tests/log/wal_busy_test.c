/* tests/log/wal_busy_test.c -- a busy log writes no zeros ahead, and a quiet one does.
 *
 * Method: tests/log/wal_scene.h, with an env that observes the writes. */
#include <criterion/criterion.h>

#include "log/base/limits.h"
#include "tests/log/wal_scene.h"

enum { LARGE_BYTES = 30000, SMALL_BYTES = 100, SETTLE_US = 100 * 1000 };

static struct scene scene;
static const struct env_ops *real_ops;
static struct env_ops ops;

static struct {
    uint64_t bytes;
    unsigned allocations_count;
    unsigned fresh_count; /* Writes that reached a block for the first time. */
    struct open_file {
        const struct env_file *file;
        uint64_t written_end;
    } files[3]; /* The previous, the current and the next one. */
} seen;

static struct open_file *file_find(const struct env_file *file)
{
    for (unsigned i = 0; i < ARRAY_COUNT(seen.files); i++)
        if (seen.files[i].file == file) return &seen.files[i];
    return NULL;
}

static int observe_allocate(struct env *env, struct env_file *file, uint64_t bytes)
{
    seen.allocations_count++;
    *file_find(NULL) = (struct open_file){.file = file};
    return real_ops->file_allocate(env, file, bytes);
}

static int observe_write(struct env *env, struct env_file *file, const void *data, size_t bytes,
                         uint64_t offset)
{
    struct open_file *open = file_find(file);
    cr_assert_leq(offset + bytes, scene.rig->config.file_bytes,
                  "a write beyond the reserved space");
    seen.bytes += bytes;
    if (open != NULL && offset + bytes > open->written_end) {
        open->written_end = offset + bytes;
        seen.fresh_count++;
    }
    return real_ops->file_write(env, file, data, bytes, offset);
}

static void observe_close(struct env *env, struct env_file *file)
{
    struct open_file *open = file_find(file);
    if (open != NULL) open->file = NULL;
    real_ops->file_close(env, file);
}

/* With an even seed, the log is encrypted. */
static void begin(uint64_t seed, uint64_t file_bytes)
{
    scene_begin(&scene, seed);
    if (seed % 2 == 0) scene_rotate(&scene);
    scene.rig->config.file_bytes = file_bytes;
    scene_crash_and_boot(&scene, SIM_KILL);
    memset(&seen, 0, sizeof(seen));
    real_ops = scene.rig->env->ops;
    ops = *real_ops;
    ops.file_allocate = observe_allocate;
    ops.file_write = observe_write;
    ops.file_close = observe_close;
    scene.rig->env->ops = &ops;
}

/* The rig checks that everything durable survives. */
static void end(void)
{
    scene_crash(&scene, SIM_POWER);
    scene_boot(&scene);
    cr_assert_eq(scene.rig->err, 0, "%s", scene.rig->why);
    scene_end(&scene);
}

/* Write large batches until both the current file and the next one were created while busy. */
static void burst(void)
{
    for (unsigned i = 0; i < 500 && seen.allocations_count < 2; i++)
        scene_append(&scene, 1, LARGE_BYTES);
}

TestSuite(wal_busy, .timeout = 120);

Test(wal_busy, large_batches_are_written_once)
{
    enum { COUNT = 300 };
    for (uint64_t seed = 1; seed <= 2; seed++) {
        begin(seed, WAL_SMALL_BYTES);
        burst();
        seen.bytes = 0;
        scene_append(&scene, COUNT, LARGE_BYTES);
        cr_expect_lt(seen.bytes, COUNT * (LARGE_BYTES + 2 * ENV_DIRECT_BYTES),
                     "zeros were written");
        end();
    }
}

/* The small batches fill the rest of one allocated file and all of the next. */
Test(wal_busy, small_batches_overwrite_zeros_right_after_a_burst)
{
    begin(2, WAL_SMALL_BYTES);
    burst();
    seen.fresh_count = 0;
    scene_append(&scene, 500, 300);
    cr_expect_leq(seen.fresh_count, 5, "over 1%% of the syncs need the journal");
    scene_append(&scene, 1100, 8000);
    cr_expect_eq(seen.allocations_count, 2, "a quiet log allocated a file");
    end();
}

/* Other files take all free space once the log has created its own. */
Test(wal_busy, space_is_reserved_with_and_without_fallocate)
{
    for (uint64_t seed = 1; seed <= 4; seed++) {
        begin(seed, SCENE_FILE_BYTES);
        if (seed > 2) disk_refuse_allocation(scene.disk);
        burst();
        scene_run_us(&scene, SETTLE_US);
        uint64_t used_bytes = disk_used(scene.disk);
        scene_append(&scene, 1, LARGE_BYTES / 2);
        cr_assert_eq(disk_used(scene.disk), used_bytes, "the space was not reserved");
        disk_set_capacity(scene.disk, used_bytes);
        scene_append(&scene, 2, LARGE_BYTES);
        disk_set_capacity(scene.disk, UINT64_MAX / 2);
        end();
    }
}

Test(wal_busy, an_allocation_that_does_not_fit_is_undone_and_retried)
{
    begin(1, SCENE_FILE_BYTES);
    burst();
    scene_run_us(&scene, SETTLE_US);
    uint64_t used_bytes = disk_used(scene.disk);
    disk_set_capacity(scene.disk, used_bytes + SCENE_FILE_BYTES / 2);
    for (unsigned i = 0; i < 8; i++)
        rig_entry(scene.rig, 0, LARGE_BYTES);
    scene_run_us(&scene, SETTLE_US);
    cr_expect_gt(seen.allocations_count, 2);
    cr_expect(scene.rig->low && !rig_durable(scene.rig));
    cr_expect_eq(disk_used(scene.disk), used_bytes);
    disk_set_capacity(scene.disk, UINT64_MAX / 2);
    scene_wait_durable(&scene);
    end();
}

/* The workload allocates a file, switches to one, and ends with padded batches. */
Test(wal_busy, a_power_cut_at_any_moment_loses_nothing)
{
    bool was_cut = true;
    for (uint64_t seed = 2; was_cut; seed++) {
        begin(seed, SCENE_FILE_BYTES);
        burst();
        cr_assert_eq(seen.allocations_count, 2);
        scene_cut_before(&scene, seed / 2);
        for (unsigned i = 0; i < 50 && sim_node_up(scene.node); i++) {
            rig_entry(scene.rig, 0, i < 2 ? LARGE_BYTES : SMALL_BYTES);
            scene_run_us(&scene, 1000);
        }
        was_cut = !sim_node_up(scene.node);
        if (!was_cut) scene_crash(&scene, SIM_POWER);
        disk_cut_before(scene.disk, 0);
        scene_boot(&scene);
        cr_assert_eq(scene.rig->err, 0, "%s", scene.rig->why);
        scene_end(&scene);
    }
}
