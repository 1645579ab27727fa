/* tests/chatd/outbox/consistency_test.c -- `parley check` finds and repairs each kind of damage,
 * and ignores changes that are in progress.
 *
 * Method: change one attribute without an intent, as an interrupted request of version 0.4 did. */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/accounts/login.h"
#include "chatd/db/timers.h"
#include "log/base/pack.h"
#include "tests/chatd/outbox/writes.h"

#define EXAMPLE(who, name) MUST(who, name, op_row_find(name)->example)

static void set_up(void)
{
    examples_set_up();
    start_channel(ask_ok);
}
TestSuite(consistency, .init = set_up, .fini = examples_tear_down, .timeout = 120);

/* Run the command, and require its exit code and number of problems. Return the first problem. */
static json_t *check(const char *options, int code, json_int_t count)
{
    char *out = NULL;
    int result = cluster_parley(&cluster, &out, "check --json %s", options);
    cr_assert_not_null(strchr(out, '{'), "%s", out);
    json_t *tree = json_loads(strchr(out, '{'), 0, NULL);
    cr_assert(result == code && json_integer_value(json_object_get(tree, "found")) == count, "%s",
              out);
    json_t *first = json_incref(json_array_get(json_object_get(tree, "problems"), 0));
    json_decref(tree);
    free(out);
    return first;
}

/* The names may have the placeholders of `fill`. A NULL value drops the attribute. */
static void damage(const char *stream, const char *key, const char *value)
{
    char text[512];
    snprintf(text, sizeof(text), "[\"%s\",\"%s\"]", stream, key);
    json_t *names = fill(text);
    outbox_drain();
    put_attribute(
        &cluster, json_string_value(json_array_get(names, 0)),
        (struct txn_set){slice_str(json_string_value(json_array_get(names, 1))),
                         slice_str(value != NULL ? value : ""), value != NULL ? 0 : TXN_SET_DROP});
    json_decref(names);
}

static void expect_repair(const char *rule, const char *stream, const char *key, const char *value)
{
    damage(stream, key, value);
    json_t *problem = check("--wait 1", 10, 1);
    cr_expect_str_eq(json_string_value(json_object_get(problem, "rule")), rule);
    json_decref(problem);
    json_decref(check("--wait 1 --repair", 0, 1));
    outbox_drain();
    expect_consistent(rule);
}

Test(consistency, chats_are_repaired)
{
    MUST(&bob, "send", "{\"c\":\"<GROUP>\",\"key\":\"root\",\"k\":\"msg\",\"b\":{}}");
    MUST(&alice, "send", "{\"c\":\"<GROUP>\",\"key\":\"a\",\"k\":\"msg\",\"b\":{},\"th\":2}");
    EXAMPLE(&alice, "send");
    expect_repair("chat_list", "u/bob", "c/<GROUP>", NULL);
    expect_repair("chat_list", "u/bob", "c/d/alice/bob", NULL);
    expect_repair("chat_list", "<GROUP>", "m/<ACCOUNT>", NULL);
    expect_repair("thread_list", "ut/bob", "<GROUP>/2", NULL);
    expect_repair("directory", "<GROUP>", "title", "Renamed");
    expect_repair("directory", "<GROUP>", "settings", "{}");
    expect_repair("directory", "open", "c/c/nowhere", "\1\1Ghost");
    put_identity(&cluster, "alice");
    put_identity(&cluster, "bob");
    MUST(&alice, "chat.encrypt", "{\"c\":\"d/alice/bob\"}");
    expect_repair("encrypted_chat", "e2ee/keys/bob", "c/d/alice/bob", NULL);
    expect_repair("block", "u/alice", "b/bob", "1");
    expect_repair("block", "u/alice", "b/bob", NULL);

    put_attribute(&cluster, group,
                  (struct txn_set){slice_str(CHAT_DELETED), .flags = TXN_SET_STAMP});
    json_decref(check("--wait 1 --repair", 0, 1));
    say(&bob, "{\"i\":5,\"chat.get\":{\"c\":\"%s\"}}", group);
    expect_err(&bob, 5, 404, "NOCHAT");
}

