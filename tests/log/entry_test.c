/* tests/log/entry_test.c -- transactions gathered in one entry come out as they went in. */
#include "log/stream/entry.h"
#include "jepsen/sim/splitmix.h"

#include <criterion/criterion.h>
#include <stdlib.h>

static struct entry entry;
static struct buf bytes;
static void tear_down(void)
{
    entry_free(&entry);
    buf_free(&bytes);
}
static struct splitmix chance = {1};
TestSuite(entry, .fini = tear_down, .timeout = 20);

/* Gather count transactions of len bytes that differ in their first byte, close, and read. */
static void there_and_back(unsigned count, size_t len, bool packable)
{
    uint8_t *txn = mem_zero(len);
    for (unsigned i = 0; i < count; i++) {
        for (size_t k = 1; k < len; k++)
            txn[k] = (uint8_t)(packable ? 7 : splitmix_next(&chance));
        txn[0] = (uint8_t)i;
        entry_add(&entry, (struct slice){txn, len});
    }
    bytes.len = 0;
    bool seeded = entry.seeded = count % 2 == 0;
    memset(entry.seed, 0x5e, SALT_BYTES);
    entry_close(&entry, 1234, &bytes);
    cr_expect_eq(entry.count, 0);
    cr_expect_eq(bytes.data[0], seeded ? 2 : 1, "earlier builds read what has no seed");

    struct entry_view view;
    struct slice got;
    cr_assert_eq(entry_open(buf_bytes(&bytes), &view), 0);
    cr_expect_eq(view.time_ms, 1234);
    cr_expect_eq(view.seeded, seeded);
    if (seeded) cr_expect_eq(memcmp(view.seed, entry.seed, SALT_BYTES), 0);
    cr_expect_eq(view.count, count);
    for (unsigned i = 0; i < count; i++) {
        cr_assert(entry_next(&view, &got));
        cr_expect(got.len == len && *(const uint8_t *)got.data == (uint8_t)i);
    }
    cr_expect_not(entry_next(&view, &got));
    cr_expect_not(view.txns.failed);
    entry_view_free(&view);
    free(txn);
}

Test(entry, small_ones_and_packed_ones_and_noise_survive)
{
    there_and_back(0, 1, true);
    there_and_back(1, 100, true);
    cr_expect_eq(bytes.data[1], 0, "too small to pack");
    there_and_back(100, 300, true);
    cr_expect(bytes.len < 3000, "packed");
    there_and_back(20, 300, false);
    cr_expect_eq(bytes.data[1], 0, "packing saves nothing");
}

/* Whether an entry is compressed if each 256 bytes of it are noise after this many zeros. */
static bool is_compressed(size_t zeros)
{
    uint8_t txn[256] = {0};
    for (unsigned i = 0; i < 100; i++) {
        for (size_t k = zeros; k < sizeof(txn); k++)
            txn[k] = (uint8_t)splitmix_next(&chance);
        entry_add(&entry, (struct slice){txn, sizeof(txn)});
    }
    bytes.len = 0;
    entry_close(&entry, 1, &bytes);
    return bytes.data[1] != 0;
}

Test(entry, a_large_one_is_compressed_only_for_a_real_saving)
{
    cr_expect_not(is_compressed(16));
    cr_expect(is_compressed(64));
    there_and_back(100, 300, false);
}

/* The count takes one byte up to 127, and two from 128 on. */
Test(entry, each_count_around_the_second_byte_is_read_back)
{
    for (unsigned count = 0; count <= 258; count++)
        there_and_back(count, 3, true);
}

Test(entry, a_full_one_says_so_and_still_closes_within_the_limit)
{
    uint8_t *txn = mem_alloc(TXN_BYTES_MAX);
    for (size_t i = 0; i < TXN_BYTES_MAX; i++)
        txn[i] = (uint8_t)splitmix_next(&chance);
    while (entry_fits(&entry, TXN_BYTES_MAX))
        entry_add(&entry, (struct slice){txn, TXN_BYTES_MAX});
    cr_expect_eq(entry.count, 3);
    entry_close(&entry, 1, &bytes);
    cr_expect_leq(bytes.len, ENTRY_BYTES_MAX);
    for (unsigned i = 0; i < ENTRY_TXNS_MAX; i++)
        entry_add(&entry, (struct slice){txn, 3});
    cr_expect_not(entry_fits(&entry, 3), "the count is bounded too");
    free(txn);
}

Test(entry, another_version_is_told_apart_from_damage)
{
    struct entry_view view;
    entry.seeded = true;
    entry_close(&entry, 1, &bytes);
    bytes.data[0] = ENTRY_VERSION + 1;
    cr_expect_eq(entry_open(buf_bytes(&bytes), &view), ERR_VERSION);
    bytes.data[0] = ENTRY_VERSION;
    bytes.data[1] = 2;
    cr_expect_eq(entry_open(buf_bytes(&bytes), &view), ERR_CORRUPT);
}

/* Every cut is refused, at the latest after the last transaction. */
Test(entry, every_shorter_form_is_corrupt)
{
    uint8_t txn[ENTRY_PACK_BYTES_MIN / 4] = {1};
    for (unsigned i = 0; i < 4; i++)
        entry_add(&entry, (struct slice){txn, sizeof(txn)});
    entry.seeded = true;
    entry_close(&entry, 1, &bytes);
    for (size_t len = 0; len < bytes.len; len++) {
        struct entry_view view;
        struct slice got;
        uint8_t *exact = mem_copy(bytes.data, len);
        if (entry_open((struct slice){exact, len}, &view) == 0) {
            while (entry_next(&view, &got))
                continue;
            cr_expect(view.txns.failed, "%zu bytes", len);
            entry_view_free(&view);
        }
        free(exact);
    }
}

/* Transaction i has i records: the first ones share a block, the later ones do not fit into it. */
Test(entry, decoded_at_once_each_transaction_has_its_own_parts)
{
    struct txn_record records[40] = {{0}};
    struct entry_txns txns;
    for (unsigned i = 0; i < ARRAY_COUNT(records); i++) {
        struct txn txn = {.stream = slice_str("s"), .records = records, .records_count = i};
        for (unsigned k = 0; k < i; k++)
            records[k].ref = 100 * i + k;
        cr_assert_eq(txn_encode(&txn, &bytes), 0);
        entry_add(&entry, buf_bytes(&bytes));
        bytes.len = 0;
    }
    entry_close(&entry, 1, &bytes);
    cr_assert_eq(entry_decode(buf_bytes(&bytes), &txns), 0);
    cr_assert_eq(txns.count, ARRAY_COUNT(records));
    for (unsigned i = 0; i < txns.count; i++)
        for (unsigned k = 0; k < i; k++)
            cr_assert_eq(txns.all[i].txn.records[k].ref, 100 * i + k);
    cr_expect_null(txns.all[1].txn.memory);
    cr_expect_not_null(txns.all[txns.count - 1].txn.memory);
    entry_txns_free(&txns);
}
