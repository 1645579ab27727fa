/* chatd/users/op_profile.c -- the operations that change and read user profiles.
 *
 * A name is only for display, and need not be unique. Every user may read every profile, unless the
 * organization restricts visibility (chatd/live/visibility.h). */
#include "chatd/accounts/address.h"
#include "chatd/accounts/email.h"
#include "chatd/bots/ownership.h"
#include "chatd/db/directory.h"
#include "chatd/db/timers.h"
#include "chatd/live/visibility.h"
#include "chatd/rpc/rpc.h"
#include "log/base/bytes.h"

/* The text fields of a profile, and the attributes that store them. */
static const struct {
    const char *name, *key;
} TEXTS[] = {{"name", USER_NAME},
             {"avatar", USER_AVATAR},
             {"status", USER_STATUS},
             {"tz", USER_TIME_ZONE},
             {"title", USER_JOB_TITLE}};

enum { PROFILE_ROWS_MAX = 64 }; /* Leaves room for fields that later versions add. */
enum {
    BATCH_USERS_MAX = 100,
    /* No further profile is read after this many bytes, or after this much time. */
    BATCH_BYTES = 32 * 1024,
    BATCH_MS = 250,
};

static void write_profile(struct rpc *rpc, struct slice user, struct slice rows)
{
    struct buf *out = rpc->reply;
    struct slice until = find_item(rows, slice_str(USER_STATUS_UNTIL)).value;
    bool expired = until.len > 0 && slice_integer(until) <= env_wall_ms(rpc->task->env);
    out_key_string(out, "u", user);
    out_key_uint(out, "ver", find_item(rows, slice_str(USER_PROFILE_VERSION)).version);
    for (struct item_view item; next_item(&rows, &item);) {
        if (expired && slice_starts(item.key, USER_STATUS)) continue;
        if (slice_is(item.key, USER_STATUS_UNTIL)) out_key_raw(out, "status_until", item.value);
        if (slice_is(item.key, USER_QUIET)) out_key_raw(out, "dnd", item.value);
        if (slice_is(item.key, USER_PHOTO)) out_key_string(out, "photo", item.value);
        for (size_t i = 0; i < ARRAY_COUNT(TEXTS); i++)
            if (slice_is(item.key, TEXTS[i].key)) out_key_string(out, TEXTS[i].name, item.value);
    }
}

static int write_address(struct rpc *rpc, struct slice user)
{
    struct slice rows = {0};
    bool visible;
    int err = address_is_visible(rpc->task, rpc->user, &visible);
    if (err == 0 && visible)
        err = db_list(rpc->task, KEY(USER_STREAM, user), slice_str(LOGIN_STREAMS), LOGIN_ROWS_MAX,
                      &rows);
    struct slice address = email_address(rows);
    if (address.len > 0) out_key_string(rpc->reply, "email", address);
    return err;
}

static void write_ownership(struct rpc *rpc, struct slice bot, const struct permit *permit)
{
    struct ownership found;
    if (ownership_read(rpc->task, bot, permit, &found) != 0) return; /* The name matters more. */
    if (found.suspended) out_key_bool(rpc->reply, "suspended", true);
    if (found.kind == INTEGRATION_INCOMING) out_key_bool(rpc->reply, "webhook", true);
}

/* Write a user's profile to the response. An unknown user gets an empty profile. */
static int reply_profile(struct rpc *rpc, struct slice user, bool with_rank, bool with_address)
{
    struct permit *permit = task_alloc(rpc->task, sizeof(*permit));
    int err = with_rank || id_is_bot(user) ? permit_await(rpc->task, permit, rpc->worker, user) : 0;
    if (err != 0 && err != ERR_PERM) return err;
    const struct txn_check usual[] = {{.kind = TXN_IF_ABSENT, .key = slice_str(USER_OFF)},
                                      {.kind = TXN_IF_ABSENT, .key = slice_str(USER_GUEST)}};
    struct store_query query =
        query_attributes(KEY(USER_STREAM, user), slice_str(USER_PROFILE), PROFILE_ROWS_MAX);
    query.limit_bytes = VALUE_BYTES_MAX;
    /* Most users are active and are not guests. Make the query conditional on both, so that it
     * reads the profile and confirms the user's status in one round trip. */
    struct store_query checked = query;
    struct item_view guest = {0};
    checked.checks = usual;
    checked.checks_count = ARRAY_COUNT(usual);
    err = db_query(rpc->task, &checked);
    bool unusual = err == ERR_REJECTED, deactivated = unusual && checked.failed == 0;
    if (unusual) err = db_query(rpc->task, &query);
    if (unusual && err == 0) err = db_get(rpc->task, query.stream, slice_str(USER_GUEST), &guest);
    if (err != 0 && err != ERR_NO_STREAM) return err;

    struct slice rows = buf_bytes(unusual ? &query.rows : &checked.rows);
    write_profile(rpc, user, rows);
    if (deactivated) out_key_bool(rpc->reply, "deactivated", true);
    if (guest.version != 0) out_key_bool(rpc->reply, "guest", true);
    if (with_rank && permit_rank(permit) != NULL)
        out_key_string(rpc->reply, "rank", slice_str(permit_rank(permit)));
    struct slice reset = find_item(rows, slice_str(USER_RESET_NOTICE)).value;
    if (reset.len > 0 && slice_equal(user, rpc->user)) out_key_raw(rpc->reply, "reset", reset);
    struct slice login = find_item(rows, slice_str(USER_LOGIN_NOTICE)).value;
    if (login.len > 0 && slice_equal(user, rpc->user))
        out_key_raw(rpc->reply, "login_changed", login);
    if (id_is_bot(user) && !deactivated) write_ownership(rpc, user, permit);
    return with_address && !deactivated ? write_address(rpc, user) : 0;
}

