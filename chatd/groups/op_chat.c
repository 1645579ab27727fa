/* chatd/groups/op_chat.c -- chat.new and chat.set: creating a group, and changing its description.
 */
#include "chatd/db/group_dm.h"
#include "chatd/db/group_state.h"
#include "chatd/db/roster.h"
#include "chatd/groups/group_txn.h"
#include "chatd/groups/unique_title.h"
#include "chatd/live/visibility.h"
#include "chatd/proto/json.h"
#include "chatd/proto/scan.h"

enum {
    TITLE_BYTES_MAX = 256,
    KEY_TEXT_BYTES_MAX = 128,
    SETTINGS_BYTES_MAX = 4096,
};

/* A request's fields. */
struct description {
    const char *title, *topic, *settings; /* NULL: not given. */
    uint64_t if_version;                  /* For chat.set; 0: any. */
    bool unique;
    bool reserved;       /* The settings have SETTING_GROUP_DM. */
    bool origin_checked; /* For chat.set: the group did not begin as a direct message. */
    struct title_lock lock;
};

static const char *given_text(struct rpc *rpc, const char *field)
{
    if (!arg_given(rpc->args, field)) return NULL;
    return task_copy(rpc->task, arg_text(rpc->args, field)).data;
}

/* Only "history" had a meaning in the first release, so its clients may store any values under the
 * names of the other settings. */
static int read_description(struct rpc *rpc, struct description *out)
{
    *out = (struct description){.title = given_text(rpc, "title"),
                                .topic = given_text(rpc, "topic"),
                                .settings = given_text(rpc, "settings"),
                                .unique = arg_flag(rpc->args, "unique")};
    if (out->settings == NULL) return 0;
    json_t *tree = json_loads(out->settings, 0, NULL);
    const json_t *history = json_object_get(tree, "history");
    out->reserved = json_object_get(tree, SETTING_GROUP_DM) != NULL;
    int err = 0;
    if (history != NULL && !json_is_text(history, "all") && !json_is_text(history, "joined"))
        err = rpc_bad_field(rpc, "settings.history", "must be one of: joined, all");
    json_decref(tree);
    return err;
}

/* current: the rules that stay if the request has no settings. */
static void write_settings(struct db_txn *txn, const struct description *wanted,
                           struct chat_rules current)
{
    if (wanted->settings != NULL)
        group_write_settings(txn, wanted->settings, false);
    else
        db_set(txn, slice_str(CHAT_KIND), slice_str(group_kind(current, false)));
}

static int refuse_reserved(struct rpc *rpc)
{
    return rpc_bad_field(rpc, "settings", "must not have the reserved key " SETTING_GROUP_DM);
}

static bool has_text(const char *text)
{
    return text != NULL && text[0] != '\0';
}

/* ---- chat.new ---- */

/* *exists: the group was created before, and nothing was written. */
static int create_group(struct rpc *rpc, struct change *change, struct description *wanted,
                        bool *exists)
{
    /* Programs repeat chat.new to find a group's id. That adds nothing, so no limit applies. */
    struct store_query head = {.kind = STORE_HEAD, .stream = change->chat};
    struct fault fault = {0};
    int err = db_query(rpc->task, &head);
    *exists = err == 0;
    if (err != ERR_NO_STREAM) return err;

    err = change_check_size(rpc, change, NULL);
    if (err == 0 && wanted->unique && has_text(wanted->title) &&
        chat_rules_of(wanted->settings).open)
        err = title_lock(rpc, change->chat, wanted->title, &wanted->lock);
    if (err == 0 && !quota_group(rpc->worker, rpc->user, &fault)) err = rpc_refuse(rpc, fault);
    if (err == 0) err = change_charge_adds(rpc, change);
    if (err != 0) return err;

    struct db_txn *txn = db_txn(rpc->task, change->chat);
    db_check(txn, (struct txn_check){.kind = TXN_IF_STREAM_ABSENT});
    write_settings(txn, wanted, (struct chat_rules){0});
    if (has_text(wanted->title)) db_set(txn, slice_str(CHAT_TITLE), slice_str(wanted->title));
    if (has_text(wanted->topic)) db_set(txn, slice_str(CHAT_TOPIC), slice_str(wanted->topic));
    enum role creator = arg_flag(rpc->args, "direct") ? ROLE_MEMBER : ROLE_OWNER;
    for (size_t i = 0; i < change->targets_count; i++)
        group_add_member(txn, change->targets[i].user, i == 0 ? creator : ROLE_MEMBER);
    group_targets_event(txn, change, EVENT_JOIN);
    err = change_commit(change, txn);
    *exists = txn->outcome.status != 0;
    return *exists ? 0 : err;
}

