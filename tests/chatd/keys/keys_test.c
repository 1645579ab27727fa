/* tests/chatd/keys/keys_test.c -- the key directory, one-time keys, key queues and the key backup.
 *
 * Method: one node and two front-ends. The server does no cryptography, so keys are short words.
 * JSON is written with single quotes here. */
#include <criterion/criterion.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "chatd/db/keys.h"
#include "chatd/db/user_codec.h"
#include "log/base/bytes.h"
#include "tests/chatd/lib/browser.h"

enum { DAY_MS = 24 * 3600 * 1000, LINE_BYTES = 16 * 1024 };

static struct cluster cluster; /* Each test runs in its own process. */
/* `phone` is Alice's second connection, to the other front-end. */
static struct talker alice, phone, bob, carol;
static json_t *reply; /* The answer to the last request. */
static int last_request_id = 100;

static void set_up(void)
{
    cluster_set_up(&cluster, 1, 2);
    connect_as(&alice, &cluster, "alice", "d1", 1);
    connect_as(&phone, &cluster, "alice", "d2", 2);
    connect_as(&bob, &cluster, "bob", "d1", 1);
    connect_as(&carol, &cluster, "carol", "d1", 2);
}
static void tear_down(void)
{
    json_decref(reply);
    ws_close(&alice.ws);
    ws_close(&phone.ws);
    ws_close(&bob.ws);
    ws_close(&carol.ws);
    cluster_tear_down(&cluster);
}
TestSuite(keys, .init = set_up, .fini = tear_down, .timeout = 120);

/* ---- requests ---- */

static char *requote(char *text)
{
    for (char *at = text; (at = strchr(at, '\'')) != NULL;)
        *at = '"';
    return text;
}

/* Send a request without waiting, and return its id. */
static int PRINTF_LIKE(3, 4) begin(struct talker *who, const char *op, const char *format, ...)
{
    static char fields[LINE_BYTES], line[LINE_BYTES + 64];
    va_list args;
    va_start(args, format);
    cr_assert_lt(vsnprintf(fields, sizeof(fields), format, args), LINE_BYTES);
    va_end(args);
    snprintf(line, sizeof(line), "{'i':%d,'%s':{%s}}", ++last_request_id, op, fields);
    ws_send(&who->ws, requote(line));
    return last_request_id;
}

/* Return the value at a dotted path in the last reply, such as "ok.users.bob" or "ok.devices.0". */
static json_t *at(const char *path)
{
    json_t *value = reply;
    for (struct slice rest = slice_str(path); rest.len > 0;) {
        struct slice key = slice_split(&rest, '.');
        value = json_is_array(value) ? json_array_get(value, (size_t)slice_integer(key))
                                     : json_object_getn(value, key.data, key.len);
    }
    return value;
}

/* Wait for the reply to request `id`, or for any reply if `id` is 0. Returns "ok" or the error's
 * name. */
static const char *await(struct talker *who, int id)
{
    json_decref(reply);
    reply = id == 0 ? hear(who, "i") : answer(who, id);
    return at("ok") != NULL ? "ok" : json_string_value(at("err.t"));
}

#define EXPECT(outcome, who, ...) \
    cr_assert_str_eq(await(who, begin(who, __VA_ARGS__)), outcome, "%s", json_dumps(reply, 0))
#define OK(...) EXPECT("ok", __VA_ARGS__)

static bool equals(json_t *value, const char *expected)
{
    char *text = requote(mem_string(slice_str(expected)));
    json_t *tree = json_loads(text, JSON_DECODE_ANY, NULL);
    bool same = json_equal(value == NULL ? json_null() : value, tree);
    json_decref(tree);
    free(text);
    return same;
}
#define IS(path, expected) \
    cr_expect(equals(at(path), expected), "%s: %s", path, json_dumps(reply, 0))

static long long number(const char *path)
{
    cr_assert(json_is_integer(at(path)), "%s: %s", path, json_dumps(reply, 0));
    return json_integer_value(at(path));
}

static void parley(const char *command)
{
    char *out = NULL;
    cr_assert_eq(cluster_parley(&cluster, &out, "%s", command), 0, "%s", out);
    free(out);
}

/* ---- keys ---- */

#define SIGNED_DEVICE "'device_keys':{'signatures':{'me':{'ed25519:D':'own','ed25519:S':'cross'}}}"
#define IDENTITY                                                                        \
    "'device':'%s','if_ver':%lld,'identity':{'master_key':{'keys':{'ed25519:M':'%s'}}," \
    "'self_signing_key':{'keys':{'ed25519:S':'S'}},'user_signing_key':{}},"             \
    "'dehydrated':{'device_id':'%s'," SIGNED_DEVICE ",'device_data':{'pickle':1}}"
#define SEND "'device':'%s','counter':%d,'key':'k%d','type':'t','messages':"

static void add_device(struct talker *who, const char *device)
{
    OK(who, "keys.upload", "'device':'%s'," SIGNED_DEVICE ",'fallback_keys':{'f':'last'}", device);
}

/* Give the user a device "A", an identity, and a dehydrated device "X". */
static void enroll(struct talker *who, const char *master)
{
    add_device(who, "A");
    OK(who, "keys.identity", IDENTITY, "A", 0LL, master, "X");
}

/* Make Alice's device `id` look as if it was last used `idle_ms` ago. */
static void set_idle(const char *id, int64_t idle_ms)
{
    struct scheduler scheduler = {0};
    struct task *task = task_create(&scheduler);
    struct user_keys keys = {0};
    struct db_txn *txn = db_txn(task, slice_str("e2ee/keys/alice"));
    struct buf rows =
        read_rows(&cluster, query_attributes(txn->txn.stream, slice_str(KEYS_DIRECTORY), 100));
    cr_assert_eq(keys_decode(buf_bytes(&rows), &keys), 0);
    struct key_device *device = keys_find(&keys, slice_str(id));
    device->seen_ms = time(NULL) * 1000 - idle_ms;
    keys_put_state(txn, device);
    put_txn(&cluster, txn->txn);
    buf_free(&rows);
    task_destroy(task);
}

