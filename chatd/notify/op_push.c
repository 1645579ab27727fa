/* chatd/notify/op_push.c -- push.get, push.add, push.drop and push.set: how the user is told of
 * messages while they look at no device of theirs.
 *
 * All of it lies in the user's stream (chatd/notify/preferences.h), read first and written on
 * condition that it is still so. The key pair of the cluster is made when it is first asked for. */
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/accounts/email.h"
#include "chatd/accounts/login.h"
#include "chatd/net/url.h"
#include "chatd/notify/preferences.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/ops.h"
#include "chatd/worker.h"

enum {
    ATTEMPTS_MAX = 5,    /* Each fails only when another device writes at the same moment. */
    TIME_BYTES_MAX = 11, /* 22:00-07:00 */
};

/* What the user's stream has. */
struct there {
    bool on, mail; /* This device has a subscription; they want summaries. */
    struct wish wish;
    uint64_t wish_version;
};

struct pushing {
    struct call call;
    struct client_query query;
    struct client_txn txn;
    void (*read)(struct pushing *pushing, const struct there *there);
    struct buf address; /* Where summaries can go; empty: nowhere. */
    unsigned attempts_count;
    struct buf value;  /* Of the subscription. */
    bool counted;      /* Their unread chats are, from now on. */
    bool ruled, timed; /* Of push.set: what was given of wish. */
    bool mailed, mail; /* Likewise whether mail was given, and what. */
    struct wish wish;
    char stream[USER_STREAM_BYTES], key[WISH_KEY_BYTES];
    struct slice stream_name, key_name; /* In them. */
};

static struct pushing *pushing_make(struct session *session, struct op *op)
{
    struct pushing *pushing = mem_zero(sizeof(*pushing));
    call_begin(&pushing->call, session, op->id);
    pushing->stream_name = user_stream(pushing->stream, session_user(session));
    pushing->key_name = wish_device_key(pushing->key, session_device(session));
    return pushing;
}

static void pushing_free(struct pushing *pushing)
{
    buf_free(&pushing->query.query.rows);
    buf_free(&pushing->value);
    buf_free(&pushing->address);
    free(pushing);
}

/* err 0: {} */
static void pushing_end(struct pushing *pushing, int err)
{
    struct buf ok = {0};
    if (err == 0) {
        out_object(&ok);
        out_object_end(&ok);
        call_ok(&pushing->call, &ok);
    } else {
        call_err(&pushing->call, err);
    }
    pushing_free(pushing);
}

/* ---- what there is ---- */

static void rows_read(struct client_query *query, int err)
{
    struct pushing *pushing = CONTAINER_OF(query, struct pushing, query);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item;
    struct there there = {0};
    if (err != 0 && err != ERR_NO_STREAM) {
        pushing_end(pushing, err);
        return;
    }
    while (reader_left(&r) > 0) {
        item_decode(&r, &item);
        if (r.failed) break;
        if (slice_equal(item.key, pushing->key_name)) there.on = true;
        if (slice_equal(item.key, slice_str(USER_DIGEST))) there.mail = true;
        if (!slice_equal(item.key, slice_str(USER_PUSH))) continue;
        there.wish_version = item.version;
        if (wish_decode(item.value, &there.wish) != 0) there.wish = (struct wish){0};
    }
    pushing->read(pushing, &there);
}

static void rows_ask(struct pushing *pushing)
{
    buf_free(&pushing->query.query.rows);
    pushing->query = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                     .stream = pushing->stream_name,
                                                     .prefix = slice_str(USER_PUSH),
                                                     .limit_count = 2 * WISH_DEVICES_MAX,
                                                     .limit_bytes = VALUE_BYTES_MAX},
                                           .done = rows_read};
    client_query(pushing->call.worker->client, &pushing->query);
}

static void address_read(struct client_query *query, int err)
{
    struct pushing *pushing = CONTAINER_OF(query, struct pushing, query);
    if (err != 0 && err != ERR_NO_STREAM) {
        pushing_end(pushing, err);
        return;
    }
    buf_keep(&pushing->address, email_address(buf_bytes(&query->query.rows)));
    rows_ask(pushing);
}

