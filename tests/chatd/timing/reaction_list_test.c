/* tests/chatd/timing/reaction_list_test.c -- the list of reactions to a user's own messages. */
#include <criterion/criterion.h>
#include <stdlib.h>

#include "chatd/db/schema.h"
#include "log/base/bytes.h"
#include "raft/client/client.h"
#include "tests/chatd/timing/scene.h"

enum { TEXT_BYTES = 1024, PAUSE_MS = 200 };

#define REACTIONS "'kinds':['reaction']"

static unsigned keys_count, lookups_count;

// NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap option prescribes these names.
__typeof__(client_query) __real_client_query, __wrap_client_query;

void __wrap_client_query(struct client *client, struct client_query *request)
{
    lookups_count +=
        request->query.kind == STORE_TAG && slice_starts(request->query.prefix, REACTION_TAG);
    __real_client_query(client, request);
}
// NOLINTEND(bugprone-reserved-identifier)

TestSuite(reaction_list, .init = scene_set_up, .fini = scene_tear_down, .timeout = 300);

#define FORMAT(...) format((char[TEXT_BYTES]){0}, __VA_ARGS__)
__attribute__((format(printf, 2, 3))) static const char *format(char *out, const char *text, ...)
{
    va_list args;
    va_start(args, text);
    vsnprintf(out, TEXT_BYTES, text, args);
    va_end(args);
    return out;
}

static long long number_of(const json_t *object, const char *field)
{
    return json_integer_value(json_object_get(object, field));
}

/* Send an event to the group, later than the previous one, and return its seq. */
static long long send_event(const char *user, const char *fields)
{
    cluster_advance(PAUSE_MS);
    must(user, "send", FORMAT("'c':'$C','key':'%u',%s", keys_count++, fields));
    return number_of(response.body, "s");
}

static long long send_text(const char *user)
{
    return send_event(user, "'k':'msg','b':{'text':'hi'}");
}

static long long react(const char *user, long long message, bool on)
{
    return send_event(user, FORMAT("'k':'react','re':%lld,'b':{'e':'x','on':%s}", message,
                                   on ? "true" : "false"));
}

/* Request Ann's list, and return it as "<seq>:<user> " for each item. */
static const char *listed(const char *fields)
{
    static char text[TEXT_BYTES];
    size_t at, len = 0;
    json_t *item;
    must("ann#", "activity", FORMAT(REACTIONS "%s", fields));
    text[0] = '\0';
    json_array_foreach(json_object_get(response.body, "items"), at, item) len +=
        (size_t)snprintf(text + len, sizeof(text) - len, "%lld:%s ", number_of(item, "s"),
                         json_string_value(json_object_get(item, "u")));
    return text;
}

static long long latest_time(void)
{
    return number_of(json_array_get(json_object_get(response.body, "items"), 0), "ts");
}

Test(reaction_list, has_each_message_once_with_its_latest_reaction_by_another_user)
{
    cr_assert_eq(send_text("ann#"), 2);
    cr_assert_eq(send_event("ann#", "'k':'msg','th':2,'b':{'text':'a reply'}"), 3);
    react("eve#", send_text("bob#"), true);
    react("bob#", 2, true);
    react("bob#", 3, true);
    react("eve#", 2, true);
    react("ann#", 3, true);
    cr_expect_str_eq(listed(""), "2:eve1 3:bob1 ");
    cr_expect_eq(occurrences("'s':3,'th':2,"), 1);
    cr_expect_eq(occurrences("'kind':'reaction'"), 2);

    cr_expect_str_eq(listed(",'limit':1"), "2:eve1 ");
    scene_keep("next");
    cr_expect_str_eq(listed(",'limit':1,'from':'$X'"), "3:bob1 ");
    cr_expect_eq(occurrences("'more':false"), 1);

    must("ann#", "activity", "");
    cr_expect_eq(occurrences("'items':[]"), 1);
    cr_expect_eq(attempt("ann#", "activity", "'kinds':['mention','reaction']"), 422);
}

