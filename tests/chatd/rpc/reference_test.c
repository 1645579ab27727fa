/* tests/chatd/rpc/reference_test.c -- REFERENCE.md says what the operation table says, and the
 * table says what a real cluster takes, answers and pushes. */
#include <criterion/criterion.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/bots/relay.h"
#include "chatd/db/rows.h"
#include "chatd/db/welcome_sent.h"
#include "chatd/operations.h"
#include "log/base/bytes.h"
#include "tests/chatd/lib/examples.h"
#include "tests/chatd/lib/store_walk.h"

TestSuite(reference, .timeout = 120);

static char *page_read(const char *path)
{
    FILE *page = fopen(path, "re");
    cr_assert_not_null(page);
    char *text = mem_zero(1 << 20);
    cr_assert_lt(fread(text, 1, (1 << 20) - 1, page), (1 << 20) - 1);
    fclose(page);
    return text;
}

Test(reference, the_page_ends_with_what_the_table_says)
{
    char *page = page_read(PARLEY_SOURCE "/chatd/REFERENCE.md");
    struct buf text = {0};
    ops_reference(&text);
    const char *chapter = strstr(page, "## Operations\n\n");
    cr_assert_not_null(chapter);
    chapter += strlen("## Operations\n\n");
    cr_expect_eq(strlen(chapter), text.len, "regenerate it with `ninja -C build-test protocol`");
    cr_expect(strncmp(chapter, (const char *)text.data, text.len) == 0);
    buf_free(&text);
    free(page);
}

Test(reference, the_openapi_file_matches_the_table)
{
    char *text = page_read(PARLEY_SOURCE "/chatd/openapi.json");
    cr_expect(slice_equal(ops_openapi(), slice_str(text)),
              "regenerate it with `ninja -C build-test protocol`");
    free(text);
}

Test(reference, every_integer_in_the_openapi_file_has_64_bits)
{
    static const char WANTED[] = "\"integer\",\"format\":\"int64\"";
    char *text = page_read(PARLEY_SOURCE "/chatd/openapi.json");
    cr_assert_not_null(strstr(text, WANTED));
    for (const char *at = text; (at = strstr(at, "\"integer\"")) != NULL; at++)
        cr_assert_eq(strncmp(at, WANTED, strlen(WANTED)), 0, "%.100s", at);
    free(text);
}

Test(reference, the_page_tells_each_error_and_whether_to_retry)
{
    char *page = page_read(PARLEY_SOURCE "/chatd/PROTOCOL.md"), row[64];
    for (enum fault_kind kind = 0; kind < FAULT_KINDS; kind++) {
        snprintf(row, sizeof(row), "\n| %d `%s` | %s |", fault_code(kind), fault_name(kind),
                 fault_retry(kind) ? "yes" : "no");
        cr_expect_not_null(strstr(page, row), "%s", row);
    }
    free(page);
}

Test(reference, the_answers_in_the_page_have_the_fields_below_them)
{
    size_t count;
    const struct op_row *rows = op_rows(&count);
    for (size_t i = 0; i < count; i++) {
        json_t *told = json_loads(rows[i].answer, 0, NULL);
        cr_assert_not_null(told, "%s", rows[i].answer);
        expect_fields(told, rows[i].answers, rows[i].name);
        json_decref(told);
    }
}

/* ---- on a cluster ---- */

TestSuite(examples, .init = examples_set_up, .fini = examples_tear_down, .timeout = 120);

/* How many audit entries have been begun. */
static size_t audit_count(void)
{
    size_t count = 0;
    struct buf page = read_rows(&cluster, query_records(slice_str(AUDIT_STREAM), 1, 1000));
    struct slice rows = buf_bytes(&page);
    for (struct record_view record; next_record(&rows, &record);)
        count += !(record.flags & RECORD_ERASED);
    buf_free(&page);
    return count;
}

static json_t *ask_and_count_audit(struct talker *who, const char *name, json_t *args)
{
    const struct op_row *row = op_row_find(name);
    size_t entries = audit_count();
    json_t *ok = ask_ok(who, name, args);
    if (row->audit_when == NULL)
        cr_expect_eq(audit_count() - entries, guard_audits(row), "%s", name);
    return ok;
}

Test(examples, leave_an_audit_entry_exactly_if_their_row_says_so)
{
    run_examples(ask_and_count_audit);
}

enum { BURST_COUNT = 30 };

/* Return the row's example, changed so that it names another item for each `number`. */
static json_t *variant(const struct op_row *row, int number)
{
    static const char *const NAMES[] = {"id", "key", "handle", "name", "user", "s"};
    json_t *args = fill(row->example);
    for (size_t i = 0; i < ARRAY_COUNT(NAMES); i++) {
        const json_t *value = json_object_get(args, NAMES[i]);
        const char *text = json_string_value(value);
        bool must_exist = text != NULL && (strcmp(text, file) == 0 || strcmp(text, bot) == 0 ||
                                           strcmp(text, account) == 0);
        if (json_is_integer(value))
            json_object_set_new(args, NAMES[i], json_integer(json_integer_value(value) + number));
        else if (text != NULL && !must_exist && number > 0)
            json_object_set_new(args, NAMES[i], json_sprintf("%s%d", text, number));
    }
    return args;
}

/* Send the variants, or else copies of `args`, in one frame, and return how many succeed. Others
 * may be invalid, but none may be told to try again, unless the operation has a low rate limit. */
static int send_burst(struct talker *who, const struct op_row *row, json_t *args)
{
    struct buf frame = {0};
    int first = asked + 1, ok_count = 0;
    bool has_low_limit = strcmp(row->name, "report") == 0 || strcmp(row->name, "call.join") == 0;
    has_low_limit |= strcmp(row->name, "push.test") == 0;
    /* Each password check is throttled, and a new password invalidates the concurrent checks. */
    has_low_limit |= args != NULL && starts_with(row->name, "me.pass");
    for (int i = 0; i < BURST_COUNT; i++) {
        json_t *request = json_pack("{s:i, s:o}", "i", ++asked, row->name,
                                    args != NULL ? json_incref(args) : variant(row, i));
        char *text = json_dumps(request, JSON_COMPACT);
        buf_printf(&frame, "%s%s", i > 0 ? "\n" : "", text);
        free(text);
        json_decref(request);
    }
    buf_u8(&frame, 0);
    ws_send(&who->ws, (const char *)frame.data);
    buf_free(&frame);
    for (int count = 0; count < BURST_COUNT;) {
        json_t *tree = hear(who, "i"), *err = json_object_get(tree, "err");
        json_int_t code = json_integer_value(json_object_get(err, "code"));
        count += json_integer_value(json_object_get(tree, "i")) >= first;
        ok_count += json_object_get(tree, "ok") != NULL;
        cr_expect(code < 429 || has_low_limit, "%s: %s", row->name,
                  json_string_value(json_object_get(err, "msg")));
        json_decref(tree);
    }
    return ok_count;
}

