/* tests/log/run_test.c -- a run gives back what was written, or says that it is damaged. */
#include "log/store/run.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/sim/world.h"
#include "log/base/pack.h"

static const char path[] = "/data/1.run";
static struct world *world;
static struct env *env;
static struct disk *disk;
static struct store_budget budget = {.limit_bytes = 64 << 20};
static struct cache *cache;
static _Atomic uint64_t damage;
static uint64_t bytes;

static void set_up(void)
{
    world = world_create(1);
    struct sim_node *node = sim_node_create(world, "n1", NULL, NULL);
    env = sim_node_env(node);
    disk = sim_node_disk(node);
    cache = cache_join(&budget);
}
static void tear_down(void)
{
    cache_leave(cache);
    cr_expect_eq(budget.used_bytes, 0);
    world_destroy(world);
}
TestSuite(run, .init = set_up, .fini = tear_down, .timeout = 120);

/* Row number i: stream s<i / 10>, record i % 10 + 1, value of some length that tells i. */
static void row_make(unsigned i, struct row_key *key, char *value, struct row *row)
{
    char stream[16];
    snprintf(stream, sizeof(stream), "s%05u", i / 10);
    row_key_record(key, slice_str(stream), i % 10 + 1);
    int len = snprintf(value, 64, "value of row %u%*s", i, (int)(i % 40), "");
    *row = (struct row){row_key_bytes(key), {value, (size_t)len}, 100 + i % 900, i % 2};
}

static void run_make(unsigned rows)
{
    struct run_writer *writer;
    struct row_key key;
    struct row row;
    char value[64];
    cr_assert_eq(run_writer_open(env, path, NULL, 42, &writer), 0);
    for (unsigned i = 0; i < rows; i++) {
        row_make(i, &key, value, &row);
        cr_assert_eq(run_writer_add(writer, &row), 0);
    }
    cr_assert_eq(run_writer_finish(writer, 99, 1000, 5, &bytes), 0);
    run_writer_close(writer);
}

static void row_expect(const struct row *got, unsigned i)
{
    struct row_key key;
    struct row row;
    char value[64];
    row_make(i, &key, value, &row);
    cr_assert(slice_equal(got->key, row.key) && slice_equal(got->value, row.value));
    cr_assert(got->index == row.index && got->flags == row.flags);
}

/* Every row in order; the number read before an error, which is in *err. */
static unsigned rows_read(struct run *run, int *err)
{
    struct run_iter iter;
    unsigned i = 0;
    for (run_iter_open(&iter, run, (struct slice){NULL, 0}, true); iter.valid;
         run_iter_next(&iter), i++)
        row_expect(&iter.row, i);
    *err = iter.err;
    run_iter_close(&iter);
    return i;
}

Test(run, gives_back_every_row_in_order_and_by_key)
{
    enum { ROWS = 30000 };
    struct run *run;
    struct run_iter iter;
    struct row_key key;
    struct row row;
    char value[64];
    int err;
    run_make(ROWS);
    cr_assert_eq(run_open(env, cache, path, NULL, 42, bytes, &damage, &run), 0);
    cr_expect_eq(rows_read(run, &err), ROWS);
    cr_expect_eq(err, 0);
    cr_expect_eq(run_verify(run), 0);
    for (unsigned i = 0; i < ROWS; i += 97) {
        row_make(i, &key, value, &row);
        run_iter_open(&iter, run, row.key, true);
        cr_assert(iter.valid);
        row_expect(&iter.row, i);
        run_iter_close(&iter);
    }
    row_key_record(&key, slice_str("zzzzzzz"), 1);
    run_iter_open(&iter, run, row_key_bytes(&key), true);
    cr_expect(!iter.valid && iter.err == 0, "behind the last");
    run_iter_close(&iter);
    cr_expect_eq(run_facts(run)->rows_count, ROWS);
    run_unref(run);
}

enum { BLOCK_ROWS = RUN_ROWS_BYTES / 512, MIXED_ROWS = 64 * BLOCK_ROWS };
enum { RANDOM_ROWS = MIXED_ROWS / 8 };