/* Return the ids of the user's devices, concatenated. */
static const char *devices_of(struct talker *who)
{
    static char ids[128];
    size_t i, len = 0;
    json_t *device;
    OK(who, "keys.mine", " ");
    ids[0] = '\0';
    json_array_foreach(at("ok.devices"), i, device) len += (size_t)snprintf(
        ids + len, sizeof(ids) - len, "%s", json_string_value(json_object_get(device, "device")));
    return ids;
}

static const char *one_time_keys(int count)
{
    static char text[LINE_BYTES / 2];
    int len = 0;
    for (int i = 0; i < count; i++)
        len +=
            snprintf(text + len, sizeof(text) - (size_t)len, "%s'k%d':%d", i > 0 ? "," : "", i, i);
    return text;
}

/* Create an encrypted group with `owner` and `member`, and store its id in `chat`. */
static void encrypted_group(struct talker *owner, const char *member, char chat[64])
{
    OK(owner, "chat.new", "'key':'g','users':['%s']", member);
    snprintf(chat, 64, "%s", json_string_value(at("ok.c")));
    OK(owner, "chat.encrypt", "'c':'%s'", chat);
}

static bool roster_changed(struct talker *who, const char *chat)
{
    static long long before;
    OK(who, "chat.members", "'c':'%s'", chat);
    bool changed = number("ok.roster") != before;
    before = number("ok.roster");
    return changed;
}

/* ---- one-time keys ---- */

/* Three connections on two front-ends claim Alice's one-time keys concurrently, while Alice uploads
 * the same keys again. */
Test(keys, a_one_time_key_is_handed_out_once)
{
    enum { EACH = 8, STOCK = 3 * EACH + 1 };
    struct talker *claimers[] = {&bob, &carol, &phone};
    bool taken[STOCK] = {0};
    add_device(&alice, "A");
    OK(&alice, "keys.upload", "'device':'A','one_time_keys':{%s}", one_time_keys(STOCK));
    for (int i = 0; i < 3 * EACH; i++)
        begin(claimers[i % 3], "keys.claim", "'key':'%d','devices':{'alice':['A','A','none']}", i);
    OK(&alice, "keys.upload", "'device':'A','one_time_keys':{%s}", one_time_keys(STOCK));
    for (int i = 0; i < 3 * EACH; i++) {
        cr_assert_str_eq(await(claimers[i % 3], 0), "ok");
        json_t *key = json_object_iter_value(json_object_iter(at("ok.keys.alice.A")));
        cr_assert(json_is_integer(key));
        cr_expect_not(taken[json_integer_value(key)]);
        taken[json_integer_value(key)] = true;
    }
    OK(&alice, "keys.upload", "'device':'A','one_time_keys':{%s}", one_time_keys(STOCK));
    IS("ok.one_time_keys", "1");

    for (int retry = 0; retry < 2; retry++) {
        OK(retry ? &alice : &phone, "keys.claim", "'key':'last','devices':{'alice':['A']}");
        IS("ok.keys", "{'alice':{'A':{'k24':24}}}");
    }
    OK(&bob, "keys.claim", "'key':'last','devices':{'alice':['A'],'nobody':['A']}");
    IS("ok.keys", "{'alice':{'A':{'f':'last'}}}");

    int claims = 0;
    while (strcmp(await(&bob,
                        begin(&bob, "keys.claim", "'key':'x%d','devices':{'alice':['A']}", claims)),
                  "ok") == 0)
        cr_assert_lt(++claims, 1000);
    IS("err.t", "'RATE'");
    OK(&carol, "keys.claim", "'key':'y','devices':{'alice':['A']}");
    EXPECT("BIG", &alice, "keys.upload", "'device':'A','one_time_keys':{%s}", one_time_keys(101));
    EXPECT("FIELD", &alice, "keys.upload", "'device':'A','device_keys':{'keys':{'other':1}}");
    EXPECT("FIELD", &alice, "keys.upload", "'device':'a b'," SIGNED_DEVICE);
    EXPECT("NODEVICE", &alice, "keys.upload", "'device':'B','one_time_keys':{'k':1}");
}

/* ---- key queues ---- */

static void expect_contents(const char *device, int from, const char *expected)
{
    size_t i;
    json_t *event, *contents = json_array();
    OK(&alice, "keys.receive", "'device':'%s','from':%d", device, from);
    json_array_foreach(at("ok.events"), i, event)
        json_array_append(contents, json_object_get(json_object_get(event, "content"), "n"));
    cr_expect(equals(contents, expected), "%s: %s", device, json_dumps(reply, 0));
    json_decref(contents);
}

/* Overwrite Bob's usage counters in Alice's key queue: he has queued `records` records, and his
 * rate limit timestamp is `ahead_ms` in the future. */
static void set_sender_usage(uint64_t records, int64_t ahead_ms)
{
    struct buf share = {0};
    buf_varint(&share, 1);
    buf_varint(&share, records);
    buf_varint(&share, 0);
    buf_u64(&share, (uint64_t)(time(NULL) * 1000 + ahead_ms));
    put_attribute(&cluster, "e2ee/queue/alice",
                  (struct txn_set){.key = KEY(KEY_QUEUE_SENDER, slice_str("bob")),
                                   .value = buf_bytes(&share)});
    buf_free(&share);
}

