/* tests/chatd/admin/console_test.c -- the operations of the admin console.
 *
 * Method: one node and one front-end. Alice is an administrator, and Bob is a member. */
#include <criterion/criterion.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/db/directory.h"
#include "chatd/db/rows.h"
#include "chatd/db/schema.h"
#include "tests/chatd/lib/browser.h"
#include "tests/chatd/lib/receiver.h"

static struct cluster cluster;
static struct talker alice, bob;
static json_t *reply; /* The most recent reply. */

static void parley(const char *args)
{
    char *out = NULL;
    cr_assert_eq(cluster_parley(&cluster, &out, "%s", args), 0, "%s: %s", args, out);
    free(out);
}

static void set_up(void)
{
    cluster_set_up(&cluster, 1, 1);
    parley("user role alice admin");
    connect_as(&alice, &cluster, "alice", "d1", 1);
    connect_as(&bob, &cluster, "bob", "d1", 1);
}
static void tear_down(void)
{
    json_decref(reply);
    ws_close(&alice.ws);
    ws_close(&bob.ws);
    cluster_tear_down(&cluster);
}
TestSuite(console, .init = set_up, .fini = tear_down, .timeout = 120);

/* Send a request, and return 200 or its error code. Single quotes in `format` become double
 * quotes. */
static int ask(struct talker *who, const char *op, const char *format, ...) PRINTF_LIKE(3, 4);
static int ask(struct talker *who, const char *op, const char *format, ...)
{
    char fields[1024];
    va_list args;
    va_start(args, format);
    vsnprintf(fields, sizeof(fields), format, args);
    va_end(args);
    for (char *at = fields; (at = strchr(at, '\'')) != NULL;)
        *at = '"';
    say(who, "{\"i\":7,\"%s\":%s}", op, fields);
    json_decref(reply);
    reply = answer(who, 7);
    return json_object_get(reply, "ok") != NULL ? 200 : (int)member(reply, "err", "code");
}
#define OK(...) cr_assert_eq(ask(__VA_ARGS__), 200, "%s", json_dumps(reply, 0))

static json_t *got(const char *key)
{
    return json_object_get(json_object_get(reply, "ok"), key);
}

static void copy_field(char out[64], const char *key)
{
    snprintf(out, 64, "%s", json_string_value(got(key)));
}

/* Return the value of `field` from each row of the array `list` in the last reply. Each value is
 * followed by a space, and a missing value appears as "-". */
static const char *column(const char *list, const char *field)
{
    static char text[4096];
    size_t len = 0;
    text[0] = '\0';
    for (size_t i = 0; i < json_array_size(got(list)); i++) {
        const char *value = json_string_value(json_object_get(json_array_get(got(list), i), field));
        len += (size_t)snprintf(text + len, sizeof(text) - len, "%s ", value ? value : "-");
    }
    return text;
}

/* Check one field of the matching audit events. An action's outcome is recorded after its reply is
 * sent, so first wait until every event has an outcome. */
static void expect_audit(const char *filter, const char *field, const char *expected)
{
    do
        OK(&alice, "audit", "{%s}", filter);
    while (strchr(column("acts", "end"), '-') != NULL);
    cr_expect_str_eq(column("acts", field), expected, "%s: %s", filter, column("acts", field));
}

static void expect_users(const char *fields, const char *names)
{
    OK(&alice, "admin.users", "{%s}", fields);
    cr_expect_str_eq(column("users", "name"), names, "%s: %s", fields, column("users", "name"));
}