/* Then the rows. */
static void address_ask(struct pushing *pushing)
{
    if (pushing->call.worker->front->config->mail.server == NULL) {
        rows_ask(pushing);
        return;
    }
    buf_free(&pushing->query.query.rows);
    pushing->query = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                     .stream = pushing->stream_name,
                                                     .prefix = slice_str(LOGIN_STREAMS),
                                                     .limit_count = LOGIN_ROWS_MAX,
                                                     .limit_bytes = VALUE_BYTES_MAX},
                                           .done = address_read};
    client_query(pushing->call.worker->client, &pushing->query);
}

/* ---- push.get ---- */

static void key_ask(struct pushing *pushing);

static void key_made(struct client_txn *txn, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    struct pushing *pushing = CONTAINER_OF(txn, struct pushing, txn);
    (void)outcome; /* Or somebody else made one. */
    (void)after_ms;
    if (err == 0 && ++pushing->attempts_count < ATTEMPTS_MAX)
        key_ask(pushing);
    else
        pushing_end(pushing, err != 0 ? err : ERR_CORRUPT);
}

static void key_make(struct pushing *pushing)
{
    struct buf key = {0};
    vapid_make(&key);
    const struct txn_check check = {.kind = TXN_IF_ABSENT, .key = slice_str(PUSH_VAPID)};
    const struct txn_set set = {.key = check.key, .value = buf_bytes(&key)};
    const struct txn txn = {.stream = slice_str(PUSH_STREAM),
                            .checks = &check,
                            .checks_count = 1,
                            .sets = &set,
                            .sets_count = 1};
    pushing->txn = (struct client_txn){.txn = &txn, .done = key_made};
    client_txn(pushing->call.worker->client, &pushing->txn);
    explicit_bzero(key.data, key.len);
    buf_free(&key);
}

static void key_read(struct client_query *query, int err)
{
    struct pushing *pushing = CONTAINER_OF(query, struct pushing, query);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item = {.value = {NULL, 0}};
    if (err != 0 && err != ERR_NO_STREAM) {
        pushing_end(pushing, err);
        return;
    }
    if (reader_left(&r) > 0) item_decode(&r, &item);
    if (vapid_public_of(item.value, &pushing->value))
        address_ask(pushing);
    else
        key_make(pushing);
}

static void key_ask(struct pushing *pushing)
{
    buf_free(&pushing->query.query.rows);
    pushing->query = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                     .stream = slice_str(PUSH_STREAM),
                                                     .prefix = slice_str(PUSH_VAPID),
                                                     .limit_count = 1},
                                           .done = key_read};
    client_query(pushing->call.worker->client, &pushing->query);
}

static void get_write(struct pushing *pushing, const struct there *there)
{
    char quiet[TIME_BYTES_MAX + 1 + 8];
    const struct wish *wish = &there->wish;
    struct buf ok = {0};
    out_object(&ok);
    out_key_string(&ok, "key", buf_bytes(&pushing->value));
    out_key(&ok, "providers");
    out_array(&ok);
    for (enum notice_way way = 0; way < NOTICE_WAYS; way++)
        if (wish_way_open(&pushing->call.worker->front->config->apps, way))
            out_string(&ok, slice_str(NOTICE_WAY_NAMES[way]));
    out_array_end(&ok);
    out_key_bool(&ok, "on", there->on);
    out_key_bool(&ok, "mail", there->mail);
    out_key_string(&ok, "to", buf_bytes(&pushing->address));
    out_key_string(&ok, "rule", slice_str(WISH_RULE_NAMES[wish->rule]));
    if (wish->from != wish->to) {
        snprintf(quiet, sizeof(quiet), "%02u:%02u-%02u:%02u", wish->from / 60U, wish->from % 60U,
                 wish->to / 60U, wish->to % 60U);
        out_key_string(&ok, "quiet", slice_str(quiet));
        out_key_string(&ok, "tz", slice_str(wish->zone));
    }
    out_object_end(&ok);
    call_ok(&pushing->call, &ok);
    pushing_free(pushing);
}

