/* tests/chatd/live/sends_test.c -- the sends of one chat are answered in the order they came in. */
#include <criterion/criterion.h>

#include "chatd/live/sends.h"

static struct sends sends; /* Each test runs in its own process. */
static struct sending first, second, third;
static struct sending *told[3];
static unsigned told_count;

static void tell(struct sending *sending)
{
    told[told_count++] = sending;
}

static void set_up(void)
{
    first.tell = second.tell = third.tell = tell;
    sends_add(&sends, &first);
    sends_add(&sends, &second);
    sends_add(&sends, &third);
}
TestSuite(sends, .init = set_up, .timeout = 5);

Test(sends, an_answer_known_early_waits_for_those_before_it)
{
    sends_decided(&sends, &second);
    cr_expect_eq(told_count, 0);
    sends_decided(&sends, &first);
    cr_expect_eq(told_count, 2);
    cr_expect_eq(told[0], &first);
    cr_expect_eq(told[1], &second);
    cr_expect_eq(sends.count, 1);
}

static struct sending *gone[3];
static unsigned gone_count;

static void go(struct sending *sending)
{
    gone[gone_count++] = sending;
}

Test(sends, one_that_is_looked_up_goes_before_those_behind_it)
{
    first.go = second.go = third.go = go;
    sends_ready(&sends, &third);
    sends_ready(&sends, &second);
    cr_expect_eq(gone_count, 0);
    sends_ready(&sends, &first);
    cr_expect_eq(gone_count, 3);
    cr_expect_eq(gone[0], &first);
    cr_expect_eq(gone[2], &third);
}

Test(sends, one_that_was_refused_holds_up_nobody)
{
    first.go = second.go = third.go = go;
    sends_ready(&sends, &second);
    sends_decided(&sends, &first);
    cr_expect_eq(gone_count, 1);
    sends_ready(&sends, &third);
    cr_expect_eq(gone_count, 2);
}

Test(sends, what_is_ready_goes_when_the_connection_closes)
{
    first.go = second.go = third.go = go;
    sends_ready(&sends, &second);
    sends_close(&sends);
    cr_expect_eq(gone_count, 1);
    sends_ready(NULL, &first);
    cr_expect_eq(gone_count, 2);
}

/* Each request is freed when it is told: a second time would be a crash. */
Test(sends, each_ends_once_when_the_connection_closes)
{
    sends_decided(&sends, &second);
    sends_close(&sends);
    cr_expect_eq(told_count, 1);
    cr_expect_eq(told[0], &second);
    sends_decided(NULL, &third);
    sends_decided(NULL, &first);
    cr_expect_eq(told_count, 3);
}

Test(sends, the_number_known_to_be_used_never_goes_back)
{
    sends_used(&sends, 7);
    sends_used(&sends, 3);
    cr_expect_eq(sends.n, 7);
}
