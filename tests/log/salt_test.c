/* tests/log/salt_test.c -- who has the disk and a good guess of what an erased record said finds
 * nothing there that confirms it; and a number sent twice is still compared with what it wrote.
 *
 * Method: all that is known of a partition beside the erased payload, its seeds and its salts is
 * put together with the right guess, in every form that a store keeps, and searched on the disk.
 * Entries of version 1 show that the search finds them. */
#include <criterion/criterion.h>
#include <stdio.h>

#include "log/base/pack.h"
#include "log/stream/row.h"
#include "tests/log/store_rig.h"

enum { HOUR_MS = 3600 * 1000, FORMS = 4 };

static const struct slice stream = {"c/1", 3}, guess = {"yes, at nine", 12};

static struct world *world;
static struct rig rig;
static uint64_t history; /* As far as the guess tells. */
static void set_up(void)
{
    world = world_create(1);
    rig_open(&rig, world, "n1", 64 << 20);
}
static void tear_down(void)
{
    rig_close(&rig);
    world_destroy(world);
}
TestSuite(salt, .init = set_up, .fini = tear_down, .timeout = 60);

/* Apply txn, and take note of what an entry of version 1 makes of the history. */
static struct outcome run(const struct txn *txn)
{
    struct buf bytes = {0}, told = {0};
    uint8_t where[16] = {0};
    struct outcome outcome = rig_txn(&rig, txn, env_wall_ms(rig.env));
    cr_assert_eq(txn_encode(txn, &bytes), 0);
    outcome_encode(&outcome, &told);
    put_u64(where, store_facts(rig.store)->index);
    history = hash64_seed((struct slice){where, sizeof(where)}, history);
    history = hash64_seed(buf_bytes(&told), hash64_seed(buf_bytes(&bytes), history));
    buf_free(&bytes);
    buf_free(&told);
    return outcome;
}

static struct txn sending(const struct txn_record *record, uint64_t n)
{
    return (struct txn){.stream = stream,
                        .producer = slice_str("ann/phone"),
                        .n = n,
                        .records = record,
                        .records_count = 1};
}

static struct outcome send(uint64_t n, struct slice payload)
{
    struct txn_record record = {.kind = 1, .flags = RECORD_COUNTED, .payload = payload};
    struct txn txn = sending(&record, n);
    return run(&txn);
}

static struct outcome erase(seq_t seq)
{
    return run(&(struct txn){.stream = stream, .erases = &seq, .erases_count = 1});
}

static struct record_view read_record(seq_t seq, struct buf *bytes)
{
    struct record_view record;
    struct store_query query = {.kind = STORE_RECORDS,
                                .stream = stream,
                                .from = seq,
                                .limit_count = 1,
                                .limit_bytes = 1 << 20};
    cr_assert_eq(rig_query(&rig, &query), 0);
    struct reader r = reader_of(buf_bytes(&query.rows));
    record_decode(&r, &record);
    cr_assert(reader_done(&r));
    *bytes = query.rows;
    return record;
}

/* ---- what a guess comes to ---- */

struct form {
    const char *name;
    uint8_t bytes[SHA_BYTES];
    size_t len;
};

/* The first record of the stream, erased or not, as it is when it says what is guessed. */
static void forms_make(struct form forms[FORMS])
{
    struct sha sha;
    struct buf rows, link = {0};
    struct record_view record = read_record(1, &rows);
    struct txn_record sent = {.kind = record.kind, .payload = guess};
    struct txn txn = sending(&sent, 1);
    sha_init(&sha);
    forms[0] = (struct form){.name = "digest", .len = SHA_BYTES};
    sha_256(&sha, guess, forms[0].bytes);
    forms[1] = (struct form){.name = "chain", .len = SHA_BYTES};
    buf_put(&link, (uint8_t[SHA_BYTES]){0}, SHA_BYTES);
    record_row_header(&link, &record);
    buf_put(&link, forms[0].bytes, SHA_BYTES);
    sha_256(&sha, buf_bytes(&link), forms[1].bytes);
    forms[2] = (struct form){.name = "producer's hash", .len = 8};
    put_u64(forms[2].bytes, txn_content_hash(&txn));
    forms[3] = (struct form){.name = "history", .len = 8};
    put_u64(forms[3].bytes, history);
    sha_close(&sha);
    buf_free(&link);
    buf_free(&rows);
}

static bool on_disk(const void *bytes, size_t len)
{
    return rig_holds(&rig, (struct slice){bytes, len});
}

/* A record that says it, written, merged, erased; and half a day later. */
static void live_and_erase(void)
{
    cr_assert_eq(send(1, guess).status, 0);
    cr_assert_eq(rig_checkpoint(&rig), 0);
    world_run_for(world, 1000 * 1000);
    cr_assert_eq(send(2, slice_str("see you")).status, 0);
    cr_assert_eq(rig_checkpoint(&rig), 0);
    cr_assert_eq(erase(1).status, 0);
    cr_assert_eq(rig_checkpoint(&rig), 0);
    cr_expect(on_disk(guess.data, guess.len));
    sim_node_wall_shift(rig.node, 13 * HOUR_MS);
    for (int quiet = 0; quiet < 3;) {
        int answer = store_compact(rig.store, UINT64_MAX);
        cr_assert_geq(answer, 0);
        quiet = answer == 0 ? quiet + 1 : 0;
        world_run_for(world, 1000);
    }
    cr_expect(!on_disk(guess.data, guess.len));
}

