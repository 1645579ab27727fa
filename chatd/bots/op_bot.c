/* chatd/bots/op_bot.c -- bot.add, bot.bind, bot.remove and bot.adopt: administrators manage bots.
 *
 * Anyone who obtains a bot's token can read the bot's chats. For that reason only operators can
 * renew a token. ownership.h says who may adopt a bot.
 * Tests: hooks_test, web_permit_test. */
#include "chatd/accounts/account.h"
#include "chatd/accounts/text.h"
#include "chatd/bots/apps/channel_names.h"
#include "chatd/bots/bot.h"
#include "chatd/bots/incoming.h"
#include "chatd/bots/membership.h"
#include "chatd/bots/ownership.h"
#include "chatd/live/visibility.h"
#include "chatd/rpc/rpc.h"
#include "log/base/bytes.h"

static int check_name(struct rpc *rpc)
{
    bool blank = text_trim(arg_text(rpc->args, "name")).len == 0;
    return blank ? rpc_bad_field(rpc, "name", "must not be blank") : 0;
}

static int check_bot_id(struct rpc *rpc)
{
    struct slice id = arg_text(rpc->args, "user");
    bool valid = id.len == BOT_ID_BYTES && id_is_bot(id);
    return valid ? 0 : rpc_bad_field(rpc, "user", "must be a bot's id");
}

static int op_bot_add(struct rpc *rpc)
{
    struct bot bot = {.name = text_trim_name(arg_text(rpc->args, "name")),
                      .owner = rpc->user,
                      .limits = {(enum token_scope)arg_choice(rpc->args, "scope"),
                                 (uint32_t)arg_number(rpc->args, "days")}};
    if (!token_limits_supported(rpc->task, bot.limits))
        return rpc_fail(rpc, FAULT_DENIED, WHY_NO_TOKEN_LIMITS);
    int err = rpc_audit(rpc, slice_str(""), bot.name);
    if (err == 0) err = bot_create(rpc->task, &bot);
    if (err != 0) return err;
    out_key_string(rpc->reply, "u", bot.id);
    out_key_string(rpc->reply, "token", bot.token);
    if (bot.until_ms != 0) out_key_uint(rpc->reply, "until", (uint64_t)bot.until_ms);
    return 0;
}

/* Another administrator could get the bot's messages by binding a name to their own channel. */
static int op_bot_bind(struct rpc *rpc)
{
    struct slice id = arg_text(rpc->args, "user"), chat = arg_text(rpc->args, "c");
    struct permit permit = {0};
    if (chat_parse(chat, NULL, NULL) != CHAT_GROUP)
        return rpc_bad_field(rpc, "c", "must be a group");
    int err = permit_await(rpc->task, &permit, rpc->worker, id);
    if (err != 0 && err != ERR_PERM) return err;
    if (err != 0 || !slice_is(rpc->user, permit.owner.id))
        return rpc_fail(rpc, FAULT_DENIED, "only the bot's owner or an operator can do this");
    err = rpc_audit(rpc, id, chat);
    return err != 0 ? err
                    : db_commit(channel_name_txn(rpc->task, id, arg_text(rpc->args, "name"), chat));
}

static int op_bot_remove(struct rpc *rpc)
{
    struct slice id = arg_text(rpc->args, "user");
    int err = bot_remove(rpc->task, id, rpc->user);
    return err == ERR_NO_STREAM ? rpc_fail(rpc, FAULT_FIELD, "user must be a bot") : err;
}

/* A request with `chat` is for the group's owner and admins, and any other for administrators of
 * the organization. Check that first, so that nobody else learns anything about the bot. */
static int check_adopter(struct rpc *rpc, struct slice chat, bool *admin)
{
    struct fault fault = {0};
    struct permit permit = {.chat = chat};
    if (!require_non_guest(rpc_session(rpc), &fault)) return rpc_refuse(rpc, fault);
    int err = permit_await(rpc->task, &permit, rpc->worker, rpc->user);
    if (err != 0) return err == ERR_PERM ? ERR_NO_STREAM : err;
    *admin = permit.user.admin;
    if (chat.len == 0) return *admin ? 0 : rpc_fail(rpc, FAULT_DENIED, WHY_ORG_ADMIN);
    return permit.member.role >= ROLE_ADMIN ? 0 : rpc_fail(rpc, FAULT_DENIED, WHY_HOOK_ADMIN);
}

static int check_adoption(struct rpc *rpc, const struct bot *bot, struct ownership *found)
{
    struct permit permit = {0};
    const char *why;
    bool admin = false;
    int err = check_adopter(rpc, bot->chat, &admin);
    if (err != 0) return err;
    err = permit_await(rpc->task, &permit, rpc->worker, bot->id);
    if (err != 0 && err != ERR_PERM) return err;
    if (permit.refusal == REFUSAL_OFF || permit.user.version == 0)
        return rpc_fail(rpc, FAULT_FIELD, "user is not a bot, or the bot was removed");
    err = ownership_read(rpc->task, bot->id, &permit, found);
    if (err != 0) return err;
    bool has_url = found->kind == INTEGRATION_INCOMING || found->kind == INTEGRATION_COMMAND;
    if (!slice_equal(bot->chat, has_url ? found->chat : slice_str("")))
        return rpc_bad_field(rpc, "c",
                             "must be the group of an incoming webhook or a command, and must be "
                             "omitted for other bots");
    err = ownership_may_adopt(rpc->task, found, rpc->user, admin, &why);
    return err != 0 || why == NULL ? err : rpc_fail(rpc, FAULT_DENIED, "%s", why);
}

