/* chatd/bots/op_hook.c -- hook.new, webhook.add and command.add: create an incoming webhook, an
 * outgoing webhook or a slash command in a group.
 *
 * The integration's bot is created first, and then added with chat.add in the user's name. That
 * applies the same rules as to any new member. The bot is provisional until the last step has
 * succeeded. */
#include "chatd/accounts/account.h"
#include "chatd/accounts/text.h"
#include "chatd/bots/bot.h"
#include "chatd/bots/command.h"
#include "chatd/bots/incoming.h"
#include "chatd/bots/relay.h"
#include "chatd/live/visibility.h"
#include "chatd/proto/scan.h"
#include "chatd/rpc/rpc.h"
#include "log/base/bytes.h"

/* Add the bot to the group on the caller's behalf. *joined receives the join event's seq. */
static int add_to_group(struct rpc *rpc, const struct bot *bot, seq_t *joined)
{
    struct buf *fields = task_buf(rpc->task);
    out_object(fields);
    out_key_string(fields, "c", arg_text(rpc->args, "c"));
    out_key(fields, "users");
    out_array(fields);
    out_string(fields, bot->id);
    out_array_end(fields);
    out_object_end(fields);
    struct reply reply = rpc_call(rpc->task, rpc->worker, rpc->user, "chat.add", buf_bytes(fields));
    struct slice seq;
    if (reply.status == 200 && scan_member(reply.body, "seq", &seq))
        *joined = (seq_t)slice_integer(seq);
    if (reply.status == 200) return 0;
    if (reply.status == 403) return rpc_refuse(rpc, (struct fault){.kind = FAULT_DENIED});
    if (reply.status != 429) return ERR_NO_LEADER;
    if (reply.after_ms > 0) return ERR_BUSY;
    struct slice why;
    if (!scan_member(reply.body, "msg", &why) || why.len < 2)
        return rpc_fail(rpc, FAULT_QUOTA, "the group has reached its limit of bots or members");
    return rpc_fail(rpc, FAULT_QUOTA, "%.*s", (int)why.len - 2, (const char *)why.data + 1);
}

static int check_group(struct rpc *rpc, const struct bot *bot)
{
    struct fault fault = {0};
    struct room *room;
    if (bot->name.len == 0) return rpc_bad_field(rpc, "name", "must not be blank");
    if (rpc_session(rpc) == NULL) return ERR_CANCELED;
    if (!require_non_guest(rpc_session(rpc), &fault)) return rpc_refuse(rpc, fault);
    int err = rpc_enter_chat(rpc, arg_text(rpc->args, "c"));
    if (err == 0) err = rpc_permit(rpc, &room);
    if (err != 0) return err;
    if (room->about.archived) return rpc_fail(rpc, FAULT_DENIED, WHY_ARCHIVED);
    if (room->about.roster.since != 0)
        return rpc_fail(rpc, FAULT_ENCRYPTED, "webhooks do not work in an encrypted group");
    return quota_webhook(rpc->worker, rpc->user, &fault) ? 0 : rpc_refuse(rpc, fault);
}

static int install_bot(struct rpc *rpc, struct bot *bot, seq_t *joined)
{
    int err = rpc_audit(rpc, arg_text(rpc->args, "c"), bot->name);
    bot->provisional = true;
    if (err == 0) err = bot_create(rpc->task, bot);
    if (err != 0) return err;
    err = add_to_group(rpc, bot, joined);
    out_key_string(rpc->reply, "u", bot->id);
    return err == 0 ? 0 : bot_settle(rpc->task, bot, err);
}

static int op_hook_new(struct rpc *rpc)
{
    struct bot bot = {.name = text_trim_name(arg_text(rpc->args, "name")),
                      .owner = rpc->user,
                      .chat = arg_text(rpc->args, "c"),
                      .format = (enum hook_format)arg_choice(rpc->args, "format"),
                      .mentions = arg_flag(rpc->args, "mentions")};
    if (bot.format == HOOK_GITHUB && bot.mentions)
        return rpc_fail(rpc, FAULT_FIELD, WHY_NO_GITHUB_MENTIONS);
    if (bot.format != HOOK_SLACK && client_level(rpc->task->client) < LEVEL_HOOK_FORMATS)
        return rpc_fail(rpc, FAULT_DENIED, WHY_NO_HOOK_FORMATS);
    int err = check_group(rpc, &bot);
    if (err == 0) err = install_bot(rpc, &bot, &(seq_t){0});
    if (err != 0) return err;
    if (bot.secret.len > 0) out_key_string(rpc->reply, "secret", bot.secret);
    out_key_string(rpc->reply, "path", db_name(rpc->task, HOOK_PATH, bot.token));
    return bot_settle(rpc->task, &bot, 0);
}

/* ---- outgoing webhooks and slash commands ---- */

