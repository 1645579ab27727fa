/* tests/log/store_steps_test.c -- what takes long is done in steps: others have their turn between
 * them, and who stops waits for no more than one. */
#include <criterion/criterion.h>
#include <stdio.h>

#include "tests/log/store_rig.h"

static struct world *world;
static struct rig rig;
static struct env_ops ops; /* The node's, with a count. */
static const struct env_ops *real_ops;
static unsigned steps_count; /* Works of the class for long jobs since the last look. */

/* Bytes written since the last sync, and the most there were; the largest file that was unlinked.
 */
static size_t unsynced_bytes, unsynced_max;
static uint64_t unlinked_max;

static int count_write(struct env *env, struct env_file *file, const void *data, size_t bytes,
                       uint64_t offset)
{
    unsynced_bytes += bytes;
    if (unsynced_bytes > unsynced_max) unsynced_max = unsynced_bytes;
    return real_ops->file_write(env, file, data, bytes, offset);
}

static uint64_t read_bytes_count;

static int count_read(struct env *env, struct env_file *file, void *out, size_t bytes,
                      uint64_t offset, size_t *got)
{
    read_bytes_count += bytes;
    return real_ops->file_read(env, file, out, bytes, offset, got);
}

static int count_sync(struct env *env, struct env_file *file)
{
    unsynced_bytes = 0;
    return real_ops->file_sync(env, file);
}

static int count_unlink(struct env *env, const char *path)
{
    struct env_file *file;
    uint64_t bytes = 0;
    if (env_file_open(env, path, ENV_READ, &file) == 0) {
        cr_assert_eq(env_file_size(env, file, &bytes), 0);
        env_file_close(env, file);
    }
    if (bytes > unlinked_max) unlinked_max = bytes;
    return real_ops->unlink(env, path);
}

static void count_submit(struct env *env, struct env_lane *lane, struct env_work *work)
{
    steps_count += lane == NULL && work->class == ENV_CLASS_LONG;
    real_ops->work_submit(env, lane, work);
}

static void count_steps(struct env *env)
{
    real_ops = env->ops;
    ops = *real_ops;
    ops.work_submit = count_submit;
    ops.file_write = count_write;
    ops.file_read = count_read;
    ops.file_sync = count_sync;
    ops.unlink = count_unlink;
    env->ops = &ops;
}

static void set_up(void)
{
    world = world_create(1);
    rig_open(&rig, world, "n1", 64 * 1024 * 1024);
    count_steps(rig.env);
}
static void tear_down(void)
{
    rig_close(&rig);
    world_destroy(world);
}
TestSuite(store_steps, .init = set_up, .fini = tear_down, .timeout = 60);

static void append(const char *stream, struct slice payload)
{
    struct txn_record record = {.kind = 1, .payload = payload};
    struct txn txn = {.stream = slice_str(stream), .records = &record, .records_count = 1};
    rig_txn(&rig, &txn, 1000);
}

/* A run with so many MiB of rows. */
static void grow(unsigned mib)
{
    static uint8_t payload[PAYLOAD_BYTES_MAX];
    for (unsigned i = 0; i < mib * 16; i++) {
        for (size_t k = 0; k < sizeof(payload); k += 8)
            put_u64(payload + k, env_random(rig.env));
        append("c/large", (struct slice){payload, sizeof(payload)});
    }
    cr_assert_eq(rig_checkpoint(&rig), 0);
}

struct told {
    bool done;
    int err;
    struct store_delta *delta;
};
static void delta_told(void *arg, int err, struct store_delta *delta)
{
    *(struct told *)arg = (struct told){true, err, delta};
}

Test(store_steps, a_delta_that_nobody_wants_any_more_ends_with_its_step)
{
    struct told told = {0};
    bool unwanted = false;
    grow(10);
    steps_count = 0;
    cr_assert_eq(store_delta_make(rig.store, 0, UINT64_MAX, &unwanted, delta_told, &told), 0);
    while (steps_count < 2) /* Made in one go it would not be told, but be there, by then. */
        world_run_for(world, 10);
    cr_assert_not(told.done);
    unwanted = true;
    rig_wait(&rig, &told.done);
    cr_expect_eq(told.err, ERR_CANCELED);
    cr_expect_leq(steps_count, 3, "the two, and one that deletes the file");
}

/* An incremental backup asks for such a delta. The old and the new rows share one run, as they do
 * after a merge. */
