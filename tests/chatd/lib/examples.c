/* tests/chatd/lib/examples.c -- see examples.h. */
#include "tests/chatd/lib/examples.h"

#include <criterion/criterion.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>

#include "tests/chatd/lib/authenticator.h"
#include "tests/chatd/lib/receiver.h"

struct cluster cluster = {.search = true}; /* Each test runs in its own process. */
struct talker alice, bob, zoe;             /* Zoe has an account; the others come by tokens. */
struct talker shop = {.ws.fd = -1};        /* A namespace. */
static char *token;
char group[64], file[64], account[64]; /* Zoe's. */
char bot[64] = "bot:abcdefghijklmno", suspended[64] = "bot:abcdefghijklmno", site[64];
int asked = 100;

static struct receiver receiver; /* Asked by a slash command. */

static struct receiver pages, pictures; /* Asked for a preview. */

static void serve_site(void)
{
    static char page[512];
    receiver_open(&receiver);
    receiver_serve(&receiver, "{\"text\":\"web is on its way\"}");
    receiver_open(&pictures);
    receiver_serve(&pictures, "GIF89a");
    snprintf(page, sizeof(page),
             "<title>a</title><meta name=description content=b><meta property=og:site_name "
             "content=c><meta property=og:image content='http://127.0.0.1:%u/'>",
             pictures.port);
    receiver_open(&pages);
    receiver_serve(&pages, page);
    snprintf(site, sizeof(site), "http://127.0.0.1:%u/", pages.port);
}

void examples_set_up(void)
{
    char *out = NULL;
    if (site[0] == '\0') serve_site(); /* The servers outlive a cluster. */
    cluster_set_up(&cluster, 1, 1);
    cr_assert_eq(cluster_parley(&cluster, &out, "user role alice admin"), 0, "%s", out);
    free(out);
    token = cluster_token(&cluster, "alice");
    alice.user = "alice";
    ws_open(&alice.ws, cluster_front(&cluster, 1));
    connect_as(&bob, &cluster, "bob", "d1", 1);
    struct browser browser = {.cluster = &cluster};
    char *code = invite(&browser, "");
    cr_assert_eq(join(&browser, code, "Zoe", ""), 200);
    snprintf(account, sizeof(account), "%s", said(&browser, "user"));
    cr_assert_eq(browser_connect(&browser, &zoe, browser.cookie, 1), 0);
    browser_close(&browser);
    free(code);
}
void examples_tear_down(void)
{
    free(token);
    ws_close(&alice.ws);
    ws_close(&bob.ws);
    ws_close(&zoe.ws);
    ws_close(&shop.ws);
    cluster_tear_down(&cluster);
}

/* What the examples leave open. */
json_t *fill(const char *example)
{
    static const char *const NAMES[] = {"<JWT>",   "<CHAT>",      "<USER>",
                                        "<GROUP>", "<FILE>",      "<ACCOUNT>",
                                        "<BOT>",   "<SUSPENDED>", "https://example.org/ferry"};
    const char *values[] = {token,   "d/alice/bob", "bob",     group, file,
                            account, bot,           suspended, site};
    struct buf out = {0};
    while (*example != '\0') {
        size_t i = 0;
        while (i < ARRAY_COUNT(NAMES) && strncmp(example, NAMES[i], strlen(NAMES[i])) != 0)
            i++;
        if (i < ARRAY_COUNT(NAMES)) {
            buf_put(&out, values[i], strlen(values[i]));
            example += strlen(NAMES[i]);
        } else {
            buf_u8(&out, (uint8_t)*example++);
        }
    }
    json_t *args = json_loadb((const char *)out.data, out.len, 0, NULL);
    cr_assert_not_null(args);
    buf_free(&out);
    return args;
}

/* The answer to name with args, which are decrefed. */
json_t *ask(struct talker *who, const char *name, json_t *args)
{
    json_t *request = json_pack("{s:i, s:o}", "i", ++asked, name, args);
    char *text = json_dumps(request, JSON_COMPACT);
    ws_send(&who->ws, text);
    free(text);
    json_decref(request);
    return answer(who, asked);
}

