/* tests/chatd/bots/hooks_test.c -- bots, webhooks and slash commands.
 *
 * Method: one node and two front-ends. Users connect over WebSocket, and the test sends raw HTTP
 * requests for the bots. */
#include <criterion/criterion.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/db/db.h"
#include "chatd/proto/secret.h"
#include "tests/chatd/lib/browser.h"
#include "tests/chatd/lib/receiver.h"

static struct cluster cluster;
static struct browser b = {.cluster = &cluster};
static struct talker alice;
static char group[128]; /* A group that Alice owns. */

static void set_up(void)
{
    cluster_set_up(&cluster, 1, 2);
    connect_as(&alice, &cluster, "alice", "d1", 1);
    say(&alice, "{\"i\":2,\"chat.new\":{\"key\":\"k\",\"title\":\"Ops\"}}");
    json_t *tree = answer(&alice, 2);
    const char *chat = json_string_value(json_object_get(json_object_get(tree, "ok"), "c"));
    snprintf(group, sizeof(group), "%s", chat);
    json_decref(tree);
    say(&alice, "{\"i\":3,\"open\":{\"c\":\"%s\",\"from\":1}}", group);
    expect_ok(&alice, 3);
}
static void tear_down(void)
{
    ws_close(&alice.ws);
    browser_close(&b);
    cluster_tear_down(&cluster);
}
TestSuite(hooks, .init = set_up, .fini = tear_down, .timeout = 120);

/* Run `parley ARGS --json`, and return the parsed output. The caller decrefs it. */
static json_t *parley(const char *args, const char *more)
{
    char *out = NULL;
    cr_assert_eq(cluster_parley(&cluster, &out, "%s %s --json", args, more), 0, "%s", out);
    json_t *tree = json_loads(out, 0, NULL);
    cr_assert_not_null(tree, "%s", out);
    free(out);
    return tree;
}

static const char *text_of(json_t *tree, const char *key)
{
    const char *text = json_string_value(json_object_get(tree, key));
    return text == NULL ? "" : text;
}

static int ask(const char *token, unsigned front, const char *operation, const char *fields)
{
    char head[512];
    snprintf(head, sizeof(head), "Authorization: Bearer %s\r\n", token);
    return post_with(&b, front, operation, head, fields);
}

/* Wait until Alice receives an event of this kind. The caller decrefs the result. */
static json_t *event(const char *kind)
{
    for (;;) {
        json_t *tree = hear(&alice, "ev");
        if (strcmp(json_string_value(json_object_get(json_object_get(tree, "ev"), "k")), kind) == 0)
            return tree;
        json_decref(tree);
    }
}

static void expect_text(const char *user, const char *text)
{
    json_t *tree = event("msg"), *ev = json_object_get(tree, "ev");
    const char *said = json_string_value(json_object_get(json_object_get(ev, "b"), "text"));
    cr_expect_str_eq(said == NULL ? "" : said, text);
    cr_expect_str_eq(json_string_value(json_object_get(ev, "u")), user);
    json_decref(tree);
}

Test(hooks, an_administrator_makes_a_bot_and_removes_it)
{
    char user[64], token[256], body[512];
    char *admin = cluster_token(&cluster, "erin");
    json_decref(parley("user role erin admin", ""));
    cr_assert_eq(ask(admin, 1, "bot.add", "{\"name\":\" Build bot \"}"), 200);
    snprintf(user, sizeof(user), "%s", said(&b, "u"));
    snprintf(token, sizeof(token), "%s", said(&b, "token"));
    cr_expect_eq(ask(token, 2, "me.get", "{}"), 200);
    cr_expect_str_eq(said(&b, "name"), "Build bot");
    say(&alice, "{\"i\":4,\"chat.add\":{\"c\":\"%s\",\"users\":[\"%s\"]}}", group, user);
    expect_ok(&alice, 4);

    cr_expect_eq(ask(admin, 1, "bot.remove", "{\"user\":\"alice\"}"), 422, "she is no bot");
    snprintf(body, sizeof(body), "{\"user\":\"%s\"}", user);
    cr_expect_eq(ask(admin, 1, "bot.remove", body), 200);
    json_decref(event("kick"));
    cr_expect_eq(ask(token, 1, "me.get", "{}"), 401);
    cr_expect_eq(ask(admin, 2, "bot.remove", body), 200, "it may be repeated");
    free(admin);
}