/* These examples work only once, in the state that run_examples prepares for them. */
static bool works_once(const char *op)
{
    char name[64];
    snprintf(name, sizeof(name), " %s ", op);
    return strstr(
               " keys.upload chat.encrypt command action bot.adopt bot.bind report.delete "
               "me.password "
               "me.passkey.new stream.renew chat.undelete ",
               name) != NULL;
}

static json_t *burst_if_works_once(struct talker *who, const char *name, json_t *args)
{
    bool is_audit = strcmp(name, "audit") == 0; /* After the bursts, it differs from its example. */
    if (!works_once(name) && !is_audit) return ask_ok(who, name, args);
    cr_expect_gt(send_burst(who, op_row_find(name), args), 0, "no %s succeeded", name);
    json_decref(args);
    return NULL;
}

Test(examples, every_writing_operation_survives_thirty_requests_at_once)
{
    size_t count;
    const struct op_row *rows = op_rows(&count);
    run_examples(burst_if_works_once);
    json_t *made =
        ask_ok(&alice, "chat.new", json_pack("{s:s, s:[s]}", "key", "b", "users", "bob"));
    snprintf(group, sizeof(group), "%s", json_string_value(json_object_get(made, "c")));
    json_decref(made);
    for (int i = 0; i < 2 * BURST_COUNT; i++)
        json_decref(ask_ok(&alice, "send",
                           json_pack("{s:s, s:o, s:s, s:{}}", "c", i % 2 ? group : "d/alice/bob",
                                     "key", json_sprintf("b%d", i), "k", "msg", "b")));
    for (size_t i = 0; i < count; i++) {
        const char *name = rows[i].name;
        struct talker *who = starts_with(name, "me.pass") ? &zoe : caller_of(&rows[i]);
        if (!(rows[i].guards & GUARD_READ_ONLY) && !works_once(name) && strcmp(name, "hello") != 0)
            cr_expect_gt(send_burst(who, &rows[i], NULL), 0, "no %s succeeded", name);
    }
}

/* A value of another type than the field's, or larger than its limit. */
static json_t *wrong_for(const struct field *field)
{
    static char text[CLIENT_FRAME_BYTES_MAX];
    static const char *const STRINGS[] = {"string", "chat", "user", "device"};
    for (size_t i = 0; i < ARRAY_COUNT(STRINGS); i++)
        if (strcmp(field->type, STRINGS[i]) == 0) return json_integer(7);
    if (strcmp(field->type, "object") != 0) return json_string("x");
    memset(text, 'x', field->max);
    text[field->max] = '\0';
    return json_pack("{s:s}", "x", text);
}

/* Why a request is refused, and a space; "" when it is not. Each hello has a connection of its own.
 */
static void refusal(const struct op_row *row, json_t *args, char msg[FAULT_MSG_BYTES])
{
    struct talker visitor = {.user = "visitor"};
    bool hello = strcmp(row->name, "hello") == 0;
    if (hello) ws_open(&visitor.ws, cluster_front(&cluster, 1));
    json_t *tree = ask(hello ? &visitor : caller_of(row), row->name, args);
    json_t *text = json_object_get(json_object_get(tree, "err"), "msg");
    msg[0] = '\0';
    if (text != NULL) snprintf(msg, FAULT_MSG_BYTES, "%s ", json_string_value(text));
    json_decref(tree);
    if (hello) ws_close(&visitor.ws);
}

static void check_field(const struct op_row *row, const struct field *field)
{
    char msg[FAULT_MSG_BYTES], limit[24], where[64];
    snprintf(where, sizeof(where), "%s.%s", row->name, field->name);
    json_t *args = fill(row->example);
    json_object_set_new(args, field->name, wrong_for(field));
    refusal(row, args, msg);
    snprintf(limit, sizeof(limit), " %llu ", (unsigned long long)field->max);
    cr_expect_eq(strncmp(msg, field->name, strlen(field->name)), 0, "%s: %s", where, msg);
    if (field->max > 0) cr_expect_not_null(strstr(msg, limit), "%s: %s", where, msg);

    args = fill(row->example);
    json_object_del(args, field->name);
    refusal(row, args, msg);
    bool missing = strstr(msg, " is missing") != NULL;
    cr_expect_eq(missing, field->presence == ARG_REQUIRED, "%s: %s", where, msg);
}

/* Not so: v is judged as a whole, and one field is there for old clients' sake. */
static bool peculiar(const struct field *field)
{
    return strcmp(field->name, "v") == 0 || strcmp(field->means, "ignored") == 0;
}

Test(examples, fields_have_the_type_and_the_limit_that_the_page_tells)
{
    size_t count;
    const struct op_row *rows = op_rows(&count);
    run_examples(ask_ok);
    for (size_t i = count; i-- > 0;) /* hello last: it takes the place of Alice's connection. */
        for (const struct field *field = rows[i].fields; field->name != NULL; field++)
            if (!peculiar(field)) check_field(&rows[i], field);
}

/* ---- all that is told is heard ---- */

static const struct field *field_of(const char *object, const char *name)
{
    size_t count;
    const struct op_object *at = op_objects(&count);
    while (strcmp(at->name, object) != 0)
        at++;
    const struct field *field = at->fields;
    while (strcmp(field->name, name) != 0)
        field++;
    return field;
}

/* Pushes come in no certain order: it may have been heard meanwhile. */
static void hear_push(struct talker *who, const char *name)
{
    if (!field_heard(field_of("push", name))) json_decref(hear(who, name));
}

/* Carol's token expires within a minute, and she asks for a chat of others. */
static void hear_carol(void)
{
    struct talker carol = {.user = "carol"};
    char *brief = NULL;
    cr_assert_eq(cluster_parley(&cluster, &brief, "token carol --ttl 50"), 0);
    brief[strcspn(brief, "\n")] = '\0';
    ws_open(&carol.ws, cluster_front(&cluster, 1));
    say(&carol,
        "{\"i\":1,\"hello\":{\"v\":[1,1],\"tok\":\"%s\",\"dev\":\"d1\","
        "\"pos\":{\"d/alice/bob\":0}}}",
        brief);
    free(brief);
    hear_push(&carol, "exp");
    hear_push(&carol, "closed");
    ws_close(&carol.ws);
}

