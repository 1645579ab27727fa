/* tests/jepsen/check_keys_test.c -- tests the end-to-end encryption checkers with small histories.
 * Each history must pass normally, and must fail its check when `anomaly` is true. */
#include <criterion/criterion.h>

#include "tests/jepsen/tale.h"

TestSuite(check_keys, .timeout = 60);

static void keys(struct tale *t, int f, struct op_keys fields, int64_t at_ms, int outcome)
{
    struct op op = base(t, f, t->ann);
    op.keys = fields;
    op.why = outcome == OP_OK ? WHY_NONE : WHY_BUSY;
    tell(t, op, at_ms, at_ms + 5, outcome);
}

static void enqueue(struct tale *t, uint64_t message, int64_t at_ms, int outcome)
{
    keys(t, OP_ENQUEUE, (struct op_keys){.id = message}, at_ms, outcome);
}

/* Record a read of the whole key queue. Each digit of `messages` is the id of one message. */
static void receive(struct tale *t, const char *messages, int64_t at_ms)
{
    struct entry entries[8];
    uint32_t count = (uint32_t)strlen(messages);
    for (uint32_t i = 0; i < count; i++)
        entries[i] = (struct entry){.key = (uint64_t)(messages[i] - '0')};
    struct op op = base(t, OP_RECEIVE, t->bob);
    op.hist =
        (struct op_hist){.from = 1, .entries = entries, .entries_count = count, .head = count};
    tell(t, op, at_ms, at_ms + 5, OP_OK);
}

static void only_a_retry_gets_the_same_one_time_key(struct tale *t, bool anomaly)
{
    keys(t, OP_CLAIM, (struct op_keys){1, 7}, 10, OP_OK);
    keys(t, OP_CLAIM, (struct op_keys){2, 0}, 20, OP_OK);
    /* Key 0 is the fallback key, which may be claimed more than once. */
    keys(t, OP_CLAIM, (struct op_keys){3, 0}, 30, OP_OK);
    keys(t, OP_CLAIM, (struct op_keys){anomaly ? 4 : 1, 7}, 40, OP_OK);
}

static void a_retried_message_is_queued_once(struct tale *t, bool anomaly)
{
    enqueue(t, 1, 10, OP_INFO);
    enqueue(t, 2, 20, OP_OK);
    enqueue(t, 1, 30, OP_OK);
    receive(t, anomaly ? "121" : "12", 40);
}

static void an_acknowledged_message_is_in_the_queue(struct tale *t, bool anomaly)
{
    enqueue(t, 1, 10, OP_OK);
    enqueue(t, 2, 20, OP_OK);
    receive(t, "1", anomaly ? 30 : 22);
}

static void a_refused_message_is_not_in_the_queue(struct tale *t, bool anomaly)
{
    enqueue(t, 1, 10, anomaly ? OP_FAIL : OP_INFO);
    receive(t, "1", 20);
}

static void only_concurrent_messages_swap_places(struct tale *t, bool anomaly)
{
    enqueue(t, 1, 10, OP_OK);
    enqueue(t, 2, anomaly ? 20 : 12, OP_OK);
    receive(t, "21", 30);
}

static void readers_agree(struct tale *t, bool anomaly)
{
    enqueue(t, 1, 10, OP_INFO);
    enqueue(t, 2, 10, OP_INFO);
    receive(t, "1", 20);
    receive(t, anomaly ? "2" : "1", 30);
}

static void an_old_roster_works_until_the_change_is_acknowledged(struct tale *t, bool anomaly)
{
    keys(t, OP_ROSTER, (struct op_keys){.value = 5}, 10, OP_OK);
    keys(t, OP_CHANGE_ROSTER, (struct op_keys){.id = 1}, 20, OP_INFO);
    keys(t, OP_CHANGE_ROSTER, (struct op_keys){.id = 1}, 40, OP_OK);
    keys(t, OP_SEND_ENCRYPTED, (struct op_keys){.value = 5}, anomaly ? 50 : 42, OP_OK);
}

static void a_retried_change_began_with_its_first_attempt(struct tale *t, bool anomaly)
{
    keys(t, OP_CHANGE_ROSTER, (struct op_keys){.id = 1}, 10, OP_INFO);
    keys(t, OP_ROSTER, (struct op_keys){.value = 6}, 20, OP_OK);
    keys(t, OP_CHANGE_ROSTER, (struct op_keys){.id = anomaly ? 2 : 1}, 30, OP_OK);
    keys(t, OP_SEND_ENCRYPTED, (struct op_keys){.value = 6}, 40, OP_OK);
}

Test(check_keys, each_history_passes_and_each_anomaly_is_found)
{
    static const struct tale_row histories[] = {
        {only_a_retry_gets_the_same_one_time_key, CHECK_CLAIM},
        {a_retried_message_is_queued_once, CHECK_QUEUE},
        {an_acknowledged_message_is_in_the_queue, CHECK_QUEUE},
        {a_refused_message_is_not_in_the_queue, CHECK_QUEUE},
        {only_concurrent_messages_swap_places, CHECK_QUEUE},
        {readers_agree, CHECK_QUEUE},
        {an_old_roster_works_until_the_change_is_acknowledged, CHECK_ROSTER},
        {a_retried_change_began_with_its_first_attempt, CHECK_ROSTER},
    };
    tales_check(histories, ARRAY_COUNT(histories));
}
