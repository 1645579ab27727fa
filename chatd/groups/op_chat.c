/* chatd/groups/op_chat.c -- chat.new and chat.set: what a chat is. */
#include <jansson.h>

#include "chatd/groups/group_txn.h"
#include "chatd/live/sight.h"
#include "chatd/proto/out.h"
#include "chatd/worker.h"
#include "log/base/level.h"

enum {
    TITLE_BYTES_MAX = 256,
    KEY_TEXT_BYTES_MAX = 128,
    SETTINGS_BYTES_MAX = 4096,
};

static struct slice kind_of(struct chat_rules rules)
{
    return slice_str(rules.admins_write ? KIND_QUIET : KIND_GROUP);
}

/* join, send and pace had no meaning in the first release: programs of that time may keep whatever
 * they like under these names. */
static struct slice arg_settings(struct args *args, const struct session *session)
{
    struct slice settings = arg_raw(args, "settings", ARG_OPTIONAL, SETTINGS_BYTES_MAX);
    json_t *tree = json_loadb(settings.data, settings.len, 0, NULL);
    json_t *history = json_object_get(tree, "history");
    const char *text = json_string_value(history);
    if (history != NULL &&
        (text == NULL || (strcmp(text, "all") != 0 && strcmp(text, "joined") != 0)))
        args_refuse(args, "settings.history", "must be one of: joined, all");
    const char *send = json_string_value(json_object_get(tree, "send"));
    if (send != NULL && strcmp(send, "admins") == 0 &&
        client_level(session->worker->client) < LEVEL_DIFFERS)
        args_refuse(args, "settings.send", LEVEL_WANTED);
    json_decref(tree);
    return settings;
}

/* ---- chat.new ---- */

static enum verdict new_judge(struct change *change, struct room *room, struct fault *fault)
{
    (void)room, (void)fault;
    change->seq = 1;
    return CHANGE_DONE;
}

static void new_answer(const struct change *change, struct buf *ok)
{
    out_key_string(ok, "c", change_chat(change));
    out_key_uint(ok, "n", change->head.query.number);
}

static const struct change_kind NEW = {.moves = MOVES_IN, .judge = new_judge, .answer = new_answer};

/* It was made before, by this user with this key. The lists are written all the same, as the chat
 * is now, and this device may have used numbers in it. */
static void new_again(struct change *change)
{
    struct slice producer = {change->producer, change->producer_len};
    change_look(change,
                (struct store_query){.kind = STORE_PRODUCER, .prefix = producer, .limit_count = 1});
}

static void new_done(struct client_txn *request, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    struct change *change = CONTAINER_OF(request, struct change, request);
    (void)after_ms;
    if (err != 0) {
        struct fault fault = fault_from_err(err);
        change_fault(change, &fault);
    } else if (outcome->status == 0) {
        change_committed(change, outcome);
    } else {
        new_again(change);
    }
}

static void new_send(struct change *change)
{
    struct fault fault = {0};
    if (!change_fits(change, NULL, &fault) ||
        !quota_group(change->call.worker, change_user(change), &fault) ||
        !change_take_adds(change, &fault)) {
        change_fault(change, &fault);
        return;
    }
    struct parts *parts = mem_zero(sizeof(*parts));
    parts_check(parts, (struct txn_check){.kind = TXN_IF_STREAM_ABSENT});
    parts_put(parts, slice_str(CHAT_KIND), kind_of(chat_rules_of(change->settings)));
    if (change->title != NULL) parts_put(parts, slice_str(CHAT_TITLE), slice_str(change->title));
    if (change->settings != NULL)
        parts_put(parts, slice_str(CHAT_SETTINGS), slice_str(change->settings));
    for (size_t i = 0; i < change->subjects_count; i++)
        (void)parts_join(parts, change->subjects[i].name, i == 0 ? ROLE_OWNER : ROLE_MEMBER);
    parts_users(parts, change, EVENT_JOIN, ROLE_NONE);
    change_send(change, parts, new_done);
}

static void new_looked(struct client_query *request, int err)
{
    struct change *change = CONTAINER_OF(request, struct change, head);
    if (err == ERR_NO_STREAM) {
        new_send(change);
    } else if (err == 0) {
        new_again(change);
    } else {
        struct fault fault = fault_from_err(err);
        change_fault(change, &fault);
    }
}

