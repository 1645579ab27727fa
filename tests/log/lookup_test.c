/* tests/log/lookup_test.c -- rows looked up in the order of their keys: the newest of each, at the
 * cost of one pass, however little the cache holds. */
#include "log/store/lookup.h"

#include <criterion/criterion.h>
#include <stdio.h>

#include "jepsen/sim/splitmix.h"
#include "jepsen/sim/world.h"

enum { RUNS = 6, STREAMS = 200, RECORDS = 50 };

static struct world *world;
static struct env *env;
static struct store_budget budget;
static struct cache *cache;
static struct memtable *none;
static struct run *runs[RUNS];
static struct view *view;
static struct reading reading;
static _Atomic uint64_t damage;

static void key_make(struct row_key *key, unsigned i)
{
    char stream[16];
    snprintf(stream, sizeof(stream), "s%04u", i / RECORDS);
    row_key_record(key, slice_str(stream), i % RECORDS + 1);
}

/* Whether a run has a row: some streams are in all runs, most in one. */
static bool has_row(unsigned run, unsigned i)
{
    unsigned stream = i / RECORDS;
    return (stream % 7 == 0 || stream % RUNS == run) && (i * 31 + run) % 3 != 0;
}

/* Row i of a run has the value "run i", and the index of the run. */
static void run_make(unsigned run)
{
    struct run_writer *writer;
    struct row_key key;
    char path[32], value[32];
    uint64_t bytes;
    snprintf(path, sizeof(path), "/data/%u.run", run);
    cr_assert_eq(run_writer_open(env, path, NULL, 42 + run, &writer), 0);
    for (unsigned i = 0; i < STREAMS * RECORDS; i++) {
        if (!has_row(run, i)) continue;
        key_make(&key, i);
        int len = snprintf(value, sizeof(value), "%u %u", run, i);
        struct row row = {row_key_bytes(&key), {value, (size_t)len}, 100 - run, 0};
        cr_assert_eq(run_writer_add(writer, &row), 0);
    }
    cr_assert_eq(run_writer_finish(writer, 0, 100, 5, &bytes), 0);
    run_writer_close(writer);
    cr_assert_eq(run_open(env, cache, path, NULL, 42 + run, bytes, &damage, &runs[run]), 0);
}

static void set_up(void)
{
    world = world_create(1);
    env = sim_node_env(sim_node_create(world, "n1", NULL, NULL));
    cache = cache_join(&budget); /* No room for anything beyond its floors. */
    none = memtable_create(&budget);
    for (unsigned i = 0; i < RUNS; i++)
        run_make(i);
    view = view_create(NULL, 0, runs, RUNS);
    reading = (struct reading){.active = none, .view = view, .wait = true};
}

static void tear_down(void)
{
    view_unref(view);
    for (unsigned i = 0; i < RUNS; i++)
        run_unref(runs[i]);
    memtable_unref(none);
    cache_leave(cache);
    world_destroy(world);
}
TestSuite(lookup, .init = set_up, .fini = tear_down, .timeout = 60);

static void row_expect(int found, const struct row *row, unsigned i)
{
    char value[32];
    unsigned run = 0;
    while (run < RUNS && !has_row(run, i))
        run++;
    cr_assert_eq(found, run < RUNS, "row %u: %d", i, found);
    if (found != 1) return;
    snprintf(value, sizeof(value), "%u %u", run, i);
    cr_assert(slice_equal(row->value, slice_str(value)), "row %u: %.*s", i, (int)row->value.len,
              (const char *)row->value.data);
    cr_assert_eq(row->index, 100 - run);
}

Test(lookup, finds_the_newest_row_of_each_key_or_that_there_is_none)
{
    struct lookup lookup;
    struct row_key key;
    struct row row;
    for (uint64_t seed = 1; seed <= 20; seed++) {
        struct splitmix chance = {seed};
        lookup_begin(&lookup, &reading);
        for (unsigned i = 0; i < STREAMS * RECORDS;
             i += 1 + (unsigned)(splitmix_next(&chance) % (1U << seed / 2))) {
            key_make(&key, i);
            lookup.expect_absent = seed % 2 == 0 && i % 5 != 0;
            row_expect(lookup_row(&lookup, row_key_bytes(&key), &row), &row, i);
        }
        lookup_end(&lookup);
    }
}

Test(lookup, reads_each_block_once_though_the_cache_keeps_none)
{
    struct lookup lookup;
    struct row_key key;
    struct row row;
    uint64_t before = cost_now().steps;
    lookup_begin(&lookup, &reading);
    for (unsigned i = 0; i < STREAMS * RECORDS; i++) {
        key_make(&key, i);
        row_expect(lookup_row(&lookup, row_key_bytes(&key), &row), &row, i);
    }
    lookup_end(&lookup);
    cr_expect_leq(cost_now().steps - before, 20 * STREAMS * RECORDS);
}

Test(lookup, a_probe_rules_out_most_absent_keys_and_no_present_one)
{
    struct run_iter probe = {0};
    struct row_key key;
    unsigned wrong = 0;
    for (unsigned i = 0; i < STREAMS * RECORDS; i++) {
        key_make(&key, i);
        int answer = run_probe(&probe, runs[0], row_key_bytes(&key));
        if (has_row(0, i)) cr_assert_eq(answer, RUN_MAYBE);
        wrong += !has_row(0, i) && answer != RUN_ABSENT;
    }
    run_iter_close(&probe);
    cr_expect_lt(wrong, STREAMS * RECORDS / 25);
}