/* An outgoing webhook gets no token. Its adopter therefore cannot read through its bot, which can
 * keep its place in the group, and with it the events that it has yet to deliver. */
static int op_bot_adopt(struct rpc *rpc)
{
    struct bot bot = {
        .id = arg_text(rpc->args, "user"), .owner = rpc->user, .chat = arg_text(rpc->args, "c")};
    struct ownership found = {0};
    int err = check_adoption(rpc, &bot, &found);
    if (err == 0) err = bot_read_limits(rpc->task, &bot);
    if (err == 0) err = rpc_audit(rpc, bot.id, bot.chat);
    if (err == 0 && found.kind == INTEGRATION_BOT)
        err = bot_hide_history(rpc->task, bot.id, rpc->user);
    if (err == 0)
        err = found.kind == INTEGRATION_OUTGOING ? bot_transfer(rpc->task, &bot)
                                                 : bot_adopt(rpc->task, &bot);
    /* ERR_NOT_FOUND means that the bot was removed after the checks above. */
    if (err != 0) return err == ERR_NOT_FOUND ? ERR_BUSY : err;
    out_key_string(rpc->reply, "u", bot.id);
    if (bot.chat.len > 0)
        out_key_string(rpc->reply, "path", db_name(rpc->task, HOOK_PATH, bot.token));
    else if (bot.token.len > 0)
        out_key_string(rpc->reply, "token", bot.token);
    return 0;
}

const struct op_row BOT_OPS[] = {
    {.name = "bot.add",
     .run = op_bot_add,
     .precheck = check_name,
     .flags = OP_ORG_ADMIN,
     .does = "Creates a [bot](PROTOCOL.md#bots). For administrators of the organization.",
     .fields =
         FIELDS(REQUIRED("name", STRING, "its display name", .max = ACCOUNT_NAME_BYTES_MAX),
                OPTIONAL("scope", CHOICE,
                         "`all` (the default), or `post` for a token that is [limited to "
                         "posting](PROTOCOL.md#limiting-a-token)",
                         CHOICES(TOKEN_SCOPE_NAMES)),
                OPTIONAL("days", INT,
                         "the token expires after this many days; default 0, which means never",
                         .max = TOKEN_DAYS_MAX)),
     .answers = FIELDS(ALWAYS("u", "user", "the bot"),
                       ALWAYS("token", "string", "its token, returned only once"),
                       MAYBE("until", "time", "when the token expires")),
     .example = "{\"name\":\"Build bot\"}",
     .answer = "{\"u\":\"bot:abcdefghijklmno\",\"token\":\"bot:abcdefghijklmno.SECRET\"}"},

    {.name = "bot.bind",
     .run = op_bot_bind,
     .precheck = check_bot_id,
     .flags = OP_ORG_ADMIN,
     .does =
         "Sets the group that a channel name means when the bot uses [Slack's Web "
         "API](PROTOCOL.md#slacks-web-api). Its calls with that name fail unless it is a member "
         "of the group. For the administrator who owns the bot.",
     .fields = FIELDS(REQUIRED("user", USER, "the bot"),
                      REQUIRED("name", STRING, "the name, with or without `#`", .max = 256),
                      REQUIRED("c", CHAT, "the group")),
     .answers = NO_FIELDS,
     .example = "{\"user\":\"<BOT>\",\"name\":\"ops\",\"c\":\"<GROUP>\"}",
     .answer = "{}"},

    {.name = "bot.remove",
     .audit_when = "a change",
     .run = op_bot_remove,
     .precheck = check_bot_id,
     .flags = OP_ORG_ADMIN,
     .does = "Revokes a bot's token on every front-end, and removes the bot from its groups. For "
             "administrators of the organization.",
     .fields = FIELDS(REQUIRED("user", USER, "the bot")),
     .answers = NO_FIELDS,
     .example = "{\"user\":\"<BOT>\"}",
     .answer = "{}"},

    {.name = "bot.adopt",
     .guards = GUARD_AUDIT,
     .run = op_bot_adopt,
     .precheck = check_bot_id,
     .does = "[Takes over](PROTOCOL.md#ownership-and-suspension) an integration, and replaces its "
             "token or its incoming URL. The owner and admins of a group can do this to its "
             "incoming webhooks, and if they are administrators of the organization, also to its "
             "slash commands. Administrators can also adopt a suspended bot or outgoing webhook. "
             "A bot's new token has the scope and lifetime of the old one. The bot leaves the "
             "private groups that the caller is not in, and loses access to all earlier messages "
             "that the caller cannot read.",
     .fields = FIELDS(REQUIRED("user", USER, "the bot"),
                      OPTIONAL("c", CHAT,
                               "the group of an incoming webhook or a slash command; omit this "
                               "field for other bots")),
     .answers =
         FIELDS(ALWAYS("u", "user", "the bot"),
                MAYBE("token", "string",
                      "the bot's new token, returned only once. An outgoing webhook gets none"),
                MAYBE("path", "string",
                      "the new path of the webhook's URL, as in `hook.new`. A webhook gets "
                      "this field instead of `token`")),
     .example = "{\"user\":\"<SUSPENDED>\"}",
     .answer = "{\"u\":\"bot:abcdefghijklmno\",\"token\":\"bot:abcdefghijklmno.SECRET\"}"},
    {0},
};