static int check_server(struct rpc *rpc)
{
    struct slice url = arg_text(rpc->args, "url"), rest = {0};
    bool valid = slice_after(url, "https://", &rest) || slice_after(url, "http://", &rest);
    for (size_t i = 0; i < url.len; i++)
        valid &= ((const uint8_t *)url.data)[i] > ' ';
    if (!valid || rest.len == 0)
        return rpc_bad_field(rpc, "url", "must be an http:// or https:// URL without spaces");
    return 0;
}

/* An attribute of HOOKS_STREAM that is about to be stored. */
struct entry {
    struct slice key, prefix;
    unsigned max;     /* The most entries allowed under `prefix`. */
    uint64_t version; /* The version of the entry being replaced, or 0. */
    struct buf *value;
};

static int refuse_limit(struct rpc *rpc, const struct entry *entry)
{
    return rpc_fail(rpc, FAULT_QUOTA, "the limit of %u has been reached: remove one first",
                    entry->max);
}

/* Store the entry, then count the entries again, because concurrent requests may all have passed
 * the limit check. On failure, delete the entry and remove its bot. Removing the bot disables the
 * entry even if the deletion fails. */
static int store_entry(struct rpc *rpc, const struct entry *entry, const struct bot *bot)
{
    struct db_txn *txn = db_txn(rpc->task, slice_str(HOOKS_STREAM));
    unsigned count = 0;
    db_if_version(txn, entry->key, entry->version);
    db_set(txn, entry->key, buf_bytes(entry->value));
    int err = db_commit(txn);
    if (err == 0) err = hooks_count(rpc->task, entry->prefix, entry->max + 1, &count);
    if (err == 0 && count <= entry->max) return bot_settle(rpc->task, bot, 0);
    struct db_txn *undo = db_txn(rpc->task, slice_str(HOOKS_STREAM));
    db_if_equals(undo, entry->key, buf_bytes(entry->value));
    db_drop(undo, entry->key);
    (void)!db_commit(undo);
    if (err == 0) err = refuse_limit(rpc, entry);
    return bot_settle(rpc->task, bot, err == ERR_REJECTED ? ERR_BUSY : err);
}

static struct slice new_secret(struct rpc *rpc)
{
    char *secret = (char *)buf_grow(task_secret_buf(rpc->task), SECRET_KEY_BYTES + 1);
    secret_key_make(secret);
    out_key_string(rpc->reply, "secret", slice_str(secret));
    return slice_str(secret);
}

static int op_webhook_add(struct rpc *rpc)
{
    struct bot bot = {.name = text_trim_name(arg_text(rpc->args, "name")), .owner = rpc->user};
    struct relay_target target = {.chat = arg_text(rpc->args, "c"),
                                  .url = arg_text(rpc->args, "url")};
    struct entry entry = {
        .prefix = slice_str(HOOKS_TARGET), .max = RELAYS_MAX, .value = task_buf(rpc->task)};
    unsigned count;
    int err = check_group(rpc, &bot);
    if (err == 0) err = hooks_count(rpc->task, entry.prefix, entry.max, &count);
    if (err == 0 && count == entry.max) return refuse_limit(rpc, &entry);
    if (err == 0) err = install_bot(rpc, &bot, &target.from);
    if (err != 0) return err;
    target.secret = new_secret(rpc);
    relay_encode(&target, entry.value);
    entry.key = db_name(rpc->task, HOOKS_TARGET, bot.id);
    return store_entry(rpc, &entry, &bot);
}

/* Check that the group has room for the command and that its name is free. An existing command
 * whose bot has left the group may be replaced. */
static int check_command_name(struct rpc *rpc, struct slice chat, struct entry *entry)
{
    struct item_view old, member = {0};
    struct slash_command command;
    int err = command_make_room(rpc->task, chat);
    if (err == ERR_TOO_BIG) return refuse_limit(rpc, entry);
    if (err == 0) err = db_get(rpc->task, slice_str(HOOKS_STREAM), entry->key, &old);
    if (err != 0 || old.version == 0) return err;
    entry->version = old.version;
    if (command_decode(old.value, &command) == 0)
        err = db_get(rpc->task, chat, KEY(CHAT_MEMBER, command.bot), &member);
    if (member.version == 0) return err;
    return rpc_fail(rpc, FAULT_TAKEN, "the group already has a command with this name");
}

static int op_command_add(struct rpc *rpc)
{
    struct task *task = rpc->task;
    struct bot bot = {
        .name = arg_text(rpc->args, "name"), .owner = rpc->user, .chat = arg_text(rpc->args, "c")};
    struct entry entry = {.key = command_key(task, bot.chat, bot.name),
                          .prefix = command_key(task, bot.chat, slice_str("")),
                          .max = COMMANDS_MAX,
                          .value = task_buf(task)};
    if (!command_name_valid(bot.name))
        return rpc_bad_field(rpc, "name",
                             "must be a lowercase letter, followed by those, digits, - and _");
    int err = check_group(rpc, &bot);
    if (err == 0) err = check_command_name(rpc, bot.chat, &entry);
    if (err == 0) err = install_bot(rpc, &bot, &(seq_t){0});
    if (err != 0) return err;
    command_encode(&(struct slash_command){.bot = bot.id,
                                           .url = arg_text(rpc->args, "url"),
                                           .key = new_secret(rpc),
                                           .help = arg_text(rpc->args, "help")},
                   entry.value);
    out_key_string(rpc->reply, "path", db_name(task, HOOK_PATH, bot.token));
    return store_entry(rpc, &entry, &bot);
}