/* Of every `period` rows, the first eighth do not compress, and the others almost vanish. */
static void expect_compression(unsigned period)
{
    struct run_writer *writer;
    struct row_key key;
    uint64_t value[64];
    cr_assert_eq(run_writer_open(env, path, NULL, 42, &writer), 0);
    for (unsigned i = 0; i < MIXED_ROWS; i++) {
        for (size_t k = 0; k < ARRAY_COUNT(value); k++)
            value[k] = i % period < period / 8 ? env_random(env) : 0;
        row_key_record(&key, slice_str("s"), i + 1);
        struct row row = {row_key_bytes(&key), {value, sizeof(value)}, 100, 0};
        cr_assert_eq(run_writer_add(writer, &row), 0);
    }
    cr_assert_eq(run_writer_finish(writer, 99, 1000, 5, &bytes), 0);
    run_writer_close(writer);
    cr_expect_gt(bytes, RANDOM_ROWS * sizeof(value));
    /* The backoff may double what is stored uncompressed, and the rest takes some space too. */
    cr_expect_lt(bytes, 3 * RANDOM_ROWS * sizeof(value));
}

Test(run, compression_resumes_after_rows_that_do_not_compress)
{
    expect_compression(MIXED_ROWS);
}

Test(run, scattered_rows_that_do_not_compress_leave_the_others_compressed)
{
    expect_compression(16 * BLOCK_ROWS);
}

/* Streams of two letters, records by seq, and a number that tells nothing: keys that share much,
 * little and nothing. Each position is looked for from the start, and from wherever the reader is.
 */
Test(run, rows_seek_finds_the_first_row_that_is_not_smaller)
{
    enum { ROWS = 400 };
    struct rows_packer packer = {0};
    struct row_key keys[ROWS];
    for (unsigned i = 0; i < ROWS; i++) {
        char stream[3] = {(char)('a' + i / 40), (char)('a' + i / 8 % 5), 0};
        row_key_record(&keys[i], slice_str(stream), (i % 8 + 1) * 100);
        rows_pack(&packer, &(struct row){.key = row_key_bytes(&keys[i]), .index = i + 1});
    }
    for (unsigned i = 0; i < ROWS; i++)
        for (unsigned from = 0; from <= i + 1 && from < ROWS; from += 13)
            for (int beside = -1; beside <= 1; beside++) {
                struct rows_reader rows;
                struct row row = {0};
                struct row_key key = keys[i];
                key.bytes[key.len - 1] = (uint8_t)(key.bytes[key.len - 1] + beside);
                unsigned want = i + (beside > 0);
                rows_open(&rows, buf_bytes(&packer.bytes));
                for (unsigned k = 0; k < from; k++)
                    cr_assert(rows_next(&rows, &row));
                if (want < from) want = from;
                bool found = rows_seek(&rows, row_key_bytes(&key), &row);
                cr_assert_eq(found, want < ROWS);
                cr_assert(!found || row.index == want + 1, "%u from %u", i, from);
            }
    buf_free(&packer.bytes);
}

/* Method: the steps of finding the last row of many in memory (log/base/cost.h). */
Test(run, finding_a_row_compares_few_of_those_before_it)
{
    enum { ROWS = 5000 };
    struct rows_packer packer = {0};
    struct rows_reader rows;
    struct row_key key;
    struct row row = {0};
    char value[64];
    for (unsigned i = 0; i < ROWS; i++) {
        row_make(i, &key, value, &row);
        rows_pack(&packer, &row);
    }
    rows_open(&rows, buf_bytes(&packer.bytes));
    uint64_t before = cost_now().steps;
    cr_assert(rows_seek(&rows, row_key_bytes(&key), &row));
    cr_expect_leq(cost_now().steps - before, ROWS + 10);
    buf_free(&packer.bytes);
}