#define INBOX "{\"i\":1,\"inbox\":{}}\n"

/* A gap, a version that is not the latest, and one request more than may wait. */
static void hear_refusals(void)
{
    json_decref(
        ask(&alice, "send",
            json_pack("{s:s, s:i, s:s, s:{}}", "c", "d/alice/bob", "n", 9, "k", "msg", "b")));
    json_decref(ask(&bob, "chat.set", /* Alice left it to him. */
                    json_pack("{s:s, s:s, s:i}", "c", group, "title", "x", "if_ver", 1)));
    say(&alice, "{\"i\":77,\"deadline\":1,\"me.set\":{\"name\":\"Late\"}}");
    json_decref(hear(&alice, "err"));
    say(&alice, INBOX INBOX INBOX INBOX INBOX INBOX INBOX INBOX INBOX);
    json_decref(hear(&alice, "err"));
}

/* Two open groups, and room for one in the answer; a chat that is muted until 2100. */
static void hear_groups(void)
{
    json_t *made = ask_ok(&alice, "chat.new",
                          json_pack("{s:s, s:s, s:s, s:{s:s}}", "key", "second", "title",
                                    "Picnic, too", "topic", "Food", "settings", "join", "open"));
    json_t *chat = json_object_get(made, "c");
    json_decref(ask_ok(&alice, "chat.find", json_pack("{s:s, s:i}", "q", "picnic", "limit", 1)));
    json_decref(ask_ok(&alice, "chat.archive", json_pack("{s:O}", "c", chat)));
    json_decref(ask_ok(&alice, "chat.get", json_pack("{s:O}", "c", chat)));
    json_decref(ask_ok(&alice, "chat.find", json_pack("{s:b, s:b}", "details", 1, "archived", 1)));
    json_decref(made);
    json_decref(ask_ok(&alice, "chat.mine",
                       json_pack("{s:s, s:I, s:s}", "c", "d/alice/bob", "mute",
                                 (json_int_t)4102444800000, "rule", "all")));
    json_decref(ask_ok(&alice, "inbox", json_object()));
}

/* Two who have names, and room for one in the answer. */
static void hear_people(void)
{
    json_decref(ask_ok(&alice, "me.set", json_pack("{s:s}", "name", "Alice")));
    json_decref(ask_ok(&bob, "me.set", json_pack("{s:s}", "name", "Bob")));
    json_decref(ask_ok(&alice, "user.find", json_pack("{s:i}", "limit", 1)));
}

/* A job title, a deactivated user, and an organization with a logo and sample data. */
static void hear_profiles(void)
{
    json_t *photo = fill(op_row_find("me.photo")->example);
    put_attribute(&cluster, "u/gone",
                  (struct txn_set){.key = slice_str(USER_GUEST), .value = slice_str("12345678")});
    put_attribute(&cluster, "u/gone",
                  (struct txn_set){.key = slice_str(USER_OFF), .value = slice_str("12345678")});
    put_attribute(&cluster, ORG_STREAM,
                  (struct txn_set){.key = slice_str(ORG_SAMPLE), .value = slice_str("1")});
    json_decref(ask_ok(&alice, "user.get", json_pack("{s:s}", "user", "gone")));
    json_decref(ask_ok(&alice, "me.set", json_pack("{s:s}", "title", "Engineer")));
    json_decref(ask_ok(&alice, "me.get", json_object()));
    json_decref(ask_ok(&alice, "org.set",
                       json_pack("{s:s}", "meeting_link", "https://meet.example.org/{room}")));
    json_decref(
        ask_ok(&alice, "org.set", json_pack("{s:O}", "logo", json_object_get(photo, "data"))));
    json_decref(photo);
}

static void hear_user_groups(void)
{
    json_decref(ask_ok(&alice, "usergroup.set",
                       json_pack("{s:s, s:s}", "handle", "staff", "ldap", "cn=staff")));
    json_decref(ask_ok(&alice, "usergroup.set", fill("{\"handle\":\"sso\",\"oidc\":\"all\"}")));
    json_decref(ask_ok(&alice, "usergroups", json_object()));
    json_t *users = json_array();
    for (int i = 0; i < 51; i++)
        json_array_append_new(users, json_sprintf("member%d", i));
    json_decref(
        ask_ok(&alice, "usergroup.set", json_pack("{s:s, s:o}", "handle", "many", "users", users)));
    json_decref(ask_ok(&alice, "usergroup.members", json_pack("{s:s}", "handle", "many")));
    json_t *made = ask_ok(&alice, "chat.new", json_pack("{s:s}", "key", "many"));
    json_t *chat = json_object_get(made, "c");
    json_decref(
        ask_ok(&alice, "usergroup.link", json_pack("{s:s, s:O}", "handle", "many", "c", chat)));
    json_decref(ask_ok(&alice, "chat.members", json_pack("{s:O}", "c", chat)));
    json_decref(made);
    json_decref(ask_ok(&alice, "send",
                       json_pack("{s:s, s:s, s:s, s:{}, s:[s]}", "c", "d/alice/uma", "key", "staff",
                                 "k", "msg", "b", "ment", "@group:staff")));
    json_decref(ask_ok(&alice, "hist", json_pack("{s:s}", "c", "d/alice/uma")));
}

static void hear_online_mention(void)
{
    json_t *made =
        ask_ok(&alice, "chat.new", json_pack("{s:s, s:[s]}", "key", "online", "users", "bob"));
    json_t *chat = json_object_get(made, "c");
    json_decref(ask_ok(&alice, "send",
                       json_pack("{s:O, s:s, s:s, s:{}, s:[s]}", "c", chat, "key", "online", "k",
                                 "msg", "b", "ment", "@online")));
    json_decref(ask_ok(&bob, "hist", json_pack("{s:O}", "c", chat)));
    json_decref(made);
}

static void hear_limited_bot(void)
{
    json_decref(ask_ok(&alice, "bot.add",
                       json_pack("{s:s, s:s, s:i}", "name", "Poster", "scope", "post", "days", 1)));
    json_decref(ask_ok(&alice, "integrations", json_pack("{s:s}", "kind", "bot")));
}

/* She was silenced by the example. */
static void hear_mallory(void)
{
    struct talker mallory;
    cluster_advance(1000); /* Her deactivation has revoked the tokens of that second. */
    connect_as(&mallory, &cluster, "mallory", "d1", 1);
    say(&mallory, "{\"i\":2,\"chat.new\":{\"key\":\"k\"}}");
    expect_err(&mallory, 2, 423, "MUTED");
    ws_close(&mallory.ws);
}

