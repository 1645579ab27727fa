/* tests/log/memtable_test.c -- a memtable against an array: newest row per key, in key order. */
#include "log/store/memtable.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/sim/splitmix.h"

enum { KEYS = 500, VALUES_MAX = 600 };

static struct store_budget budget;
static struct memtable *table;
static struct splitmix chance = {1};
static void set_up(void)
{
    table = memtable_create(&budget);
}
static void tear_down(void)
{
    memtable_unref(table);
    cr_expect_eq(budget.used_bytes, 0);
}
TestSuite(memtable, .init = set_up, .fini = tear_down, .timeout = 30);

static struct row_key key_of(unsigned number)
{
    struct row_key key;
    char stream[16];
    snprintf(stream, sizeof(stream), "s%u", number % 7);
    row_key_record(&key, slice_str(stream), number / 7 + 1);
    return key;
}

static bool put(unsigned number, const void *value, size_t len, index_t index, bool hint)
{
    struct row_key key = key_of(number), before = key_of(number < 7 ? number : number - 7);
    struct row row = {row_key_bytes(&key), {value, len}, index, 0};
    return memtable_put(table, &row, hint ? &before : NULL);
}

/* Keys in any order, with hints that are right, wrong or absent; values that grow and shrink. */
Test(memtable, holds_the_newest_row_of_each_key_in_order)
{
    static char values[KEYS][VALUES_MAX];
    static size_t lens[KEYS];
    static bool known[KEYS];
    for (index_t index = 1; index <= 5000; index++) {
        unsigned number = (unsigned)splitmix_below(&chance, KEYS);
        lens[number] = splitmix_below(&chance, VALUES_MAX);
        memset(values[number], (int)index, lens[number]);
        cr_assert_eq(put(number, values[number], lens[number], index, splitmix_below(&chance, 2)),
                     !known[number]);
        known[number] = true;
    }
    size_t count = 0;
    for (unsigned i = 0; i < KEYS; i++) {
        struct row_key key = key_of(i);
        struct row row;
        count += known[i];
        cr_assert_eq(memtable_get(table, row_key_bytes(&key), &row), known[i]);
        if (!known[i]) continue;
        cr_expect(slice_equal(row.value, (struct slice){values[i], lens[i]}));
    }
    cr_expect_eq(memtable_rows(table), count);

    struct memtable_iter iter;
    struct row row;
    struct row_key last = {.len = 0};
    memtable_freeze(table);
    for (memtable_seek(table, (struct slice){NULL, 0}, &iter); memtable_row(&iter, &row);
         memtable_step(&iter), count--) {
        cr_assert(slice_compare(row_key_bytes(&last), row.key) < 0);
        memcpy(last.bytes, row.key.data, row.key.len);
        last.len = row.key.len;
    }
    cr_expect_eq(count, 0);
}

Test(memtable, seeking_finds_the_first_key_at_or_behind)
{
    for (unsigned i = 0; i < KEYS; i += 2)
        put(i, "v", 1, 1, true);
    struct memtable_iter iter;
    struct row row, next;
    for (unsigned i = 0; i < KEYS; i++) {
        struct row_key key = key_of(i);
        memtable_seek(table, row_key_bytes(&key), &iter);
        bool found = memtable_row(&iter, &row);
        cr_assert(!found || slice_compare(row.key, row_key_bytes(&key)) >= 0);
        cr_assert_eq(found && slice_equal(row.key, row_key_bytes(&key)), i % 2 == 0);
        if (!found) continue;
        memtable_step(&iter);
        if (memtable_row(&iter, &next)) cr_assert(slice_compare(row.key, next.key) < 0);
    }
}

Test(memtable, large_values_and_references_are_counted)
{
    char *large = mem_zero(PAYLOAD_BYTES_MAX);
    for (unsigned i = 0; i < 20; i++)
        put(i, large, PAYLOAD_BYTES_MAX, 1, false);
    cr_expect_geq(memtable_bytes(table), 20u * PAYLOAD_BYTES_MAX);
    cr_expect_eq(budget.used_bytes, memtable_bytes(table));
    memtable_ref(table);
    memtable_unref(table);
    struct row row;
    struct row_key key = key_of(3);
    cr_expect(memtable_get(table, row_key_bytes(&key), &row));
    free(large);
}

Test(memtable, values_of_any_size_waste_little_memory)
{
    static const char value[64 * 1024];
    unsigned key = 0;
    for (size_t len = 3000; len <= sizeof(value); len += len / 5) {
        size_t before = memtable_bytes(table), stored = 0;
        for (; stored < 2 * 1024 * 1024; stored += len) {
            struct row_key name;
            row_key_record(&name, slice_str("s"), ++key);
            (void)memtable_put(table, &(struct row){row_key_bytes(&name), {value, len}, 1, 0},
                               NULL);
        }
        cr_expect_leq(memtable_bytes(table) - before, stored + stored / 8, "%zu bytes", len);
    }
}

/* Return the number of rows in a copy, after checking them against the table; -1 if it refuses. */
static int copy_count(index_t since, size_t rows_max)
{
    struct memtable *copy = memtable_copy_since(table, since, rows_max);
    struct memtable_iter iter;
    struct row row, copied;
    if (copy == NULL) return -1;
    for (memtable_seek(table, slice_str(""), &iter); memtable_row(&iter, &row);
         memtable_step(&iter)) {
        cr_assert_eq(memtable_get(copy, row.key, &copied), row.index > since);
        cr_assert(row.index <= since || slice_equal(copied.value, row.value));
    }
    int count = (int)memtable_rows(copy);
    memtable_unref(copy);
    return count;
}

Test(memtable, a_copy_has_exactly_the_later_rows)
{
    for (index_t index = 1; index <= 3000; index++) {
        char value[16];
        int len = snprintf(value, sizeof(value), "%u", (unsigned)index);
        put((unsigned)splitmix_below(&chance, KEYS), value, (size_t)len, index, false);
        if (index % 50 == 0)
            cr_assert_gt(copy_count(index - 1 - splitmix_below(&chance, 49), KEYS), 0);
        if (index % 500 == 0) cr_assert_gt(copy_count(index - 200, KEYS), 100);
    }
}

Test(memtable, a_repeated_copy_costs_only_what_changed)
{
    static const char large[64 * 1024];
    for (unsigned i = 0; i < KEYS; i++)
        put(i, "a", 1, 1, false);
    cr_expect_eq(copy_count(1, 10), -1, "the first copy visits every row");
    cr_expect_eq(copy_count(1, KEYS), 0);
    for (index_t index = 2; index < 100; index++) {
        put((unsigned)index, "b", 1, index, false);
        put(0, "c", 1, index, false);
        cr_assert_eq(copy_count(index - 1, 2), 2);
    }
    put(0, large, sizeof(large), 100, false);
    cr_expect_eq(copy_count(99, 10), -1, "a large value counts as many rows");
}