Test(salt, nothing_on_the_disk_confirms_a_guess_of_what_was_erased)
{
    struct form forms[FORMS];
    live_and_erase();
    forms_make(forms);
    for (unsigned i = 0; i < FORMS; i++)
        cr_expect(!on_disk(forms[i].bytes, forms[i].len), "%s", forms[i].name);
}

Test(salt, the_search_finds_what_was_kept_below_level_2)
{
    struct form forms[FORMS];
    rig.unsalted = true;
    live_and_erase();
    forms_make(forms);
    for (unsigned i = 0; i < FORMS; i++)
        cr_expect(on_disk(forms[i].bytes, forms[i].len), "%s", forms[i].name);
}

Test(salt, a_salt_goes_with_its_payload_and_tells_nothing_of_others)
{
    uint8_t salts[2][SALT_BYTES];
    struct txn_record records[2] = {{.payload = guess}, {.payload = guess}};
    struct buf bytes;
    run(&(struct txn){.stream = stream, .records = records, .records_count = 2});
    for (unsigned i = 0; i < 2; i++) {
        struct record_view record = read_record(1 + i, &bytes);
        cr_assert_eq(record.salt.len, SALT_BYTES);
        memcpy(salts[i], record.salt.data, SALT_BYTES);
        buf_free(&bytes);
    }
    cr_expect_neq(memcmp(salts[0], salts[1], SALT_BYTES), 0);
    erase(1);
    cr_assert_eq(rig_checkpoint(&rig), 0);
    cr_expect(!on_disk(salts[0], SALT_BYTES));
    cr_expect(on_disk(salts[1], SALT_BYTES));
}

/* ---- numbers that come again ---- */

static void expect_again(uint64_t n, struct slice payload, int status)
{
    struct outcome again = send(n, payload);
    cr_expect_eq(again.status, status, "n %d: %s", (int)n, err_text(again.status));
    cr_expect_eq(again.duplicate, status == 0);
    if (status == 0) cr_expect_eq(again.first, n);
}

static void all_again(void)
{
    expect_again(1, slice_str("one"), 0);
    expect_again(1, slice_str("two"), ERR_REUSED);
    expect_again(2, slice_str("erased, so anything will do"), 0);
}

Test(salt, a_repeat_is_compared_with_the_records_while_they_stand)
{
    send(1, slice_str("one"));
    send(2, slice_str("two"));
    erase(2);
    all_again();
    cr_assert_eq(rig_checkpoint(&rig), 0);
    rig_crash(&rig, SIM_POWER); /* Now they come from a run. */
    all_again();
}

/* Numbers of before the level was raised keep their outcomes, and what a refused text said is not
 * known any more. */
Test(salt, what_was_sent_below_level_2_is_compared_as_well)
{
    struct txn_check check = {.kind = TXN_IF_PRESENT, .key = slice_str("m/ann")};
    struct txn_record record = {.payload = guess};
    struct txn refused = sending(&record, 3);
    refused.checks = &check;
    refused.checks_count = 1;
    rig.unsalted = true;
    send(1, slice_str("one"));
    send(2, slice_str("two"));
    cr_expect_eq(run(&refused).status, ERR_REJECTED);
    expect_again(2, slice_str("other"), ERR_REUSED);
    expect_again(3, slice_str("other"), ERR_REUSED);
    rig.unsalted = false;
    expect_again(2, slice_str("other"), ERR_REUSED);
    expect_again(2, slice_str("two"), 0);
    cr_expect_eq(send(4, slice_str("three")).status, 0);
    expect_again(2, slice_str("other"), ERR_REUSED);
    expect_again(2, slice_str("two"), 0);
    cr_expect_eq(send(3, slice_str("other")).status, ERR_REJECTED);
}

/* After an outage every client sends its last messages again, and no row is in memory. */
Test(salt, cold_repeats_are_read_together)
{
    enum { SENDERS = 1000 };
    struct entry entry = {0};
    struct buf payload = {0}, bytes = {0};
    struct txn_record record = {.payload = guess};
    struct txn txn = sending(&record, 1);
    for (unsigned i = 0; i < SENDERS; i++) {
        char name[16];
        snprintf(name, sizeof(name), "c/%u", i);
        txn.stream = slice_str(name);
        bytes.len = 0;
        cr_assert_eq(txn_encode(&txn, &bytes), 0);
        entry_add(&entry, buf_bytes(&bytes));
    }
    rig_close_entry(&rig, &entry, 1, &payload);
    rig_apply(&rig, buf_bytes(&payload));
    cr_assert_eq(rig_checkpoint(&rig), 0);
    rig_crash(&rig, SIM_POWER);
    rig.pauses_count = 0;
    rig_apply(&rig, buf_bytes(&payload));
    cr_expect_lt(rig.pauses_count, 10);
    entry_free(&entry);
    buf_free(&payload);
    buf_free(&bytes);
}