Test(store_steps, a_delta_reads_only_the_blocks_that_changed)
{
    static struct rig other; /* Its node outlives this function. */
    struct told told = {0};
    rig_open(&other, world, "n2", 64 * 1024 * 1024);
    grow(4);
    index_t base = store_facts(rig.store)->index;
    append("c/large", slice_str("new"));
    append("c/other", slice_str("new"));
    cr_assert_eq(rig_checkpoint(&rig), 0);
    cr_assert_eq(rig_seed(&other, &rig, 0), 0);
    cr_assert_eq(store_runs_count(other.store), 1);
    rig_crash(&other, SIM_KILL); /* This empties its block cache. */
    other.env->ops = &ops;
    read_bytes_count = 0;
    cr_assert_eq(store_delta_make(other.store, base, UINT64_MAX, NULL, delta_told, &told), 0);
    rig_wait(&other, &told.done);
    cr_assert_eq(told.err, 0);
    cr_expect_gt(read_bytes_count, 0);
    cr_expect_lt(read_bytes_count, 4 * PAYLOAD_BYTES_MAX, "read %llu bytes of a 4 MiB run",
                 (unsigned long long)read_bytes_count);
    store_delta_release(told.delta);
    rig_close(&other);
}

/* Each round freezes a memtable, until the view is full and the last one has to be copied. */
Test(store_steps, a_streamed_delta_has_the_rows_that_no_checkpoint_wrote)
{
    static struct rig other; /* Its node outlives this function. */
    rig_open(&other, world, "n2", 64 * 1024 * 1024);
    grow(1);
    rig.streams_deltas = true;
    for (unsigned i = 1; i <= STORE_TABLES_MAX + 2; i++) {
        struct store_query query = {.kind = STORE_RECORDS,
                                    .stream = slice_str("c/new"),
                                    .from = 1,
                                    .limit_count = 100,
                                    .limit_bytes = 1 << 20};
        append("c/new", slice_str("new"));
        cr_assert_eq(rig_seed(&other, &rig, store_manifest(other.store)->index), 0);
        cr_assert_eq(rig_query(&other, &query), 0);
        cr_expect_eq(query.rows_count, i);
        buf_free(&query.rows);
    }
    cr_expect_eq(rig_checkpoint(&rig), 0);
    rig_close(&other);
}

Test(store_steps, a_copy_is_made_and_checked_in_steps)
{
    static struct rig other; /* Its node outlives this function. */
    rig_open(&other, world, "n2", 64 * 1024 * 1024);
    grow(10);
    steps_count = 0;
    other.env->ops = &ops;
    cr_assert_eq(rig_seed(&other, &rig, 0), 0);
    cr_expect_geq(steps_count, 5 + 1 + 2, "made, written, checked");
    cr_expect_eq(store_facts(other.store)->history, store_facts(rig.store)->history);
    rig_close(&other);
}

/* The log's own syncs wait for all that is written and not synced yet. */
Test(store_steps, large_files_are_synced_as_they_grow)
{
    static struct rig other;
    rig_open(&other, world, "n2", 64 * 1024 * 1024);
    other.env->ops = &ops;
    grow(16);
    cr_assert_eq(rig_seed(&other, &rig, 0), 0);
    cr_expect_leq(unsynced_max, 5 * 1024 * 1024);
    rig_close(&other);
}

/* The file system is busy for long when a large file goes at once. */
Test(store_steps, a_large_file_is_cut_short_before_it_is_deleted)
{
    static const char path[] = "/data/store/0000000000000009.run";
    struct env_file *file;
    append("c/1", slice_str("hello"));
    cr_assert_eq(rig_checkpoint(&rig), 0);
    cr_assert_eq(env_file_open(rig.env, path, ENV_WRITE | ENV_CREATE, &file), 0);
    cr_assert_eq(env_file_truncate(rig.env, file, 500u << 20), 0);
    env_file_close(rig.env, file);
    rig_crash(&rig, SIM_KILL);
    cr_assert(rig_up(&rig), "%s", rig.why);
    world_run_for(world, 100000);
    cr_expect_eq(env_file_open(rig.env, path, ENV_READ, &file), ERR_NOT_FOUND);
    cr_expect(unlinked_max > 0 && unlinked_max <= 64u << 20);
}

static bool changed_told;
static void changed_done(struct store_changed *changed, int err)
{
    (void)changed;
    cr_assert_eq(err, 0);
    changed_told = true;
}

Test(store_steps, a_walk_over_many_streams_takes_steps_and_misses_none)
{
    enum { STREAMS = 1000 };
    char name[24];
    for (unsigned i = 0; i < STREAMS; i++) {
        snprintf(name, sizeof(name), "c/%04u", i);
        append(name, slice_str("hello"));
    }
    cr_assert_eq(rig_checkpoint(&rig), 0);
    struct store_changed ask = {.limit_count = 2 * STREAMS, .done = changed_done};
    steps_count = 0;
    store_changed(rig.store, &ask);
    rig_wait(&rig, &changed_told);
    cr_expect_gt(steps_count, 2);
    cr_expect_eq(ask.count, STREAMS);
    cr_expect_not(ask.more);
    struct reader r = reader_of(buf_bytes(&ask.out));
    for (unsigned i = 0; i < STREAMS; i++) {
        struct stream_head head;
        snprintf(name, sizeof(name), "c/%04u", i);
        cr_assert(slice_equal(read_slice(&r, STREAM_NAME_BYTES_MAX), slice_str(name)));
        stream_head_decode(&r, &head);
    }
    cr_expect(reader_done(&r));
    buf_free(&ask.out);
}