/* Its ok, compared with the table. */
json_t *ask_ok(struct talker *who, const char *name, json_t *args)
{
    json_t *tree = ask(who, name, args), *ok = json_object_get(tree, "ok");
    char *text = json_dumps(tree, 0);
    cr_assert_not_null(ok, "%s: %s", name, text);
    expect_fields(ok, op_row_find(name)->answers, name);
    json_incref(ok);
    json_decref(tree);
    free(text);
    return ok;
}

/* The answer in the page has the same members as the real one. */
static void expect_alike(const struct op_row *row, json_t *ok)
{
    const char *key;
    json_t *value, *told = json_loads(row->answer, 0, NULL);
    cr_expect_eq(json_object_size(told), json_object_size(ok), "%s", row->name);
    json_object_foreach(ok, key, value)
        cr_expect_not_null(json_object_get(told, key), "%s.%s", row->name, key);
    json_decref(told);
}

/* What a browser would say, on the page that Zoe's connection comes from. */
static void make_passkey(json_t *args)
{
    struct browser browser = {.cluster = &cluster};
    struct authenticator phone;
    struct authenticator_response spoken;
    char origin[64];
    cr_assert_eq(post(&browser, 1, "challenge", ""), 200);
    snprintf(origin, sizeof(origin), "http://127.0.0.1:%u", cluster_front(&cluster, 1));
    const struct ceremony new = {.type = "webauthn.create",
                                 .origin = origin,
                                 .host = "127.0.0.1",
                                 .challenge = said(&browser, "challenge"),
                                 .flags = PERSON_VERIFIED};
    authenticator_open(&phone, "phone");
    authenticator_respond(&phone, &new, &spoken);
    json_object_set_new(args, "client", json_string(spoken.client));
    json_object_set_new(args, "data", json_string(spoken.data));
    authenticator_close(&phone);
    browser_close(&browser);
}

/* The index is a moment behind. */
static void await_found(void)
{
    json_t *ok = NULL;
    for (int tries = 0; json_array_size(json_object_get(ok, "hits")) == 0; tries++) {
        cr_assert_lt(tries, 1000);
        json_decref(ok);
        poll(NULL, 0, 20);
        ok = ask_ok(&alice, "find", fill(op_row_find("find")->example));
    }
    json_decref(ok);
}

static void add_command(void)
{
    char *out = NULL;
    cr_assert_eq(cluster_parley(&cluster, &out,
                                "command add deploy SERVICE --to http://127.0.0.1:%u/ --chat %s",
                                receiver.port, group),
                 0, "%s", out);
    free(out);
}

/* A bot with a server posts the button that the request names. */
static void post_button(json_t *args)
{
    struct talker approver;
    char *out = NULL;
    cr_assert_eq(cluster_parley(&cluster, &out, "bot add Approver --chat %s --json", group), 0,
                 "%s", out);
    json_t *added = json_loads(out, 0, NULL);
    connect_with(&approver, &cluster, json_string_value(json_object_get(added, "token")), 1);
    json_decref(added);
    free(out);
    cr_assert_eq(
        cluster_parley(&cluster, &out,
                       "bot actions Approver --to http://127.0.0.1:%u/ --url http://127.0.0.1",
                       receiver.port),
        0, "%s", out);
    free(out);
    json_t *sent =
        ask_ok(&approver, "send",
               json_pack("{s:s, s:s, s:s, s:{s:[{s:s, s:O, s:O}]}}", "c", group, "key", "k", "k",
                         "msg", "b", "actions", "label", "Approve", "id",
                         json_object_get(args, "action"), "value", json_object_get(args, "value")));
    json_object_set(args, "s", json_object_get(sent, "s"));
    json_decref(sent);
    ws_close(&approver.ws);
}

