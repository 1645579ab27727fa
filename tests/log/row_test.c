/* tests/log/row_test.c -- values of rows: what is added to one is found in it. */
#include "log/stream/row.h"

#include <criterion/criterion.h>

/* The row of a producer whose last number is last_n, with one outcome. */
static void producer_put(struct buf *out, uint64_t last_n)
{
    static const uint8_t rest[] = {1, 0, 0, 0, 0}; /* Count, base, newest. */
    static const uint8_t outcome[] = {9, 9, 9, 9, 9, 9, 9, 9, 0, 0, 0};
    out->len = 0;
    buf_varint(out, last_n);
    buf_put(out, rest, sizeof rest);
    buf_put(out, outcome, sizeof outcome);
}

/* The number after the last one there is would be 0, and its producer could begin anew. */
Test(row, a_producers_numbers_end_and_never_wrap)
{
    struct buf value = {0}, next = {0};
    struct producer_row row;
    struct producer_outcome outcome = {.content = 1, .version = 7};
    producer_put(&value, UINT64_MAX - 1);
    cr_assert(producer_row_add(&next, buf_bytes(&value), &outcome, true));
    cr_assert(producer_row_get(buf_bytes(&next), &row));
    cr_expect_eq(row.last_n, UINT64_MAX);
    cr_expect_eq(row.count, 2);
    value.len = 0;
    cr_expect_not(producer_row_add(&value, buf_bytes(&next), &outcome, true));
    cr_expect_eq(value.len, 0);
    buf_free(&value);
    buf_free(&next);
}

static void outcome_expect(const struct producer_outcome *got, const struct producer_outcome *want,
                           bool hashed)
{
    cr_expect_eq(got->content, hashed ? want->content : 0);
    cr_expect(got->first == want->first && got->last == want->last);
    cr_expect(got->version == want->version && got->rejected == want->rejected);
    cr_expect_eq(got->failed, want->failed);
}

/* A row from an entry of version 1 loses its hashes with the next number, and never gets one again.
 */
Test(row, a_producers_hashes_go_and_the_outcomes_stay)
{
    enum { NUMBERS = 3 * PRODUCER_OUTCOMES_MAX };
    struct producer_outcome outcomes[NUMBERS];
    struct buf value = {0}, next = {0};
    struct producer_row row;
    seq_t last = 0;
    for (unsigned i = 0; i < NUMBERS; i++) {
        bool rejected = i % 5 == 0;
        outcomes[i] = (struct producer_outcome){.content = 1 + i, .version = 7 + i / 2};
        outcomes[i].rejected = rejected;
        outcomes[i].failed = rejected ? 3 : 0;
        outcomes[i].first = rejected ? 0 : last + 1 + i;
        if (!rejected) last = outcomes[i].last = outcomes[i].first + i % 3;
        bool hashed = i != NUMBERS / 2; /* Entries of the old kind may follow. */
        next.len = 0;
        cr_assert(producer_row_add(&next, buf_bytes(&value), &outcomes[i], hashed));
        cr_assert(producer_row_get(buf_bytes(&next), &row));
        cr_expect_eq(row.hashed, i < NUMBERS / 2);
        for (unsigned k = 0; k < row.count; k++)
            outcome_expect(&row.outcomes[k], &outcomes[i + 1 - row.count + k], row.hashed);
        cr_expect_eq(producer_row_find(&row, i + 1), &row.outcomes[row.count - 1]);
        value.len = 0;
        buf_put(&value, next.data, next.len);
    }
    cr_expect_eq(producer_row_find(&row, NUMBERS - PRODUCER_OUTCOMES_MAX), NULL);
    buf_free(&value);
    buf_free(&next);
}