Test(hooks, a_bot_has_access_until_its_token_is_revoked)
{
    char body[512];
    json_t *bot = parley("bot add 'Build bot' --chat", group);
    const char *token = text_of(bot, "token"), *user = text_of(bot, "user");
    cr_expect_eq(strncmp(user, "bot:", 4), 0);
    json_decref(event("join"));

    snprintf(body, sizeof(body),
             "{\"c\":\"%s\",\"key\":\"7\",\"k\":\"msg\",\"b\":{\"text\":\"green\"}}", group);
    cr_expect_eq(ask(token, 1, "send", body), 200);
    cr_expect_eq(ask(token, 2, "send", body), 200, "the same");
    expect_text(user, "green");
    cr_expect_eq(ask(token, 1, "me.get", "{}"), 200);
    cr_expect_str_eq(said(&b, "name"), "Build bot");
    cr_expect_eq(ask(token, 1, "me.password", "{\"new\":\"correct horse\",\"login\":\"bot\"}"), 403,
                 "it has no other way in");

    json_t *list = parley("bot list", "");
    cr_expect_str_eq(text_of(json_array_get(list, 0), "user"), user);
    json_decref(list);
    json_t *renewed = parley("bot token 'build bot'", "");
    cr_expect_eq(ask(token, 1, "me.get", "{}"), 401);
    token = text_of(renewed, "token");
    cr_expect_eq(ask(token, 1, "me.get", "{}"), 200);
    json_decref(parley("bot remove", user));
    json_decref(event("kick"));
    cr_expect_eq(ask(token, 2, "me.get", "{}"), 401);
    list = parley("bot list", "");
    cr_expect_eq(json_array_size(list), 0);
    json_decref(list);
    json_decref(renewed);
    json_decref(bot);
}

/* Run the script from PROTOCOL.md, with only the address changed. */
Test(hooks, a_bot_may_be_a_few_lines_of_shell)
{
    char line[1024];
    require_real_time(&cluster);
    json_t *bot = parley("bot add 'Disk' --chat", group);
    say(&alice,
        "{\"i\":4,\"send\":{\"c\":\"%s\",\"n\":1,\"k\":\"msg\",\"b\":{\"text\":\"!disk\"}}}",
        group);
    expect_ok(&alice, 4);
    expect_text("alice", "!disk");
    snprintf(line, sizeof(line),
             "sed -n '/^    auth=.*https:/,/^$/{s|https://[^/]*|http://127.0.0.1:%u|;p}' '%s' | "
             "CHAT=%s TOKEN=%s timeout 60 bash -s",
             cluster_front(&cluster, 1), PARLEY_SOURCE "/chatd/PROTOCOL.md", group,
             text_of(bot, "token"));
    FILE *script = popen(line, "re");
    cr_assert_not_null(script);
    json_t *tree = event("msg"), *ev = json_object_get(tree, "ev");
    cr_expect_str_eq(text_of(ev, "u"), text_of(bot, "user"));
    cr_expect_eq(strncmp(text_of(json_object_get(ev, "b"), "text"), "The disk is ", 12), 0);
    cluster_kill(&cluster, "chatd", 1, SIGTERM); /* This ends the stream and the script. */
    pclose(script);
    json_decref(tree);
    json_decref(bot);
}

/* ---- incoming webhooks ---- */

/* post_hook returns the HTTP status, and stores the response body in `answered`. `fields` holds
 * extra headers, each ending in \r\n. */
