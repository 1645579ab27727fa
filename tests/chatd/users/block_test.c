/* tests/chatd/users/block_test.c -- a blocked user cannot reach the blocker, and learns almost
 * nothing about them.
 *
 * Method: one node, two front-ends; requests and responses are raw protocol text. */
#include <criterion/criterion.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "tests/chatd/lib/people.h"

#define DIRECT "d/alice/mallory"

static struct cluster cluster;
static struct talker alice, mallory;
static void set_up(void)
{
    cluster_set_up(&cluster, 1, 2);
    connect_as(&alice, &cluster, "alice", "phone", 1);
    connect_as(&mallory, &cluster, "mallory", "phone", 2);
}
static void tear_down(void)
{
    ws_close(&alice.ws);
    ws_close(&mallory.ws);
    cluster_tear_down(&cluster);
}
TestSuite(block, .init = set_up, .fini = tear_down, .timeout = 120);

static void say_text(struct talker *p, int n)
{
    say(p, "{\"i\":%d,\"send\":{\"c\":\"" DIRECT "\",\"n\":%d,\"k\":\"msg\",\"b\":{}}}", 100 + n,
        n);
}

static void block(const char *what)
{
    say(&alice, "{\"i\":2,\"me.%s\":{\"user\":\"mallory\"}}", what);
    expect_ok(&alice, 2);
}

/* Count the chats in the user's inbox. */
static size_t chats(struct talker *p)
{
    say(p, "{\"i\":3,\"inbox\":{}}");
    json_t *tree = answer(p, 3);
    size_t count = json_array_size(json_object_get(json_object_get(tree, "ok"), "chats"));
    json_decref(tree);
    return count;
}

Test(block, neither_user_can_write_until_unblocked)
{
    say_text(&mallory, 1);
    expect_ok(&mallory, 101);
    block("block");
    say_text(&mallory, 2);
    expect_err(&mallory, 102, 403, "DENIED");
    say(&mallory, "{\"i\":4,\"send\":{\"c\":\"" DIRECT
                  "\",\"n\":3,\"k\":\"edit\",\"re\":1,\"b\":{\"text\":\"!\"}}}");
    expect_err(&mallory, 4, 403, "DENIED");
    say(&mallory, "{\"i\":4,\"send\":{\"c\":\"" DIRECT "\",\"n\":4,\"k\":\"del\",\"re\":1}}");
    expect_ok(&mallory, 4); /* Deleting is still allowed. */
    say_text(&alice, 1);
    expect_err(&alice, 101, 403, "DENIED");
    block("unblock");
    say_text(&mallory, 5);
    expect_ok(&mallory, 105);
    say_text(&alice, 1); /* The refused send did not use up its send number. */
    expect_ok(&alice, 101);
}

/* A blocked user's first message must not create a direct chat. */
Test(block, a_blocked_stranger_leaves_no_trace)
{
    block("block");
    say_text(&mallory, 1);
    expect_err(&mallory, 101, 403, "DENIED");
    cr_expect_eq(chats(&alice), 0);
    say(&alice, "{\"i\":4,\"me.blocks\":{}}");
    json_t *tree = answer(&alice, 4);
    json_t *users = json_object_get(json_object_get(tree, "ok"), "users");
    cr_expect_eq(json_array_size(users), 1);
    json_decref(tree);
    block("unblock");
    say_text(&mallory, 1);
    expect_ok(&mallory, 101);
    cr_expect_eq(chats(&alice), 1);
}

/* To a blocked user, the blocker always appears offline. */
Test(block, the_blocker_appears_offline)
{
    say_text(&mallory, 1);
    expect_ok(&mallory, 101);
    say(&mallory, "{\"i\":2,\"pres.watch\":{\"c\":\"" DIRECT "\",\"users\":[\"alice\"]}}");
    json_t *tree = answer(&mallory, 2);
    json_t *states = json_object_get(json_object_get(tree, "ok"), "states");
    bool on = json_is_true(json_object_get(json_array_get(states, 0), "on"));
    json_decref(tree);
    while (!on) {
        tree = hear(&mallory, "pres");
        on = json_is_true(json_object_get(json_object_get(tree, "pres"), "on"));
        json_decref(tree);
    }
    block("block");
    while (on) {
        tree = hear(&mallory, "pres");
        json_t *pres = json_object_get(tree, "pres");
        on = json_is_true(json_object_get(pres, "on"));
        if (!on) cr_expect_eq(json_object_size(pres), 2, "no time, no version");
        json_decref(tree);
    }
}

