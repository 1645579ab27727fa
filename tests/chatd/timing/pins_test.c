/* tests/chatd/timing/pins_test.c -- `pins` lists every pinned message, however many pin events
 * came after it. */
#include <criterion/criterion.h>

#include "chatd/chat/pins.h"
#include "chatd/messages/send_limits.h"
#include "chatd/rpc/rpc.h"
#include "log/base/bytes.h"
#include "log/stream/piece.h"
#include "tests/chatd/timing/scene.h"

enum { TEXT_BYTES = 256, RATE_LIMITED = 429, PAUSE_MS = 1000 };

/* If true, pinning neither checks the limit nor refreshes the snapshot, as in version 0.4. */
static bool released;
static seq_t lost_through; /* The history up to this seq is lost from the bucket. */
static bool search_fails;  /* Reading the history fails two pieces after the lost one. */
static struct talker ann;
static int sent_count;

// NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap option prescribes these names.
__typeof__(send_check_pins) __real_send_check_pins, __wrap_send_check_pins;

int __wrap_send_check_pins(struct task *task, struct send *send, struct fault *fault)
{
    return released ? 0 : __real_send_check_pins(task, send, fault);
}

__typeof__(rpc_read_chat) __real_rpc_read_chat, __wrap_rpc_read_chat;

int __wrap_rpc_read_chat(struct rpc *rpc, struct store_query *query)
{
    bool is_lost = (query->kind == STORE_RECORDS && query->from <= lost_through) ||
                   (query->kind == STORE_PICKED && get_u64(query->picks.data) <= lost_through);
    if (search_fails && query->kind == STORE_RECORDS && query->from > 2 * lost_through)
        return ERR_TIMEOUT;
    return is_lost ? ERR_COLD_LOST : __real_rpc_read_chat(rpc, query);
}
// NOLINTEND(bugprone-reserved-identifier)

static void set_up(void)
{
    scene_set_up();
    connect_as(&ann, &cluster, "ann1", "phone", 2);
}

static void tear_down(void)
{
    ws_close(&ann.ws);
    scene_tear_down();
}

TestSuite(pins, .init = set_up, .fini = tear_down);

static int try_send(const char *fields, json_int_t re)
{
    char all[TEXT_BYTES];
    snprintf(all, sizeof(all), "'c':'$C','n':%d,'re':%lld,%s", sent_count + 1, re, fields);
    for (;;) {
        submit(&ann, "send", all);
        int status = status_of(&ann);
        sent_count += status == 200;
        if (status != RATE_LIMITED) return status;
        cluster_advance(PAUSE_MS);
    }
}

static json_int_t say_hi(void)
{
    cr_assert_eq(try_send("'k':'msg','b':{'text':'hi'}", 1), 200);
    return member(response.body, "ok", "s");
}

static void pin(json_int_t message, bool on)
{
    cr_assert_eq(try_send(on ? "'k':'pin'" : "'k':'pin','b':{'on':false}", message), 200);
}

static void churn(json_int_t message)
{
    for (int i = 0; i < TAG_SEQS_MAX + 1; i++)
        pin(message, i % 2 == 0);
}

static json_t *listed(void)
{
    must("bob#", "pins", "'c':'$C'");
    return json_object_get(response.body, "pins");
}

/* Expect exactly these messages, in this order. The list ends with 0. */
static void expect_pins(const json_int_t messages[])
{
    json_t *pins = listed();
    size_t i = 0;
    for (; messages[i] != 0; i++)
        cr_expect_eq(json_integer_value(json_object_get(json_array_get(pins, i), "s")),
                     messages[i]);
    cr_expect_eq(json_array_size(pins), i);
}

static void old_pins_stay_listed(void)
{
    json_int_t rules = say_hi(), unpinned = say_hi(), deleted = say_hi(), other = say_hi();
    pin(rules, true);
    pin(unpinned, true);
    pin(deleted, true);
    churn(other);
    expect_pins((json_int_t[]){deleted, unpinned, rules, 0});
    pin(unpinned, false);
    cr_assert_eq(try_send("'k':'del'", deleted), 200);
    expect_pins((json_int_t[]){rules, 0});
    pin(unpinned, true);
    churn(other);
    expect_pins((json_int_t[]){unpinned, rules, 0});
    pin(rules, false);
    churn(other);
    expect_pins((json_int_t[]){unpinned, 0});
}

Test(pins, a_pin_outlasts_any_number_of_later_ones)
{
    old_pins_stay_listed();
}

Test(pins, so_does_a_pin_that_a_released_version_stored)
{
    released = true;
    old_pins_stay_listed();
}

Test(pins, lost_history_hides_no_later_pin)
{
    released = true;
    lost_through = cold_piece_last(1);
    json_int_t rules, lost = say_hi();
    pin(lost, true);
    do
        rules = say_hi();
    while ((seq_t)rules <= lost_through);
    pin(rules, true);
    expect_pins((json_int_t[]){rules, 0});
    churn(say_hi());
    expect_pins((json_int_t[]){rules, 0});
    lost_through = 0;
    expect_pins((json_int_t[]){rules, lost, 0});
}

Test(pins, a_failed_search_does_not_save_a_list_without_the_lost_pins)
{
    released = true;
    json_int_t lost = say_hi();
    pin(lost, true);
    lost_through = cold_piece_last(1);
    while ((seq_t)say_hi() <= 3 * lost_through)
        continue;
    churn(say_hi());
    search_fails = true;
    cr_expect_neq(attempt("bob#", "pins", "'c':'$C'"), 200);
    search_fails = false;
    lost_through = 0;
    expect_pins((json_int_t[]){lost, 0});
}

Test(pins, a_full_chat_refuses_a_pin_until_one_is_gone)
{
    json_int_t first = say_hi(), last = first;
    for (int i = 0; i < PINNED_MAX; i++) {
        pin(last, true);
        last = say_hi();
    }
    cr_expect_eq(json_array_size(listed()), PINNED_MAX);
    cr_expect_neq(try_send("'k':'pin'", last), 200);
    cr_expect_eq(occurrences("at most 1000 pinned messages"), 1);
    pin(first, true); /* It is pinned already, so it needs no more space. */
    cr_assert_eq(try_send("'k':'del'", first), 200);
    pin(last, true);
    cr_expect_eq(json_array_size(listed()), PINNED_MAX);
}

Test(pins, pins_that_retention_has_hidden_do_not_count)
{
    char chat[TEXT_BYTES];
    snprintf(chat, sizeof(chat), "%s", said(&response, "c"));
    for (int i = 0; i < PINNED_MAX; i++)
        pin(say_hi(), true);
    cr_assert_eq(cluster_parley(&cluster, NULL, "retention %s --bytes 2000 --yes", chat), 0);
    cluster_advance(20 * PAUSE_MS);
    cr_assert_lt(json_array_size(listed()), PINNED_MAX);
    pin(say_hi(), true);
}