Test(reaction_list, starts_after_the_dismissed_reaction_and_skips_idle_chats)
{
    react("bob#", send_text("ann#"), true);
    cr_assert_str_eq(listed(""), "2:bob1 ");
    long long read = latest_time();
    must("ann#", "me.prefs", FORMAT("'reactions_read':%lld", read));
    must("ann#", "me.prefs", "");
    cr_expect_eq(number_of(response.body, "reactions_read"), read);
    const char *since = FORMAT(",'since':%lld", read);
    lookups_count = 0;
    cr_expect_str_eq(listed(since), "");
    cr_expect_eq(lookups_count, 0);

    react("eve#", 2, true);
    cr_expect_str_eq(listed(since), "2:eve1 ");
    react("eve#", 2, false);
    cr_expect_str_eq(listed(since), "");
    cr_expect_str_eq(listed(""), "2:bob1 ");
}

Test(reaction_list, since_also_applies_to_mentions)
{
    send_event("bob#", "'k':'msg','b':{'text':'hi'},'ment':['ann#']");
    must("ann#", "activity", "");
    long long read = latest_time();
    send_event("eve#", "'k':'msg','b':{'text':'hi'},'ment':['ann#']");
    must("ann#", "activity", FORMAT("'since':%lld", read));
    cr_expect_eq(occurrences("'u':'eve#'"), 1);
    cr_expect_eq(occurrences("'u':'bob#'"), 0);
}

Test(reaction_list, leaves_out_blocked_users_and_what_is_deleted)
{
    react("bob#", send_text("ann#"), true);
    long long reaction = react("eve#", 2, true);
    must("ann#", "me.block", "'user':'eve#'");
    cr_expect_str_eq(listed(""), "2:bob1 ");
    must("ann#", "me.unblock", "'user':'eve#'");
    cr_expect_str_eq(listed(""), "2:eve1 ");
    send_event("eve#", FORMAT("'k':'del','re':%lld", reaction));
    cr_expect_str_eq(listed(""), "2:bob1 ");
    send_event("ann#", "'k':'del','re':2");
    cr_expect_str_eq(listed(""), "");
}

Test(reaction_list, leaves_out_messages_that_the_user_has_lost_access_to)
{
    long long message = send_text("bob#");
    react("eve#", message, true);
    must("bob#", "activity", REACTIONS);
    cr_expect_eq(occurrences("'u':'eve#'"), 1);
    must("bob#", "chat.leave", "'c':'$C'");
    must("bob#", "activity", REACTIONS ",'c':'$C'");
    cr_expect_eq(occurrences("'items':[]"), 1);
    must("bob#", "chat.join", "'c':'$C'");
    react("ann#", message, true);
    must("bob#", "activity", REACTIONS);
    cr_expect_eq(occurrences("'items':[]"), 1);
}

Test(reaction_list, a_flood_pushes_out_neither_another_reaction_nor_a_mention)
{
    react("bob#", send_text("ann#"), true);
    send_event("bob#", "'k':'msg','b':{'text':'hi'},'ment':['ann#']");
    cr_assert_eq(send_text("ann#"), 5);
    for (unsigned i = 0; i <= TAG_SEQS_MAX + 21; i++)
        react("eve#", 5, i % 2 == 0);
    cr_expect_str_eq(listed(""), "5:eve1 2:bob1 ");
    must("ann#", "activity", "");
    cr_expect_eq(occurrences("'kind':'mention'"), 1);
}

Test(reaction_list, long_bodies_hide_nothing)
{
    for (int i = 0; i < 5; i++)
        send_text("ann#");
    for (int seq = 2; seq <= 6; seq++)
        send_event("bob#", FORMAT("'k':'react','re':%d,'b':{'e':'x','pad':'%0900d'}", seq, 0));
    cr_expect_str_eq(listed(""), "6:bob1 5:bob1 4:bob1 3:bob1 2:bob1 ");
}

Test(reaction_list, a_reaction_does_not_change_the_authors_inbox)
{
    static struct talker ann = {.user = "ann1"};
    char *token = cluster_token(&cluster, ann.user);
    ws_open(&ann.ws, cluster_front(&cluster, 2));
    chat_hello(&ann.ws, 1, token, "phone", ",\"lean\":true");
    free(token);
    expect_ok(&ann, 1);
    submit(&ann, "open", "'c':'$C'");
    cr_assert_eq(status_of(&ann), 200);
    long long message = send_text("ann#");
    cr_assert_eq(listen_for(&ann, 1000), 0);
    react("bob#", message, true);
    cr_assert_eq(listen_for(&ann, 1000), 0);
    cr_expect_eq(occurrences("'k':'react'"), 1);
    cr_expect_eq(occurrences("'unread'"), 0);
}