static int op_me_get(struct rpc *rpc)
{
    return reply_profile(rpc, rpc->user, true, false);
}

static int reply_visible_profile(struct rpc *rpc, struct slice user, bool with_address)
{
    bool visible = visibility_unrestricted(rpc_session(rpc));
    int err = visible ? 0
                      : visibility_check(rpc->task, rpc->worker, rpc->user, &user, 1, VISIBLE_EVER,
                                         &visible);
    if (err != 0) return err;
    if (visible) return reply_profile(rpc, user, false, with_address);
    write_profile(rpc, user, slice_str("")); /* Respond as if the user did not exist. */
    return 0;
}

static int op_user_get(struct rpc *rpc)
{
    return reply_visible_profile(rpc, arg_text(rpc->args, "user"), arg_flag(rpc->args, "email"));
}

static int op_user_batch(struct rpc *rpc)
{
    struct slice *users = task_alloc(rpc->task, BATCH_USERS_MAX * sizeof(*users));
    size_t count = arg_user_list(rpc->args, "users", users);
    uint64_t until_ms = env_now_ms(rpc->task->env) + BATCH_MS;
    out_key(rpc->reply, "users");
    out_array(rpc->reply);
    for (size_t i = 0; i < count; i++) {
        out_object(rpc->reply);
        int err =
            rpc_session(rpc) != NULL ? reply_visible_profile(rpc, users[i], false) : ERR_CANCELED;
        if (err != 0) return err;
        out_object_end(rpc->reply);
        if (rpc->reply->len > BATCH_BYTES || env_now_ms(rpc->task->env) > until_ms) break;
    }
    out_array_end(rpc->reply);
    return 0;
}

/* Update the caller's profile. Their other devices are notified by chatd/live/person.c, which
 * watches the user's stream. */
static int op_me_set(struct rpc *rpc)
{
    struct task *task = rpc->task;
    struct slice avatar = arg_text(rpc->args, "avatar"), rest;
    /* Allow only https URLs, because other schemes could run code in the page. */
    if (avatar.len > 0 && !(slice_after(avatar, "https://", &rest) && rest.len > 0))
        return rpc_bad_field(rpc, "avatar", "must be the URL of an image: https://...");
    struct db_txn *txn = db_txn(task, rpc->user_stream);
    for (size_t i = 0; i < ARRAY_COUNT(TEXTS); i++)
        if (arg_given(rpc->args, TEXTS[i].name))
            db_set_or_drop(txn, slice_str(TEXTS[i].key), arg_text(rpc->args, TEXTS[i].name));
    long long dnd_ms = arg_number(rpc->args, "dnd");
    if (arg_given(rpc->args, "dnd"))
        db_set_or_drop(txn, slice_str(USER_QUIET),
                       dnd_ms > 0 ? task_format(task, "%lld", dnd_ms) : slice_str(""));
    long long until_ms = arg_number(rpc->args, "status_until");
    if (until_ms > 0 && arg_text(rpc->args, "status").len == 0)
        return rpc_bad_field(rpc, "status_until", "must be given together with a status");
    if (arg_given(rpc->args, "status"))
        db_set_or_drop(txn, slice_str(USER_STATUS_UNTIL),
                       until_ms > 0 ? task_format(task, "%lld", until_ms) : slice_str(""));
    if (txn->txn.sets_count == 0)
        return rpc_bad_field(rpc, "name", "or another field must be given");
    db_set(txn, slice_str(USER_PROFILE_VERSION), slice_str(VALUE_SET));
    const struct intent directory = {.kind = &DIRECTORY_INTENT}, expiry = {.kind = &TIMERS_INTENT};
    if (until_ms > 0) intent_record(txn, expiry);
    txn->decisive = true;
    int err = arg_given(rpc->args, "name") ? intent_commit(txn, directory) : db_commit(txn);
    if (err != 0) return err;
    out_key_uint(rpc->reply, "ver", txn->outcome.version);
    return until_ms > 0 ? intent_finish(txn, expiry) : 0;
}

