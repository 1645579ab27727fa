/* tests/chatd/accounts/device_test.c -- signing a device out is permanent, on every front-end.
 *
 * Method: one node, two front-ends; requests and responses are raw protocol text. */
#include <criterion/criterion.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>

#include "chatd/live/access.h"
#include "tests/chatd/lib/people.h"

static struct cluster cluster;
static void set_up(void)
{
    cluster_set_up(&cluster, 1, 2);
}
static void tear_down(void)
{
    cluster_tear_down(&cluster);
}
TestSuite(device, .init = set_up, .fini = tear_down, .timeout = 120);

/* Send hello. Returns 0 if it is accepted, or else the close code. */
static int connect_device(struct talker *p, const char *token, const char *device, unsigned front)
{
    p->user = "alice";
    ws_open(&p->ws, cluster_front(&cluster, front));
    say(p, "{\"i\":1,\"hello\":{\"v\":[1,1],\"tok\":\"%s\",\"dev\":\"%s\",\"ua\":\"test/1\"}}",
        token, device);
    json_t *tree = answer(p, 1);
    bool accepted = json_object_get(tree, "ok") != NULL;
    json_decref(tree);
    return accepted ? 0 : ws_close_code(&p->ws);
}

static int connect_and_close(const char *token, const char *device, unsigned front)
{
    struct talker p;
    int code = connect_device(&p, token, device, front);
    ws_close(&p.ws);
    return code;
}

/* Write the user's device ids to `out`, each followed by a space. */
static void devices(struct talker *p, char out[1024])
{
    size_t i, len = 0;
    json_t *device;
    say(p, "{\"i\":5,\"me.devices\":{}}");
    json_t *tree = answer(p, 5);
    out[0] = '\0';
    json_array_foreach(json_object_get(json_object_get(tree, "ok"), "devices"), i, device)
    {
        cr_expect_str_eq(json_string_value(json_object_get(device, "ua")), "test/1");
        len += (size_t)snprintf(out + len, 1024 - len, "%s ",
                                json_string_value(json_object_get(device, "dev")));
    }
    json_decref(tree);
}

Test(device, a_dropped_device_is_closed_and_cannot_reconnect)
{
    struct talker phone, desk;
    char list[1024], *phone_token = cluster_token(&cluster, "alice");
    char *lost = cluster_token(&cluster, "alice"), *later = cluster_token(&cluster, "alice");
    cr_assert_eq(connect_device(&phone, phone_token, "phone", 1), 0);
    cr_assert_eq(connect_device(&desk, lost, "desk", 2), 0);
    devices(&phone, list);
    cr_expect_str_eq(list, "desk phone ");

    say(&phone, "{\"i\":2,\"me.device.drop\":{\"dev\":\"desk\"}}");
    expect_ok(&phone, 2);
    cr_expect_eq(ws_close_code(&desk.ws), 4501);
    for (unsigned front = 1; front <= 2; front++) {
        cr_expect_eq(connect_and_close(lost, "desk", front), 4501);
        cr_expect_eq(connect_and_close(later, "desk", front), 4501, "its name is refused");
        cr_expect_eq(connect_and_close(lost, "another", front), 4501, "its token is refused");
    }
    devices(&phone, list);
    cr_expect_str_eq(list, "phone ");
    cr_expect_eq(connect_and_close(later, "another", 2), 0);
    devices(&phone, list);
    cr_expect_str_eq(list, "another phone ");
    free(phone_token);
    free(lost);
    free(later);
    ws_close(&phone.ws);
}