static char answered[256];
static int post_hook(unsigned front, const char *path, const char *fields, const char *body)
{
    struct buf request = {0}, answer = {0};
    char head[1024];
    int len =
        snprintf(head, sizeof(head), "POST %s HTTP/1.1\r\nHost: x\r\n%sContent-Length: %zu\r\n\r\n",
                 path, fields, strlen(body));
    buf_put(&request, head, (size_t)len);
    buf_put(&request, body, strlen(body));
    int status = http_exchange(cluster_front(&cluster, front), buf_bytes(&request), &answer);
    buf_u8(&answer, 0);
    const char *text = strstr((const char *)answer.data, "\r\n\r\n");
    snprintf(answered, sizeof(answered), "%s", text == NULL ? "" : text + 4);
    buf_free(&request);
    buf_free(&answer);
    return status;
}

static void expect_answer(int status, int expected, const char *text)
{
    cr_expect_eq(status, expected);
    cr_expect_str_eq(answered, text);
}

static const char *path_of(json_t *hook)
{
    return strstr(text_of(hook, "url"), "/hooks/");
}

Test(hooks, a_webhook_url_allows_only_posting)
{
    char path[256], body[256];
    json_t *hook = parley("webhook add Monitoring --chat", group);
    const char *user = text_of(hook, "user");
    snprintf(path, sizeof(path), "%s", path_of(hook));
    json_decref(event("join"));
    expect_answer(post_hook(1, path, "Content-Type: application/json\r\n",
                            "{\"username\":\"Grafana\",\"text\":\"<!channel> *down* <b>\"}"),
                  200, "ok");
    json_t *tree = event("msg"), *ev = json_object_get(tree, "ev"), *b_ = json_object_get(ev, "b");
    cr_expect_str_eq(text_of(ev, "u"), user);
    cr_expect_str_eq(text_of(b_, "text"), "@channel **down** <b>");
    cr_expect_str_eq(text_of(b_, "as"), "Grafana");
    cr_expect_str_eq(json_string_value(json_array_get(json_object_get(ev, "ment"), 0)), "@all");
    json_decref(tree);

    for (unsigned front = 1; front <= 2; front++)
        expect_answer(
            post_hook(front, path, "Idempotency-Key: 7\r\n", "payload={\"text\":\"once\"}"), 200,
            "ok");
    expect_answer(post_hook(2, path, "Idempotency-Key: 7\r\n", "{\"text\":\"other\"}"), 409,
                  "idempotency_key_reused");
    expect_answer(post_hook(1, path, "", "{\"text\":\"end\"}"), 200, "ok");
    expect_text(user, "once");
    expect_text(user, "end");

    expect_answer(post_hook(1, path, "", "{\"text\":"), 400, "invalid_payload");
    expect_answer(post_hook(1, path, "Content-Type: text/xml\r\n", "<alert/>"), 400,
                  "invalid_payload");
    expect_answer(post_hook(1, path, "", "{}"), 400, "no_text");
    expect_answer(post_hook(1, "/hooks/", "", "{\"text\":\"x\"}"), 404, "no_service");
    const char *secret = strchr(path, '.') + 1;
    snprintf(body, sizeof(body), "%s.%s", user, secret);
    cr_expect_eq(ask(body, 1, "me.get", "{}"), 401, "it reads nothing");
    path[strlen(path) - 1] ^= 1;
    expect_answer(post_hook(1, path, "", "{\"text\":\"x\"}"), 404, "no_service");
    path[strlen(path) - 1] ^= 1;
    say(&alice, "{\"i\":4,\"chat.kick\":{\"c\":\"%s\",\"users\":[\"%s\"]}}", group, user);
    expect_ok(&alice, 4);
    expect_answer(post_hook(1, path, "", "{\"text\":\"x\"}"), 404, "no_service");
    json_decref(parley("bot remove", user));
    expect_answer(post_hook(2, path, "", "{\"text\":\"x\"}"), 404, "no_service");
    json_decref(hook);
}

/* Creating a webhook requires the right to add members. A refusal leaves no bot behind. */
Test(hooks, an_admin_of_a_group_makes_a_webhook)
{
    char *token = cluster_token(&cluster, "alice"), body[256];
    snprintf(body, sizeof(body), "{\"c\":\"%s\",\"name\":\" Grafana \"}", group);
    cr_assert_eq(ask(token, 2, "hook.new", body), 200);
    char *path = mem_string(slice_str(said(&b, "path")));
    expect_answer(post_hook(1, path, "", "{\"text\":\"up\"}"), 200, "ok");
    expect_text(said(&b, "u"), "up");
    free(token);
    token = cluster_token(&cluster, "mallory");
    cr_expect_eq(ask(token, 1, "hook.new", body), 404);
    json_t *list = parley("bot list", "");
    cr_expect_eq(json_array_size(list), 1);
    cr_expect_str_eq(text_of(json_array_get(list, 0), "name"), "Grafana");
    json_decref(list);
    free(token);
    free(path);
}