Test(keys, a_queue_has_each_request_once_until_its_dehydrated_device_is_removed)
{
    enroll(&alice, "M");
    add_device(&alice, "OLD");
    add_device(&alice, "IDLE");
    add_device(&bob, "A");
    add_device(&carol, "A");
    begin(&alice, "keys.receive", "'device':'A','from':0");
    /* Discard the first `keys` push, because it does not indicate new messages. It may arrive
     * before the keys.receive reply. */
    json_decref(hear(&alice, "keys"));
    expect_contents("A", 0, "[]");
    for (int i = 0; i < 4; i++)
        begin(&bob, "keys.send", SEND "{'alice':{'A':{'n':1},'*':{'n':2}},'nobody':{'*':{}}}", "A",
              1, 1);
    for (int i = 0; i < 4; i++)
        cr_assert_str_eq(await(&bob, 0), "ok");
    json_decref(hear(&alice, "keys"));
    OK(&bob, "keys.send", SEND "{'carol':{'A':{'n':9}}}", "A", 1, 1);
    OK(&carol, "keys.send", SEND "{'alice':{'X':{'n':3}}}", "A", 1, 1);
    OK(&bob, "keys.send", SEND "{'alice':{'A':{'n':4}}}", "A", 5, 2);
    EXPECT("COUNTER", &bob, "keys.send", SEND "{'alice':{'A':{'n':0}}}", "A", 4, 3);
    EXPECT("COUNTER", &bob, "keys.send", SEND "{'alice':{'A':{'n':0}}}", "A", 5, 3);
    EXPECT("COUNTER", &bob, "keys.upload", "'device':'A','counter':5");
    EXPECT("NODEVICE", &bob, "keys.send", SEND "{'alice':{'A':{'n':0}}}", "B", 9, 3);
    EXPECT("FIELD", &bob, "keys.send", SEND "{'alice':{'A':7}}", "A", 9, 3);
    expect_contents("X", 0, "[2,3]");
    expect_contents("A", 2, "[4]");
    expect_contents("A", 99, "[1,4]");
    IS("ok.events.0", "{'u':'bob','type':'t','content':{'n':1}}");
    IS("ok.next", "4");
    OK(&carol, "keys.receive", "'device':'A','from':0");
    IS("ok.events.0.content", "{'n':9}");

    /* A timestamp this far ahead can only come from a front-end with a fast clock, so it must not
     * block Bob. */
    set_sender_usage(0, 200000);
    OK(&bob, "keys.send", SEND "{'alice':{'none':{}}}", "A", 6, 9);
    set_sender_usage(0, 145000);
    EXPECT("RATE", &bob, "keys.send", SEND "{'alice':{'*':{'n':0}}}", "A", 7, 4);
    set_sender_usage(20000, 0);
    OK(&bob, "keys.send", SEND "{'alice':{'*':{'n':0}},'carol':{'A':{'n':10}}}", "A", 7, 4);
    IS("ok.full", "['alice']");
    OK(&carol, "keys.receive", "'device':'A','from':0");
    IS("ok.events.1.content", "{'n':10}");
    EXPECT("FIELD", &alice, "keys.remove", "'device':'X'");
    EXPECT("VER", &alice, "keys.upload",
           "'device':'Y','device_data':{},'device_keys':{'signatures':{'me':{'a':'1','b':'2'}}}");
    OK(&alice, "keys.upload", "'device':'Y','device_data':{'pickle':2}," SIGNED_DEVICE);
    OK(&carol, "keys.send", SEND "{'alice':{'*':{'n':5}}}", "A", 2, 2);
    OK(&alice, "keys.mine", "'device':'A'");
    IS("ok.dehydrated.0.retired", "true");
    IS("ok.dehydrated.0.records", "5");
    IS("ok.dehydrated.1.records", "1");
    OK(&bob, "keys.query", "'users':{'alice':-1}");
    IS("ok.users.alice.devices.X", "null");
    expect_contents("X", 0, "[2,3,5]");
    expect_contents("Y", 0, "[5]");
    /* Y has replaced X as Alice's dehydrated device. Until X is removed and the queue is trimmed, a
     * sender may queue twice the usual number of records. */
    set_sender_usage(40000, 0);
    OK(&bob, "keys.send", SEND "{'alice':{'none':{}}}", "A", 8, 5);
    IS("ok.full", "['alice']");
    set_sender_usage(39999, 0);
    OK(&bob, "keys.send", SEND "{'alice':{'none':{}}}", "A", 8, 5);
    IS("ok.full", "[]");

    set_idle("OLD", 8LL * DAY_MS);
    set_idle("IDLE", 2LL * DAY_MS);
    OK(&alice, "keys.remove", "'device':'X'");
    cr_expect_str_eq(devices_of(&alice), "AIDLE");
    expect_contents("A", 1, "[5]");
    EXPECT("NODEVICE", &alice, "keys.upload", "'device':'X','device_data':{}," SIGNED_DEVICE);
    OK(&bob, "keys.send", SEND "{'alice':{'*':{'n':6}}}", "A", 9, 6);
    expect_contents("Y", 0, "[5,6]");
}

Test(keys, removing_a_device_keeps_the_messages_of_the_others)
{
    add_device(&alice, "A");
    add_device(&alice, "OLD");
    add_device(&bob, "A");
    OK(&bob, "keys.send", SEND "{'alice':{'A':{'n':1}}}", "A", 1, 1);
    OK(&alice, "keys.mine", "'device':'A'");
    OK(&alice, "keys.identity", IDENTITY, "A", number("ok.ver"), "M", "X");
    for (int attempt = 0; attempt < 2; attempt++) {
        OK(&alice, "keys.remove", "'device':'OLD'");
        expect_contents("A", 0, "[1]");
    }
}