/* The user has used this key before. The chat lists are still updated, from the chat as it is now.
 * *n is the last number that this device has used in it. */
static int load_existing(struct rpc *rpc, struct change *change, uint64_t *n)
{
    char producer[PRODUCER_BYTES_MAX];
    struct store_query query = {.kind = STORE_PRODUCER,
                                .stream = change->chat,
                                .prefix = producer_name(producer, rpc->user, rpc->device),
                                .limit_count = 1};
    struct room *room;
    int err = rpc_enter_chat(rpc, change->chat);
    if (err == 0) err = db_query(rpc->task, &query);
    if (err == 0) err = change_load(rpc, change, query.head.version, &room);
    change->seq = 1;
    *n = query.number;
    return err;
}

/* *usable: the group does not exist, or is still a group direct message of exactly the targets. */
static int check_direct(struct task *task, const struct change *change, bool *usable)
{
    struct group_state state;
    struct slice rows = {0};
    int err = group_state_read(task, change->chat, &state);
    *usable = err == ERR_NO_STREAM;
    if (err != 0) return *usable ? 0 : err;
    err = db_list(task, change->chat, slice_str(CHAT_MEMBER), GROUP_DM_MEMBERS_MAX + 1, &rows);
    size_t count = 0;
    *usable = state.title.len == 0 && !state.archived && !state.rules.open;
    for (size_t i = 0; i < change->targets_count; i++)
        *usable &= find_item(rows, KEY(CHAT_MEMBER, change->targets[i].user)).version != 0;
    for (struct item_view item; next_item(&rows, &item);)
        count++;
    *usable &= count == change->targets_count;
    return err;
}

/* All the members derive the same sequence of ids, and take the first that is usable. */
static int choose_direct(struct task *task, struct change *change)
{
    struct slice by_key = change->chat;
    struct founders founders = {0};
    char *id = task_alloc(task, GROUP_BYTES);
    for (size_t i = 0; i < change->targets_count; i++)
        founders_add(&founders, change->targets[i].user);
    for (unsigned i = 0; i < GROUP_DM_IDS_MAX; i++) {
        bool usable;
        change->chat = founders_id(&founders, i, id);
        int err = check_direct(task, change, &usable);
        if (err != 0 || usable) return err;
    }
    change->chat = by_key;
    return 0;
}

static int op_chat_new(struct rpc *rpc)
{
    static const struct change_kind NEW = {.effect = TARGETS_JOIN};
    struct description wanted;
    struct fault fault = {0};
    int err = read_description(rpc, &wanted);
    if (err != 0) return err;
    if (!require_non_guest(rpc_session(rpc), &fault)) return rpc_refuse(rpc, fault);

    struct slice users[CHANGE_USERS_MAX + 1] = {rpc->user}; /* The owner comes first. */
    size_t given = arg_user_list(rpc->args, "users", users + 1), count = 1;
    for (size_t i = 1; i <= given; i++)
        if (!slice_equal(users[i], rpc->user)) users[count++] = users[i];

    bool direct = arg_flag(rpc->args, "direct");
    if (direct && (count > GROUP_DM_MEMBERS_MAX || has_text(wanted.title) ||
                   chat_rules_of(wanted.settings).open))
        return rpc_bad_field(rpc, "direct",
                             "is only for a closed group of at most 9 members without a title");
    if (wanted.reserved && !direct) return refuse_reserved(rpc);
    if (direct) wanted.settings = group_dm_settings(rpc->task, wanted.settings);

    struct slice key = arg_text(rpc->args, "key");
    struct change change = {.kind = &NEW,
                            .chat = chat_group(rpc->user, key, task_alloc(rpc->task, GROUP_BYTES)),
                            .update_directory = chat_rules_of(wanted.settings).open};
    bool exists = false;
    uint64_t n = 0;
    err = change_begin(rpc, &change, users, count);
    if (err == 0 && direct) err = choose_direct(rpc->task, &change);
    if (err == 0) err = create_group(rpc, &change, &wanted, &exists);
    if (exists) err = load_existing(rpc, &change, &n);
    out_key_string(rpc->reply, "c", change.chat);
    out_key_uint(rpc->reply, "n", n);
    err = change_end(rpc, &change, err);
    title_unlock(rpc, &wanted.lock, err);
    return err;
}