/* A 10 MB request is refused from its headers, before the body arrives. */
Test(hooks, webhooks_have_size_and_rate_limits)
{
    json_t *hook = parley("webhook add Monitoring --chat", group);
    char request[512];
    snprintf(request, sizeof(request),
             "POST %s HTTP/1.1\r\nHost: x\r\nContent-Length: 10000000\r\n\r\n{\"text\":\"",
             path_of(hook));
    cr_expect_eq(http_exchange(cluster_front(&cluster, 1), slice_str(request), NULL), 413);
    int status = 200;
    for (unsigned i = 0; i < 1000 && status == 200; i++)
        status = post_hook(1, path_of(hook), "", "{\"text\":\"again\"}");
    expect_answer(status, 429, "rate_limited");
    json_decref(hook);
}

/* ---- outgoing webhooks ---- */

/* Restart the front-ends with access to the receiver, and reconnect Alice. */
static void allow_receiver(void)
{
    ws_close(&alice.ws);
    for (unsigned front = 1; front <= 2; front++)
        restart_front(&cluster, front, RECEIVER_REACH);
    connect_as(&alice, &cluster, "alice", "d1", 1);
    say(&alice, "{\"i\":2,\"open\":{\"c\":\"%s\",\"from\":-1}}", group);
    expect_ok(&alice, 2);
}

static void say_in_group(int n, const char *text)
{
    say(&alice, "{\"i\":%d,\"send\":{\"c\":\"%s\",\"n\":%d,\"k\":\"msg\",\"b\":{\"text\":\"%s\"}}}",
        10 + n, group, n, text);
    expect_ok(&alice, 10 + n);
}

/* Expect a signed request with this type and text. Returns its id, which the caller frees. */
static char *take_signed(struct receiver *receiver, const char *key, const char *type,
                         const char *text)
{
    struct buf signed_text = {0};
    char signature[SECRET_SIGNATURE_BYTES + 1];
    receiver_take(receiver);
    char *id = receiver_field(receiver, "webhook-id"),
         *time = receiver_field(receiver, "webhook-timestamp"),
         *given = receiver_field(receiver, "webhook-signature");
    const char *const parts[] = {id, ".", time, ".", receiver->body};
    for (size_t i = 0; i < ARRAY_COUNT(parts); i++)
        buf_put(&signed_text, parts[i], strlen(parts[i]));
    secret_sign(slice_str(key), buf_bytes(&signed_text), signature);
    cr_expect_str_eq(given, signature);
    json_t *tree = json_loads(receiver->body, 0, NULL);
    cr_expect_str_eq(text_of(tree, "type"), type);
    json_t *body = json_object_get(json_object_get(tree, "data"), "b");
    cr_expect_str_eq(text_of(body, "text"), text);
    json_decref(tree);
    buf_free(&signed_text);
    free(time);
    free(given);
    return id;
}

Test(hooks, events_are_posted_in_order_and_retried_until_accepted)
{
    struct receiver receiver;
    char args[256];
    allow_receiver();
    receiver_open(&receiver);
    snprintf(args, sizeof(args), "webhook add Archive --to http://127.0.0.1:%u/in --chat",
             receiver.port);
    json_t *hook = parley(args, group);
    const char *key = text_of(hook, "secret");
    say_in_group(1, "one");
    say_in_group(2, "two");
    char *first = take_signed(&receiver, key, "msg", "one");
    receiver_answer(&receiver, 500, "");
    char *again = take_signed(&receiver, key, "msg", "one");
    cr_expect_str_eq(again, first, "its receiver knows it");
    receiver_answer(&receiver, 204, "");
    free(take_signed(&receiver, key, "msg", "two"));
    receiver_answer(&receiver, 410, "");
    json_t *tree = event("msg");
    while (strcmp(text_of(json_object_get(tree, "ev"), "u"), "alice") == 0) {
        json_decref(tree);
        tree = event("msg");
    }
    const char *text = text_of(json_object_get(json_object_get(tree, "ev"), "b"), "text");
    cr_expect(strstr(text, "disabled") != NULL && strstr(text, "HTTP 410") != NULL, "%s", text);
    json_decref(tree);
    free(first);
    free(again);
    json_decref(hook);
    receiver_close(&receiver);
}

