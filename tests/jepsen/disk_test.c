/* tests/jepsen/disk_test.c -- a rig's disk: what was synced outlives a power cut, the rest does
 * not.
 */
#include <criterion/criterion.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "jepsen/rig/disk.h"
#include "log/base/limits.h"
#include "log/env/env_uv.h"
#include "log/wal/wal.h"
#include "tests/lib/dir.h"

enum { SECTOR = 512, SECTORS = 64 };

static struct dir dir;
static struct keeper *keeper;
static struct disk *disk;
static char why[RIG_WHY_BYTES], path[128];

static void set_up(void)
{
    char log[128];
    if (rig_choose(&(struct rig_config){0}, "none", "fuse", why) != 0) cr_skip_test("%s", why);
    dir_set_up(&dir);
    snprintf(path, sizeof(path), "%s/n1", dir.path);
    snprintf(log, sizeof(log), "%s/tools.log", dir.path);
    cr_assert_eq(mkdir(path, 0755), 0);
    cr_assert_eq(disks_enter(why), 0, "%s", why);
    keeper = keeper_create();
    struct disk_config config = {keeper, PARLEY_PROGRAMS "/parley-disk", path, log};
    cr_assert_eq(disk_create(&config, &disk, why), 0, "%s", why);
}

static void tear_down(void)
{
    if (disk == NULL) return;
    disk_destroy(disk);
    keeper_destroy(keeper);
    dir_tear_down(&dir);
}

TestSuite(disk, .init = set_up, .fini = tear_down, .timeout = 120);

static int file_open(const char *name, int flags)
{
    char file[160];
    snprintf(file, sizeof(file), "%s/%s", path, name);
    return open(file, flags | O_CLOEXEC, 0600);
}

static void fill(int fd, char with)
{
    char bytes[SECTORS * SECTOR];
    memset(bytes, with, sizeof(bytes));
    cr_assert_eq(pwrite(fd, bytes, sizeof(bytes), 0), sizeof(bytes));
}

/* Sectors that hold that byte alone. */
static unsigned count(int fd, char with)
{
    char bytes[SECTORS * SECTOR], whole[SECTOR];
    unsigned found = 0;
    memset(whole, with, sizeof(whole));
    cr_assert_eq(pread(fd, bytes, sizeof(bytes), 0), sizeof(bytes));
    for (unsigned i = 0; i < SECTORS; i++)
        found += memcmp(bytes + i * SECTOR, whole, SECTOR) == 0;
    return found;
}

static void cut_and_restore(unsigned percent)
{
    disk_cut(disk, percent, 7);
    cr_assert_eq(disk_restore(disk, why), 0, "%s", why);
}

Test(disk, a_power_cut_keeps_what_was_synced_and_loses_the_rest)
{
    int kept = file_open("kept", O_RDWR | O_CREAT);
    fill(kept, 'a');
    cr_assert_eq(fsync(kept), 0);
    fill(kept, 'b');
    int lost = file_open("lost", O_RDWR | O_CREAT);
    fill(lost, 'c');
    close(kept);
    close(lost);
    cut_and_restore(0);
    cr_expect(file_open("lost", O_RDONLY) < 0);
    kept = file_open("kept", O_RDONLY);
    cr_expect_eq(count(kept, 'a'), SECTORS);
    close(kept);
}

/* Written past the page cache, so that the sectors have reached the disk, but were not flushed. */
Test(disk, of_what_was_written_and_not_flushed_some_sectors_survive)
{
    int fd = file_open("file", O_RDWR | O_CREAT);
    fill(fd, 'a');
    cr_assert_eq(fsync(fd), 0);
    close(fd);
    fd = file_open("file", O_RDWR | O_DIRECT);
    char *bytes = aligned_alloc(4096, SECTORS * SECTOR);
    memset(bytes, 'b', SECTORS * SECTOR);
    cr_assert_eq(pwrite(fd, bytes, SECTORS * SECTOR, 0), SECTORS * SECTOR);
    free(bytes);
    close(fd);
    cut_and_restore(50);
    fd = file_open("file", O_RDONLY);
    unsigned old = count(fd, 'a'), new = count(fd, 'b');
    cr_expect_eq(old + new, SECTORS);
    cr_expect(old > 0 && new > 0, "%u old, %u new", old, new);
    close(fd);
}