#define SECRET_ANSWER \
    ALWAYS("secret", "string", "the secret that signs the requests; it is returned only once")

const struct op_row HOOK_OPS[] = {
    {.name = "hook.new",
     .guards = GUARD_AUDIT,
     .audit_as = "hook.add",
     .run = op_hook_new,
     .allow = ALLOW_GROUP_ADMINS(WHY_HOOK_ADMIN),
     .flags = OP_SPEAKS,
     .does = "Creates an incoming webhook. This adds a bot to the group, and returns a URL through "
             "which other tools post as that bot.",
     .fields = FIELDS(
         REQUIRED("c", CHAT, "the group"),
         REQUIRED("name", STRING, "the bot's display name", .max = ACCOUNT_NAME_BYTES_MAX),
         OPTIONAL("format", CHOICE,
                  "what the tools [send](PROTOCOL.md#incoming-webhooks): `slack` (the default), "
                  "`markdown` or `github`",
                  CHOICES(HOOK_FORMAT_NAMES)),
         OPTIONAL("mentions", BOOL,
                  "`true`: plain text such as `@channel` notifies people too. Explicit mentions "
                  "always do")),
     .answers =
         FIELDS(ALWAYS("u", "user",
                       "the webhook's bot; removing this bot from the group disables the webhook"),
                ALWAYS("path", "string",
                       "the path of the webhook's URL on this server; it is returned only once"),
                MAYBE("secret", "string",
                      "for `github`: the secret with which GitHub must sign its requests; it is "
                      "returned only once")),
     .example = "{\"c\":\"<GROUP>\",\"name\":\"Monitoring\"}",
     .answer = "{\"u\":\"bot:abcdefghijklmno\",\"path\":\"/hooks/abcdefghijklmno.SECRET\"}"},

    {.name = "webhook.add",
     .audit_as = "hook.add",
     .run = op_webhook_add,
     .precheck = check_server,
     .allow = ALLOW_GROUP_ADMINS(WHY_HOOK_ADMIN),
     .flags = OP_ORG_ADMIN | OP_SPEAKS,
     .does = "Creates an outgoing webhook, which posts a group's new events to a URL. For "
             "administrators of the organization who are also the owner or an admin of the group.",
     .fields =
         FIELDS(REQUIRED("c", CHAT, "the group"),
                REQUIRED("name", STRING, "the bot's display name", .max = ACCOUNT_NAME_BYTES_MAX),
                REQUIRED("url", STRING, "where the events are posted", .max = RELAY_URL_BYTES_MAX)),
     .answers = FIELDS(ALWAYS("u", "user", "the webhook's bot"), SECRET_ANSWER),
     .example = "{\"c\":\"<GROUP>\",\"name\":\"Archive\",\"url\":\"https://example.org/ferry\"}",
     .answer = "{\"u\":\"bot:abcdefghijklmno\",\"secret\":\"whsec_SECRET\"}"},

    {.name = "command.add",
     .run = op_command_add,
     .precheck = check_server,
     .allow = ALLOW_GROUP_ADMINS(WHY_HOOK_ADMIN),
     .flags = OP_ORG_ADMIN | OP_SPEAKS,
     .does =
         "Adds a slash command to a group. For administrators of the organization who are also "
         "the owner or an admin of the group. Fails with 409 `TAKEN` if the group has a command "
         "with this name.",
     .fields = FIELDS(
         REQUIRED("c", CHAT, "the group"),
         REQUIRED("name", STRING, "the command, without the slash", .max = COMMAND_NAME_BYTES_MAX),
         REQUIRED("url", STRING, "where each use is posted", .max = COMMAND_URL_BYTES_MAX),
         OPTIONAL("help", STRING, "a description that users see while they type the command",
                  .max = COMMAND_HELP_BYTES_MAX)),
     .answers = FIELDS(
         ALWAYS("u", "user", "the command's bot"), SECRET_ANSWER,
         ALWAYS("path", "string", "the path on this server for delayed replies, as in `hook.new`")),
     .example = "{\"c\":\"<GROUP>\",\"name\":\"ferry\",\"url\":\"https://example.org/ferry\"}",
     .answer = "{\"u\":\"bot:abcdefghijklmno\",\"secret\":\"whsec_SECRET\","
               "\n           \"path\":\"/hooks/abcdefghijklmno.SECRET\"}"},
    {0},
};