void miss_click(void)
{
    char *out = NULL;
    json_t *args = fill(op_row_find("action")->example);
    json_t *page = ask_ok(&alice, "hist", json_pack("{s:s, s:i}", "c", group, "from", 1));
    size_t i;
    json_t *event;
    json_array_foreach(json_object_get(page, "ev"), i, event)
    {
        if (json_object_get(json_object_get(event, "b"), "actions") != NULL)
            json_object_set(args, "s", json_object_get(event, "s"));
    }
    json_object_set_new(args, "key", json_string("missed"));
    cr_assert_eq(cluster_parley(&cluster, &out, "bot remove Approver"), 0, "%s", out);
    json_decref(ask(&alice, "action", args));
    json_decref(page);
    free(out);
}

/* Bob makes a bot while he is an administrator, and then stops being one. */
static void suspend_bot(void)
{
    char *out = NULL;
    cr_assert_eq(cluster_parley(&cluster, &out, "user role bob admin"), 0, "%s", out);
    free(out);
    json_t *ok = ask_ok(&bob, "bot.add", json_pack("{s:s}", "name", "Orphan"));
    snprintf(suspended, sizeof(suspended), "%s", json_string_value(json_object_get(ok, "u")));
    json_decref(ok);
    cr_assert_eq(cluster_parley(&cluster, &out, "user role bob member"), 0, "%s", out);
    free(out);
    ok = ask_ok(&alice, "user.get", json_pack("{s:s}", "user", suspended));
    cr_expect(json_is_true(json_object_get(ok, "suspended")));
    json_decref(ok);
}

/* Bob makes a webhook in a group that he then leaves to Alice. */
static void adopt_webhook(void)
{
    json_t *made =
        ask_ok(&bob, "chat.new", json_pack("{s:s, s:[s]}", "key", "k", "users", "alice"));
    json_t *chat = json_object_get(made, "c");
    json_t *hook = ask_ok(&bob, "hook.new", json_pack("{s:O, s:s}", "c", chat, "name", "Orphan"));
    json_decref(ask_ok(&bob, "chat.owner", json_pack("{s:O, s:s}", "c", chat, "user", "alice")));
    json_decref(ask_ok(&bob, "chat.leave", json_pack("{s:O}", "c", chat)));
    json_decref(ask_ok(&alice, "bot.adopt",
                       json_pack("{s:O, s:O}", "c", chat, "user", json_object_get(hook, "u"))));
    json_decref(hook);
    json_decref(made);
}

/* Frank encrypts a group too, and uses it. Nobody else is in his chats. */
static json_t *encrypt_as_frank(example_runner *run, json_t *args)
{
    struct talker frank;
    connect_as(&frank, &cluster, "frank", "d1", 1);
    put_identity(&cluster, "frank");
    put_identity(&cluster, "grace");
    json_t *made = ask_ok(&frank, "chat.new", json_pack("{s:s}", "key", "secret"));
    json_t *chat = json_object_get(made, "c");
    json_decref(ask_ok(&frank, "chat.encrypt", json_pack("{s:O}", "c", chat)));
    put_attribute(
        &cluster, json_string_value(chat), /* As if a member had added Frank. */
        (struct txn_set){.key = slice_str(CHAT_PROOF "frank"), .value = slice_str("\4ivan\1x")});
    json_decref(ask(&frank, "chat.add", json_pack("{s:O, s:[s]}", "c", chat, "users", "heidi")));
    json_decref(ask_ok(
        &frank, "chat.add",
        json_pack("{s:O, s:[s], s:{s:s}}", "c", chat, "users", "grace", "proofs", "grace", "x")));
    json_t *members = ask_ok(&frank, "chat.members", json_pack("{s:O}", "c", chat));
    json_decref(ask_ok(&frank, "send",
                       json_pack("{s:O, s:i, s:s, s:{}, s:O}", "c", chat, "n", 1, "k", "msg", "b",
                                 "roster", json_object_get(members, "roster"))));
    json_decref(
        ask_ok(&frank, "report", json_pack("{s:O, s:i, s:s}", "c", chat, "s", 4, "text", "x")));
    json_decref(ask_ok(&frank, "chat.get", json_pack("{s:O}", "c", chat)));
    json_decref(ask_ok(&frank, "open", json_pack("{s:O}", "c", chat)));
    json_decref(ask_ok(&frank, "inbox", json_object()));
    json_t *ok = run(&frank, "chat.encrypt", args);
    json_decref(members);
    json_decref(made);
    ws_close(&frank.ws);
    return ok;
}

