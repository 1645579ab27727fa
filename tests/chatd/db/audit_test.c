/* tests/chatd/db/audit_test.c -- an action runs only after it is recorded in the audit log.
 *
 * Method: the test mocks the client library. audit_log_test uses a real cluster. */
#include <criterion/criterion.h>

#include "chatd/db/audit.h"

TestSuite(audit);

/* The last request and its result. */
static struct client_txn *pending;
static unsigned records_count, erases_count;
static seq_t first_erased;
static char payload[256];
static int begin_err = 1;
static bool over;

void client_txn(struct client *client, struct client_txn *req)
{
    (void)client;
    cr_assert_null(pending);
    pending = req;
    records_count = req->txn->records_count;
    erases_count = req->txn->erases_count;
    if (erases_count > 0) first_erased = req->txn->erases[0];
    if (records_count == 0) return;
    struct slice text = req->txn->records[0].payload;
    memcpy(payload, text.data, text.len);
    payload[text.len] = '\0';
}

static void answer(int err, int status, seq_t last)
{
    struct client_txn *req = pending;
    const struct outcome outcome = {.status = status, .last = last};
    pending = NULL;
    req->done(req, err, &outcome, 0);
}

static void begun(void *arg, int err)
{
    (void)arg;
    begin_err = err;
}

static void ended(void *arg)
{
    (void)arg;
    over = true;
}

static struct audit *begin(void)
{
    const struct audit_event act = {
        .by = slice_str("alice"), .what = slice_str("user.silence"), .on = slice_str("bob")};
    struct audit *audit = audit_make(&act);
    audit_begin(audit, NULL, begun, NULL);
    /* Reject the first write, as if the audit stream already existed. */
    answer(0, ERR_REJECTED, 0);
    return audit;
}

Test(audit, an_action_is_recorded_first_and_then_gets_its_outcome)
{
    struct audit *audit = begin();
    cr_expect_str_eq(payload, "{\"by\":\"alice\",\"what\":\"user.silence\",\"on\":\"bob\"}");
    cr_expect_eq(begin_err, 1, "not yet");
    answer(0, 0, 7);
    cr_expect_eq(begin_err, 0);
    audit_end(audit, ERR_REJECTED, ended, NULL);
    answer(ERR_UNKNOWN, 0, 0);
    cr_expect_not(over, "it is written again");
    cr_expect_eq(erases_count, 1);
    cr_expect_eq(first_erased, 7);
    cr_expect_str_eq(payload,
                     "{\"by\":\"alice\",\"what\":\"user.silence\",\"on\":\"bob\",\"end\":"
                     "\"refused\"}");
    answer(0, 0, 8);
    cr_expect(over);
}

Test(audit, an_action_that_cannot_be_recorded_does_not_run)
{
    struct audit *audit = begin();
    answer(ERR_UNKNOWN, 0, 0);
    cr_expect_eq(begin_err, ERR_NO_LEADER, "nothing was done, whatever is recorded");
    audit_end(audit, begin_err, ended, NULL);
    cr_expect(over);
    cr_expect_null(pending);
}

/* If an action's outcome is unknown, the audit log records no outcome. Auditors would not
 * investigate an action that was marked "failed". */
Test(audit, an_unknown_outcome_is_not_recorded)
{
    struct audit *audit = begin();
    answer(0, 0, 7);
    audit_end(audit, ERR_UNKNOWN, ended, NULL);
    cr_expect(over);
    cr_expect_null(pending);
}