/* ---- chat.set ---- */

enum { VERSION_CONDITION = 1 }; /* Its position in the transaction, after the user's role. */

static bool unchanged(const char *wanted, const char *current, const char *if_none)
{
    return wanted == NULL || strcmp(wanted, current != NULL ? current : if_none) == 0;
}

/* A title that an open group keeps is not checked, so duplicates do not block other changes. */
static int check_unique(struct rpc *rpc, struct change *change, const struct room_about *about)
{
    struct description *wanted = change->arg;
    const char *title = wanted->title != NULL ? wanted->title : about->title;
    bool open = wanted->settings != NULL ? chat_rules_of(wanted->settings).open : about->rules.open;
    bool kept = about->rules.open && unchanged(title, about->title, "");
    if (!wanted->unique || !open || !has_text(title) || kept) return CHANGE_COMMIT;
    if (wanted->lock.held.version != 0) /* If it differs, the group was renamed meanwhile. */
        return slice_equal(wanted->lock.title, slice_str(title))
                   ? CHANGE_COMMIT
                   : rpc_refuse(rpc, (struct fault){.kind = FAULT_RATE});
    int err = title_lock(rpc, change->chat, title, &wanted->lock);
    return err != 0 ? err : CHANGE_RECHECK;
}

/* A topic must not be a way around the restrictions on messages. */
static bool sets_topic_by_setting(struct rpc *rpc, const struct description *wanted,
                                  struct room *room)
{
    const struct room_about *about = &room->about;
    struct slice who;
    return wanted->title == NULL && wanted->settings == NULL &&
           room_role(room, rpc->user) == ROLE_MEMBER && !about->rules.admins_write &&
           about->rules.pace_s == 0 && about->settings != NULL &&
           scan_member(slice_str(about->settings), "topic", &who) && slice_is(who, "\"members\"");
}

/* The setting that lets more people read the group's messages, or NULL. Of several, it is the one
 * that reaches the most people. */
static const char *widened_by(struct chat_rules was, const char *settings)
{
    struct chat_rules now = chat_rules_of(settings);
    if (now.open && !was.open) return "join";
    if (now.preview && !was.preview) return "preview";
    if (now.history_all && !was.history_all) return "history";
    return now.members_add && !was.members_add && now.history_all && !now.open ? "add" : NULL;
}

/* Without a title, a closed channel that began as a direct message would become one again. */
static bool depends_on_origin(const struct description *wanted, const struct room_about *about)
{
    struct chat_rules rules =
        wanted->settings != NULL ? chat_rules_of(wanted->settings) : about->rules;
    bool titled = has_text(wanted->title != NULL ? wanted->title : about->title);
    if (!titled && !rules.open && (about->title != NULL || about->rules.open)) return true;
    return rules.history_all && widened_by(about->rules, wanted->settings) != NULL;
}

/* Version 0.3 could turn a group direct message into a channel. */
static int check_origin(struct rpc *rpc, const struct change *change)
{
    struct description *wanted = change->arg;
    bool began;
    int err = group_created_as_dm(rpc->task, change->chat, false, &began);
    wanted->origin_checked = true;
    if (err != 0 || !began) return err != 0 ? err : CHANGE_RECHECK;
    return rpc_fail(rpc, FAULT_DENIED,
                    "this channel began as a direct message, so it must keep a title and cannot "
                    "share its earlier messages: create a new channel instead");
}

