/* tests/jepsen/check_test.c -- each check finds its own kind of lie, and nothing in a true history.
 *
 * Method: random histories of a cluster that does all as it should; then one answer, push or fact
 * of each is altered, and the check that it concerns must say so. */
#include <criterion/criterion.h>
#include <stdio.h>

#include "jepsen/check/check.h"
#include "jepsen/sim/splitmix.h"
#include "tests/jepsen/ideal.h"

TestSuite(check, .timeout = 300);

/* ---- true histories ---- */

static struct history *ideal(uint64_t seed, unsigned ops)
{
    struct history *h;
    cr_assert_eq(history_create(NULL, &h), 0);
    ideal_run(&(struct ideal){seed, ops, 3}, h);
    return h;
}

Test(check, a_true_history_holds)
{
    for (uint64_t seed = 1; seed <= 30; seed++) {
        struct history *h = ideal(seed, 3000);
        struct verdict *verdict = check_history(h);
        if (verdict_code(verdict) != 0) verdict_print(verdict, stderr);
        cr_expect_eq(verdict_code(verdict), 0, "seed %lu", seed);
        for (int i = 0; i < CHECK_COUNT; i++) {
            if (check_rows[i].guarantees == GUARANTEE(12)) continue; /* See check_keys_test.c. */
            if (i == CHECK_SHARED) continue;                         /* See check_shared_test.c. */
            cr_expect(verdict->checks[i].judged > 0 || i == CHECK_PROGRESS, "%s",
                      check_rows[i].name);
        }
        verdict_free(verdict);
        cr_assert_eq(history_close(h), 0);
    }
}

/* ---- one lie each ---- */

static struct splitmix chance;

/* The kept entries are the history's own; only a liar writes there. */
static struct entry *own(const struct entry *entries)
{
    return (struct entry *)(uintptr_t)entries;
}

/* A random operation of a kind that was done and is `about` what the lie needs; aborts if there is
 * none. */
static struct op *any(struct history *h, int f,
                      bool (*about)(const struct history *, const struct op *))
{
    size_t start = splitmix_below(&chance, h->ops_count);
    for (size_t i = 0; i < h->ops_count; i++) {
        struct op *op = &h->ops[(start + i) % h->ops_count];
        if (op->f == f && op->outcome == OP_OK && (about == NULL || about(h, op))) return op;
    }
    cr_assert_fail("the history has no such operation");
    return NULL;
}

static struct final *final_of(struct history *h, name_t log)
{
    for (size_t i = 0;; i++)
        if (h->finals[i].log == log) return &h->finals[i];
}

static bool is_first_try(const struct history *h, const struct op *op)
{
    for (size_t i = 0; i < h->ops_count; i++)
        if (&h->ops[i] != op && h->ops[i].f == OP_SEND &&
            h->ops[i].send.entries[0].key == op->send.entries[0].key)
            return false;
    return true;
}
static bool is_single(const struct history *h, const struct op *op)
{
    return op->send.entries_count == 1 && is_first_try(h, op);
}
static bool is_together(const struct history *h, const struct op *op)
{
    return op->send.entries_count > 1 && is_first_try(h, op);
}
static bool is_long_page(const struct history *h, const struct op *op)
{
    (void)h;
    return op->hist.entries_count > 2 && op->hist.first > 100;
}
static bool is_high(const struct history *h, const struct op *op)
{
    (void)h;
    return op->mark.result > 100;
}
static bool is_later_set(const struct history *h, const struct op *op)
{
    (void)h;
    return op->setting.if_version > 50;
}
static bool is_by_owner(const struct history *h, const struct op *op)
{
    return op->user == h->ops[0].user && op->invoked_ns > h->ops[100].done_ns;
}

