/* chatd/users/op_profile.c -- me.set, me.get and user.get: what users tell of themselves.
 *
 * Names are for people, ids stay the key: two users may have one name. Whoever is signed in may
 * read every profile, unless the organisation says otherwise (chatd/live/sight.h). */
#include <stdio.h>
#include <stdlib.h>

#include "chatd/db/directory.h"
#include "chatd/db/user_codec.h"
#include "chatd/live/sight.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/ops.h"
#include "chatd/worker.h"

/* A field of the profile: its attribute is USER_PROFILE and the name. */
struct profile_field {
    const char *name, *key;
    size_t bytes_max;
};
static const struct profile_field PROFILE[] = {
    {"name", USER_NAME, 128},
    {"avatar", USER_AVATAR, 2048},
    {"status", USER_STATUS, 256},
    {"tz", USER_TIME_ZONE, 64},
};

enum { PROFILE_ROWS_MAX = 64 }; /* More than there are: later builds may add some. */

struct me {
    struct call call;
    struct permit permit; /* The caller's, for their role, or a bot's. */
    bool own;             /* It is me.get. */
    const char *rank;     /* The role that me.get returns; NULL for a member. */
    struct client_query query;
    struct client_txn txn;
    char stream[USER_STREAM_BYTES];
    struct slice stream_name; /* In it. */
    bool named;               /* Of me.set: the name may be another. */
    uint64_t version;         /* Of the profile after it. */
};

static struct me *me_make(struct session *session, struct op *op, struct slice user)
{
    struct me *me = mem_zero(sizeof(*me));
    call_begin(&me->call, session, op->id);
    me->stream_name = user_stream(me->stream, user);
    return me;
}

static void me_free(struct me *me)
{
    buf_free(&me->query.query.rows);
    free(me);
}

/* ---- reading ---- */

static void profile_write(const struct me *me, struct buf *ok)
{
    struct reader r = reader_of(buf_bytes(&me->query.query.rows));
    uint64_t version = 0;
    out_object(ok);
    out_key_string(ok, "u", (struct slice){me->stream + 2, me->stream_name.len - 2});
    while (reader_left(&r) > 0) {
        struct item_view item;
        item_decode(&r, &item);
        if (r.failed) break;
        if (slice_equal(item.key, slice_str(USER_PROFILE_VERSION))) version = item.version;
        if (slice_equal(item.key, slice_str(USER_QUIET))) out_key_raw(ok, "dnd", item.value);
        for (size_t i = 0; i < ARRAY_COUNT(PROFILE); i++)
            if (slice_equal(item.key, slice_str(PROFILE[i].key)))
                out_key_string(ok, PROFILE[i].name, item.value);
    }
    if (me->rank != NULL) out_key_string(ok, "rank", slice_str(me->rank));
    if (me->permit.refusal == REFUSAL_SUSPENDED) out_key_bool(ok, "suspended", true);
    out_key_uint(ok, "ver", version);
    out_object_end(ok);
}

/* Of a user who was never here there is no stream: nothing is known of them. */
static void get_done(struct client_query *request, int err)
{
    struct me *me = CONTAINER_OF(request, struct me, query);
    struct buf ok = {0};
    if (err == 0 || err == ERR_NO_STREAM) {
        profile_write(me, &ok);
        call_ok(&me->call, &ok);
    } else {
        call_err(&me->call, err);
    }
    me_free(me);
}

static void profile_get(struct me *me)
{
    me->query = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                .stream = me->stream_name,
                                                .prefix = slice_str(USER_PROFILE),
                                                .limit_count = PROFILE_ROWS_MAX,
                                                .limit_bytes = VALUE_BYTES_MAX},
                                      .done = get_done};
    client_query(me->call.worker->client, &me->query);
}

static void get_judged(struct permit *permit, int err)
{
    struct me *me = CONTAINER_OF(permit, struct me, permit);
    if (me->own) me->rank = permit_rank(permit);
    permit_end(permit);
    if (err == 0 || err == ERR_PERM) {
        profile_get(me);
        return;
    }
    call_err(&me->call, err);
    me_free(me);
}

static void op_me_get(struct session *session, struct op *op, struct args *args)
{
    struct me *me = me_make(session, op, session_user(session));
    (void)args;
    me->own = true;
    me->permit.done = get_judged;
    permit_ask(&me->permit, session->worker, session_user(session));
}

static void other_get(struct me *me)
{
    struct slice user = {me->stream + 2, me->stream_name.len - 2};
    me->permit.done = get_judged;
    if (id_is_bot(user))
        permit_ask(&me->permit, me->call.worker, user);
    else
        profile_get(me);
}

/* Of somebody whom the user does not see they hear what they hear of nobody. */
static void get_seen(void *arg, int err, const bool seen[])
{
    struct me *me = arg;
    if (err == 0 && seen[0])
        other_get(me);
    else
        get_done(&me->query, err == 0 ? ERR_NO_STREAM : err);
}

static void op_user_get(struct session *session, struct op *op, struct args *args)
{
    struct slice user = arg_user(args, "user", ARG_REQUIRED);
    if (args_failed(args)) {
        session_refuse(session, op->id, &args->fault, (struct slice){NULL, 0});
        return;
    }
    struct me *me = me_make(session, op, user);
    if (sight_open(session))
        other_get(me);
    else
        sight_ask(session->worker, session_user(session), &user, 1, SIGHT_EVER, get_seen, me);
}

/* ---- writing ---- */

/* If the directory did not take the name, it gets it later (directory.h). */
static void set_named(void *arg, int err)
{
    struct me *me = arg;
    struct buf ok = {0};
    (void)err;
    out_object(&ok);
    out_key_uint(&ok, "ver", me->version);
    out_object_end(&ok);
    call_ok(&me->call, &ok);
    me_free(me);
}