static int check_set(struct rpc *rpc, struct change *change, struct room *room)
{
    const struct description *wanted = change->arg;
    int err = sets_topic_by_setting(rpc, wanted, room) ? 0 : change_check_permission(rpc, room);
    if (err != 0) return err;
    if (wanted->reserved) return refuse_reserved(rpc);
    bool same = unchanged(wanted->title, room->about.title, "") &&
                unchanged(wanted->topic, room->about.topic, "") &&
                unchanged(wanted->settings, room->about.settings, "{}") &&
                (wanted->if_version == 0 || wanted->if_version == room->about.version);
    if (room->about.roster.since != 0 && chat_rules_of(wanted->settings).open)
        return rpc_fail(rpc, FAULT_ENCRYPTED, "an encrypted group cannot be open to everyone");
    if (!wanted->origin_checked && depends_on_origin(wanted, &room->about))
        return check_origin(rpc, change);
    change->version = room->about.version;
    /* A retry finds the group closed already, but the first attempt may have left it listed. */
    change->update_directory =
        same || room->about.rules.open || chat_rules_of(wanted->settings).open;
    return same ? CHANGE_NOT_NEEDED : check_unique(rpc, change, &room->about);
}

/* CHAT_KIND is always rewritten, because its version covers the whole description. Its value
 * follows from the settings, so those must not have changed in the meantime. */
static void write_set(const struct change *change, struct room *room, struct db_txn *txn)
{
    const struct description *wanted = change->arg;
    group_if_same_role(txn, room, change->user);
    db_if_version(txn, slice_str(CHAT_KIND),
                  wanted->if_version != 0 ? wanted->if_version : room->about.version);
    if (room_role(room, change->user) < ROLE_ADMIN) /* The settings that allow it still hold. */
        db_if_version(txn, slice_str(CHAT_KIND), room->about.version);
    write_settings(txn, wanted, room->about.rules);
    if (chat_rules_of(wanted->settings).open) roster_if_plain(txn);
    if (wanted->title != NULL) {
        struct buf *body = group_event_body(txn);
        out_key_string(body, "title", slice_str(wanted->title));
        group_event(txn, change, EVENT_TITLE, body);
        db_set_or_drop(txn, slice_str(CHAT_TITLE), slice_str(wanted->title));
    }
    if (wanted->topic != NULL) {
        struct buf *body = group_event_body(txn);
        out_key_string(body, "topic", slice_str(wanted->topic));
        group_event(txn, change, EVENT_TOPIC, body);
        db_set_or_drop(txn, slice_str(CHAT_TOPIC), slice_str(wanted->topic));
    }
    if (wanted->settings != NULL) {
        struct buf *body = group_event_body(txn);
        out_key_raw(body, "settings", slice_str(wanted->settings));
        const char *widened = widened_by(room->about.rules, wanted->settings);
        if (widened != NULL) out_key_string(body, "widened", slice_str(widened));
        group_event(txn, change, EVENT_SETTINGS, body);
    }
}

/* A stale if_ver is final. */
static int set_rejected(struct rpc *rpc, const struct change *change, const struct outcome *outcome)
{
    const struct description *wanted = change->arg;
    if (wanted->if_version == 0 || outcome->failed != VERSION_CONDITION) return 0;
    out_key_uint(rpc->refusal, "ver", outcome->version);
    return rpc_refuse(rpc, (struct fault){.kind = FAULT_VER});
}

static int op_chat_set(struct rpc *rpc)
{
    static const struct change_kind SET = {.answers_version = true,
                                           .own_permission = true,
                                           .check = check_set,
                                           .write = write_set,
                                           .rejected = set_rejected};
    struct description wanted;
    int err = read_description(rpc, &wanted);
    if (err != 0) return err;
    if (wanted.title == NULL && wanted.topic == NULL && wanted.settings == NULL)
        return rpc_bad_field(rpc, "title", "or topic or settings must be given");
    wanted.if_version = (uint64_t)arg_number(rpc->args, "if_ver");
    err = change_run(rpc, &SET, NULL, 0, &wanted);
    title_unlock(rpc, &wanted.lock, err);
    return err;
}

#define UNIQUE_FIELD                                                                        \
    OPTIONAL("unique", BOOL,                                                                \
             "`true`: fail with 409 `TAKEN` if the group would be open, with the title of " \
             "another open group. Case and accents are ignored")

