/* tests/chatd/timing/hidden_groups_test.c -- the end of the week in which a deletion can be undone.
 *
 * Method: the test moves the wall clock of all programs. undelete_test covers what returns. */
#include <criterion/criterion.h>
#include <signal.h>

#include "chatd/db/cluster.h"
#include "log/base/bytes.h"
#include "tests/chatd/lib/receiver.h"
#include "tests/chatd/timing/scene.h"

/* SWEEP_MS covers one run of the sweep. */
enum { SWEEP_MS = 11 * 60 * 1000, DAY_MS = 24 * 3600 * 1000 };

static bool clock_is_trusted; /* The nodes would take days to trust a clock that has jumped. */
static unsigned group_queries_count;

// NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap option prescribes these names.
__typeof__(db_expiry_ms) __real_db_expiry_ms, __wrap_db_expiry_ms;

int64_t __wrap_db_expiry_ms(struct task *task)
{
    return clock_is_trusted ? env_wall_ms(task->env) : __real_db_expiry_ms(task);
}

__typeof__(client_query) __real_client_query, __wrap_client_query;

void __wrap_client_query(struct client *client, struct client_query *request)
{
    group_queries_count += slice_starts(request->query.stream, GROUP_STREAM);
    __real_client_query(client, request);
}
// NOLINTEND(bugprone-reserved-identifier)

TestSuite(hidden_groups, .init = scene_set_up, .fini = scene_tear_down);

static void pass_days(int64_t days)
{
    scene_move_clock(days * DAY_MS);
    cluster_advance(SWEEP_MS);
}

Test(hidden_groups, each_deletion_can_be_undone_for_seven_days)
{
    clock_is_trusted = true;
    must("ann#", "send", MESSAGE ",'key':'one'");
    for (int round = 0; round < 2; round++) {
        must("ann#", "chat.delete", "'c':'$C'");
        pass_days(6);
        must("ann#", "chat.undelete", "'c':'$C'");
        must("bob#", "hist", "'c':'$C'");
        cr_expect_eq(occurrences("'text':'hi'"), 1);
    }
    must("ann#", "chat.delete", "'c':'$C'");
    pass_days(7);
    cr_expect_eq(attempt("ann#", "chat.undelete", "'c':'$C'"), 404);
}

Test(hidden_groups, a_webhook_is_idle_while_its_group_is_hidden_and_resumes_afterward)
{
    struct receiver server = {0};
    char fields[128];
    receiver_open(&server);
    for (unsigned i = 1; i <= cluster.fronts; i++) {
        cluster_kill(&cluster, "chatd", i, SIGTERM);
        cluster_restart_chatd_with(&cluster, i, RECEIVER_REACH);
    }
    scene_make_admin("ann#");
    snprintf(fields, sizeof(fields), "'c':'$C','name':'Log','url':'http://127.0.0.1:%u/'",
             server.port);
    must("ann#", "webhook.add", fields);
    must("ann#", "chat.delete", "'c':'$C'");
    cluster_advance(2 * 60 * 1000);
    group_queries_count = 0;
    cluster_advance(60 * 1000);
    /* The health check looks for suspended webhooks once a minute, with three queries. */
    cr_expect_leq(group_queries_count, 3, "%u queries", group_queries_count);
    must("ann#", "chat.undelete", "'c':'$C'");
    must("ann#", "send", MESSAGE ",'key':'one'");
    for (bool arrived = false; !arrived; receiver_answer(&server, 200, "")) {
        receiver_take(&server);
        arrived = strstr(server.body, "\"hi\"") != NULL;
    }
    receiver_close(&server);
}

Test(hidden_groups, a_clock_that_jumps_ahead_does_not_end_the_week)
{
    must("ann#", "chat.delete", "'c':'$C'");
    pass_days(365);
    must("ann#", "chat.undelete", "'c':'$C'");
}