/* The other devices hear of it by the tail of the user's stream (chatd/live/person.c). */
static void set_done(struct client_txn *request, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    struct me *me = CONTAINER_OF(request, struct me, txn);
    (void)after_ms;
    if (err != 0) {
        call_err(&me->call, err);
        me_free(me);
        return;
    }
    me->version = outcome->version;
    if (me->named)
        directory_update(me->call.worker->client, me->stream_name, set_named, me);
    else
        set_named(me, 0);
}

/* Pages show it: an address that runs as a program there is none. */
static void avatar_judge(struct args *args, struct slice avatar)
{
    static const char LEAD[] = "https://";
    bool good = avatar.len > strlen(LEAD) && memcmp(avatar.data, LEAD, strlen(LEAD)) == 0;
    if (avatar.len > 0 && !good)
        args_refuse(args, "avatar", "must be the address of a picture: https://...");
}

static void op_me_set(struct session *session, struct op *op, struct args *args)
{
    struct txn_set sets[ARRAY_COUNT(PROFILE) + 2];
    char quiet[24];
    unsigned count = 0;
    for (size_t i = 0; i < ARRAY_COUNT(PROFILE); i++) {
        const struct profile_field *field = &PROFILE[i];
        struct slice value = arg_string(args, field->name, ARG_OPTIONAL, field->bytes_max);
        if (!arg_given(args, field->name)) continue;
        if (strcmp(field->name, "avatar") == 0) avatar_judge(args, value);
        sets[count++] = (struct txn_set){.key = slice_str(field->key),
                                         .value = value,
                                         .flags = value.len == 0 ? TXN_SET_DROP : 0};
    }
    int64_t quiet_ms = arg_int_or(args, "dnd", 0, INT_MAX_53 - 1, 0);
    if (arg_given(args, "dnd")) {
        snprintf(quiet, sizeof(quiet), "%lld", (long long)quiet_ms);
        sets[count++] = (struct txn_set){.key = slice_str(USER_QUIET),
                                         .value = slice_str(quiet_ms > 0 ? quiet : ""),
                                         .flags = quiet_ms > 0 ? 0 : TXN_SET_DROP};
    }
    if (count == 0) args_refuse(args, "name", "or another field must be given");
    if (args_failed(args)) {
        session_refuse(session, op->id, &args->fault, (struct slice){NULL, 0});
        return;
    }
    struct me *me = me_make(session, op, session_user(session));
    me->named = arg_given(args, "name");
    sets[count++] =
        (struct txn_set){.key = slice_str(USER_PROFILE_VERSION), .value = slice_str(VALUE_SET)};
    struct txn txn = {.stream = me->stream_name, .sets = sets, .sets_count = count};
    me->txn = (struct client_txn){.txn = &txn, .done = set_done};
    client_txn(session->worker->client, &me->txn);
}

static const struct field PROFILE_FIELDS[] = {
    ALWAYS("u", "user", "the user"),
    MAYBE("name", "string", "their name, for people: two users may have the same"),
    MAYBE("avatar", "string", "address of their picture"),
    MAYBE("status", "string", "what they are up to"),
    MAYBE("tz", "string", "their time zone"),
    MAYBE("dnd", "time", "do not disturb until then"),
    MAYBE("rank", "string", "of `me.get`: the user's role in the organization, `admin` or `guest`"),
    MAYBE("suspended", "bool", "`true` for a bot that is [suspended](#bots)"),
    ALWAYS("ver", "int", "version of all that; 0: they never told anything"),
    {0}};

const struct op_row PROFILE_OPS[] = {
    {.name = "me.set",
     .start = op_me_set,
     .does = "Changes what the user tells of themselves. An empty text takes a field back.",
     .fields =
         FIELDS(OPTIONAL("name", STRING, "for people; one of the fields must be given", .max = 128),
                OPTIONAL("avatar", STRING, "address of a picture, `https://...`", .max = 2048),
                OPTIONAL("status", STRING, "any text", .max = 256),
                OPTIONAL("tz", STRING, "time zone, as `Europe/London`", .max = 64),
                OPTIONAL("dnd", TIME, "do not disturb until then; 0 takes it back")),
     .answers = FIELDS(ALWAYS("ver", "int", "version of the profile")),
     .example =
         "{\"name\":\"Alice Liddell\",\"avatar\":\"https://example.com/alice.png\",\"status\":\"on "
         "holiday\",\"tz\":\"Europe/London\",\"dnd\":4000000000000}",
     .answer = "{\"ver\":4}"},

    {.name = "me.get",
     .start = op_me_get,
     .does = "Tells the user's own profile.",
     .fields = NO_FIELDS,
     .answers = PROFILE_FIELDS,
     .example = "{}",
     .answer =
         "{\"u\":\"alice\",\"name\":\"Alice Liddell\",\"avatar\":\"https://example.com/alice.png\","
         "\n           \"status\":\"on "
         "holiday\",\"tz\":\"Europe/London\",\"dnd\":4000000000000,\"rank\":\"admin\",\"ver\":4}"},

    {.name = "user.get",
     .start = op_user_get,
     .does = "Tells the profile of a user. Whom the asker does not see, as of nobody, only `ver` 0 "
             "is told. Members of common chats, online or not, are told by `pres.watch`.",
     .fields = FIELDS(REQUIRED("user", USER, "the user")),
     .answers = PROFILE_FIELDS,
     .example = "{\"user\":\"alice\"}",
     .answer =
         "{\"u\":\"alice\",\"name\":\"Alice Liddell\",\"avatar\":\"https://example.com/alice.png\","
         "\n           \"status\":\"on "
         "holiday\",\"tz\":\"Europe/London\",\"dnd\":4000000000000,\"ver\":4}"},
    {0},
};