static void op_push_get(struct session *session, struct op *op, struct args *args)
{
    struct pushing *pushing = pushing_make(session, op);
    (void)args;
    pushing->read = get_write;
    key_ask(pushing);
}

/* ---- push.add ---- */

/* The user stands in the list of those who have one: what was left out is made up for when the
 * client says it again, as it does whenever it begins. */
static void listed(struct client_txn *txn, int err, const struct outcome *outcome,
                   uint32_t after_ms)
{
    (void)outcome;
    (void)after_ms;
    pushing_end(CONTAINER_OF(txn, struct pushing, txn), err);
}

static void added(struct client_txn *txn, int err, const struct outcome *outcome, uint32_t after_ms)
{
    struct pushing *pushing = CONTAINER_OF(txn, struct pushing, txn);
    char now[NUMBER_BYTES_MAX], key[CHAT_KEY_BYTES];
    struct slice user;
    (void)outcome;
    (void)after_ms;
    if (err != 0) {
        pushing_end(pushing, err);
        return;
    }
    CHECK(key_strip(pushing->stream_name, USER_STREAM, &user));
    const struct slice time =
        number_text((uint64_t)env_wall_ms(pushing->call.worker->env), 10, now);
    const struct txn_set sets[] = {{.key = pushing->stream_name, .value = time},
                                   {.key = KEY_IN(key, PUSH_COUNTED, user), .value = time}};
    const struct txn list = {
        .stream = slice_str(PUSH_STREAM), .sets = sets, .sets_count = pushing->counted ? 2 : 1};
    pushing->txn = (struct client_txn){.txn = &list, .done = listed};
    client_txn(pushing->call.worker->client, &pushing->txn);
}

/* The oldest ones of too many go. */
static unsigned forget_oldest(const struct pushing *pushing, struct txn_set sets[], unsigned max)
{
    struct reader r = reader_of(buf_bytes(&pushing->query.query.rows));
    struct {
        struct slice key;
        int64_t made_ms;
    } there[2 * WISH_DEVICES_MAX];
    unsigned there_count = 0, count = 0;
    while (reader_left(&r) > 0 && there_count < ARRAY_COUNT(there)) {
        struct subscription subscription = {0};
        struct item_view item;
        item_decode(&r, &item);
        if (r.failed) break;
        if (slice_equal(item.key, slice_str(USER_PUSH)) ||
            slice_equal(item.key, slice_str(USER_DIGEST)) ||
            slice_equal(item.key, pushing->key_name))
            continue;
        (void)!subscription_decode(item.value, &subscription);
        there[there_count].key = item.key;
        there[there_count++].made_ms = subscription.made_ms;
    }
    for (; there_count >= WISH_DEVICES_MAX && count < max; there_count--) {
        unsigned oldest = 0;
        for (unsigned i = 1; i < there_count; i++)
            if (there[i].made_ms < there[oldest].made_ms) oldest = i;
        sets[count++] = (struct txn_set){.key = there[oldest].key, .flags = TXN_SET_DROP};
        there[oldest] = there[there_count - 1];
    }
    return count;
}

static void add_write(struct pushing *pushing, const struct there *there)
{
    struct txn_set sets[WISH_DEVICES_MAX + 1] = {
        {.key = pushing->key_name, .value = buf_bytes(&pushing->value)}};
    (void)there;
    const struct txn txn = {.stream = pushing->stream_name,
                            .sets = sets,
                            .sets_count = 1 + forget_oldest(pushing, sets + 1, WISH_DEVICES_MAX)};
    pushing->txn = (struct client_txn){.txn = &txn, .done = added};
    client_txn(pushing->call.worker->client, &pushing->txn);
}

/* What the page says of itself stands in what push services are told. */
static bool site_good(struct slice site)
{
    char text[WISH_SITE_BYTES_MAX + 1];
    memcpy(text, site.data == NULL ? "" : site.data, site.len);
    text[site.len] = '\0';
    return site.len == 0 || url_place(text, "http") != URL_NOWHERE;
}

static bool address_good(struct slice address)
{
    char text[WISH_ADDRESS_BYTES_MAX + 1];
    memcpy(text, address.data == NULL ? "" : address.data, address.len);
    text[address.len] = '\0';
    return url_place(text, "http") != URL_NOWHERE;
}