Test(device, dropping_all_devices_revokes_earlier_tokens)
{
    struct talker phone, desk;
    char *phone_token = cluster_token(&cluster, "alice"), *other = cluster_token(&cluster, "alice");
    char *bob = cluster_token(&cluster, "bob");
    cr_assert_eq(connect_device(&phone, phone_token, "phone", 1), 0);
    cr_assert_eq(connect_device(&desk, other, "desk", 2), 0);
    say(&phone, "{\"i\":2,\"me.device.drop\":{\"all\":true}}");
    cr_expect_eq(ws_close_code(&phone.ws), 4501);
    cr_expect_eq(ws_close_code(&desk.ws), 4501);
    cr_expect_eq(connect_and_close(phone_token, "phone", 2), 4501);
    cr_expect_eq(connect_and_close(bob, "phone", 2), 0, "that is somebody else");
    int code = 4501;
    /* Retry, because tokens issued in the same second as the revocation are refused. */
    while (code == 4501) {
        char *fresh = cluster_token(&cluster, "alice");
        code = connect_and_close(fresh, "phone", 2);
        free(fresh);
    }
    cr_expect_eq(code, 0);
    free(phone_token);
    free(other);
    free(bob);
}

/* After a device renews its token, signing the device out must revoke the new token. */
Test(device, a_renewed_token_is_refused_with_its_device)
{
    struct talker phone, desk;
    char *phone_token = cluster_token(&cluster, "alice"), *first = cluster_token(&cluster, "alice");
    char *second = cluster_token(&cluster, "alice");
    cr_assert_eq(connect_device(&phone, phone_token, "phone", 1), 0);
    cr_assert_eq(connect_device(&desk, first, "desk", 2), 0);
    say(&desk, "{\"i\":2,\"auth\":{\"tok\":\"%s\"}}", second);
    expect_ok(&desk, 2);
    say(&phone, "{\"i\":2,\"me.device.drop\":{\"dev\":\"desk\"}}");
    expect_ok(&phone, 2);
    cr_expect_eq(ws_close_code(&desk.ws), 4501);
    cr_expect_eq(connect_and_close(second, "another", 1), 4501);
    free(phone_token);
    free(first);
    free(second);
    ws_close(&phone.ws);
}

/* Alice has no account, and gets her tokens from another application. Deactivation must still apply
 * to her. */
Test(device, deactivation_revokes_tokens_for_good)
{
    char *token = cluster_token(&cluster, "alice"), *out = NULL;
    struct talker phones[2];
    for (unsigned i = 0; i < 2; i++)
        cr_assert_eq(connect_device(&phones[i], token, i == 0 ? "one" : "two", 1 + i), 0);
    cr_assert_eq(cluster_parley(&cluster, &out, "user deactivate alice"), 0, "%s", out);
    free(out);
    for (unsigned i = 0; i < 2; i++) {
        cr_expect_eq(ws_close_code(&phones[i].ws), 4501);
        cr_expect_eq(connect_and_close(token, "three", 1 + i), 4501);
    }
    cr_assert_eq(cluster_parley(&cluster, &out, "user activate alice"), 0, "%s", out);
    cr_expect_eq(connect_and_close(token, "one", 2), 4501);
    free(out);
    free(token);
    cluster_advance(1000); /* Tokens of the same second are revoked too. */
    token = cluster_token(&cluster, "alice");
    cr_expect_eq(connect_and_close(token, "one", 2), 0);
    free(token);
}

Test(device, requests_pipelined_after_hello_wait_for_it)
{
    struct talker p = {.user = "alice"};
    char *token = cluster_token(&cluster, "alice");
    ws_open(&p.ws, cluster_front(&cluster, 1));
    say(&p,
        "{\"i\":1,\"hello\":{\"v\":[1,1],\"tok\":\"%s\",\"dev\":\"d\"}}\n"
        "{\"i\":2,\"send\":{\"c\":\"d/alice/bob\",\"n\":1,\"k\":\"msg\",\"b\":{}}}\n"
        "{\"i\":3,\"send\":{\"c\":\"d/alice/bob\",\"n\":2,\"k\":\"msg\",\"b\":{}}}",
        token);
    for (int i = 1; i <= 3; i++) {
        json_t *tree = hear(&p, "i");
        cr_expect_eq(json_integer_value(json_object_get(tree, "i")), i);
        cr_expect_not_null(json_object_get(tree, "ok"));
        json_decref(tree);
    }
    free(token);
    ws_close(&p.ws);
}