static bool has_outgoing_webhooks(void)
{
    struct buf rows =
        read_rows(&cluster, query_attributes(slice_str(HOOKS_STREAM), slice_str(HOOKS_TARGET), 1));
    bool any = rows.len > 0;
    buf_free(&rows);
    return any;
}

/* A group can be encrypted only if its webhook's bot has an encryption identity, so the test writes
 * one for the bot. */
Test(hooks, an_outgoing_webhook_ends_when_its_group_is_encrypted)
{
    struct receiver receiver;
    char args[256];
    allow_receiver();
    receiver_open(&receiver);
    snprintf(args, sizeof(args), "webhook add Archive --to http://127.0.0.1:%u/in --chat",
             receiver.port);
    json_t *hook = parley(args, group);
    say_in_group(1, "plain");
    free(take_signed(&receiver, text_of(hook, "secret"), "msg", "plain"));
    receiver_answer(&receiver, 204, "");
    cr_assert(has_outgoing_webhooks());

    put_identity(&cluster, "alice");
    put_identity(&cluster, text_of(hook, "user"));
    say(&alice, "{\"i\":4,\"chat.encrypt\":{\"c\":\"%s\"}}", group);
    expect_ok(&alice, 4);
    struct pollfd request = {.fd = receiver.listener, .events = POLLIN};
    for (int tries = 0; has_outgoing_webhooks(); tries++) {
        cr_assert_lt(tries, 1000, "the webhook is still there");
        cr_assert_eq(poll(&request, 1, 50), 0, "an event was posted");
    }
    cr_assert_eq(poll(&request, 1, 0), 0, "an event was posted");
    json_decref(hook);
    receiver_close(&receiver);
}

Test(hooks, an_outgoing_webhook_pauses_while_its_group_can_be_undeleted)
{
    struct receiver receiver;
    char args[256];
    allow_receiver();
    receiver_open(&receiver);
    snprintf(args, sizeof(args), "webhook add Archive --to http://127.0.0.1:%u/in --chat",
             receiver.port);
    json_t *hook = parley(args, group);
    say_in_group(1, "before");
    free(take_signed(&receiver, text_of(hook, "secret"), "msg", "before"));
    say(&alice, "{\"i\":4,\"chat.delete\":{\"c\":\"%s\"}}", group);
    expect_ok(&alice, 4);
    receiver_answer(&receiver, 204, ""); /* Only now does the relay read on. */
    struct pollfd request = {.fd = receiver.listener, .events = POLLIN};
    cr_assert_eq(poll(&request, 1, 2000), 0, "an event of a hidden group was posted");
    cr_assert(has_outgoing_webhooks());

    say(&alice, "{\"i\":5,\"chat.undelete\":{\"c\":\"%s\"}}", group);
    expect_ok(&alice, 5);
    say_in_group(2, "afterward");
    for (bool posted = false; !posted; receiver_answer(&receiver, 204, "")) {
        receiver_take(&receiver);
        posted = strstr(receiver.body, "afterward") != NULL;
    }
    json_decref(hook);
    receiver_close(&receiver);
}

/* A relay delivers a webhook's events. After a 410 response, the relay pauses and waits for the
 * webhook to be deleted. This test deletes the webhook before the response, so the relay is still
 * paused at shutdown. The sanitizer fails the test if shutdown leaves the relay's timer running. */