static void browser_read(struct op *op, struct args *args, struct subscription *made)
{
    const struct value *keys = value_member(op->args, "keys");
    const struct value *point = value_member(keys, "p256dh"), *auth = value_member(keys, "auth");
    made->address = arg_string(args, "endpoint", ARG_OPTIONAL, WISH_ADDRESS_BYTES_MAX);
    made->site = arg_string(args, "site", ARG_OPTIONAL, WISH_SITE_BYTES_MAX);
    (void)arg_raw(args, "keys", ARG_OPTIONAL, WISH_KEYS_BYTES_MAX);
    if (!args_failed(args) && !address_good(made->address))
        args_refuse(args, "endpoint", "must be the address of a push service: https://...");
    if (!args_failed(args) && !site_good(made->site))
        args_refuse(args, "site", "must be where the page is: https://HOST");
    if (!args_failed(args) &&
        !webpush_keys_read(value_string(point), value_string(auth), &made->keys))
        args_refuse(args, "keys", "must have p256dh and auth, as the Push API gives them");
}

/* That of APNs stands in the path of an address. */
static bool token_good(enum notice_way way, struct slice token)
{
    const uint8_t *at = token.data;
    for (size_t i = 0; i < token.len; i++)
        if (way == NOTICE_APNS ? !isxdigit(at[i]) : !isgraph(at[i])) return false;
    return token.len > 0;
}

static void op_push_add(struct session *session, struct op *op, struct args *args)
{
    struct subscription made = {.made_ms = env_wall_ms(session->worker->env)};
    made.way =
        (enum notice_way)arg_word(args, "provider", ARG_OPTIONAL, NOTICE_WAY_NAMES, NOTICE_FCM + 1);
    made.address = arg_string(args, "token", ARG_OPTIONAL, WISH_ADDRESS_BYTES_MAX);
    if (access_by_browser(&session->access))
        made.browser = slice_str(session->access.credential.mark);
    if (made.way == NOTICE_WEBPUSH)
        browser_read(op, args, &made);
    else if (!wish_way_open(&session->worker->front->config->apps, made.way))
        args_refuse(args, "provider", "is not set up on this server: push.get tells which are");
    else if (!token_good(made.way, made.address))
        args_refuse(args, "token", "must be what the provider gave the app; of APNs in hex digits");
    if (args_failed(args)) {
        session_refuse(session, op->id, &args->fault, (struct slice){NULL, 0});
        return;
    }
    struct pushing *pushing = pushing_make(session, op);
    subscription_encode(&made, &pushing->value);
    pushing->counted = made.way != NOTICE_WEBPUSH;
    pushing->read = add_write;
    rows_ask(pushing);
}

/* ---- push.drop ---- */

static void op_push_drop(struct session *session, struct op *op, struct args *args)
{
    struct pushing *pushing = pushing_make(session, op);
    const struct txn_set set = {.key = pushing->key_name, .flags = TXN_SET_DROP};
    const struct txn txn = {.stream = pushing->stream_name, .sets = &set, .sets_count = 1};
    (void)args;
    pushing->txn = (struct client_txn){.txn = &txn, .done = listed};
    client_txn(session->worker->client, &pushing->txn);
}

/* ---- push.set ---- */

static void set_done(struct client_txn *txn, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    struct pushing *pushing = CONTAINER_OF(txn, struct pushing, txn);
    if (err == 0 && outcome->status == ERR_REJECTED && ++pushing->attempts_count < ATTEMPTS_MAX)
        rows_ask(pushing);
    else if (err == 0 && outcome->status == 0 && pushing->mail)
        added(txn, err, outcome, after_ms);
    else
        pushing_end(pushing, err != 0 ? err : outcome->status == 0 ? 0 : ERR_BUSY);
}

