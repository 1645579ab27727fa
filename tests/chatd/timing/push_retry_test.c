/* tests/chatd/timing/push_retry_test.c -- a notification reaches the push service. Retries follow
 * the documented schedule, and stop if the user loses access to the message. */
#include <criterion/criterion.h>
#include <poll.h>

#include "tests/chatd/lib/receiver.h"
#include "tests/chatd/timing/scene.h"

/* From the example of push.add in chatd/REFERENCE.md. */
#define KEYS                                                                                       \
    "{'auth':'BTBZMqHH6r4Tts7J_aSIgg','p256dh':'BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6" \
    "-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4'}"

static struct receiver service;

static void set_up(void)
{
    char fields[512];
    struct talker bob;
    scene_set_up();
    receiver_open(&service);
    scene_connect(&bob, "bob#");
    snprintf(fields, sizeof(fields), "'endpoint':'http://127.0.0.1:%u/bob','keys':" KEYS,
             service.port);
    must("bob#", "push.get", ""); /* The first call creates the server's VAPID key. */
    submit(&bob, "push.add", fields);
    cr_assert_eq(status_of(&bob), 200);
    ws_close(&bob.ws);
    /* Wait until Bob counts as offline, and the front-ends have divided the background jobs. */
    cluster_advance(2000);
    must("ann#", "send", MESSAGE ",'key':'k','ment':['bob#']");
    receiver_take(&service);
    cr_expect_not_null(strstr((char *)service.heard.data, "POST /bob "));
    receiver_answer(&service, 503, "");
}

static void tear_down(void)
{
    receiver_close(&service);
    scene_tear_down();
}

TestSuite(push_retry, .init = set_up, .fini = tear_down);

static bool is_called_within(int ms)
{
    return poll(&(struct pollfd){.fd = service.listener, .events = POLLIN}, 1, ms) == 1;
}

Test(push_retry, the_wait_doubles_until_the_service_accepts)
{
    for (int wait_ms = 2000; wait_ms <= 8000; wait_ms *= 2) {
        cr_assert_not(is_called_within(wait_ms - 100), "before %d ms", wait_ms);
        cr_assert(is_called_within(wait_ms / 2), "after %d ms", wait_ms);
        receiver_take(&service);
        receiver_answer(&service, wait_ms < 8000 ? 503 : 201, "");
    }
    cr_expect_not(is_called_within(30000));
}

Test(push_retry, a_member_who_was_removed_meanwhile_is_not_notified)
{
    must("ann#", "chat.kick", "'c':'$C','users':['bob#']");
    cr_expect_not(is_called_within(10000));
}