Test(console, users_are_listed_changed_and_notified_of_a_reset)
{
    struct browser browser = {.cluster = &cluster};
    struct talker ann;
    char id[64], next[256], *code = invite(&browser, "");
    cr_assert_eq(join(&browser, code, "Ann Berg",
                      ",\"login\":\"b@example.org\",\"password\":\"correct horse\""),
                 200);
    snprintf(id, sizeof(id), "%s", said(&browser, "user"));
    cr_assert_eq(browser_connect(&browser, &ann, browser.cookie, 1), 0);
    OK(&alice, "me.set", "{'name':'Alice'}");
    OK(&bob, "me.set", "{'name':'Bob'}");
    OK(&alice, "bot.add", "{'name':'A bot'}");
    expect_users("'q':'b'", "Ann Berg Bob ");
    expect_users("'q':'B@example.org'", "Ann Berg ");
    expect_users("'q':'b@example.org','filter':'admins'", "");
    expect_users("'limit':2", "Alice Ann Berg ");
    snprintf(next, sizeof(next), "'from':'%s'", json_string_value(got("next")));
    expect_users(next, "Bob ");
    cr_expect(json_is_false(got("more")));

    OK(&alice, "user.reset", "{'user':'%s'}", id);
    json_decref(hear(&ann, "me"));
    OK(&ann, "me.get", "{}");
    cr_expect_str_eq(json_string_value(json_object_get(got("reset"), "by")), "alice");
    OK(&bob, "user.get", "{'user':'%s'}", id);
    cr_expect_null(got("reset"));

    OK(&alice, "user.role", "{'user':'%s','rank':'guest'}", id);
    expect_users("'filter':'guests'", "Ann Berg ");
    expect_users("'filter':'guests','q':'bob'", "");
    OK(&alice, "user.deactivate", "{'user':'%s'}", id);
    expect_users("'filter':'deactivated','q':'berg'", "Ann Berg ");
    cr_expect_neq(login(&browser, 1, "b@example.org", "correct horse"), 200);
    OK(&alice, "user.activate", "{'user':'%s'}", id);
    cr_expect_eq(login(&browser, 1, "b@example.org", "correct horse"), 200);
    snprintf(next, sizeof(next), "'user':'%s','action':'user.join'", id);
    expect_audit(next, "how", "by an invitation ");
    expect_audit("'action':'use'", "what", "");

    cr_expect_eq(ask(&alice, "user.role", "{'user':'alice','rank':'member'}"), 403, "the last one");

    /* One administrator cannot demote another. Otherwise Alice could demote Bob and then reset his
     * password. */
    OK(&alice, "user.role", "{'user':'bob','rank':'admin'}");
    cr_expect_eq(ask(&alice, "user.role", "{'user':'bob','rank':'member'}"), 403);
    cr_expect_eq(ask(&alice, "user.deactivate", "{'user':'bob'}"), 403);
    expect_users("'filter':'admins'", "Alice Bob ");
    OK(&bob, "user.role", "{'user':'bob','rank':'member'}");
    cr_expect_eq(ask(&bob, "admin.users", "{}"), 403);
    expect_audit("'user':'bob','action':'user.deactivate'", "end", "refused ");

    cr_expect_eq(ask(&alice, "user.role", "{'user':'nobody','rank':'admin'}"), 422);
    parley("user erase --yes bob");
    cr_expect_eq(ask(&alice, "user.activate", "{'user':'bob'}"), 422);
    expect_users("'filter':'deactivated'", "");
    ws_close(&ann.ws);
    browser_close(&browser);
    free(code);
}

/* The tombstones of removed items must be purged, or every read of the saved list would have to
 * skip them. */
Test(console, tombstones_of_saved_messages_are_purged)
{
    enum { COUNT = 60 };
    for (unsigned s = 1; s <= COUNT; s++) {
        OK(&bob, "send", "{'c':'d/alice/bob','n':%u,'k':'msg','b':{}}", s);
        OK(&bob, "saved.set", "{'c':'d/alice/bob','s':%u,'saved':true}", s);
        if (s > 2) OK(&bob, "saved.set", "{'c':'d/alice/bob','s':%u,'saved':false}", s);
    }
    OK(&bob, "saved", "{}");
    cr_expect_eq(json_array_size(got("items")), 2);
    struct buf rows =
        read_rows(&cluster, query_page(STORE_CHANGES, slice_str(SAVED_STREAM "bob"), 1000));
    struct slice rest = buf_bytes(&rows);
    unsigned count = 0;
    for (struct item_view item; next_item(&rest, &item);)
        count += item.dropped;
    cr_expect(count > 0 && count < COUNT / 2, "%u tombstones", count);
    buf_free(&rows);
}

/* The test fills the directory with entries for users who do not exist. These sort before the real
 * users. */