/* One that the chat has already. */
static void hear_files(void)
{
    static const char SHA[] = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";
    for (int i = 0; i < 2; i++)
        json_decref(
            ask_ok(&alice, "file.new",
                   json_pack("{s:s, s:i, s:s}", "c", "d/alice/bob", "size", 0, "sha256", SHA)));
}

static void hear_imported(void)
{
    json_decref(
        ask_ok(&alice, "send",
               json_pack("{s:s, s:i, s:s, s:{}}", "c", "d/alice/erin", "n", 1, "k", "msg", "b")));
    put_imported_with(&cluster, "d/alice/erin", "alice", "long ago", 1000,
                      ",\"after\":2000,\"edited\":3000");
    json_decref(ask_ok(&alice, "hist", json_pack("{s:s}", "c", "d/alice/erin")));
}

/* One that was closed, and more than one page. */
static void hear_reports(void)
{
    /* Version 0.5 stored a report of an edited forward with its first text, which has `orig`. */
    const struct txn_record old = {
        .kind = REPORT_MADE,
        .payload = slice_str(
            "{\"by\":\"alice\",\"c\":\"d/alice/bob\",\"s\":1,\"u\":\"bob\",\"ev\":{"
            "\"c\":\"d/alice/bob\",\"s\":1,\"ts\":1,\"u\":\"bob\",\"n\":1,\"k\":\"msg\",\"o\":1,"
            "\"b\":{},\"fwd\":{\"u\":\"carol\",\"ts\":1},\"e\":{\"ts\":2,\"b\":{}}}}")};
    put_txn(&cluster,
            (struct txn){.stream = slice_str(REPORTS_STREAM), .records = &old, .records_count = 1});
    json_decref(ask_ok(&alice, "reports", json_pack("{s:i}", "limit", 1)));
    json_decref(ask_ok(&alice, "audit", json_pack("{s:i}", "limit", 1)));
}

/* Pages of one, a login, a group's own retention, a report from a group, and a reset account. */
static void hear_console(void)
{
    json_decref(ask_ok(&alice, "admin.users", json_pack("{s:i}", "limit", 1)));
    json_decref(ask_ok(&alice, "admin.users", json_object()));
    json_decref(ask_ok(&alice, "admin.users.count", json_pack("{s:i}", "limit", 1)));
    json_decref(ask_ok(&zoe, "me.get", json_object()));
    json_t *made =
        ask_ok(&alice, "chat.new", json_pack("{s:s, s:s}", "key", "ops", "title", "Ops"));
    json_t *chat = json_object_get(made, "c");
    json_decref(ask_ok(&alice, "retention.set", json_pack("{s:O, s:i}", "c", chat, "days", 0)));
    json_decref(ask_ok(&alice, "retention.set", json_pack("{s:O, s:i}", "c", chat, "days", 400)));
    json_decref(
        ask_ok(&alice, "retention.set", json_pack("{s:s, s:i}", "kind", "groups", "days", 400)));
    json_decref(ask_ok(&alice, "retention", json_pack("{s:O}", "c", chat)));
    json_t *sent = ask_ok(&alice, "send",
                          json_pack("{s:O, s:i, s:s, s:{}}", "c", chat, "n", 1, "k", "msg", "b"));
    json_decref(ask_ok(&alice, "report",
                       json_pack("{s:O, s:O}", "c", chat, "s", json_object_get(sent, "s"))));
    json_decref(ask_ok(&alice, "reports", json_object()));
    json_decref(ask_ok(
        &alice, "command.add",
        json_pack("{s:O, s:s, s:s, s:s}", "c", chat, "name", "x", "url", site, "help", "x")));
    json_decref(ask_ok(&alice, "integrations", json_pack("{s:s}", "kind", "command")));
    json_decref(
        ask_ok(&alice, "integrations", json_pack("{s:s, s:i}", "kind", "command", "limit", 1)));
    json_decref(sent);
    json_decref(made);
}

static void hear_invites(void)
{
    json_t *made = ask_ok(&alice, "chat.new", json_pack("{s:s}", "key", "team"));
    const char *team = json_string_value(json_object_get(made, "c"));
    json_decref(ask_ok(&alice, "invite.new",
                       json_pack("{s:s, s:s, s:s}", "c", team, "rank", "admin", "note", "x")));
    json_decref(ask_ok(&alice, "invite.new",
                       json_pack("{s:s, s:s, s:I}", "c", team, "rank", "guest", "guest_until",
                                 (json_int_t)4000000000000)));
    json_decref(ask_ok(&alice, "invites", json_object()));
    put_attribute(&cluster, "u/visitor",
                  (struct txn_set){.key = slice_str(USER_SEEN), .value = slice_str("1")});
    json_decref(ask_ok(&alice, "user.role",
                       json_pack("{s:s, s:s, s:I}", "user", "visitor", "rank", "guest",
                                 "guest_until", (json_int_t)4000000000000)));
    put_attribute(&cluster, "u/visitor",
                  (struct txn_set){.key = slice_str(LOGIN_OIDC "x"), .value = slice_str("x")});
    static const uint8_t ENDED_LEASE[9] = {1};
    put_attribute(&cluster, "u/visitor",
                  (struct txn_set){.key = slice_str(USER_LEASE_OIDC),
                                   .value = {ENDED_LEASE, sizeof(ENDED_LEASE)}});
    json_decref(ask_ok(&alice, "admin.users", json_pack("{s:s}", "filter", "guests")));
    json_decref(made);
}

/* A message that is edited, pinned, answered in its thread, and has more reactions than are
 * counted; and one that is deleted. */
