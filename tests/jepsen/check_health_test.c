/* tests/jepsen/check_health_test.c -- tests the health report checker, the firewall outage checker
 * and the availability calculation. */
#include <criterion/criterion.h>
#include <stdio.h>

#include "tests/jepsen/tale.h"

TestSuite(check_health, .timeout = 60);

static uint64_t keys;

/* Record one send attempt through `front` in the given second. It succeeds if `served` is true. */
static void attempt(struct tale *t, const char *log, const char *front, int second, bool served)
{
    struct entry sent = entry(++keys);
    struct op op = {.f = OP_SEND,
                    .log = history_word(t->h, log),
                    .user = t->ann,
                    .node = history_word(t->h, front),
                    .why = served ? WHY_NONE : WHY_LEADER,
                    .send = {.entries = &sent, .entries_count = 1, .if_last = UNSAID}};
    op.send.seq = served ? keys : 0;
    tell(t, op, second * 1000 + 100, second * 1000 + 101, served ? OP_OK : OP_FAIL);
}

static void sample(struct tale *t, const char *source, const char *node, int second, bool good)
{
    history_health(t->h, &(struct health){.time_ns = (second * 1000 + 500) * MS,
                                          .source = history_word(t->h, source),
                                          .node = history_word(t->h, node),
                                          .good = good});
}

/* Run `scenario` with and without its anomaly, and expect `check` to fail only with the anomaly.
 * The other checks are ignored, because they need a final read that these histories lack. */
static void expect_found_only_with_anomaly(void (*scenario)(struct tale *t, bool anomaly),
                                           enum check check)
{
    for (int anomaly = 0; anomaly < 2; anomaly++) {
        struct tale t;
        tale_begin(&t);
        scenario(&t, anomaly);
        struct verdict *verdict = tale_judge(&t);
        cr_expect_eq(verdict->checks[check].found > 0, anomaly);
        verdict_free(verdict);
        cr_assert_eq(history_close(t.h), 0);
    }
}

#define SCENARIO(name, check)                        \
    static void name(struct tale *t, bool anomaly);  \
    Test(check_health, name)                         \
    {                                                \
        expect_found_only_with_anomaly(name, check); \
    }                                                \
    static void name(struct tale *t, bool anomaly)

SCENARIO(status_must_notice_an_outage, CHECK_HEALTH)
{
    for (int s = 0; s < 8; s++) {
        attempt(t, "c/1", "f1", s, false);
        sample(t, HEALTH_STATUS, "", s, anomaly || s < 3);
    }
}

SCENARIO(an_unready_front_end_explains_an_outage, CHECK_HEALTH)
{
    for (int s = 0; s < 8; s++) {
        attempt(t, "c/1", "f1", s, false);
        sample(t, HEALTH_STATUS, "", s, true);
        sample(t, HEALTH_READYZ, "f1", s, anomaly);
    }
}

SCENARIO(a_short_outage_may_go_unnoticed, CHECK_HEALTH)
{
    for (int s = 0; s < 8; s++) {
        attempt(t, "c/1", "f1", s, s == 0 || s > (anomaly ? 5 : 4));
        sample(t, HEALTH_STATUS, "", s, true);
    }
}

SCENARIO(an_alert_must_page_during_an_outage, CHECK_HEALTH)
{
    for (int s = 0; s < 8; s++) {
        attempt(t, "c/1", "f1", s, false);
        sample(t, HEALTH_STATUS, "", s, false);
        sample(t, HEALTH_ALERTS, "", s, anomaly || s < 3);
    }
}

SCENARIO(a_front_end_that_serves_nobody_must_not_be_ready, CHECK_HEALTH)
{
    fault(t, true, 0);
    for (int s = 0; s < 20; s++) {
        attempt(t, "c/1", "f1", s, false);
        attempt(t, "c/1", "f2", s, true);
        sample(t, HEALTH_READYZ, "f1", s, anomaly || s < 10);
    }
}