Test(console, a_page_of_users_examines_a_bounded_number_of_them)
{
    enum { BATCH = 100, BATCHES = 12 };
    for (unsigned batch = 0; batch < BATCHES; batch++) {
        char keys[BATCH][32];
        struct txn_set sets[BATCH];
        for (unsigned i = 0; i < BATCH; i++) {
            snprintf(keys[i], sizeof(keys[i]), DIRECTORY_WORD " a u/x%u", batch * BATCH + i);
            sets[i] = (struct txn_set){.key = slice_str(keys[i]), .value = slice_str("A")};
        }
        put_txn(
            &cluster,
            (struct txn){.stream = slice_str(DIRECTORY_PEOPLE), .sets = sets, .sets_count = BATCH});
    }
    char next[256];
    OK(&alice, "me.set", "{'name':'Alice'}");
    expect_users("'filter':'admins'", "Alice ");

    /* Simulate a cluster that was just upgraded: Bob is an administrator, but the directory's list
     * of administrators does not include him yet. */
    put_attribute(
        &cluster, DIRECTORY_PEOPLE,
        (struct txn_set){.key = slice_str(DIRECTORY_LISTS_COMPLETE), .flags = TXN_SET_DROP});
    OK(&bob, "me.set", "{'name':'Bob'}");
    put_attribute(&cluster, USER_STREAM "bob",
                  (struct txn_set){.key = slice_str(USER_RANK), .value = slice_str(RANK_ADMIN)});
    expect_users("'filter':'admins'", "");
    cr_assert(json_is_true(got("more")));
    snprintf(next, sizeof(next), "'filter':'admins','from':'%s'", json_string_value(got("next")));
    expect_users(next, "Alice Bob ");

    ws_close(&alice.ws);
    restart_front(&cluster, 1, "");
    connect_as(&alice, &cluster, "alice", "d1", 1);
    do
        OK(&alice, "admin.users", "{'filter':'admins'}");
    while (json_is_true(got("more")));
    cr_expect_str_eq(column("users", "name"), "Alice Bob ");
}

Test(console, settings_retention_and_reports_are_limited_in_scope)
{
    char secret[64], open[64], *out = NULL;
    OK(&alice, "admin.set", "{'setting':'visibility','value':'shared'}");
    cr_expect_eq(ask(&alice, "admin.set", "{'setting':'visibility','value':'text'}"), 422);
    OK(&alice, "admin.settings", "{}");
    cr_expect_str_eq(json_string_value(got("visibility")), "shared");
    parley("org visibility all");
    expect_audit("'action':'org.people'", "how", "all shared ");

    OK(&bob, "chat.new", "{'key':'1','title':'Secret'}");
    copy_field(secret, "c");
    OK(&bob, "chat.new", "{'key':'2','title':'Open','settings':{'join':'open'}}");
    copy_field(open, "c");
    cr_expect_eq(ask(&alice, "retention.set", "{'c':'%s','days':1}", secret), 404);
    cr_expect_eq(ask(&alice, "retention", "{'c':'%s'}", secret), 404);
    cr_expect_eq(ask(&alice, "retention.set", "{'kind':'groups'}"), 422);
    OK(&alice, "retention.set", "{'kind':'groups','days':30}");
    OK(&alice, "retention.set", "{'c':'%s','days':0}", open);
    OK(&alice, "retention", "{'c':'%s'}", open);
    cr_expect(json_integer_value(got("groups")) == 30 && json_integer_value(got("direct")) == 0);
    cr_expect(json_is_integer(got("days")) && json_integer_value(got("days")) == 0);
    OK(&alice, "retention.set", "{'c':'%s'}", open);
    cr_assert_eq(cluster_parley(&cluster, &out, "retention %s", open), 0);
    cr_expect_not_null(strstr(out, "30 days (the organization's default)"), "%s", out);
    free(out);

    OK(&bob, "send", "{'c':'%s','key':'1','k':'msg','b':{'text':'spam'}}", secret);
    int seq = (int)json_integer_value(got("s"));
    OK(&bob, "report", "{'c':'%s','s':%d}", secret, seq);
    OK(&alice, "reports", "{}");
    cr_expect_str_eq(column("reports", "title"), "Secret ");
    OK(&alice, "report.delete", "{'id':1}");
    cr_expect_eq(ask(&alice, "report.delete", "{'id':1}"), 409);
    OK(&bob, "hist", "{'c':'%s'}", secret);
    char *history = json_dumps(reply, JSON_COMPACT);
    cr_expect(strstr(history, "spam") == NULL && strstr(history, "\"del\"") != NULL, "%s", history);
    free(history);

    /* Alice and Bob are both admins of the group. Of these three deletions, only Alice's deletion
     * of Bob's message goes in the audit log. */
    OK(&alice, "chat.join", "{'c':'%s'}", open);
    OK(&bob, "chat.role", "{'c':'%s','users':['alice'],'role':'admin'}", open);
    struct talker *pairs[][2] = {{&bob, &alice}, {&alice, &bob}, {&alice, &alice}};
    for (unsigned i = 0; i < ARRAY_COUNT(pairs); i++) {
        OK(pairs[i][0], "send", "{'c':'%s','key':'m%u','k':'msg','b':{}}", open, i);
        seq = (int)json_integer_value(got("s"));
        OK(pairs[i][1], "send", "{'c':'%s','key':'d%u','k':'del','re':%d}", open, i, seq);
    }
    expect_audit("'action':'message'", "on", "bob bob "); /* The other is from the report. */
}