/* ---- identities ---- */

#define BACKUP                           \
    "'master_key':'%s','keys':[{'c':'c/" \
    "%s','session':'%s','first_message_index':%d,'session_data':{}}]"

/* Make Alice's key backup look one key short of its quota, then check that the quota is
 * enforced. */
static void check_full_backup(void)
{
    struct buf owner = {0};
    buf_slice(&owner, slice_str("M"));
    buf_varint(&owner, 1000000 - 1);
    put_attribute(&cluster, "e2ee/backup/alice",
                  (struct txn_set){.key = slice_str(KEY_BACKUP_OWNER), .value = buf_bytes(&owner)});
    buf_free(&owner);
    OK(&alice, "keys.backup", BACKUP, "M", "three", "s1", 5);
    EXPECT("QUOTA", &alice, "keys.backup", BACKUP, "M", "three", "s2", 0);
    /* Replacing a key with one that decrypts more messages does not count against the quota. */
    OK(&alice, "keys.backup", BACKUP, "M", "three", "s1", 0);
    OK(&alice, "keys.restore", "'c':'c/three'");
    IS("ok.keys", "[{'c':'c/three','session':'s1','first_message_index':0,'session_data':{}}]");
}

/* Fill Bob's secret storage with names and secrets of the maximum length. */
static void check_full_secret_storage(void)
{
#define SECRET "'master_key':'B','name':'%01536d'"
    for (int i = 0; i < KEY_SECRETS_MAX; i++)
        OK(&bob, "keys.secret", SECRET ",'secret':'%04096d'", i, i);
    EXPECT("QUOTA", &bob, "keys.secret", SECRET ",'secret':'x'", KEY_SECRETS_MAX);
    OK(&bob, "keys.secret", SECRET ",'secret':'%04096d'", KEY_SECRETS_MAX - 1, 0);
    OK(&bob, "keys.secret", SECRET, 7);
    OK(&bob, "keys.secret", SECRET ",'secret':'%04096d'", KEY_SECRETS_MAX, 0);
    OK(&bob, "keys.mine", " ");
    cr_expect_eq(json_object_size(at("ok.secrets")), KEY_SECRETS_MAX);
}

static void check_backup(void)
{
    OK(&alice, "keys.backup", BACKUP, "M", "one", "s1", 5);
    OK(&phone, "keys.backup", BACKUP, "M", "one", "s1", 2);
    OK(&alice, "keys.backup", BACKUP, "M", "one", "s1", 3);
    OK(&alice, "keys.backup", BACKUP, "M", "one2", "s2", 0);
    EXPECT("VER", &alice, "keys.backup", BACKUP, "other", "one", "s3", 0);
    EXPECT("FIELD", &alice, "keys.backup", BACKUP, "M", "one", "s3", -1);
    OK(&alice, "keys.restore", "'c':'c/one'");
    IS("ok", "{'keys':[{'c':'c/one','session':'s1','first_message_index':2,'session_data':{}}]}");
    OK(&alice, "keys.restore", "'c':'c/one','session':'s'");
    IS("ok.keys", "[]");
    OK(&alice, "keys.restore", "'from':'c/one s1'");
    IS("ok.keys.0.session", "'s2'");
    OK(&bob, "keys.restore", " ");
    IS("ok.keys", "[]");
}

/* Bob signs Alice's master key. */
static void check_signature(void)
{
    OK(&bob, "keys.query", "'users':{'alice':-1}");
    IS("ok.users.alice.user_signing_key", "null");
    long long ver = number("ok.users.alice.ver");
    OK(&bob, "keys.query", "'users':{'alice':%lld}", ver);
    IS("ok.users", "{}");
    EXPECT("VER", &bob, "keys.sign", "'signed':{'alice':{'A':{'signatures':{'bob':{'U':'x'}}}}}");
    OK(&bob, "keys.sign", "'signed':{'alice':{'M':{'signatures':{'bob':{'U':'met'}}}}}");
    OK(&bob, "keys.query", "'users':{'alice':%lld}", ver);
    IS("ok.users.alice.master_key.signatures", "{'bob':{'U':'met'}}");
    OK(&carol, "keys.query", "'users':{'alice':-1}");
    IS("ok.users.alice.master_key", "{'keys':{'ed25519:M':'M'}}");
    OK(&alice, "keys.query", "'users':{'alice':-1}");
    IS("ok.users.alice.master_key.signatures", "null");
}

