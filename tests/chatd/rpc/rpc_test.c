/* tests/chatd/rpc/rpc_test.c -- when a user has used up their share of task stacks, their further
 * requests are queued. Queued requests must not delay other users or leak memory.
 *
 * Method: the only node is paused, so every handler that reads from it blocks and keeps its stack.
 * The teardown fails a test if the front-end leaked memory or failed a CHECK. */
#include <criterion/criterion.h>
#include <poll.h>
#include <signal.h>

#include "chatd/limits/budget.h"
#include "tests/chatd/lib/people.h"

enum { READS = 2 * POOL_REQUESTS_MAX, FIRST_READ = 100, BARRIER = 3, LAST = 4 };

static struct cluster cluster;
static struct talker mallory, bob;

/* Wait until the front-end has received all earlier requests. pres.set needs no task stack, so it
 * is answered even while the other requests are blocked. */
static void barrier(struct talker *who)
{
    say(who, "{\"i\":%d,\"pres.set\":{\"active\":true}}", BARRIER);
    json_t *tree = hear(who, "i");
    cr_assert_eq(json_integer_value(json_object_get(tree, "i")), BARRIER,
                 "nothing else is answered");
    json_decref(tree);
}

static void signal_node(int signal)
{
    cr_assert_eq(kill(cluster_pid(&cluster, "logd", 1), signal), 0);
}

static void set_up(void)
{
    cluster_set_up(&cluster, 1, 1);
    connect_as(&mallory, &cluster, "mallory", "d1", 1);
    connect_as(&bob, &cluster, "bob", "d1", 1);
    signal_node(SIGSTOP);
    for (int i = 0; i < READS; i++)
        say(&mallory, "{\"i\":%d,\"me.blocks\":{}}", FIRST_READ + i);
}

static void tear_down(void)
{
    signal_node(SIGCONT);
    ws_close(&bob.ws);
    cluster_tear_down(&cluster);
}
TestSuite(rpc, .init = set_up, .fini = tear_down, .timeout = 120);

/* The test probes with an empty me.set. Its handler needs a task stack, but refuses the request
 * without contacting the paused node. */
Test(rpc, a_user_who_has_used_up_their_stacks_waits_and_others_do_not)
{
    bool answered[FIRST_READ + READS] = {false};
    say(&mallory, "{\"i\":%d,\"me.set\":{}}", LAST);
    barrier(&mallory);
    say(&bob, "{\"i\":%d,\"me.set\":{}}", LAST);
    expect_err(&bob, LAST, 422, "FIELD");

    signal_node(SIGCONT);
    for (int count = 0; count < READS + 1; count++) {
        json_t *tree = hear(&mallory, "i");
        json_int_t i = json_integer_value(json_object_get(tree, "i"));
        cr_assert(i == LAST || json_object_get(tree, "ok") != NULL);
        cr_assert_not(answered[i]);
        answered[i] = true;
        json_decref(tree);
    }
    ws_close(&mallory.ws);
}

Test(rpc, a_request_that_has_not_started_ends_with_its_connection)
{
    struct talker again;
    say(&mallory, "{\"i\":%d,\"me.set\":{\"name\":\"Late\"}}", LAST);
    barrier(&mallory);
    ws_close(&mallory.ws);
    barrier(&bob); /* Give the front-end a loop iteration to notice that Mallory disconnected. */
    signal_node(SIGCONT);

    connect_as(&again, &cluster, "mallory", "d1", 1);
    say(&again, "{\"i\":%d,\"me.get\":{}}", LAST);
    json_t *tree = answer(&again, LAST);
    cr_expect_not_null(json_object_get(tree, "ok"));
    cr_expect_eq(member(tree, "ok", "ver"), 0);
    json_decref(tree);
    ws_close(&again.ws);
}

Test(rpc, blocks_that_wait_are_applied_after_the_connection_has_closed)
{
    enum { BLOCKS = 3, POLLS_MAX = 5000 };
    struct talker again;
    for (int i = 0; i < BLOCKS; i++)
        say(&mallory, "{\"me.block\":{\"user\":\"user%d\"}}", i);
    barrier(&mallory);
    ws_close(&mallory.ws);
    barrier(&bob);
    signal_node(SIGCONT);

    connect_as(&again, &cluster, "mallory", "d1", 1);
    size_t blocked = 0;
    for (int polls = 0; blocked < BLOCKS; polls++) {
        cr_assert_lt(polls, POLLS_MAX, "%zu users are blocked", blocked);
        say(&again, "{\"i\":%d,\"me.blocks\":{}}", LAST);
        json_t *tree = answer(&again, LAST);
        blocked = json_array_size(json_object_get(json_object_get(tree, "ok"), "users"));
        json_decref(tree);
        poll(NULL, 0, 2);
    }
    ws_close(&again.ws);
}

Test(rpc, a_front_end_stops_cleanly_while_handlers_wait)
{
    barrier(&mallory);
    ws_close(&mallory.ws);
    ws_close(&bob.ws);
    cluster_kill(&cluster, "chatd", 1, SIGTERM);
}