static void loses_a_record(struct history *h)
{
    struct final *final = final_of(h, any(h, OP_SEND, NULL)->log);
    final->head -= 10;
    final->entries_count -= 10;
}
static void acknowledges_elsewhere(struct history *h)
{
    any(h, OP_SEND, is_single)->send.seq++;
}
static void doubles_a_record(struct history *h)
{
    const struct op *op = any(h, OP_SEND, is_single);
    struct final *final = final_of(h, op->log);
    struct entry *entries = own(final->entries);
    entries[final->entries_count - 1] = entries[op->send.seq - 1];
}
static void swaps_two_records(struct history *h)
{
    const struct op *a = any(h, OP_SEND, is_single), *b = a;
    while (b == a || b->log != a->log || b->send.producer != a->send.producer)
        b = any(h, OP_SEND, is_single);
    struct entry *entries = own(final_of(h, a->log)->entries);
    struct entry entry = entries[a->send.seq - 1];
    entries[a->send.seq - 1] = entries[b->send.seq - 1];
    entries[b->send.seq - 1] = entry;
}
static void shows_another_record(struct history *h)
{
    own(any(h, OP_HIST, is_long_page)->hist.entries)[1].key += 1;
}
static void shows_a_damaged_record(struct history *h)
{
    struct push *push = &h->pushes[splitmix_below(&chance, h->pushes_count)];
    push->what = PUSH_RECORD;
    push->entry.hash ^= 4;
}
static void leaves_out_part_of_a_page(struct history *h)
{
    struct op_hist *hist = &any(h, OP_HIST, is_long_page)->hist;
    hist->first++, hist->entries++, hist->entries_count--;
}
static void reads_the_past(struct history *h)
{
    struct op_hist *hist = &any(h, OP_HIST, is_long_page)->hist;
    hist->head = 50;
    hist->from = hist->first = hist->entries_count = 0;
}
static void knows_the_future(struct history *h)
{
    struct op *op = any(h, OP_SEND, is_single);
    op->invoked_ns = op->done_ns = h->ops[h->ops_count - 1].invoked_ns;
}
static void differs_on_a_replica(struct history *h)
{
    own(final_of(h, any(h, OP_SEND, NULL)->log)[1].entries)[7].hash ^= 1;
}
static void has_a_hole(struct history *h)
{
    final_of(h, any(h, OP_SEND, NULL)->log)->head++;
}
static void shows_a_part(struct history *h)
{
    const struct op *op = any(h, OP_SEND, is_together);
    struct op *read = any(h, OP_HIST, NULL);
    read->log = op->log;
    read->hist = (struct op_hist){.head = op->send.seq};
}
static void keeps_a_part(struct history *h)
{
    const struct op *op = any(h, OP_SEND, is_together);
    own(final_of(h, op->log)->entries)[op->send.seq].key = 1u << 30;
}
static void refuses_what_it_does(struct history *h)
{
    struct op *op = any(h, OP_SEND, is_single);
    op->outcome = OP_FAIL;
    op->why = WHY_LEADER;
}
static struct push *push_any(struct history *h)
{
    struct push *push;
    do
        push = &h->pushes[splitmix_below(&chance, h->pushes_count)];
    while (push->what != PUSH_RECORD || push->seq < 100);
    return push;
}
static void skips_a_push(struct history *h)
{
    struct push *push = push_any(h), *next = push + 1;
    while (next->subscriber != push->subscriber || next->log != push->log ||
           next->connection != push->connection)
        if (++next == h->pushes + h->pushes_count) {
            push = push_any(h);
            next = push + 1;
        }
    push->log = 0;
}
static void pushes_again(struct history *h)
{
    struct push *push = push_any(h), *next = push + 1;
    while (next->subscriber != push->subscriber || next->log != push->log ||
           next->connection != push->connection || next->what != PUSH_RECORD)
        if (++next == h->pushes + h->pushes_count) {
            push = push_any(h);
            next = push + 1;
        }
    next->seq = push->seq;
    next->entry = push->entry;
}
static void never_pushes_the_end(struct history *h)
{
    struct push *last = &h->pushes[h->pushes_count - 1];
    while (last->what != PUSH_RECORD || last->subscriber != h->ops[0].user)
        last--;
    last->log = 0;
}
static void moves_a_cursor_back(struct history *h)
{
    any(h, OP_MARKS, is_high)->mark.result = 1;
}
static void moves_a_cursor_by_itself(struct history *h)
{
    any(h, OP_MARKS, NULL)->mark.result += 1000000;
}
static void loses_an_update(struct history *h)
{
    any(h, OP_SET, is_later_set)->setting.if_version -= 40;
}
static void reads_another_value(struct history *h)
{
    any(h, OP_GET, NULL)->setting.value += 1000000;
}
static void lets_a_stranger_in(struct history *h)
{
    struct membership *change = &h->memberships[h->memberships_count - 1];
    while (change->joined)
        change--;
    change->seq = 3;
}
static void refuses_a_member(struct history *h)
{
    struct op *op = any(h, OP_HIST, is_by_owner);
    op->outcome = OP_FAIL;
    op->why = WHY_DENIED;
}
static void has_two_histories(struct history *h)
{
    h->replicas[splitmix_below(&chance, h->replicas_count)].hash++;
}
static void has_two_leaders(struct history *h)
{
    h->replicas[splitmix_below(&chance, h->replicas_count)].leader++;
}
static void forgets_a_term(struct history *h)
{
    h->replicas[3].term -= 2;
}
static void shows_who_is_gone(struct history *h)
{
    h->presences[1].online = !h->presences[1].online;
}
static void crashes(struct history *h)
{
    history_trouble(h, &(struct trouble){5, h->ops[0].user, history_word(h, "signal 6")});
}
static void breaks_nothing(struct history *h)
{
    h->faults_count = 0;
}