const struct op_row CHAT_OPS[] = {
    {.name = "chat.new",
     .run = op_chat_new,
     .flags = OP_SPEAKS,
     .does = "Creates a group with the caller as its owner. The request is safe to repeat: if the "
             "same user sends the same `key` again, the server returns the same group. "
             "With `direct`, that holds only while the group's members are unchanged.",
     .fields = FIELDS(
         REQUIRED("key", STRING,
                  "an idempotency key: any text that is different for each new group",
                  .max = KEY_TEXT_BYTES_MAX),
         OPTIONAL("title", STRING,
                  "its title; without one, clients name the group after its members",
                  .max = TITLE_BYTES_MAX),
         OPTIONAL("topic", STRING, "what it is about", .max = TOPIC_BYTES_MAX),
         OPTIONAL("users", USERS, "the other members", .max = CHANGE_USERS_MAX),
         OPTIONAL("settings", OBJECT, "as in `chat.set`", .max = SETTINGS_BYTES_MAX),
         OPTIONAL("direct", BOOL,
                  "`true`: create a [group direct message](PROTOCOL.md#group-direct-messages), "
                  "which has no owner and at most 9 members, or "
                  "return the one that exactly these users already have"),
         UNIQUE_FIELD),
     .answers = FIELDS(
         ALWAYS("c", "chat", "the group's id"),
         ALWAYS("n", "int",
                "the last send number (the `n` of `send`) that this device used in the group"),
         ALWAYS("seq", "seq", "its first event")),
     .example = "{\"key\":\"picnic\",\"title\":\"Picnic\",\"users\":[\"<USER>\"]}",
     .answer = "{\"c\":\"c/5d0c2e7b9a1f4638c7e2d1b0a9f83746\",\"n\":0,\"seq\":1}"},

    {.name = "chat.set",
     .run = op_chat_set,
     .allow = ALLOW_GROUP_ADMINS("only the owner and admins can change the title and settings"),
     .flags = OP_SPEAKS,
     .does = "Changes a group's title, topic or settings. Only owners and admins may do this, "
             "unless the `topic` setting lets members change the topic. Members get an event.",
     .fields = FIELDS(
         GROUP_FIELD,
         OPTIONAL("title", STRING,
                  "the new title, or an empty string to remove the title. At least one of `title`, "
                  "`topic` "
                  "and `settings` is required",
                  .max = TITLE_BYTES_MAX),
         OPTIONAL("topic", STRING, "the new topic, or an empty string to remove the topic",
                  .max = TOPIC_BYTES_MAX),
         OPTIONAL(
             "settings", OBJECT,
             "the new settings, which replace all existing settings. The `history` setting "
             "controls what members can read: `joined` (the default: only events since they "
             "joined) or `all`. The `join` setting controls how users become members: `added` "
             "(the default: owners and admins add them) or `open` (anybody can find the group "
             "by its title, and join). The `send` setting controls who can write: `members` "
             "(the default) or `admins` (only owners and admins). The `pace` setting turns on "
             "slow mode: it is the number of seconds that a member must wait between two "
             "messages, up to a day. Slow mode does not apply to owners and admins. The `add` "
             "setting controls who can add people: `admins` (the default) or `members`. The "
             "`topic` setting controls who can change the topic: `admins` (the default) or "
             "`members` (except in slow mode, or if only admins can write). The "
             "`preview` setting controls who can read an open group whose `history` is `all`: "
             "`members` (the default) or `open` (also users who have [not "
             "joined](PROTOCOL.md#reading-before-joining)). Clients "
             "may also store keys of their own in the settings, and may give all but `history` "
             "values that are not listed here",
             .max = SETTINGS_BYTES_MAX),
         UNIQUE_FIELD,
         OPTIONAL("if_ver", INT,
                  "make the change only if the group's `ver` still has this value; otherwise the "
                  "request fails with 409 `VER`",
                  .min = 1)),
     .answers = FIELDS(ALWAYS("seq", "seq", "the change's event"),
                       ALWAYS("ver", "int", "the new version")),
     .example =
         "{\"c\":\"<GROUP>\",\"title\":\"Picnic on Sunday\",\"settings\":{\"join\":\"open\"}}",
     .answer = "{\"seq\":2,\"ver\":2}"},
    {0},
};