Test(keys, a_new_identity_replaces_all_of_the_old_one)
{
    char chat[64];
    enroll(&alice, "M");
    enroll(&bob, "B");
    OK(&alice, "keys.identity", IDENTITY, "A", 0LL, "M", "X");
    OK(&phone, "keys.upload", "'device':'P','device_keys':{}");
    EXPECT("VER", &phone, "keys.identity", IDENTITY, "P", 0LL, "N", "Y");
    OK(&alice, "keys.secret", "'name':'recovery','secret':'one','master_key':'M'");
    OK(&alice, "keys.secret", "'name':'passkey/a','secret':'two','master_key':'M'");
    OK(&alice, "keys.secret", "'name':'passkey/a','secret':'three','master_key':'M'");
    OK(&alice, "keys.secret", "'name':'recovery','master_key':'M'");
    check_backup();
    check_full_backup();
    check_full_secret_storage();
    check_signature();

    encrypted_group(&bob, "alice", chat);
    cr_assert(roster_changed(&bob, chat));
    OK(&phone, "keys.upload", "'device':'Q','device_keys':{}");
    cr_expect_not(roster_changed(&bob, chat), "an unsigned device gets no room key");
    OK(&alice, "keys.sign", "'signed':{'alice':{'P':{'signatures':{'me':{'ed25519:S':'x'}}}}}");
    cr_expect(roster_changed(&bob, chat));

    OK(&phone, "keys.mine", " ");
    IS("ok.secrets", "{'passkey/a':'three'}");
    OK(&phone, "keys.identity", IDENTITY ",'secrets':{'recovery':'new'}", "P", number("ok.ver"),
       "N", "Y");
    long long ver = number("ok.ver");
    cr_expect(roster_changed(&bob, chat));
    cr_expect_str_eq(devices_of(&phone), "P");
    cr_expect_eq(number("ok.ver"), ver);
    IS("ok.secrets", "{'recovery':'new'}");
    cr_expect_eq(json_array_size(at("ok.dehydrated")), 1);
    OK(&phone, "keys.restore", " ");
    IS("ok.keys", "[]");
    OK(&bob, "keys.query", "'users':{'alice':-1}");
    IS("ok.users.alice.earlier", "['M']");
    IS("ok.users.alice.master_key.signatures", "null");
    EXPECT("VER", &alice, "keys.secret", "'name':'recovery','secret':'old','master_key':'M'");
    EXPECT("VER", &alice, "keys.backup", BACKUP, "M", "one", "s1", 0);
    EXPECT("NODEVICE", &alice, "keys.upload", "'device':'A'," SIGNED_DEVICE);
    parley("user role bob admin");
    OK(&bob, "audit", " ");
    char *audit = json_dumps(reply, 0);
    cr_expect_not_null(strstr(audit, "keys.identity"), "%s", audit);
    free(audit);

    parley("org encrypt off");
    add_device(&carol, "A");
    EXPECT("DENIED", &carol, "keys.identity", IDENTITY, "A", 0LL, "C", "X");
}

/* ---- logins ---- */

/* Zoe logs in on one more browser, which adds a device. */
static void zoe_logs_in(struct browser *browser, struct talker *zoe, const char *device)
{
    cr_assert_eq(login(browser, 2, "zoe", "correct horse"), 200);
    cr_assert_eq(browser_connect(browser, zoe, browser->cookie, 2), 0);
    add_device(zoe, device);
}

/* Backdate the start of a device's login session. `device` is the device's path in the keys.mine
 * reply. `via` is the session id at the identity provider, or "". */
static void make_login_old(struct talker *zoe, const char *user, const char *device,
                           const char *via)
{
    struct buf value = {0};
    char stream[USER_STREAM_BYTES + 1];
    snprintf(stream, sizeof(stream), USER_STREAM "%s", user);
    OK(zoe, "keys.mine", " ");
    const struct device_value login = {
        .first_ms = 1, .last_ms = time(NULL) * 1000, .token = slice_str(via)};
    device_encode(&login, &value);
    struct slice session = slice_str(json_string_value(json_object_get(at(device), "session")));
    put_attribute(&cluster, stream,
                  (struct txn_set){.key = KEY(USER_BROWSER, session), .value = buf_bytes(&value)});
    buf_free(&value);
}

/* Check that `device` was removed. Query as Bob, not as the device's owner: a keys.mine request
 * would itself remove the device. */
static void expect_removed(const char *user, const char *device, const char *chat)
{
    cr_expect(roster_changed(&bob, chat), "%s", device);
    OK(&bob, "keys.query", "'users':{'%s':-1}", user);
    json_t *devices = json_object_get(json_object_get(at("ok.users"), user), "devices");
    cr_expect_null(json_object_get(devices, device), "%s", device);
    cr_expect_not_null(json_object_get(devices, "A"));
}

static void check_expired_login(struct browser *browser, struct talker *zoe, const char *user)
{
    struct talker other;
    zoe_logs_in(browser, &other, "SSO");
    ws_close(&other.ws);
    make_login_old(zoe, user, "ok.devices.1", "provider");
    OK(zoe, "keys.mine", "'device':'SSO'");
    IS("ok.counter", "null");
    IS("ok.expired", "true");
}

/* Removing a stolen device must end its login session, even if the thief has also used that session
 * with a second device. */
static void check_shared_login(struct browser *browser, struct talker *zoe)
{
    struct talker thief;
    add_device(zoe, "IDLE");
    zoe_logs_in(browser, &thief, "STOLEN");
    OK(&thief, "keys.mine", "'device':'IDLE'");
    OK(zoe, "keys.remove", "'device':'STOLEN'");
    cr_expect_eq(post_as(browser, browser->cookie, 1, "keys.mine", "{}"), 401);
    ws_close(&thief.ws);
    OK(zoe, "keys.mine", "'device':'IDLE'");
    IS("ok.expired", "true");
}

/* Temporarily corrupt the user's key directory, so that a password change cannot remove the other
 * browsers' devices. The request must report an error. */
static void check_failed_removal(struct talker *zoe, const char *user)
{
    char stream[SCHEMA_NAME_BYTES];
    struct txn_set damage = {.key = slice_str(KEYS_STATE "13"), .value = slice_str("?")};
    snprintf(stream, sizeof(stream), KEYS_STREAM "%s", user);
    put_attribute(&cluster, stream, damage);
    await(zoe, begin(zoe, "me.password", "'old':'correct horse','new':'correct horse'"));
    IS("err.t", "'UNKNOWN'");
    put_attribute(&cluster, stream, (struct txn_set){.key = damage.key, .flags = TXN_SET_DROP});
}