static void set_write(struct pushing *pushing, const struct there *there)
{
    const struct wish *wish = &there->wish;
    struct wish made = pushing->wish;
    char secret[SECRET_BYTES + 1];
    if (pushing->mail && pushing->address.len == 0) {
        struct fault fault;
        (void)fault_set(&fault, FAULT_FIELD,
                        "mail needs a confirmed address, and a server that sends mails");
        call_fault(&pushing->call, &fault);
        pushing_free(pushing);
        return;
    }
    if (!pushing->ruled) made.rule = wish->rule;
    if (!pushing->timed) {
        made.from = wish->from;
        made.to = wish->to;
        memcpy(made.zone, wish->zone, sizeof(made.zone));
    }
    pushing->value.len = 0;
    wish_encode(&made, &pushing->value);
    const struct txn_check check = {
        .kind = TXN_IF_VERSION, .key = slice_str(USER_PUSH), .number = there->wish_version};
    struct txn_set sets[] = {{.key = check.key, .value = buf_bytes(&pushing->value)},
                             {.key = slice_str(USER_DIGEST), .flags = TXN_SET_DROP}};
    secret_make(secret);
    if (pushing->mail) sets[1] = (struct txn_set){.key = sets[1].key, .value = slice_str(secret)};
    const struct txn txn = {.stream = pushing->stream_name,
                            .checks = &check,
                            .checks_count = 1,
                            .sets = sets,
                            .sets_count = pushing->mailed && pushing->mail != there->mail ? 2 : 1};
    pushing->txn = (struct client_txn){.txn = &txn, .done = set_done};
    client_txn(pushing->call.worker->client, &pushing->txn);
}

/* HH:MM; -1: it is none. */
static int minute_of(const char *text)
{
    for (unsigned i = 0; i < 5; i++)
        if (i == 2 ? text[i] != ':' : text[i] < '0' || text[i] > '9') return -1;
    int hour = (text[0] - '0') * 10 + text[1] - '0', minute = (text[3] - '0') * 10 + text[4] - '0';
    return hour < 24 && minute < 60 ? hour * 60 + minute : -1;
}

/* Empty: there is no such time. */
static void quiet_read(struct args *args, struct wish *wish)
{
    struct slice value = arg_string(args, "quiet", ARG_OPTIONAL, TIME_BYTES_MAX);
    char text[TIME_BYTES_MAX + 1] = "";
    if (value.len == 0) return;
    memcpy(text, value.data, value.len);
    int from = minute_of(text), to = value.len == TIME_BYTES_MAX ? minute_of(text + 6) : -1;
    if (from < 0 || to < 0 || text[5] != '-') {
        args_refuse(args, "quiet", "must be like 22:00-07:00, or empty");
        return;
    }
    wish->from = (uint16_t)from;
    wish->to = (uint16_t)to;
    struct slice zone = arg_string(args, "tz", ARG_OPTIONAL, WISH_ZONE_BYTES_MAX);
    if (zone.len > 0) memcpy(wish->zone, zone.data, zone.len);
}

static void op_push_set(struct session *session, struct op *op, struct args *args)
{
    struct wish wish = {0};
    wish.rule = (enum wish_rule)arg_word(args, "rule", ARG_OPTIONAL, WISH_RULE_NAMES, WISH_RULES);
    quiet_read(args, &wish);
    bool mail = arg_bool(args, "mail", ARG_OPTIONAL);
    if (!arg_given(args, "rule") && !arg_given(args, "quiet") && !arg_given(args, "mail"))
        args_refuse(args, "rule", "or quiet, mail must be given");
    if (args_failed(args)) {
        session_refuse(session, op->id, &args->fault, (struct slice){NULL, 0});
        return;
    }
    struct pushing *pushing = pushing_make(session, op);
    pushing->wish = wish;
    pushing->ruled = arg_given(args, "rule");
    pushing->timed = arg_given(args, "quiet");
    pushing->mailed = arg_given(args, "mail");
    pushing->mail = pushing->counted = mail;
    pushing->read = set_write;
    address_ask(pushing);
}