static void hear_fold(void)
{
    enum { REACTIONS = 30 };
    static char filler[30000];
    static const char *const sends[] = {
        "\"k\":\"msg\",\"b\":{},\"ment\":[\"dave\"],\"media\":[{}]",
        "\"k\":\"msg\",\"b\":{},\"th\":1",
        "\"k\":\"edit\",\"b\":{},\"re\":1",
        "\"k\":\"pin\",\"re\":1",
        "\"k\":\"msg\",\"b\":{}",
        "\"k\":\"del\",\"re\":5",
        "\"k\":\"msg\",\"fwd\":{\"c\":\"d/alice/dave\",\"s\":1}",
        "\"k\":\"msg\",\"fwd\":{\"c\":\"d/alice/dave\",\"s\":1}",
        "\"k\":\"edit\",\"b\":{},\"re\":8",
    };
    int n = 0;
    memset(filler, 'x', sizeof(filler) - 1);
    for (size_t i = 0; i < ARRAY_COUNT(sends) + REACTIONS; i++) {
        if (i < ARRAY_COUNT(sends))
            say(&alice, "{\"i\":90,\"send\":{\"c\":\"d/alice/dave\",\"n\":%d,%s}}", ++n, sends[i]);
        else
            say(&alice,
                "{\"i\":90,\"send\":{\"c\":\"d/alice/dave\",\"n\":%d,\"k\":\"react\",\"re\":1,"
                "\"b\":{\"e\":\"%d\",\"more\":\"%s\"}}}",
                ++n, (int)i, filler);
        expect_ok(&alice, 90);
    }
    json_t *ask_fold = json_pack("{s:s, s:b, s:i}", "c", "d/alice/dave", "fold", 1, "from", 5);
    json_decref(ask_ok(&alice, "hist", ask_fold));
    ask_fold = json_pack("{s:s, s:b}", "c", "d/alice/dave", "fold", 1);
    json_decref(ask_ok(&alice, "hist", ask_fold));
    json_decref(ask_ok(&alice, "hist", json_pack("{s:s, s:i}", "c", "d/alice/dave", "th", 1)));
}

/* What was pinned there; two threads that she follows, and room for one in the answer. */
static void hear_threads(void)
{
    json_decref(ask_ok(&alice, "pins", json_pack("{s:s}", "c", "d/alice/dave")));
    for (int thread = 1; thread <= 7; thread += 6)
        json_decref(
            ask_ok(&alice, "chat.thread",
                   json_pack("{s:s, s:i, s:b}", "c", "d/alice/dave", "th", thread, "follow", 1)));
    json_decref(ask_ok(&alice, "threads", json_pack("{s:i}", "limit", 1)));
}

/* Dave mentions her twice in a thread there, and replies in another. She saves one mention, and
 * files the chat. */
static void hear_activity(void)
{
    static const char *const CHAT = "d/alice/dave";
    struct talker dave;
    json_int_t seq = 0;
    connect_as(&dave, &cluster, "dave", "d1", 1);
    for (int n = 1; n <= 2; n++) {
        json_t *ok = ask_ok(&dave, "send",
                            json_pack("{s:s, s:i, s:s, s:{}, s:i, s:[s]}", "c", CHAT, "n", n, "k",
                                      "msg", "b", "th", 1, "ment", "alice"));
        seq = json_integer_value(json_object_get(ok, "s"));
        json_decref(ok);
    }
    json_decref(ask_ok(
        &dave, "send",
        json_pack("{s:s, s:i, s:s, s:{}, s:i}", "c", CHAT, "n", 3, "k", "msg", "b", "th", 7)));
    ws_close(&dave.ws);
    json_decref(ask_ok(&alice, "activity", json_pack("{s:i}", "limit", 1)));
    json_decref(
        ask_ok(&alice, "saved.set", json_pack("{s:s, s:I, s:b}", "c", CHAT, "s", seq, "saved", 1)));
    json_decref(ask_ok(&alice, "push.set",
                       json_pack("{s:s, s:[i]}", "quiet", "22:00-07:00", "quiet_days", 7)));
    json_decref(ask_ok(&alice, "push.get", json_object()));
    json_decref(ask_ok(&alice, "me.prefs", json_object()));
    json_decref(ask_ok(&alice, "saved", json_pack("{s:i}", "limit", 1)));
    json_decref(ask_ok(&alice, "draft.set",
                       json_pack("{s:s, s:i, s:s, s:s, s:b}", "c", CHAT, "th", 1, "key", "reply",
                                 "text", "x", "files", 1)));
    json_decref(ask_ok(&alice, "drafts", json_object()));
    json_decref(ask_ok(
        &alice, "chat.mine",
        json_pack("{s:s, s:b, s:i, s:i}", "c", CHAT, "unseen", 1, "unread_from", 1, "section", 1)));
    while (!field_heard(field_of("entry", "section")) || !field_heard(field_of("entry", "replied")))
        json_decref(hear(&alice, "inbox"));
}

/* The mark of a member who cannot read the beginning of a group. */
static void hear_late_member(void)
{
    json_t *made = ask_ok(&alice, "chat.new", json_pack("{s:s}", "key", "late"));
    json_t *chat = json_object_get(made, "c");
    json_decref(ask_ok(&alice, "chat.add", json_pack("{s:O, s:[s]}", "c", chat, "users", "dave")));
    json_decref(ask_ok(&alice, "open", json_pack("{s:O}", "c", chat)));
    json_decref(made);
}

/* Alice is added to a channel after a message that is meant for her. */
static void hear_kept(void)
{
    json_t *made =
        ask_ok(&bob, "chat.new", fill("{\"key\":\"kept\",\"settings\":{\"history\":\"all\"}}"));
    json_t *chat = json_object_get(made, "c");
    json_decref(ask_ok(&bob, "send",
                       json_pack("{s:O, s:i, s:s, s:{}}", "c", chat, "n", 1, "k", "msg", "b")));
    json_decref(ask_ok(&bob, "chat.add", json_pack("{s:O, s:[s]}", "c", chat, "users", "alice")));
    json_decref(ask_ok(&bob, "mention.send",
                       json_pack("{s:O, s:i, s:[s]}", "c", chat, "s", 2, "users", "alice")));
    json_decref(ask_ok(&bob, "open", json_pack("{s:O, s:i}", "c", chat, "th", 2)));
    json_decref(ask_ok(&bob, "chat.thread", json_pack("{s:O, s:i}", "c", chat, "th", 2)));
    json_decref(ask_ok(&bob, "send",
                       json_pack("{s:O, s:i, s:s, s:{}, s:i, s:b, s:[s]}", "c", chat, "n", 2, "k",
                                 "msg", "b", "th", 2, "broadcast", 1, "ment", "alice")));
    while (!field_heard(field_of("pending", "kept")) ||
           !field_heard(field_of("pending", "broadcast")))
        json_decref(hear(&alice, "inbox"));
    json_decref(made);
}