Test(hooks, front_ends_stop_cleanly_after_a_webhook_was_deleted_during_its_request)
{
    struct receiver receiver;
    char args[256];
    allow_receiver();
    receiver_open(&receiver);
    snprintf(args, sizeof(args), "webhook add Archive --to http://127.0.0.1:%u/in --chat",
             receiver.port);
    json_t *hook = parley(args, group);
    const char *bot = text_of(hook, "user");
    say_in_group(1, "one");
    receiver_take(&receiver);
    put_attribute(
        &cluster, HOOKS_STREAM,
        (struct txn_set){.key = KEY(HOOKS_TARGET, slice_str(bot)), .flags = TXN_SET_DROP});
    cr_assert_not(has_outgoing_webhooks());
    receiver_answer(&receiver, 410, "");
    if (cluster_is_virtual()) cluster_advance(1000);
    allow_receiver(); /* This restarts both front-ends. */
    json_decref(hook);
    receiver_close(&receiver);
}

/* ---- slash commands ---- */

static void ask_command(int i, const char *name)
{
    say(&alice, "{\"i\":%d,\"command\":{\"c\":\"%s\",\"name\":\"%s\",\"text\":\"web\"}}", i, group,
        name);
}

static void expect_said(int i, const char *text)
{
    json_t *tree = answer(&alice, i);
    cr_expect_str_eq(text_of(json_object_get(tree, "ok"), "text"), text);
    json_decref(tree);
}

Test(hooks, a_slash_command_is_sent_to_its_server)
{
    struct receiver receiver;
    char args[256];
    allow_receiver();
    receiver_open(&receiver);
    snprintf(args, sizeof(args), "command add deploy 'SERVICE' --to http://127.0.0.1:%u/ --chat",
             receiver.port);
    json_t *made = parley(args, group);
    const char *user = text_of(made, "user");
    say(&alice, "{\"i\":3,\"commands\":{\"c\":\"%s\"}}", group);
    json_t *tree = answer(&alice, 3),
           *first = json_array_get(json_object_get(json_object_get(tree, "ok"), "commands"), 0);
    cr_expect_str_eq(text_of(first, "name"), "deploy");
    cr_expect_str_eq(text_of(first, "help"), "SERVICE");
    json_decref(tree);

    ask_command(4, "deploy");
    free(take_signed(&receiver, text_of(made, "secret"), "command", ""));
    cr_expect_not_null(strstr(receiver.body, "\"text\":\"web\""), "%s", receiver.body);
    receiver_answer(&receiver, 200, "{\"text\":\"*soon* <!here>\"}");
    expect_said(4, "**soon** @here");
    ask_command(10, "deploy");
    receiver_take(&receiver);
    receiver_answer(&receiver, 200, "*a* :x: &amp; /*/b/*\n```sh\nc\a\n```\n");
    expect_said(10, "*a* :x: & /*/b/*\n```sh\nc\n```");
    ask_command(5, "deploy");
    receiver_take(&receiver);
    receiver_answer(&receiver, 200, "{\"response_type\":\"in_channel\",\"text\":\"web is out\"}");
    expect_text(user, "web is out");
    ask_command(6, "deploy");
    receiver_take(&receiver);
    receiver_answer(&receiver, 500, "");
    expect_err(&alice, 6, 504, "UNKNOWN");
    ask_command(7, "dep");
    expect_err(&alice, 7, 422, "FIELD");
    expect_answer(post_hook(1, path_of(made), "", "{\"text\":\"at last\"}"), 200, "ok");
    expect_text(user, "at last");

    ask_command(8, "deploy");
    receiver_take(&receiver); /* Never respond. */
    expect_err(&alice, 8, 504, "UNKNOWN");
    json_decref(parley("bot remove", user));
    ask_command(9, "deploy");
    expect_err(&alice, 9, 422, "FIELD");
    json_decref(made);
    receiver_close(&receiver);
}

/* The example from the Standard Webhooks specification. */
Test(signatures, match_the_standard_webhooks_example)
{
    char signature[SECRET_SIGNATURE_BYTES + 1];
    secret_sign(slice_str("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"),
                slice_str("msg_p5jXN8AQM9LWM0D4loKWxJek.1614265330.{\"test\": 2432232314}"),
                signature);
    cr_expect_str_eq(signature, "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
}