Test(device, the_list_keeps_the_latest_fifty)
{
    struct talker phone;
    char name[16], *token = cluster_token(&cluster, "alice");
    for (int i = 0; i < 60; i++) {
        snprintf(name, sizeof(name), "tab%02d", i);
        cr_assert_eq(connect_and_close(token, name, 1 + (unsigned)i % 2), 0);
    }
    cr_assert_eq(connect_device(&phone, token, "phone", 1), 0);
    say(&phone, "{\"i\":5,\"me.devices\":{}}");
    json_t *tree = answer(&phone, 5);
    json_t *list = json_object_get(json_object_get(tree, "ok"), "devices");
    cr_expect_eq(json_array_size(list), 50);
    json_t *first = json_object_get(json_array_get(list, 0), "dev");
    cr_expect_str_eq(json_string_value(first), "phone", "in byte order, and there");
    json_decref(tree);
    free(token);
    ws_close(&phone.ws);
}

/* Method: pause the node to force this order. First the new device reads the device list. Then the
 * node commits the oldest device's disconnect. Finally, the new device writes the list. */
Test(device, an_eviction_from_a_stale_list_spares_a_device_that_was_just_used)
{
    struct talker desk, phone = {.user = "alice"};
    char name[16], list[1024], *token = cluster_token(&cluster, "alice");
    restart_front(&cluster, 1, "--workers 1"); /* One worker keeps the requests in order. */
    cr_assert_eq(connect_device(&desk, token, "desk", 1), 0);
    for (int i = 1; i < ACCESS_DEVICES_MAX; i++) {
        snprintf(name, sizeof(name), "tab%02d", i);
        cr_assert_eq(connect_and_close(token, name, 1), 0);
    }
    ws_open(&phone.ws, cluster_front(&cluster, 1));
    kill(cluster_pid(&cluster, "logd", 1), SIGSTOP);
    shutdown(desk.ws.fd, SHUT_WR);
    cr_expect(ws_ended(&desk.ws));
    say(&phone,
        "{\"i\":1,\"hello\":{\"v\":[1,1],\"tok\":\"%s\",\"dev\":\"phone\",\"ua\":\"test/1\"}}",
        token);
    kill(cluster_pid(&cluster, "logd", 1), SIGCONT);
    expect_ok(&phone, 1);
    devices(&phone, list);
    cr_expect_not_null(strstr(list, "desk phone tab02 "), "%s", list);
    free(token);
    ws_close(&desk.ws);
    ws_close(&phone.ws);
}

/* Method: fill the list of revoked sessions, newest first, then sign out 50 browsers at once. */
Test(refused, however_many_are_signed_out_at_once_the_latest_hundred_are_remembered)
{
    struct txn_set sets[ACCESS_PRUNE_MAX];
    struct buf rows = {0};
    for (uint8_t i = 0; i < ACCESS_REFUSED_MAX; i++) {
        const char name[] = {(char)('a' + i / 10), (char)('0' + i % 10)};
        uint8_t ms[8];
        char key[ACCESS_KEY_BYTES];
        put_u64(ms, (uint64_t)(ACCESS_REFUSED_MAX - i));
        item_encode(&(struct item_view){.key = KEY_IN(key, USER_REVOKED_TOKEN,
                                                      (struct slice){name, sizeof(name)}),
                                        .value = {ms, sizeof(ms)},
                                        .version = 1},
                    &rows);
    }
    cr_assert_eq(access_prune(buf_bytes(&rows), USER_REVOKED_TOKEN, ACCESS_BROWSERS_MAX,
                              ACCESS_REFUSED_MAX, sets),
                 ACCESS_BROWSERS_MAX);
    cr_expect(slice_equal(sets[0].key, slice_str("a/t/j9")), "the oldest");
    cr_expect(slice_equal(sets[ACCESS_BROWSERS_MAX - 1].key, slice_str("a/t/f0")));
    buf_free(&rows);
}