/* A lean client opens a group that is too large for receipts. */
static void hear_large_group(void)
{
    struct talker lena = {.user = "lena"};
    char *own = cluster_token(&cluster, lena.user);
    json_t *users = json_array();
    for (int i = 0; i < 256; i++)
        json_array_append_new(users, json_sprintf("crowd%d", i));
    ws_open(&lena.ws, cluster_front(&cluster, 1));
    chat_hello(&lena.ws, 1, own, "d1", ",\"lean\":true");
    expect_ok(&lena, 1);
    json_t *made = ask_ok(&lena, "chat.new", json_pack("{s:s, s:o}", "key", "all", "users", users));
    json_decref(ask_ok(&lena, "open", json_pack("{s:O}", "c", json_object_get(made, "c"))));
    while (!field_heard(field_of("entry", "large")))
        json_decref(hear(&lena, "inbox"));
    json_decref(made);
    ws_close(&lena.ws);
    free(own);
}

/* She begins a group's call, and stays in it. */
static void hear_call(void)
{
    json_t *made = ask_ok(&alice, "chat.new", json_pack("{s:s}", "key", "standup"));
    json_decref(ask_ok(&alice, "call.join", json_pack("{s:O}", "c", json_object_get(made, "c"))));
    hear_push(&alice, "call");
    while (!field_heard(field_of("caller", "u")))
        json_decref(hear(&alice, "call"));
    json_decref(ask_ok(&alice, "inbox", json_object()));
    json_decref(made);
}

/* What was said in a thread there, once the index has it; and room for one in the answer. */
static void hear_hits(void)
{
    for (int tries = 0; !field_heard(field_of("hit", "th")); tries++) {
        cr_assert_lt(tries, 1000);
        if (tries > 0) poll(NULL, 0, 20);
        json_decref(
            ask_ok(&alice, "find", json_pack("{s:s, s:s}", "c", "d/alice/dave", "u", "alice")));
    }
    json_decref(
        ask_ok(&alice, "find",
               json_pack("{s:s, s:s, s:i}", "c", "d/alice/dave", "u", "alice", "limit", 1)));
    json_decref(ask_ok(&alice, "find", json_pack("{s:s}", "q", "from:nobody")));
}

/* Watch Bob anew until this is told of him: at once, or by the push that comes else. */
static void hear_presence(const char *name)
{
    const char *example = op_row_find("pres.watch")->example;
    while (!field_heard(field_of("presence", name))) {
        json_decref(ask_ok(&alice, "pres.unwatch", fill(example)));
        json_t *ok = ask_ok(&alice, "pres.watch", fill(example));
        if (json_array_size(json_object_get(ok, "states")) == 0) json_decref(hear(&alice, "pres"));
        json_decref(ok);
    }
}

/* Bob writes, reads and types, while Alice looks on. */
static void hear_bob(void)
{
    json_decref(ask_ok(&alice, "open", json_pack("{s:s, s:i}", "c", "d/alice/bob", "from", 0)));
    json_decref(ask_ok(&bob, "send", fill(op_row_find("send")->example)));
    json_decref(
        ask_ok(&bob, "send",
               json_pack("{s:s, s:i, s:s, s:i}", "c", "d/alice/bob", "n", 2, "k", "pin", "re", 1)));
    json_decref(ask_ok(&bob, "mark", json_pack("{s:s, s:i}", "c", "d/alice/bob", "read", 1)));
    say(&bob, "{\"note\":{\"c\":\"d/alice/bob\",\"k\":\"typing\",\"b\":{\"for\":\"you\"}}}");
    say(&bob, "{\"note\":{\"c\":\"d/alice/bob\",\"k\":\"end\",\"re\":1,\"to\":{\"u\":\"alice\"}}}");
    while (!field_heard(field_of("note", "d")))
        json_decref(hear(&alice, "note"));
    hear_push(&alice, "note");
    hear_push(&alice, "mark");
    hear_push(&alice, "ev");
    hear_push(&alice, "inbox");
    json_decref(ask_ok(&bob, "pres.set", json_pack("{s:b}", "active", 0)));
    json_decref(ask_ok(&bob, "me.set", json_pack("{s:I}", "dnd", 4000000000000)));
    json_decref(ask_ok(&alice, "pres.watch", fill(op_row_find("pres.watch")->example)));
    hear_presence("devs");
    hear_presence("away");
    hear_presence("dnd");
    hear_presence("ver");
}

static void hear_bob_go(void)
{
    ws_close(&bob.ws);
    hear_push(&alice, "pres");
    hear_presence("last");
}

/* A browser's encryption device, one that expired with the password, a user who is deactivated
 * and reactivated, and a backup of more than one page. */
static void hear_keys(void)
{
    struct browser browser = {.cluster = &cluster};
    char *out = NULL, data[2000] = {0};
    json_decref(ask_ok(&zoe, "keys.upload", fill(op_row_find("keys.upload")->example)));
    json_decref(ask_ok(&zoe, "keys.mine", json_object()));
    ws_close(&zoe.ws);
    cr_assert_eq(login(&browser, 1, "zoe@example.org", "correct horse"), 200);
    cr_assert_eq(browser_connect(&browser, &zoe, browser.cookie, 1), 0);
    browser_close(&browser);
    json_decref(ask_ok(&zoe, "me.password",
                       json_pack("{s:s, s:s}", "old", "correct horse", "new", "correct horse")));
    json_decref(ask_ok(&zoe, "keys.mine", fill(op_row_find("keys.mine")->example)));
    cr_assert_eq(cluster_parley(&cluster, &out, "user deactivate frank"), 0, "%s", out);
    free(out);
    json_decref(ask_ok(&alice, "keys.query", json_pack("{s:{s:i}}", "users", "frank", -1)));
    cr_assert_eq(cluster_parley(&cluster, NULL, "user activate frank"), 0);
    cluster_advance(2000); /* The token must be newer than the deactivation. */
    struct talker frank;
    connect_as(&frank, &cluster, "frank", "d1", 1);
    json_decref(ask_ok(&frank, "keys.mine", json_object()));
    ws_close(&frank.ws);
    memset(data, 'x', sizeof(data) - 1);
    for (int request = 0; request < 6; request++) {
        json_t *keys = json_array();
        for (int i = 0; i < 25; i++)
            json_array_append_new(
                keys, json_pack("{s:s, s:o, s:i, s:{s:s}}", "c", "d/alice/bob", "session",
                                json_sprintf("%d.%d", request, i), "first_message_index", 0,
                                "session_data", "x", data));
        json_decref(ask_ok(&alice, "keys.backup",
                           json_pack("{s:s, s:o}", "master_key", "nqOvzeuG", "keys", keys)));
    }
    json_decref(ask_ok(&alice, "keys.restore", json_object()));
    hear_push(&alice, "keys");
}