/* Every row of entry 5000 or later, and its block alone is read: all others are damaged. */
Test(run, rows_since_an_index_are_found_without_reading_the_rest)
{
    enum { ROWS = 30000, CHANGED = 20000 };
    struct run_writer *writer;
    struct run *run;
    struct run_iter iter;
    struct row_key key;
    struct row row;
    char value[64];
    cr_assert_eq(run_writer_open(env, path, NULL, 42, &writer), 0);
    uint64_t block_at = 0;
    for (unsigned i = 0; i < ROWS; i++) {
        row_make(i, &key, value, &row);
        if (i == CHANGED) row.index = 5000;
        if (i == CHANGED) block_at = run_writer_bytes(writer);
        cr_assert_eq(run_writer_add(writer, &row), 0);
    }
    cr_assert_eq(run_writer_finish(writer, 99, 6000, 5, &bytes), 0);
    run_writer_close(writer);
    for (uint64_t at = 1000; at < bytes / 2; at += 1000) /* Behind it come index and filter. */
        if (at < block_at - 1000 || at > block_at + RUN_ROWS_BYTES)
            cr_assert_eq(disk_flip(disk, path, at, 1), 0);
    cr_assert_eq(run_open(env, cache, path, NULL, 42, bytes, &damage, &run), 0);
    cr_expect_eq(run_newest(run), 5000);
    run_iter_open_since(&iter, run, (struct slice){NULL, 0}, false, 4999);
    cr_assert(iter.valid, "%s", err_text(iter.err));
    row_make(CHANGED, &key, value, &row);
    cr_expect(slice_equal(iter.row.key, row.key));
    run_iter_next(&iter);
    cr_expect(!iter.valid && iter.err == 0);
    run_iter_close(&iter);
    run_iter_open_since(&iter, run, (struct slice){NULL, 0}, false, 5000);
    cr_expect(!iter.valid && iter.err == 0);
    run_iter_close(&iter);
    run_unref(run);
}

Test(run, an_empty_one_is_sound)
{
    struct run *run;
    int err;
    run_make(0);
    cr_assert_eq(run_open(env, cache, path, NULL, 42, bytes, &damage, &run), 0);
    cr_expect_eq(rows_read(run, &err), 0);
    cr_expect_eq(run_verify(run), 0);
    cr_expect_eq(run_may_have(run, (struct run_stream){1, RUN_OTHERS}, true), RUN_ABSENT);
    run_unref(run);
}

Test(run, the_filter_knows_its_streams_and_few_others)
{
    struct run *run;
    unsigned wrong = 0;
    char stream[16];
    run_make(60000);
    cr_assert_eq(run_open(env, cache, path, NULL, 42, bytes, &damage, &run), 0);
    cr_expect_eq(run_may_have(run, (struct run_stream){1, RUN_OTHERS}, false), ERR_BUSY,
                 "its block is not in memory");
    for (unsigned i = 0; i < 6000; i++) {
        snprintf(stream, sizeof(stream), "s%05u", i);
        cr_assert_eq(run_may_have(run, run_stream_of(slice_str(stream)), true), RUN_MAYBE);
        snprintf(stream, sizeof(stream), "t%05u", i);
        wrong += run_may_have(run, run_stream_of(slice_str(stream)), true) == RUN_MAYBE;
    }
    cr_expect_lt(wrong, 180, "%u of 6000", wrong);
    run_unref(run);
}

/* What a damaged byte does: the open, the reading or the verifying says so, and until then only
 * true rows are given (row_expect). */
static bool damage_is_found(unsigned rows)
{
    struct run *run;
    int err = run_open(env, cache, path, NULL, 42, bytes, &damage, &run);
    if (err != 0) return err == ERR_CORRUPT || err == ERR_VERSION;
    unsigned read = rows_read(run, &err);
    bool found = err == ERR_CORRUPT;
    cr_assert(err == 0 ? read == rows : found);
    if (!found) found = run_verify(run) == ERR_CORRUPT;
    run_unref(run);
    return found;
}

Test(run, every_flipped_byte_is_found_and_never_served)
{
    enum { ROWS = 120 };
    run_make(ROWS);
    for (uint64_t at = 0; at < bytes; at++) {
        uint8_t mask = (uint8_t)(1 << at % 8);
        cr_assert_eq(disk_flip(disk, path, at, mask), 0);
        cr_assert(damage_is_found(ROWS), "offset %d of %d", (int)at, (int)bytes);
        cr_assert_eq(disk_flip(disk, path, at, mask), 0);
        cache_leave(cache); /* What was read before must not hide it. */
        cache = cache_join(&budget);
    }
    cr_expect_not(damage_is_found(ROWS));
    cr_expect_gt(damage, 0);
}

Test(run, a_shorter_file_or_another_run_is_damage)
{
    struct run *run;
    run_make(100);
    cr_expect_eq(run_open(env, cache, path, NULL, 43, bytes, &damage, &run), ERR_CORRUPT);
    cr_expect_eq(run_open(env, cache, path, NULL, 42, bytes + 1, &damage, &run), ERR_CORRUPT);
    cr_assert_eq(disk_cut_file(disk, path, bytes - 1), 0);
    cr_expect_eq(run_open(env, cache, path, NULL, 42, bytes, &damage, &run), ERR_CORRUPT);
    cr_expect_eq(run_open(env, cache, "/data/none", NULL, 42, bytes, &damage, &run), ERR_CORRUPT);
}