Test(consistency, users_are_repaired)
{
    char shard[SCHEMA_NAME_BYTES];
    expect_repair("directory", "u/<ACCOUNT>", "rank", "admin");
    expect_repair("directory", "u/<ACCOUNT>", "p/name", "Zoey");
    expect_repair("login", "u/<ACCOUNT>", "login/name/abc", "zoe");
    expect_repair("notifications", "u/bob", "push/d1", "x");
    expect_repair("notifications", "u/bob", "push.mail", "x");
    expect_repair("timers", "u/alice", "p/status_until", "4000000000000");
    MUST(&bob, "timer.send", "{\"id\":\"a\",\"at\":4000000000000,\"c\":\"<GROUP>\",\"b\":{}}");
    timer_shard_stream(hash64(slice_str("bob")) % TIMER_SHARDS, shard);
    expect_repair("timers", shard, "u/bob", NULL);
    EXAMPLE(&bob, "me.photo");
    expect_repair("photo", "u/bob", "p/photo", NULL);
    EXAMPLE(&bob, "file.new");
    expect_repair("file_quota", "file/of/bob", "used", "12345678");
    EXAMPLE(&bob, "keys.upload");
    expect_repair("devices", "e2ee/keys/bob", "fence", "1");
    expect_repair("devices", "u/bob", "a/x/d1", "12345678");
    expect_repair("directory", "u/<ACCOUNT>", "a/off", "12345678");
}

/* A recovery can lose the latest changes of a source, but not of its copy. Each copy here has the
 * seq 100, which would make it ignore the next changes. */
Test(consistency, a_copy_that_is_ahead_of_its_source_accepts_new_changes)
{
    static const uint8_t LEFT[LISTING_BYTES] = {0, 100}, BOB_BLOCKED[18] = {[9] = 100, [17] = 1};
    char key[80];
    snprintf(key, sizeof(key), USER_CHAT "%s", group);
    EXAMPLE(&alice, "send");
    put_attribute(&cluster, "u/carol",
                  (struct txn_set){slice_str(key), .value = {LEFT, sizeof(LEFT)}});
    put_attribute(
        &cluster, "d/alice/bob",
        (struct txn_set){slice_str(CHAT_BLOCKS), .value = {BOB_BLOCKED, sizeof(BOB_BLOCKED)}});
    json_decref(check("--wait 1 --repair", 0, 2));
    json_t *blocks = ask_ok(&alice, "me.blocks", json_object());
    cr_expect_eq(json_array_size(json_object_get(blocks, "users")), 1, "the newer block is kept");
    json_decref(blocks);
    MUST(&alice, "me.unblock", "{\"user\":\"bob\"}");
    EXAMPLE(&bob, "send");

    MUST(&bob, "send", "{\"c\":\"<GROUP>\",\"key\":\"root\",\"k\":\"msg\",\"b\":{}}");
    damage("ut/bob", "<GROUP>/2", "\1\144\1x");
    MUST(&alice, "send", "{\"c\":\"<GROUP>\",\"key\":\"a\",\"k\":\"msg\",\"b\":{},\"th\":2}");
    MUST(&alice, "chat.add", "{\"c\":\"<GROUP>\",\"users\":[\"carol\"]}");
    expect_consistent("after new changes");
    expect_repair("thread_list", "ut/bob", "<GROUP>/2", "\1\144\1x");
}

Test(consistency, a_damaged_item_does_not_end_the_check)
{
    damage("<GROUP>", "m/carol", "x");
    damage("u/bob", "c/<GROUP>", NULL);
    json_decref(check("--wait 1 --repair", 10, 2));
    json_decref(check("--wait 1", 10, 1));
}

Test(consistency, an_erasure_is_finished)
{
    MUST(&bob, "send", "{\"c\":\"<GROUP>\",\"key\":\"a\",\"k\":\"msg\",\"b\":{}}");
    damage("u/bob", "erased", "12345678");
    expect_consistent("an account that was activated again");
    expect_repair("erasure", "u/bob", "a/off", "12345678");
}

Test(consistency, the_organization_is_repaired)
{
    EXAMPLE(&alice, "emoji.add");
    expect_repair("emoji", "sys/org", "p/emoji", NULL);
    expect_repair("outbox", "u/bob", "todo/directory/", "");
    json_t *hook = ask_ok(&alice, "hook.new", fill(op_row_find("hook.new")->example));
    snprintf(bot, sizeof(bot), "%s", json_string_value(json_object_get(hook, "u")));
    json_decref(hook);
    expect_repair("removed_bot", "u/<BOT>", "a/off", "12345678");
}

Test(consistency, a_retention_policy_is_never_guessed)
{
    damage("keep/0", "keep_rule/c/", "86400000");
    json_decref(check("--wait 1 --repair", 10, 1));
    cr_assert_eq(cluster_parley(&cluster, NULL, "org retention --days 30"), 0);
    expect_consistent("after the advice");
}

Test(consistency, a_change_that_the_outbox_is_finishing_is_no_problem)
{
    writes_cut_after(1);
    MUST(&zoe, "me.set", "{\"name\":\"Zoey\"}");
    (void)writes_resume();
    json_decref(check("--wait 1", 10, 1));
    (void)check("", 0, 0);
}