/* One message fails, because it is too late. The others fill a page. */
static void hear_timers(void)
{
    struct talker tina;
    connect_as(&tina, &cluster, "tina", "d1", 1);
    json_decref(ask_ok(&tina, "send",
                       json_pack("{s:s, s:i, s:s, s:{}, s:b}", "c", "d/tina/tina", "n", 1, "k",
                                 "msg", "b", "scheduled", 1)));
    json_decref(ask_ok(&tina, "send",
                       json_pack("{s:s, s:i, s:s, s:{}, s:i, s:b}", "c", "d/tina/tina", "n", 2, "k",
                                 "msg", "b", "th", 1, "broadcast", 1)));
    json_decref(ask_ok(&tina, "chat.thread", json_pack("{s:s, s:i}", "c", "d/tina/tina", "th", 1)));
    json_decref(ask_ok(&tina, "hist", json_pack("{s:s}", "c", "d/tina/tina")));
    json_decref(ask_ok(&tina, "me.set", fill("{\"status\":\"x\",\"status_until\":4000000000000}")));
    json_decref(ask_ok(&tina, "me.get", json_object()));
    json_decref(ask_ok(&tina, "timer.remind",
                       fill("{\"id\":\"weekly\",\"at\":0,\"text\":\"x\",\"repeat\":{\"every\":"
                            "\"week\",\"start\":\"2096-01-01T09:00\",\"tz\":\"UTC\"}}")));
    for (json_int_t i = 0; i <= 10; i++)
        json_decref(ask_ok(&tina, "timer.send",
                           json_pack("{s:o, s:I, s:s, s:{}, s:i, s:[], s:s}", "id",
                                     json_sprintf("%lld", i), "at", 1 + i * 4000000000000, "c",
                                     "d/tina/tina", "b", "th", 1, "ment", "notice", "x")));
    for (int i = 0; i < 600 && !field_heard(field_of("timer", "error")); i++) {
        cluster_advance(100);
        json_decref(ask_ok(&tina, "timers", json_object()));
    }
    ws_close(&tina.ws);
}

/* Scheduled messages stay unread, so the last of them is seen beyond the read positions. */
static void hear_ranges(void)
{
    struct talker rita;
    const char *c = "d/rita/rita";
    connect_as(&rita, &cluster, "rita", "d1", 1);
    json_t *ok = NULL;
    for (int n = 1; n <= 3; n++) {
        json_t *send = json_pack("{s:s, s:i, s:s, s:{}, s:b}", "c", c, "n", n, "k", "msg", "b",
                                 "scheduled", 1);
        if (n > 1) json_object_set_new(send, "th", json_integer(1));
        json_decref(ok);
        ok = ask_ok(&rita, "send", send);
    }
    json_t *s = json_object_get(ok, "s");
    json_decref(ask_ok(&rita, "mark.range",
                       json_pack("{s:s, s:i, s:O, s:O}", "c", c, "th", 1, "from", s, "to", s)));
    json_decref(ok);
    /* She dismisses more threads than the server lists one by one. */
    for (int n = 4, root = 4; n < 44; n += 2, root += 2) {
        json_t *send = json_pack("{s:s, s:i, s:s, s:{}}", "c", c, "n", n, "k", "msg", "b");
        json_t *reply = json_pack("{s:s, s:i, s:s, s:{}, s:b, s:i}", "c", c, "n", n + 1, "k", "msg",
                                  "b", "scheduled", 1, "th", root);
        json_decref(ask_ok(&rita, "send", send));
        json_decref(ask_ok(&rita, "send", reply));
        json_decref(ask_ok(&rita, "mark.range",
                           json_pack("{s:s, s:i, s:i, s:i, s:b}", "c", c, "th", root, "from", 1,
                                     "to", root + 1, "dismiss", 1)));
    }
    json_decref(ask_ok(&rita, "open", json_pack("{s:s}", "c", c)));
    json_decref(ask_ok(&rita, "inbox", json_object()));
    ws_close(&rita.ws);
}

static void hear_pending_gaps(void)
{
    struct talker sam, tom;
    connect_as(&sam, &cluster, "sam", "d1", 1);
    for (int n = 1; n <= TAG_SEQS_MAX + 1; n++)
        json_decref(ask_ok(&sam, "send",
                           json_pack("{s:s, s:i, s:s, s:{}, s:[s]}", "c", "d/sam/tom", "n", n, "k",
                                     "msg", "b", "ment", "tom")));
    connect_as(&tom, &cluster, "tom", "d1", 1);
    json_decref(ask_ok(&tom, "inbox", json_object()));
    ws_close(&tom.ws);
    ws_close(&sam.ws);
}

static void hear_streams(void)
{
    const char *consume = "{\"stream\":\"orders\",\"consumer\":\"c\",\"instance\":\"i\"}";
    json_decref(ask_ok(&shop, "stream.consume", fill(consume)));
    json_decref(ask(&shop, "stream.commit",
                    fill("{\"stream\":\"orders\",\"consumer\":\"c\",\"seq\":2,\"previous\":1}")));
    json_decref(ask(&shop, "stream.read", fill("{\"stream\":\"orders\",\"from\":2,\"epoch\":2}")));
    json_decref(ask_ok(&shop, "stream.append", fill(op_row_find("stream.append")->example)));
    json_decref(ask(&shop, "stream.append",
                    fill("{\"stream\":\"orders\",\"records\":[\"\"],\"expect\":0}")));
    json_decref(ask_ok(&shop, "stream.retention", fill("{\"stream\":\"orders\",\"trim\":2}")));
    json_decref(ask(&shop, "stream.read", fill("{\"stream\":\"orders\",\"from\":1}")));
    json_decref(ask(&shop, "stream.consume", fill(consume)));
    json_decref(
        ask_ok(&shop, "stream.read", fill("{\"stream\":\"orders\",\"encoding\":\"base64\"}")));
    json_decref(ask_ok(&shop, "stream.feed", fill("{\"encoding\":\"binary\"}")));
    json_decref(ask_ok(&shop, "stream.consume",
                       fill("{\"consumer\":\"bytes\",\"instance\":\"a\",\"encoding\":\"binary\","
                            "\"skip_trimmed\":true}")));
    json_t *end = ask_ok(&shop, "stream.feed", fill("{\"position\":\"end\",\"wait_ms\":0}"));
    json_decref(ask_ok(&shop, "stream.append", fill("{\"stream\":\"gone\",\"records\":[\"\"]}")));
    json_decref(ask_ok(&shop, "stream.delete", fill("{\"stream\":\"gone\"}")));
    json_decref(ask(&shop, "stream.feed",
                    json_pack("{s:O}", "position", json_object_get(end, "position"))));
    json_decref(end);
}