SCENARIO(a_front_end_is_not_blamed_if_no_other_serves_a_chat, CHECK_HEALTH)
{
    name_t ann = t->ann;
    fault(t, true, 0);
    for (int s = 0; s < 20; s++) {
        t->ann = ann;
        attempt(t, "c/1", "f1", s, false);
        if (!anomaly) t->ann = 0; /* An application's append has no user. */
        attempt(t, "s/1", "f2", s, true);
        sample(t, HEALTH_READYZ, "f1", s, true);
    }
}

SCENARIO(a_partial_outage_must_leave_a_front_end_ready, CHECK_HEALTH)
{
    for (int s = 0; s < 8; s++) {
        for (int i = 0; i < 9; i++) {
            char log[16];
            snprintf(log, sizeof(log), "c/%d", i);
            attempt(t, log, "f1", s, s == 0 || i < 6);
        }
        sample(t, HEALTH_READYZ, "f1", s, !anomaly);
        sample(t, HEALTH_READYZ, "f2", s, false);
    }
}

SCENARIO(complaints_must_end_after_the_last_fault, CHECK_HEALTH)
{
    fault(t, true, 0);
    fault(t, false, 1000);
    for (int s = 0; s < 14; s++)
        sample(t, HEALTH_STATUS, "", s, s == 0 || (!anomaly && s == 12));
}

SCENARIO(a_long_stall_of_the_harness_counts_as_a_fault, CHECK_HEALTH)
{
    fault(t, true, 0);
    fault(t, false, 1000);
    history_stall(t->h,
                  &(struct stall){.time_ns = 5000 * MS, .for_ns = (anomaly ? 1000 : 3000) * MS});
    for (int s = 0; s < 16; s++)
        sample(t, HEALTH_STATUS, "", s, false);
}

SCENARIO(with_a_timeout_factor_any_good_report_after_settling_counts, CHECK_HEALTH)
{
    history_about(t->h, "limit patience", "3");
    fault(t, true, 0);
    fault(t, false, 1000);
    for (int s = 0; s < 34; s++)
        sample(t, HEALTH_STATUS, "", s, s == (anomaly ? 10 : 11));
}

SCENARIO(a_firewall_must_not_stop_writes_for_long, CHECK_WORKS)
{
    struct fault firewall = {.id = 1, .reachable = true, .name = history_word(t->h, "firewall")};
    firewall.begins = true;
    history_fault(t->h, &firewall);
    for (int s = 0; s < 9; s++)
        attempt(t, "c/1", "f1", s, s >= (anomaly ? 8 : 4));
    firewall.begins = false;
    firewall.time_ns = 9000 * MS;
    history_fault(t->h, &firewall);
}

Test(check_health, availability_counts_each_message_once_from_its_first_attempt)
{
    struct tale t;
    tale_begin(&t);
    send(&t, 1, 1, 0, 1000, OP_OK);
    send(&t, 1, 1, 1000, 1000, OP_OK); /* A repeat of send 1, which is not counted again. */
    send(&t, 2, 0, 2000, 2100, OP_INFO);
    send(&t, 2, 2, 2200, 2300, OP_OK);
    send(&t, 3, 0, 3000, 3900, OP_FAIL);
    /* Send 3 counts as slow, because its retry ends over a second after its first attempt began. */
    send(&t, 3, 3, 3900, 4001, OP_OK);
    send(&t, 4, 0, 5000, 5001, OP_FAIL);
    send(&t, 5, 0, 6000, 6001, OP_FAIL);
    t.h->ops[t.h->ops_count - 1].why = WHY_DENIED;
    struct verdict *verdict = tale_judge(&t);
    cr_expect_eq(verdict->sends, 4);
    cr_expect_eq(verdict->sends_prompt, 2);
    cr_expect_float_eq(verdict_availability(verdict), 50, 1e-9);
    verdict_free(verdict);
    cr_assert_eq(history_close(t.h), 0);
}