/* After a deactivated account is reactivated, its old devices must not get any new chat keys. */
static void check_deactivated_logout(struct browser *browser, const char *user)
{
    struct talker other;
    char command[96];
    zoe_logs_in(browser, &other, "GONE");
    snprintf(command, sizeof(command), "user deactivate %s", user);
    parley(command);
    ws_close(&other.ws);
    snprintf(command, sizeof(command), "user activate %s", user);
    parley(command);
    OK(&bob, "keys.query", "'users':{'%s':-1}", user);
    json_t *devices = json_object_get(json_object_get(at("ok.users"), user), "devices");
    cr_expect_null(json_object_get(devices, "GONE"));
    cr_expect_not_null(json_object_get(devices, "Y"));
}

/* A forced logout reports the device as expired, so that the browser keeps its secrets. They may be
 * the user's only copy. */
Test(keys, a_user_who_is_logged_out_gets_no_new_keys_but_keeps_the_old)
{
    struct browser browser = {.cluster = &cluster};
    struct talker zoe;
    char chat[64], user[65], *code = invite(&browser, "");
    cr_assert_eq(join(&browser, code, "Zoe", ",\"login\":\"zoe\",\"password\":\"correct horse\""),
                 200);
    snprintf(user, sizeof(user), "%s", said(&browser, "user"));
    cr_assert_eq(browser_connect(&browser, &zoe, browser.cookie, 1), 0);
    enroll(&zoe, "Z");
    enroll(&bob, "B");
    encrypted_group(&bob, user, chat);
    (void)roster_changed(&bob, chat);

    parley("user logout zoe");
    cr_expect(roster_changed(&bob, chat));
    ws_close(&zoe.ws);
    zoe_logs_in(&browser, &zoe, "NEW");
    OK(&zoe, "keys.mine", "'device':'A'");
    IS("ok.expired", "true");
    ws_close(&zoe.ws);
    browser_close(&browser);
    free(code);
}

/* When a login expires, the browser keeps its keys, so the user can read the chat after logging in
 * again. */
Test(keys, an_identity_is_abandoned_by_a_logout_but_not_by_an_expired_login)
{
    struct browser browser = {.cluster = &cluster};
    struct talker zoe, other;
    char user[ID_BYTES_MAX + 1], *code = invite(&browser, "");
    cr_assert_eq(join(&browser, code, "Zoe", ",\"login\":\"zoe\",\"password\":\"correct horse\""),
                 200);
    free(code);
    snprintf(user, sizeof(user), "%s", said(&browser, "user"));
    cr_assert_eq(browser_connect(&browser, &other, browser.cookie, 1), 0);
    zoe_logs_in(&browser, &zoe, "A");
    enroll(&zoe, "Z");
    enroll(&alice, "M");
    enroll(&bob, "B");
    OK(&other, "me.password", "'old':'correct horse','new':'correct horse'");
    cr_assert_str_eq(devices_of(&other), "");
    OK(&alice, "chat.encrypt", "'c':'d/alice/%s'", user);
    ws_close(&zoe.ws);

    zoe_logs_in(&browser, &zoe, "B");
    cr_assert_eq(post_as(&browser, browser.cookie, 1, "logout", ""), 200);
    EXPECT("NOKEYS", &bob, "chat.encrypt", "'c':'d/bob/%s'", user);
    ws_close(&zoe.ws);
    ws_close(&other.ws);
    browser_close(&browser);
}

static void zoe_enrolls(struct browser *browser, struct talker *zoe, char user[ID_BYTES_MAX + 1])
{
    char *code = invite(browser, "");
    cr_assert_eq(join(browser, code, "Zoe", ",\"login\":\"zoe\",\"password\":\"correct horse\""),
                 200);
    free(code);
    snprintf(user, ID_BYTES_MAX + 1, "%s", said(browser, "user"));
    cr_assert_eq(browser_connect(browser, zoe, browser->cookie, 1), 0);
    enroll(zoe, "Z");
}

/* Zoe logs in again, on a device that never gets her keys. */
static void zoe_stays_locked(struct browser *browser, struct talker *zoe, const char *device)
{
    ws_close(&zoe->ws);
    cr_assert_eq(login(browser, 1, "zoe", "correct horse"), 200);
    cr_assert_eq(browser_connect(browser, zoe, browser->cookie, 1), 0);
    /* Wait for the clock to pass the identity's creation time. A device added in the same
     * millisecond could be taken for the one that created the identity. */
    for (int tries = 0;; tries++) {
        OK(zoe, "keys.mine", " ");
        if (number("ok.now") > number("ok.since")) break;
        cr_assert_lt(tries, 1000, "the clock stands still");
    }
    OK(zoe, "keys.upload", "'device':'%s','device_keys':{}", device);
}

Test(keys, the_end_of_a_locked_device_does_not_decide_whether_an_identity_is_abandoned)
{
    struct browser browser = {.cluster = &cluster};
    struct talker zoe;
    char user[ID_BYTES_MAX + 1];
    zoe_enrolls(&browser, &zoe, user);
    enroll(&bob, "B");
    parley("user logout zoe");
    zoe_stays_locked(&browser, &zoe, "KIOSK");
    OK(&zoe, "keys.remove", "'device':'KIOSK'");
    OK(&zoe, "keys.mine", " ");
    IS("ok.abandoned", "false");

    add_device(&zoe, "BACK");
    OK(&zoe, "keys.remove", "'device':'BACK'");
    zoe_stays_locked(&browser, &zoe, "PHONE");
    parley("user logout zoe");
    EXPECT("NOKEYS", &bob, "chat.encrypt", "'c':'d/bob/%s'", user);
    ws_close(&zoe.ws);
    browser_close(&browser);
}

/* Adding a recovery key requires reauthentication. Otherwise an attacker with a stolen session
 * could make the user believe that they have a recovery key. */