const struct op_row PUSH_OPS[] = {
    {.name = "push.set",
     .start = op_push_set,
     .does = "Says of what the user is told, on all their devices.",
     .fields =
         FIELDS(OPTIONAL("rule", STRING,
                         "`all` (default); `mentions`: what mentions the user, and direct chats; "
                         "`nothing`. Of muted chats they hear what mentions them alone"),
                OPTIONAL("quiet", STRING,
                         "from when to when they hear nothing; empty: there is no such time"),
                OPTIONAL("tz", STRING, "by whose clock: with `quiet`; default UTC",
                         .max = WISH_ZONE_BYTES_MAX),
                OPTIONAL("mail", BOOL,
                         "`true`: after an hour away they get one mail with what they were to be "
                         "told of and have not read. It needs a `to` in `push.get`. Each has a "
                         "link that takes this back: a `POST` to `/v1/unsubscribe`")),
     .answers = NO_FIELDS,
     .example = "{\"rule\":\"mentions\",\"quiet\":\"22:00-07:00\",\"tz\":\"Europe/London\"}",
     .answer = "{}"},

    {.name = "push.add",
     .start = op_push_add,
     .does =
         "Has this device told of messages, until `push.drop`, or until the device is dropped or "
         "signed out. Saying it again is fine, and right whenever a page or an app begins. A "
         "browser gives the fields of its `PushSubscription`, a native app `provider` and `token`. "
         "A notice is an object with `c`, `s` and `ts` of the message, `name`, who said it, "
         "`title`, the group's, and `text`, the beginning of what was said; the last three are "
         "missing where the organisation wants that. By FCM these are the strings of a data "
         "message; by APNs the last three make the alert, and the others stand beside `aps`. The "
         "same `c` and `s` may come twice. Apps also get `badge`, the number of chats with a "
         "notice that is unread, 99 at most; and when one of those is read, on any device, `c`, "
         "`badge` and `read`: the app removes its notices of that chat up to this seq.",
     .fields = FIELDS(
         OPTIONAL("provider", STRING, "`webpush` (default), `apns` or `fcm`"),
         OPTIONAL("token", STRING,
                  "needed for an app: what its provider gave it; of APNs in hex digits",
                  .max = WISH_ADDRESS_BYTES_MAX),
         OPTIONAL("endpoint", STRING, "needed for a browser: the push service's address",
                  .max = WISH_ADDRESS_BYTES_MAX),
         OPTIONAL("keys", OBJECT, "likewise: `p256dh` and `auth`", .max = WISH_KEYS_BYTES_MAX),
         OPTIONAL("site", STRING,
                  "where the page is: some push services want to know whom to ask about us",
                  .max = WISH_SITE_BYTES_MAX)),
     .answers = NO_FIELDS,
     .example = "{\"endpoint\":\"https://push.example.net/wpush/v2/gAAAAAB...\",\n          "
                "\"keys\":{\"p256dh\":\"BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-"
                "AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4\","
                "\n                  "
                "\"auth\":\"BTBZMqHH6r4Tts7J_aSIgg\"},\"site\":\"https://chat.example.org\"}",
     .answer = "{}"},

    {.name = "push.get",
     .start = op_push_get,
     .does = "Tells how the user hears of messages while they look at no device of theirs.",
     .fields = NO_FIELDS,
     .answers = FIELDS(
         ALWAYS("key", "string", "the `applicationServerKey` with which a browser subscribes"),
         ALWAYS("providers", "string[]", "those that `push.add` takes here"),
         ALWAYS("on", "bool", "whether this device has a subscription"),
         ALWAYS("to", "string",
                "where mails can go: the address that the user logs in by and has confirmed. "
                "Empty: there is none, or the server sends no mails"),
         ALWAYS("mail", "bool", "see `push.set`"), ALWAYS("rule", "string", "likewise"),
         MAYBE("quiet", "string", "likewise"), MAYBE("tz", "string", "likewise")),
     .example = "{}",
     .answer =
         "{\"key\":\"BEl6...\",\"providers\":[\"webpush\",\"apns\"],\"on\":true,\"mail\":false,"
         "\"to\":\"\","
         "\n           \"rule\":\"mentions\",\"quiet\":\"22:00-07:00\",\"tz\":\"Europe/London\"}"},

    {.name = "push.drop",
     .start = op_push_drop,
     .does = "Takes that back.",
     .fields = NO_FIELDS,
     .answers = NO_FIELDS,
     .example = "{}",
     .answer = "{}"},
    {0},
};