Test(disk, a_disk_without_power_takes_nothing_and_a_replaced_one_is_empty)
{
    int fd = file_open("file", O_RDWR | O_CREAT);
    fill(fd, 'a');
    disk_cut(disk, 0, 1);
    cr_expect(fsync(fd) != 0);
    close(fd);
    cr_assert_eq(disk_replace(disk, why), 0, "%s", why);
    cr_expect(file_open("file", O_RDONLY) < 0);
}

/* ---- the write-ahead log in allocated files, where a sync depends on ext4's journal ---- */

enum { LARGE_BYTES = 256 * 1024, SMALL_BYTES = 1000, LARGE_COUNT = 40 };

static struct {
    struct env_uv *uv;
    const struct env_ops *real_ops;
    struct wal *wal;
    index_t last, large_until, until;
    batch_t batch;
    unsigned allocations_count;
} writer;

static void entry_append(void)
{
    static uint8_t data[LARGE_BYTES];
    size_t bytes = ++writer.last <= writer.large_until ? LARGE_BYTES : SMALL_BYTES;
    struct wal_record record = {.kind = WAL_ENTRY,
                                .index = writer.last,
                                .term = 1,
                                .data = {memset(data, 'a', bytes), bytes}};
    writer.batch = wal_append(writer.wal, &record);
}

static void entry_durable(void *arg, batch_t durable)
{
    (void)arg;
    if (durable < writer.batch) return;
    if (writer.last < writer.until)
        entry_append();
    else
        env_uv_stop(writer.uv);
}

static void entry_replayed(void *arg, const struct wal_record *record, batch_t batch)
{
    (void)arg;
    (void)batch;
    cr_assert_eq(record->index, ++writer.last);
}

static int allocate_counted(struct env *env, struct env_file *file, uint64_t bytes)
{
    int err = writer.real_ops->file_allocate(env, file, bytes);
    writer.allocations_count += err == 0;
    return err;
}

/* wal_close writes the last entry on the calling thread, after its own threads have ended. */
static _Thread_local bool cutting;

static int sync_or_cut(struct env *env, struct env_file *file)
{
    if (!cutting) return writer.real_ops->file_sync(env, file);
    disk_cut(disk, 50, writer.last);
    return 0;
}

static void log_open(struct env *env)
{
    char wal_dir[160];
    snprintf(wal_dir, sizeof(wal_dir), "%s/wal", path);
    struct wal_config config = {.dir = wal_dir, .parts_count = 1, .file_bytes = WAL_SMALL_BYTES};
    struct wal_handlers handlers = {.replayed = entry_replayed, .durable = entry_durable};
    writer.last = 0;
    cr_assert_eq(wal_open(env, &config, &handlers, &writer.wal, why, sizeof(why)), 0, "%s", why);
    cr_assert_geq(writer.last, writer.until, "a durable entry was lost");
}

/* The power fails between a write and its sync: right after a burst, and after padded batches. */
Test(disk, a_busy_log_keeps_every_durable_entry)
{
    cr_assert_eq(env_uv_create(NULL, &writer.uv), 0);
    struct env *env = env_uv_env(writer.uv);
    struct env_ops ops = *env->ops;
    ops.file_allocate = allocate_counted;
    ops.file_sync = sync_or_cut;
    writer.real_ops = env->ops;
    env->ops = &ops;
    log_open(env);
    for (unsigned small_count = 0; small_count <= 50; small_count += 50) {
        writer.until = writer.last + LARGE_COUNT + small_count;
        writer.large_until = writer.last + LARGE_COUNT + 1;
        entry_append();
        env_uv_run(writer.uv);
        entry_append();
        cutting = true;
        wal_close(writer.wal);
        cutting = false;
        cr_assert_eq(disk_restore(disk, why), 0, "%s", why);
        log_open(env);
    }
    wal_close(writer.wal);
    cr_expect_geq(writer.allocations_count, 4);
    env_uv_destroy(writer.uv);
}