Test(keys, an_old_login_must_reauthenticate_to_add_a_recovery_key)
{
    struct browser browser = {.cluster = &cluster};
    struct talker zoe;
    char user[ID_BYTES_MAX + 1];
    zoe_enrolls(&browser, &zoe, user);
    make_login_old(&zoe, user, "ok.devices.0", "");
    EXPECT("FIELD", &zoe, "keys.secret", "'name':'recovery','secret':'x','master_key':'Z'");
    OK(&zoe, "keys.secret",
       "'name':'recovery','secret':'x','master_key':'Z','old':'correct horse'");
    ws_close(&zoe.ws);
    browser_close(&browser);
}

Test(keys, a_device_ends_with_its_login)
{
    struct browser browser = {.cluster = &cluster};
    struct talker zoe, other;
    char chat[64], user[65], session[64], *code = invite(&browser, "");
    cr_assert_eq(join(&browser, code, "Zoe", ",\"login\":\"zoe\",\"password\":\"correct horse\""),
                 200);
    snprintf(user, sizeof(user), "%s", said(&browser, "user"));
    cr_assert_eq(browser_connect(&browser, &zoe, browser.cookie, 1), 0);
    char *cookie = mem_string(slice_str(browser.cookie));
    enroll(&zoe, "Z");
    enroll(&alice, "M");
    enroll(&bob, "B");
    encrypted_group(&bob, user, chat);
    OK(&bob, "chat.add", "'c':'%s','users':['alice']", chat);

    for (const char *device = "1234"; *device != '\0'; device++) {
        char id[] = {*device, '\0'};
        zoe_logs_in(&browser, &other, id);
        OK(&other, "keys.mine", " ");
        snprintf(session, sizeof(session), "%s", json_string_value(at("ok.devices.1.session")));
        cr_assert(roster_changed(&bob, chat));
        if (*device == '1') OK(&zoe, "me.session.end", "'id':'%s'", session);
        if (*device == '2') cr_assert_eq(post_as(&browser, browser.cookie, 1, "logout", ""), 200);
        if (*device == '3') OK(&zoe, "keys.remove", "'device':'3'");
        if (*device == '4') OK(&zoe, "me.password", "'old':'correct horse','new':'correct horse'");
        expect_removed(user, id, chat);
        cr_expect_eq(ws_close_code(&other.ws), 4501);
        ws_close(&other.ws);
        OK(&zoe, "keys.mine", "'device':'%s'", id);
        IS("ok.expired", *device == '4' ? "true" : "null");
    }
    check_expired_login(&browser, &zoe, user);
    check_failed_removal(&zoe, user);
    check_shared_login(&browser, &zoe);
    add_device(&phone, "P");
    cr_assert(roster_changed(&bob, chat));
    OK(&alice, "me.device.drop", "'dev':'d2'");
    expect_removed("alice", "P", chat);

    make_login_old(&zoe, user, "ok.devices.0", "");
    long long ver = number("ok.ver");
    EXPECT("FIELD", &zoe, "keys.identity", IDENTITY, "A", ver, "N", "Y");
    EXPECT("DENIED", &zoe, "keys.identity", IDENTITY ",'old':'wrong horse'", "A", ver, "N", "Y");
    OK(&zoe, "keys.identity", IDENTITY ",'old':'correct horse'", "A", ver, "N", "Y");

    /* This request ends its own login session. The server must remove the session's device, and
     * then still send a reply. */
    cr_assert_eq(post_as(&browser, cookie, 1, "me.device.drop", "{\"all\":true}"), 200);
    OK(&bob, "keys.query", "'users':{'%s':-1}", user);
    json_t *left = json_object_get(json_object_get(at("ok.users"), user), "devices");
    cr_expect_null(json_object_get(left, "A"));
    check_deactivated_logout(&browser, user);
    free(cookie);
    ws_close(&zoe.ws);
    browser_close(&browser);
    free(code);
}

/* ---- access between users, and limits ---- */

static void check_device_limit(void)
{
    for (char id[] = "B"; id[0] <= 'J'; id[0]++)
        add_device(&alice, id);
    EXPECT("QUOTA", &alice, "keys.upload", "'device':'K'," SIGNED_DEVICE);
    set_idle("C", 2LL * DAY_MS);
    add_device(&alice, "K");
    cr_expect_str_eq(devices_of(&alice), "ABKDEFGHIJ");
    /* Device K shares the caller's login session, which must stay valid. */
    OK(&alice, "keys.remove", "'device':'K'");
    int changes = 0;
    while (strcmp(await(&alice, begin(&alice, "keys.sign",
                                      "'signed':{'alice':{'A':{'signatures':{'me':{'%d':'x'}}}}}",
                                      changes)),
                  "ok") == 0)
        cr_assert_lt(++changes, 200);
    IS("err.t", "'RATE'");
    OK(&alice, "keys.remove", "'device':'J'");
    OK(&alice, "keys.query", "'users':{'alice':-1}");
    cr_expect_eq(json_object_size(at("ok.users.alice.devices.A.signatures.me")), 8);
    IS("ok.users.alice.devices.A.signatures.me.ed25519:D", "'own'");
}

/* Each key change rewrites the roster of all the user's chats, so a user with 5,000 chats is
 * allowed only a fifth of the usual number of changes. */