static void expect_integrations(const char *kind, const char *field, const char *expected)
{
    OK(&alice, "integrations", "{'kind':'%s'}", kind);
    const char *actual = column("integrations", field);
    cr_expect_str_eq(actual, expected, "%s %s: %s", kind, field, actual);
}

Test(console, integrations_are_created_listed_and_removed)
{
    static struct receiver server; /* Static, because its thread outlives this function. */
    char secret[64], own[64], url[64], relay[64], command[64];
    receiver_open(&server);
    snprintf(url, sizeof(url), "'url':'http://127.0.0.1:%u/?token=x'", server.port);
    OK(&bob, "chat.new", "{'key':'1','title':'Secret'}");
    copy_field(secret, "c");
    OK(&bob, "hook.new", "{'c':'%s','name':'Alerts'}", secret);
    cr_expect_eq(ask(&alice, "webhook.add", "{'c':'%s','name':'Spy',%s}", secret, url), 404);
    cr_expect_eq(ask(&alice, "command.add", "{'c':'%s','name':'spy',%s}", secret, url), 404);

    OK(&alice, "chat.new", "{'key':'1','title':'Ops'}");
    copy_field(own, "c");
    OK(&alice, "send", "{'c':'%s','key':'1','k':'msg','b':{'text':'before'}}", own);
    OK(&alice, "bot.add", "{'name':'Echo'}");
    OK(&alice, "command.add", "{'c':'%s','name':'deploy',%s}", own, url);
    copy_field(command, "u");
    cr_expect_eq(ask(&alice, "command.add", "{'c':'%s','name':'deploy',%s}", own, url), 409);
    cr_expect_eq(ask(&alice, "webhook.add", "{'c':'%s','name':'A','url':'ftp://x'}", own), 422);
    OK(&alice, "webhook.add", "{'c':'%s','name':'Archive',%s}", own, url);
    copy_field(relay, "u");
    OK(&alice, "send", "{'c':'%s','key':'2','k':'msg','b':{'text':'after'}}", own);
    receiver_take(&server);
    cr_expect_not_null(strstr(server.body, "after"), "%s", server.body);
    receiver_answer(&server, 200, "");

    expect_integrations("bot", "name", "Echo ");
    expect_integrations("incoming", "owner", "bob ");
    cr_expect_str_eq(column("integrations", "title"), "- ");
    expect_integrations("outgoing", "title", "Ops ");
    snprintf(url, sizeof(url), "127.0.0.1:%u ", server.port);
    expect_integrations("command", "host", url);
    expect_audit("'action':'hook.add'", "how", "Archive Alerts ");

    OK(&alice, "bot.remove", "{'user':'%s'}", relay);
    receiver_serve(&server, "{\"text\":\"deployed\"}");
    OK(&alice, "command", "{'c':'%s','name':'deploy'}", own);
    cr_expect_str_eq(json_string_value(got("text")), "deployed");
    OK(&alice, "chat.kick", "{'c':'%s','users':['%s']}", own, command);
    expect_integrations("outgoing", "name", "");
    expect_integrations("command", "name", "");
    OK(&alice, "command.add", "{'c':'%s','name':'deploy','url':'http://127.0.0.1:%u/'}", own,
       server.port);
}

Test(console, deleting_a_reported_edit_deletes_its_message)
{
    OK(&bob, "send", "{'c':'d/alice/bob','key':'1','k':'msg','b':{'text':'spam'}}");
    OK(&bob, "send", "{'c':'d/alice/bob','key':'2','k':'edit','re':1,'b':{'text':'more spam'}}");
    OK(&alice, "report", "{'c':'d/alice/bob','s':2}");
    OK(&alice, "report.delete", "{'id':1}");
    OK(&bob, "hist", "{'c':'d/alice/bob'}");
    char *history = json_dumps(reply, JSON_COMPACT);
    cr_expect_null(strstr(history, "spam"), "%s", history);
    free(history);
}