/* Make the request name a new report. */
static void report_again(json_t *args)
{
    json_t *sent = ask_ok(
        &bob, "send",
        json_pack("{s:s, s:s, s:s, s:{}}", "c", "d/bob/bob", "key", "spam", "k", "msg", "b"));
    json_decref(ask_ok(&bob, "report",
                       json_pack("{s:s, s:O}", "c", "d/bob/bob", "s", json_object_get(sent, "s"))));
    json_t *page = ask_ok(&alice, "reports", json_object());
    json_object_set(args, "id",
                    json_object_get(json_array_get(json_object_get(page, "reports"), 0), "id"));
    json_decref(page);
    json_decref(sent);
}

/* The other examples still need theirs. */
static void use_spare_group(json_t *args)
{
    json_t *made = ask_ok(&alice, "chat.new", json_pack("{s:s}", "key", "spare"));
    json_object_set(args, "c", json_object_get(made, "c"));
    json_decref(made);
}

static void add_leaver(void)
{
    put_attribute(&cluster, "u/leaver",
                  (struct txn_set){.key = slice_str(USER_NAME), .value = slice_str("Leaver")});
    json_decref(ask_ok(&alice, "user.deactivate", json_pack("{s:s}", "user", "leaver")));
}

static void create_namespace(void)
{
    char *secret = namespace_token(&cluster, "create shop");
    connect_with(&shop, &cluster, secret, 1);
    free(secret);
}

struct talker *caller_of(const struct op_row *row)
{
    return row->flags & OP_NAMESPACE ? &shop : &alice;
}

/* Alice runs all of them, in the table's order, but for those that are about an account. */
void run_examples(example_runner *run)
{
    size_t count;
    const struct op_row *rows = op_rows(&count);
    for (size_t i = 0; i < count; i++) {
        bool own =
            strncmp(rows[i].name, "me.pass", 7) == 0 || strcmp(rows[i].name, "me.sessions") == 0;
        if (strcmp(rows[i].name, "bot.adopt") == 0) suspend_bot();
        if (strcmp(rows[i].name, "stream.append") == 0) create_namespace();
        if (strcmp(rows[i].name, "user.logout") == 0)
            put_attribute(
                &cluster, "u/oscar",
                (struct txn_set){.key = slice_str(USER_NAME), .value = slice_str("Oscar")});
        if (strcmp(rows[i].name, "user.erase") == 0) add_leaver();
        json_t *args = fill(rows[i].example);
        if (strcmp(rows[i].name, "me.passkey.new") == 0) make_passkey(args);
        if (strcmp(rows[i].name, "report.delete") == 0) report_again(args);
        if (strcmp(rows[i].name, "find") == 0) await_found();
        if (strcmp(rows[i].name, "command") == 0) add_command();
        if (strcmp(rows[i].name, "action") == 0) post_button(args);
        if (strstr(rows[i].name, "archive") != NULL || strcmp(rows[i].name, "chat.delete") == 0 ||
            strcmp(rows[i].name, "chat.undelete") == 0)
            use_spare_group(args);
        json_t *ok = strcmp(rows[i].name, "chat.encrypt") == 0
                         ? encrypt_as_frank(run, args)
                         : run(own ? &zoe : caller_of(&rows[i]), rows[i].name, args);
        if (ok != NULL) expect_alike(&rows[i], ok);
        if (strcmp(rows[i].name, "chat.new") == 0)
            snprintf(group, sizeof(group), "%s", json_string_value(json_object_get(ok, "c")));
        if (strcmp(rows[i].name, "bot.add") == 0)
            snprintf(bot, sizeof(bot), "%s", json_string_value(json_object_get(ok, "u")));
        if (strcmp(rows[i].name, "file.new") == 0)
            snprintf(file, sizeof(file), "%s", json_string_value(json_object_get(ok, "id")));
        json_decref(ok);
    }
    adopt_webhook();
}