static void check_change_rate(void)
{
    enum { CHATS = 5000, BATCH = 1000 };
    static char keys[BATCH][16];
    static struct txn_set sets[BATCH];
    for (int i = 0; i < CHATS; i++) {
        snprintf(keys[i % BATCH], sizeof(keys[0]), KEYS_CHAT "c/%d", i);
        sets[i % BATCH].key = slice_str(keys[i % BATCH]);
        if (i % BATCH == BATCH - 1)
            put_txn(&cluster,
                    (struct txn){
                        .stream = slice_str("e2ee/keys/carol"), .sets = sets, .sets_count = BATCH});
    }
    int changes = 0;
    while (strcmp(await(&carol, begin(&carol, "keys.sign",
                                      "'signed':{'carol':{'C':{'signatures':{'me':{'%d':'x'}}}}}",
                                      changes)),
                  "ok") == 0)
        changes++;
    IS("err.t", "'RATE'");
    cr_expect(changes >= 15 && changes <= 25, "%d", changes);
}

/* Alice's queue had one message from Bob and one from herself. Check that erasing Bob removed his
 * message and his usage counters. */
static void check_erased_sender(void)
{
    OK(&alice, "keys.receive", "'device':'A','from':0");
    IS("ok.events", "[{'u':'alice','type':'t','content':{}}]");
    struct buf rows = read_rows(&cluster, query_attributes(slice_str("e2ee/queue/alice"),
                                                           slice_str(KEY_QUEUE_SENDER "bob"), 1));
    cr_expect_eq(rows.len, 0);
    buf_free(&rows);
}

/* Create 40 users with 8 KB of public keys each, which is too much for one keys.query reply. */
static void check_query_pages(void)
{
    enum { USERS = 40 };
    static char key[4001];
    struct buf identity = {0}, users = {0};
    snprintf(key, sizeof(key), "{\"k\":\"%03990d\"}", 0);
    buf_slice(&identity, slice_str("M"));
    for (int i = 0; i < 3; i++)
        buf_slice(&identity, slice_str(key));
    buf_varint(&identity, 1);
    for (int i = 0; i < 256; i++) {
        char stream[32];
        snprintf(stream, sizeof(stream), "e2ee/keys/u%d", i);
        if (i < USERS)
            put_attribute(
                &cluster, stream,
                (struct txn_set){.key = slice_str(KEYS_IDENTITY), .value = buf_bytes(&identity)});
        buf_printf(&users, "%s'u%d':-1", i > 0 ? "," : "", i);
    }
    OK(&alice, "keys.query", "'users':{%.*s}", (int)users.len, (const char *)users.data);
    size_t answered = json_object_size(at("ok.users"));
    cr_expect(answered > 0 && answered < USERS);
    cr_expect_eq(answered + json_array_size(at("ok.rest")), 256);
    EXPECT("BIG", &alice, "keys.query", "'users':{%.*s,'bob':-1}", (int)users.len,
           (const char *)users.data);
    buf_free(&identity);
    buf_free(&users);
}

Test(keys, only_permitted_users_can_exchange_keys)
{
    char chat[64];
    enroll(&alice, "M");
    enroll(&bob, "B");
    enroll(&carol, "C");
    encrypted_group(&alice, "bob", chat);
    OK(&alice, "me.block", "'user':'bob'");
    OK(&alice, "me.block", "'user':'carol'");
    OK(&bob, "keys.send", SEND "{'alice':{'*':{}}}", "A", 1, 1);
    OK(&bob, "keys.claim", "'key':'1','devices':{'alice':['A']}");
    IS("ok.keys", "{'alice':{'A':{'f':'last'}}}");
    EXPECT("DENIED", &carol, "keys.send", SEND "{'alice':{'*':{}}}", "A", 1, 1);
    OK(&carol, "keys.claim", "'key':'1','devices':{'alice':['A']}");
    IS("ok.keys", "{}");
    OK(&carol, "keys.query", "'users':{'alice':-1}");
    cr_expect_not_null(at("ok.users.alice.master_key"));
    OK(&alice, "chat.kick", "'c':'%s','users':['bob']", chat);
    EXPECT("DENIED", &bob, "keys.send", SEND "{'alice':{'*':{}}}", "A", 2, 2);

    parley("user role carol guest");
    ws_close(&carol.ws);
    connect_as(&carol, &cluster, "carol", "d1", 2);
    OK(&carol, "keys.query", "'users':{'bob':-1,'nobody':-1}");
    IS("ok.users.bob", "{'ver':0,'earlier':[],'devices':{}}");
    IS("ok.users.nobody", "{'ver':0,'earlier':[],'devices':{}}");
    EXPECT("DENIED", &carol, "keys.send", SEND "{'bob':{'*':{}}}", "A", 2, 2);

    OK(&alice, "keys.query", "'users':{'bob':-1}");
    long long ver = number("ok.users.bob.ver");
    parley("user deactivate bob");
    OK(&alice, "keys.query", "'users':{'bob':%lld}", ver);
    IS("ok.users.bob.off", "true");
    IS("ok.users.bob.devices", "{}");
    OK(&carol, "keys.query", "'users':{'bob':-1}");
    IS("ok.users.bob", "{'ver':0,'earlier':[],'devices':{}}");
    parley("user activate bob");
    ws_close(&bob.ws);
    cluster_advance(1000); /* Tokens of the same second are revoked too. */
    connect_as(&bob, &cluster, "bob", "d1", 1);
    cr_expect_str_eq(devices_of(&bob), "", "the device has ended with its token");
    OK(&bob, "keys.mine", "'device':'A'");
    IS("ok.expired", "true");
    cr_expect_gt(number("ok.activated"), 0);
    OK(&alice, "keys.send", SEND "{'alice':{'*':{}}}", "A", 1, 1);
    parley("user erase --yes bob");
    check_erased_sender();
    OK(&alice, "keys.send", SEND "{'bob':{'*':{}}}", "A", 2, 2);
    OK(&alice, "keys.query", "'users':{'bob':-1}");
    IS("ok.users.bob.earlier", "['B']");
    check_device_limit();
    check_change_rate();
    check_query_pages();
}