static const struct lie {
    void (*tell)(struct history *h);
    enum check check;
} lies[] = {
    {loses_a_record, CHECK_KEPT},
    {acknowledges_elsewhere, CHECK_KEPT},
    {doubles_a_record, CHECK_ONCE},
    {swaps_two_records, CHECK_ONCE},
    {shows_another_record, CHECK_SAME},
    {shows_a_damaged_record, CHECK_SAME},
    {leaves_out_part_of_a_page, CHECK_SAME},
    {reads_the_past, CHECK_ORDER},
    {knows_the_future, CHECK_ORDER},
    {differs_on_a_replica, CHECK_DENSE},
    {has_a_hole, CHECK_DENSE},
    {shows_a_part, CHECK_WHOLE},
    {keeps_a_part, CHECK_WHOLE},
    {refuses_what_it_does, CHECK_HONEST},
    {skips_a_push, CHECK_FOLLOW},
    {pushes_again, CHECK_FOLLOW},
    {never_pushes_the_end, CHECK_FOLLOW},
    {moves_a_cursor_back, CHECK_CURSOR},
    {moves_a_cursor_by_itself, CHECK_CURSOR},
    {loses_an_update, CHECK_VERSION},
    {reads_another_value, CHECK_VERSION},
    {lets_a_stranger_in, CHECK_MEMBER},
    {refuses_a_member, CHECK_MEMBER},
    {has_two_histories, CHECK_HASH},
    {has_two_leaders, CHECK_LEADER},
    {forgets_a_term, CHECK_LEADER},
    {shows_who_is_gone, CHECK_ONLINE},
    {crashes, CHECK_WORKS},
    {breaks_nothing, CHECK_ENOUGH},
};

Test(check, one_lie_is_found_by_the_check_it_concerns)
{
    for (size_t i = 0; i < ARRAY_COUNT(lies); i++)
        for (uint64_t seed = 1; seed <= 3; seed++) {
            struct history *h = ideal(seed, 3000);
            chance = (struct splitmix){seed};
            lies[i].tell(h);
            struct verdict *verdict = check_history(h);
            bool seen = verdict->checks[lies[i].check].found > 0;
            if (!seen) verdict_print(verdict, stderr);
            cr_expect(seen, "lie %zu, seed %lu: not found by %s", i, seed,
                      check_rows[lies[i].check].name);
            cr_expect_eq(verdict_code(verdict),
                         lies[i].check == CHECK_ENOUGH ? VERDICT_TOO_LITTLE : VERDICT_VIOLATION);
            verdict_free(verdict);
            cr_assert_eq(history_close(h), 0);
        }
}

/* The end of its log was cut off, as a fault. */
Test(check, a_damaged_node_may_forget_a_term)
{
    struct history *h = ideal(7, 3000);
    char who[64];
    forgets_a_term(h);
    snprintf(who, sizeof(who), "{:who [\"%s\"]}", history_text(h, h->replicas[3].node));
    history_fault(h, &(struct fault){.time_ns = h->replicas[3].time_ns,
                                     .id = 99,
                                     .begins = true,
                                     .name = history_word(h, "corrupt"),
                                     .target = history_word(h, who)});
    struct verdict *verdict = check_history(h);
    cr_expect_eq(verdict->checks[CHECK_LEADER].found, 0);
    verdict_free(verdict);
    cr_assert_eq(history_close(h), 0);
}

/* Nobody leads a log after the run: that is told, and nothing of it is called lost. */
Test(check, what_could_not_be_read_is_not_called_lost)
{
    struct history *h = ideal(7, 3000);
    struct final *final = &h->finals[0];
    name_t log = final->log;
    *final = (struct final){.log = log, .why = WHY_LEADER, .time_ns = final->time_ns};
    for (size_t i = 0; i < h->memberships_count; i++)
        if (h->memberships[i].log == log) h->memberships[i].log = 0;
    struct verdict *verdict = check_history(h);
    cr_expect_eq(verdict->checks[CHECK_WORKS].found, 1);
    cr_expect_eq(verdict->findings_count, 1);
    if (verdict->findings_count != 1) verdict_print(verdict, stderr);
    cr_expect_eq(verdict_code(verdict), VERDICT_VIOLATION);
    verdict_free(verdict);
    cr_assert_eq(history_close(h), 0);
}

/* The harness ended before it read the logs: that proves too little, and accuses nobody. */
Test(check, a_history_without_its_end_is_no_violation)
{
    for (uint64_t seed = 1; seed <= 5; seed++) {
        struct history *h = ideal(seed, 3000);
        h->finals_count = h->memberships_count = h->listings_count = h->presences_count = 0;
        struct verdict *verdict = check_history(h);
        cr_expect_eq(verdict_code(verdict), VERDICT_TOO_LITTLE, "seed %lu", seed);
        if (verdict_code(verdict) != VERDICT_TOO_LITTLE) verdict_print(verdict, stderr);
        verdict_free(verdict);
        cr_assert_eq(history_close(h), 0);
    }
}