/* Mallory can add only users who have not blocked him. */
Test(block, a_blocked_user_cannot_add_the_blocker)
{
    char chat[64];
    block("block");
    say(&mallory, "{\"i\":4,\"chat.new\":{\"key\":\"k\",\"users\":[\"alice\",\"bob\"]}}");
    json_t *tree = answer(&mallory, 4);
    snprintf(chat, sizeof(chat), "%s",
             json_string_value(json_object_get(json_object_get(tree, "ok"), "c")));
    json_decref(tree);
    say(&mallory, "{\"i\":5,\"chat.add\":{\"c\":\"%s\",\"users\":[\"alice\",\"carol\"]}}", chat);
    expect_ok(&mallory, 5);
    say(&mallory, "{\"i\":5,\"chat.add\":{\"c\":\"%s\",\"users\":[\"alice\"]}}", chat);
    expect_ok(&mallory, 5);
    say(&mallory, "{\"i\":6,\"chat.members\":{\"c\":\"%s\"}}", chat);
    tree = answer(&mallory, 6);
    json_t *members = json_object_get(json_object_get(tree, "ok"), "members");
    cr_expect_eq(json_array_size(members), 3, "bob, carol, and mallory");
    json_decref(tree);
    cr_expect_eq(chats(&alice), 0);
    block("unblock");
    say(&mallory, "{\"i\":5,\"chat.add\":{\"c\":\"%s\",\"users\":[\"alice\"]}}", chat);
    expect_ok(&mallory, 5);
    cr_expect_eq(chats(&alice), 1);
}

/* Whether the user is on Alice's block list. */
static bool listed(const char *user)
{
    size_t i;
    json_t *one;
    bool found = false;
    say(&alice, "{\"i\":4,\"me.blocks\":{}}");
    json_t *tree = answer(&alice, 4);
    json_array_foreach(json_object_get(json_object_get(tree, "ok"), "users"), i, one) found |=
        strcmp(json_string_value(one), user) == 0;
    json_decref(tree);
    return found;
}

static bool writes(const char *user, int n)
{
    struct talker p;
    connect_as(&p, &cluster, user, "phone", 2);
    say(&p, "{\"i\":5,\"send\":{\"c\":\"d/alice/%s\",\"n\":%d,\"k\":\"msg\",\"b\":{}}}", user, n);
    json_t *tree = answer(&p, 5);
    bool sent = json_object_get(tree, "ok") != NULL;
    json_decref(tree);
    ws_close(&p.ws);
    return sent;
}

/* The front-end is killed after adding some users to the block list, but before updating most of
 * their direct chats. The repair job must finish those updates. */
Test(block, a_front_end_that_dies_leaves_nothing_half_done)
{
    enum { USERS = 20 };
    char user[8];
    for (int i = 0; i < USERS; i++)
        say(&alice, "{\"me.block\":{\"user\":\"m%d\"}}", i);
    json_decref(hear(&alice, "me"));
    cluster_kill(&cluster, "chatd", 1, SIGKILL);
    ws_close(&alice.ws);
    connect_as(&alice, &cluster, "alice", "desk", 2);
    for (int i = 0; i < USERS; i++) {
        snprintf(user, sizeof(user), "m%d", i);
        /* Wait until the block list and the chat agree. The killed front-end's lease on the repair
         * job takes 10 s to expire. The suite's timeout bounds this loop. */
        for (int n = 1; listed(user) == writes(user, n); n++)
            (void)nanosleep(&(struct timespec){.tv_nsec = 50000000}, NULL);
    }
}