static const struct env_ops *real_ops;
static unsigned opened, open_now, open_most;
static int file_open_counted(struct env *on, const char *name, int flags, struct env_file **out)
{
    int err = real_ops->file_open(on, name, flags, out);
    opened += err == 0;
    open_now += err == 0;
    if (open_now > open_most) open_most = open_now;
    return err;
}
static void file_close_counted(struct env *on, struct env_file *file)
{
    real_ops->file_close(on, file);
    open_now--;
}

/* There may be more runs than files that a process may have open. Here all have the same file. */
Test(run, the_files_read_last_stay_open)
{
    enum { RUNS = RUN_FILES_MAX + 20, ROWS = 100 };
    struct run *runs[RUNS];
    int err;
    run_make(ROWS);
    real_ops = env->ops;
    struct env_ops ops = *real_ops;
    ops.file_open = file_open_counted;
    ops.file_close = file_close_counted;
    env->ops = &ops;
    for (unsigned i = 0; i < RUNS; i++)
        cr_assert_eq(run_open(env, cache, path, NULL, 42, bytes, &damage, &runs[i]), 0);
    cr_expect_eq(opened, RUNS);
    cr_expect_eq(open_most, RUN_FILES_MAX + 1, "%u", open_most);
    cr_expect_eq(rows_read(runs[RUNS - 1], &err), ROWS);
    cr_expect_eq(opened, RUNS);
    for (unsigned i = 0; i < RUNS; i++)
        run_unref(runs[i]);
    cr_expect_eq(open_now, 0);
    env->ops = real_ops;
}

Test(run, a_file_that_is_cut_while_it_is_open_is_damage)
{
    struct run *run;
    int err;
    run_make(100);
    cr_assert_eq(run_open(env, cache, path, NULL, 42, bytes, &damage, &run), 0);
    cr_assert_eq(disk_cut_file(disk, path, bytes - 1), 0);
    cr_expect_eq(rows_read(run, &err), 0);
    cr_expect_eq(err, ERR_CORRUPT);
    run_unref(run);
}

Test(run, a_block_at_another_place_is_damage)
{
    struct buf frame = {0}, out = {0};
    struct run_place place = {42, 32, RUN_BLOCK_ROWS}, moved = {42, 33, RUN_BLOCK_ROWS};
    struct run_place other = {43, 32, RUN_BLOCK_ROWS}, kind = {42, 32, RUN_BLOCK_INDEX};
    run_frame_put(&frame, place, slice_str("content"), true);
    cr_expect_eq(run_frame_get(buf_bytes(&frame), moved, 100, &out), ERR_CORRUPT);
    cr_expect_eq(run_frame_get(buf_bytes(&frame), other, 100, &out), ERR_CORRUPT);
    cr_expect_eq(run_frame_get(buf_bytes(&frame), kind, 100, &out), ERR_CORRUPT);
    cr_expect_eq(run_frame_get(buf_bytes(&frame), place, 6, &out), ERR_CORRUPT);
    cr_expect_eq(run_frame_get(buf_bytes(&frame), place, 7, &out), 0);
    buf_free(&frame);
    buf_free(&out);
}

/* Files that were written before runs knew their times. */
Test(run, a_footer_of_version_1_says_that_anything_may_be_erased)
{
    struct run_footer footer = {.id = 1, .to = 2, .time_ms = 3, .erased_ms = 4}, got;
    struct buf content = {0};
    run_footer_put(&content, &footer);
    cr_assert_eq(run_footer_get(buf_bytes(&content), &got), 0);
    cr_expect_eq(got.time_ms, 3);
    cr_expect_eq(got.erased_ms, 4);
    content.len -= 16;
    cr_assert_eq(run_footer_get(buf_bytes(&content), &got), 0);
    cr_expect_eq(got.time_ms, INT64_MAX);
    cr_expect_eq(got.erased_ms, INT64_MIN);
    content.len--;
    cr_expect_eq(run_footer_get(buf_bytes(&content), &got), ERR_CORRUPT);
    buf_free(&content);
}