/* Programs repeat chat.new to find a group's id. That adds nothing, so no limit applies to it. */
static void new_look(struct change *change)
{
    change->head = (struct client_query){
        .query = {.kind = STORE_HEAD, .stream = change_chat(change)}, .done = new_looked};
    client_query(change->call.worker->client, &change->head);
}

static void op_chat_new(struct session *session, struct op *op, struct args *args)
{
    struct slice users[CHANGE_USERS_MAX + 1] = {session_user(session)};
    char id[GROUP_BYTES];
    struct slice key = arg_string(args, "key", ARG_REQUIRED, KEY_TEXT_BYTES_MAX);
    struct slice title = arg_string(args, "title", ARG_OPTIONAL, TITLE_BYTES_MAX);
    struct slice settings = arg_settings(args, session);
    size_t count = arg_users(args, "users", ARG_OPTIONAL, users + 1, CHANGE_USERS_MAX);
    size_t kept = 1;
    for (size_t i = 1; i <= count && !args_failed(args); i++)
        if (!slice_equal(users[i], users[0])) users[kept++] = users[i];
    if (!args_failed(args) && !sight_beyond_groups(session, &args->fault)) args->failed = true;
    struct change *change = change_make(session, op, &NEW, users, kept);
    if (change_refused(change, args)) {
        change_fault(change, &args->fault);
        return;
    }
    struct slice chat = chat_group(session_user(session), key, id);
    memcpy(change->chat, chat.data, chat.len);
    change->chat_len = (uint8_t)chat.len;
    change->producer_len = (uint8_t)session_producer(session, change->producer).len;
    if (title.len > 0) change->title = mem_string(title);
    if (settings.len > 0) change->settings = mem_string(settings);
    change->open = chat_rules_of(change->settings).open;
    change_admit(change, new_look);
}

/* ---- chat.set ---- */

enum { SET_CHECK_VERSION = 1 }; /* Its place, behind that on who asks. */

static bool same_text(const char *now, const char *then)
{
    return now == NULL || strcmp(now, then == NULL ? "" : then) == 0;
}

/* The same once more is no event. */
static enum verdict set_judge(struct change *change, struct room *room, struct fault *fault)
{
    if (!right_held(RIGHT_SET, room, change_user(change), fault)) return CHANGE_REFUSED;
    bool same =
        same_text(change->title, room->about.title) &&
        same_text(change->settings, room->about.settings == NULL ? "{}" : room->about.settings) &&
        (change->if_version == 0 || change->if_version == room->about.version);
    change->version = room->about.version;
    /* A retry finds the group closed already, but the first attempt may have left it listed. */
    change->open = same || room->about.rules.open || chat_rules_of(change->settings).open;
    return same ? CHANGE_DONE : CHANGE_GO;
}

/* The attribute kind is written anew: its version is that of title and settings. What it says comes
 * from settings that must still be those. */
static void set_write(struct change *change, struct room *room, struct parts *parts)
{
    (void)parts_is(parts, room, change_user(change));
    uint64_t version = change->if_version != 0 ? change->if_version : room->about.version;
    parts_check(parts, (struct txn_check){
                           .kind = TXN_IF_VERSION, .key = slice_str(CHAT_KIND), .number = version});
    struct chat_rules rules =
        change->settings != NULL ? chat_rules_of(change->settings) : room->about.rules;
    parts_put(parts, slice_str(CHAT_KIND), kind_of(rules));
    if (change->title != NULL) {
        struct buf body = {0};
        out_object(&body);
        out_key_string(&body, "title", slice_str(change->title));
        out_object_end(&body);
        if (change->title[0] == '\0')
            parts_drop(parts, slice_str(CHAT_TITLE));
        else
            parts_put(parts, slice_str(CHAT_TITLE), slice_str(change->title));
        parts_event(parts, change, EVENT_TITLE, &body);
    }
    if (change->settings != NULL) {
        struct buf body = {0};
        out_object(&body);
        out_key_raw(&body, "settings", slice_str(change->settings));
        out_object_end(&body);
        parts_put(parts, slice_str(CHAT_SETTINGS), slice_str(change->settings));
        parts_event(parts, change, EVENT_SETTINGS, &body);
    }
}