static const struct field PROFILE_FIELDS[] = {
    ALWAYS("u", "user", "the user"),
    MAYBE("name", "string", "the user's display name, which does not have to be unique"),
    MAYBE("title", "string", "their job title"),
    MAYBE("email", "string", "their verified email address, if `user.get` asks for it"),
    MAYBE("photo", "string", "the URL path of the profile photo that they uploaded"),
    MAYBE("avatar", "string",
          "the URL of a profile photo on another server. Prefer `photo`, and load this one "
          "[through the front-end](PROTOCOL.md#profile-photos)"),
    MAYBE("status", "string", "their status text"),
    MAYBE("status_until", "time", "when that status expires"),
    MAYBE("tz", "string", "their time zone"),
    MAYBE("dnd", "time", "when the user's Do Not Disturb period ends"),
    MAYBE("rank", "string",
          "the user's role in the organization: `admin` or `guest`. Only `me.get` returns this "
          "field"),
    MAYBE("guest", "bool", "`true` if the user is a guest of the organization"),
    MAYBE("deactivated", "bool", "`true` if the account is deactivated or erased"),
    MAYBE("reset", "object",
          "the latest password reset link that somebody else created for the user: its time `ts`, "
          "and the administrator `by` unless it was an operator. Only that user gets this field"),
    MAYBE("login_changed", "object",
          "the latest change of the user's login by somebody else, in the same form as `reset`"),
    MAYBE("suspended", "bool", "`true` for a bot that is [suspended](PROTOCOL.md#bots)"),
    MAYBE("webhook", "bool", "`true` for the bot of an incoming webhook"),
    ALWAYS("ver", "int", "the version of the profile; 0 if it was never set"),
    {0}};

const struct op_row PROFILE_OPS[] = {
    {.name = "me.set",
     .guards = GUARD_ALLOW_MUTED,
     .run = op_me_set,
     .does = "Changes the user's profile. At least one field must be given, and an empty string "
             "clears a field.",
     .fields = FIELDS(
         OPTIONAL("name", STRING, "the display name", .max = 256),
         OPTIONAL("title", STRING, "a job title", .max = 256),
         OPTIONAL("avatar", STRING, "the URL of a profile photo, `https://...`", .max = 2048),
         OPTIONAL("status", STRING, "any text", .max = 512),
         OPTIONAL("status_until", TIME, "with `status`: when it expires; by default never"),
         OPTIONAL("tz", STRING, "a time zone, such as `Europe/London`", .max = 64),
         OPTIONAL("dnd", TIME, "turn on Do Not Disturb until this time; 0 turns it off")),
     .answers = FIELDS(ALWAYS("ver", "int", "the version of the profile")),
     .example = "{\"name\":\"Alice Liddell\",\"avatar\":\"https://example.com/alice.png\","
                "\"status\":\"on holiday\",\"tz\":\"Europe/London\",\"dnd\":4000000000000}",
     .answer = "{\"ver\":4}"},

    {.name = "me.get",
     .guards = GUARD_READ_ONLY,
     .run = op_me_get,
     .does = "Returns the user's own profile.",
     .fields = NO_FIELDS,
     .answers = PROFILE_FIELDS,
     .example = "{}",
     .answer = "{\"u\":\"alice\",\"name\":\"Alice Liddell\","
               "\"avatar\":\"https://example.com/alice.png\",\"status\":\"on holiday\","
               "\"tz\":\"Europe/London\",\"dnd\":4000000000000,\"rank\":\"admin\",\"ver\":4}"},

    {.name = "user.get",
     .guards = GUARD_READ_ONLY,
     .run = op_user_get,
     .does = "Returns a user's profile. The response has only `u` and a `ver` of 0 if the user "
             "does not exist or is not visible to the caller. To see whether a user who shares a "
             "chat with the caller is online, use `pres.watch`.",
     .fields = FIELDS(REQUIRED("user", USER, "the user"),
                      OPTIONAL("email", BOOL,
                               "`true`: add their email address, if the caller may [see "
                               "it](PROTOCOL.md#email-addresses)")),
     .answers = PROFILE_FIELDS,
     .example = "{\"user\":\"alice\"}",
     .answer = "{\"u\":\"alice\",\"name\":\"Alice Liddell\","
               "\"avatar\":\"https://example.com/alice.png\",\"status\":\"on holiday\","
               "\"tz\":\"Europe/London\",\"dnd\":4000000000000,\"ver\":4}"},

    {.name = "user.batch",
     .guards = GUARD_READ_ONLY,
     .run = op_user_batch,
     .does = "Returns the profiles of several users.",
     .fields = FIELDS(REQUIRED("users", USERS, "the users", .max = BATCH_USERS_MAX)),
     .answers =
         FIELDS(ALWAYS("users", "object[]",
                       "the response of `user.get` for each distinct user, in the order of "
                       "the request. If the response is large or slow, it has only the first "
                       "profiles, but at least one")),
     .example = "{\"users\":[\"nobody\"]}",
     .answer = "{\"users\":[{\"u\":\"nobody\",\"ver\":0}]}"},
    {0},
};