static void hear_custom_emoji(void)
{
    json_decref(ask_ok(&alice, "emoji.add", fill(op_row_find("emoji.add")->example)));
    json_decref(ask_ok(&alice, "org.get", json_object()));
    hear_push(&alice, "emoji");
}

static void hear_verified_backup(void)
{
    cr_assert_eq(cluster_parley(&cluster, NULL, "backup %s/backup", cluster.dir.path), 0);
    json_decref(ask_ok(&alice, "admin.health", json_object()));
}

static void hear_deleted_groups(void)
{
    for (int i = 0; i <= 50; i++) {
        json_t *made =
            ask_ok(&alice, "chat.new", json_pack("{s:o}", "key", json_sprintf("deleted%d", i)));
        json_decref(
            ask_ok(&alice, "chat.delete", json_pack("{s:O}", "c", json_object_get(made, "c"))));
        json_decref(made);
    }
    json_decref(ask_ok(&alice, "chat.deleted", json_object()));
}

/* Only a user with an account sees addresses, so this gives Alice one. */
static void hear_addresses(void)
{
    const struct txn_set sets[] = {
        {.key = slice_str(USER_ACCOUNT), .value = slice_str("12345678")},
        {.key = slice_str(LOGIN_NAMES "0123456789abcdef0123456789abcdef"),
         .value = slice_str("alice@example.org")}};
    json_decref(ask_ok(&alice, "org.set", fill("{\"domains\":\"example.org\"}")));
    json_decref(
        ask_ok(&alice, "admin.set", fill("{\"setting\":\"addresses\",\"value\":\"members\"}")));
    for (size_t i = 0; i < ARRAY_COUNT(sets); i++)
        put_attribute(&cluster, "u/alice", sets[i]);
    json_decref(ask_ok(&alice, "user.get", fill("{\"user\":\"alice\",\"email\":true}")));
    struct buf sent = {0};
    welcome_sent_encode(&sent, 1, sets[1].value);
    put_attribute(&cluster, "u/alice",
                  (struct txn_set){.key = slice_str(USER_WELCOMED), .value = buf_bytes(&sent)});
    json_decref(ask_ok(&alice, "admin.users", json_object()));
    buf_free(&sent);
}

static void hear_webhooks(void)
{
    json_t *made = ask_ok(&alice, "chat.new", json_pack("{s:s}", "key", "webhooks"));
    json_t *chat = json_object_get(made, "c");
    json_t *in = ask_ok(&alice, "hook.new",
                        json_pack("{s:O, s:s, s:s}", "c", chat, "name", "x", "format", "github"));
    json_decref(ask_ok(&alice, "user.get", json_pack("{s:O}", "user", json_object_get(in, "u"))));
    json_decref(ask_ok(&alice, "integrations", json_pack("{s:s}", "kind", "incoming")));
    json_t *out = ask_ok(&alice, "webhook.add",
                         json_pack("{s:O, s:s, s:s}", "c", chat, "name", "x", "url", site));
    struct buf progress = {0};
    relay_progress_encode(&(struct relay_progress){.done = 100, .failing_ms = 1}, &progress);
    struct slice id = slice_str(json_string_value(json_object_get(out, "u")));
    put_attribute(&cluster, HOOKS_STREAM,
                  (struct txn_set){.key = KEY(HOOKS_PROGRESS, id), .value = buf_bytes(&progress)});
    json_decref(ask_ok(&alice, "integrations", json_pack("{s:s}", "kind", "outgoing")));
    buf_free(&progress);
    json_decref(out);
    char *printed = NULL; /* The site's page serves as a Slack app's private reply. */
    cr_assert_eq(cluster_parley(&cluster, &printed,
                                "command add page --format slack --to %s --url %s --chat %s", site,
                                site, json_string_value(chat)),
                 0, "%s", printed);
    json_decref(ask_ok(&alice, "command", json_pack("{s:O, s:s}", "c", chat, "name", "page")));
    free(printed);
    json_decref(in);
    json_decref(made);
}

static void expect_heard(const char *name, const struct field *field)
{
    for (; field->name != NULL; field++)
        cr_expect(field_heard(field), "%s.%s is in the page, but in no answer or push", name,
                  field->name);
}

Test(examples, all_fields_that_the_page_tells_are_heard)
{
    size_t count;
    run_examples(ask_ok);
    miss_click();
    hear_streams();
    while (!field_heard(field_of("me", "unblock")))
        json_decref(hear(&alice, "me"));
    json_decref(ask_ok(&alice, "seen",
                       json_pack("{s:s, s:i, s:i}", "c", "d/alice/bob", "s", 1, "limit", 1)));
    json_decref(ask_ok(&alice, "send", fill(op_row_find("send")->example))); /* Sent twice. */
    json_decref(
        ask_ok(&alice, "send",
               json_pack("{s:s, s:i, s:s, s:{}}", "c", "d/alice/alice", "n", 1, "k", "msg", "b")));
    json_decref(ask_ok(&alice, "inbox", json_pack("{s:i}", "limit", 1)));
    hear_bob();
    hear_groups();
    hear_people();
    hear_profiles();
    hear_invites();
    hear_webhooks();
    hear_reports();
    hear_console();
    hear_files();
    hear_imported();
    hear_user_groups();
    hear_online_mention();
    hear_mallory();
    hear_limited_bot();
    hear_fold();
    hear_threads();
    hear_activity();
    hear_late_member();
    hear_kept();
    hear_large_group();
    hear_call();
    hear_hits();
    hear_keys();
    hear_deleted_groups();
    hear_timers();
    hear_ranges();
    hear_pending_gaps();
    hear_verified_backup();
    hear_refusals(); /* Later: an inbox that is asked for saves its push. */
    hear_bob_go();
    hear_carol();
    char *out = NULL;
    cr_assert_eq(cluster_parley(&cluster, &out, "org encrypt default"), 0, "%s", out);
    free(out);
    hear_push(&alice, "encryption");
    hear_custom_emoji();
    hear_addresses();
    with_task(&cluster, expect_life_cycles); /* No other test stores as many kinds of data. */
    cr_assert_eq(kill(cluster_pid(&cluster, "chatd", 1), SIGTERM), 0);
    hear_push(&alice, "drain");

    const struct op_row *rows = op_rows(&count);
    for (size_t i = 0; i < count; i++)
        expect_heard(rows[i].name, rows[i].answers);
    const struct op_object *objects = op_objects(&count);
    for (size_t i = 0; i < count; i++)
        expect_heard(objects[i].name, objects[i].fields);
}