/* if_ver is not what it is any more. */
static bool set_missed(const struct change *change, const struct outcome *outcome,
                       struct fault *fault, struct buf *more)
{
    if (change->if_version == 0 || outcome->failed != SET_CHECK_VERSION) return false;
    fault->kind = FAULT_VER;
    out_key_uint(more, "ver", outcome->version);
    return true;
}

static void set_answer(const struct change *change, struct buf *ok)
{
    out_key_uint(ok, "ver", change->version);
}

static const struct change_kind SET = {
    .judge = set_judge, .write = set_write, .missed = set_missed, .answer = set_answer};

static void op_chat_set(struct session *session, struct op *op, struct args *args)
{
    struct slice chat = arg_chat(args, "c", ARG_REQUIRED);
    struct slice title = arg_string(args, "title", ARG_OPTIONAL, TITLE_BYTES_MAX);
    struct slice settings = arg_settings(args, session);
    int64_t if_version = arg_int_or(args, "if_ver", 1, INT_MAX_53 - 1, 0);
    if (!arg_given(args, "title") && !arg_given(args, "settings"))
        args_refuse(args, "title", "or settings must be given");
    struct change *change = change_make(session, op, &SET, NULL, 0);
    if (arg_given(args, "title")) change->title = mem_string(title);
    if (arg_given(args, "settings")) change->settings = mem_string(settings);
    change->if_version = (uint64_t)if_version;
    change_begin(change, args, chat);
}

const struct op_row CHAT_OPS[] = {
    {.name = "chat.new",
     .start = op_chat_new,
     .flags = OP_SPEAKS,
     .does = "Makes a group with the user as owner. The same `key` from the same user is the same "
             "group: if in doubt, ask again.",
     .fields = FIELDS(REQUIRED("key", STRING, "any text, a new one for each group", .max = 128),
                      OPTIONAL("title", STRING, "its title", .max = 256),
                      OPTIONAL("users", USERS, "the other members", .max = 500),
                      OPTIONAL("settings", OBJECT, "as in `chat.set`", .max = 4096)),
     .answers = FIELDS(ALWAYS("c", "chat", "the group's id"),
                       ALWAYS("n", "int", "the last number that this device used in it"),
                       ALWAYS("seq", "seq", "the event with which it began")),
     .example = "{\"key\":\"picnic\",\"title\":\"Picnic\",\"users\":[\"<USER>\"]}",
     .answer = "{\"c\":\"c/5d0c2e7b9a1f4638c7e2d1b0a9f83746\",\"n\":0,\"seq\":1}"},

    {.name = "chat.set",
     .start = op_chat_set,
     .allow = ALLOW_GROUP_ADMINS("owners and admins change title and settings"),
     .flags = OP_SPEAKS,
     .does = "Changes title or settings of a group. Owners and admins may; members see an event.",
     .fields = FIELDS(
         REQUIRED("c", CHAT, "the group"),
         OPTIONAL("title", STRING,
                  "the new title, empty for none; `title` or `settings` must be given", .max = 256),
         OPTIONAL("settings", OBJECT,
                  "replaces all settings. `history` is `joined` (the default: members read from "
                  "their joining on) or `all`; `join` is `added` (the default: by owners and "
                  "admins) or `open`: everybody finds the group by its title, and may join; `send` "
                  "is `members` (the default) or `admins`: only owners and admins write; `pace` is "
                  "how many seconds other members wait between two messages, up to a day. Other "
                  "names, and other values of these three, are free for clients",
                  .max = 4096),
         OPTIONAL("if_ver", INT, "change only if `ver` is still this; else 409 `VER`")),
     .answers = FIELDS(ALWAYS("seq", "seq", "the event of the change"),
                       ALWAYS("ver", "int", "the new version")),
     .example =
         "{\"c\":\"<GROUP>\",\"title\":\"Picnic on Sunday\",\"settings\":{\"join\":\"open\"}}",
     .answer = "{\"seq\":2,\"ver\":2}"},
    {0},
};
