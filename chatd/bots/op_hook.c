/* chatd/bots/op_hook.c -- hook.new: create an incoming webhook, a URL that posts to a group.
 *
 * Its bot is created first, and then added with chat.add in the user's name. That applies the same
 * rules as to any new member. If it is refused, the bot is deactivated again. */
#include "chatd/accounts/account.h"
#include "chatd/accounts/text.h"
#include "chatd/bots/bot.h"
#include "chatd/bots/incoming.h"
#include "chatd/live/sight.h"
#include "chatd/rpc/rpc.h"

static int add_to_group(struct rpc *rpc, const struct bot *bot)
{
    struct buf *fields = task_buf(rpc->task);
    out_object(fields);
    out_key_string(fields, "c", bot->chat);
    out_key(fields, "users");
    out_array(fields);
    out_string(fields, bot->id);
    out_array_end(fields);
    out_object_end(fields);
    struct reply reply = rpc_call(rpc->task, rpc->worker, rpc->user, "chat.add", buf_bytes(fields));
    if (reply.status == 200) return 0;
    if (reply.status == 403) return rpc_refuse(rpc, (struct fault){.kind = FAULT_DENIED});
    if (reply.status != 429) return ERR_NO_LEADER;
    if (reply.after_ms > 0) return ERR_BUSY;
    return rpc_fail(rpc, FAULT_QUOTA, "the group has reached its limit of bots or members");
}

static int op_hook_new(struct rpc *rpc)
{
    struct bot bot = {.name = text_trim(arg_text(rpc->args, "name")),
                      .owner = rpc->user,
                      .chat = arg_text(rpc->args, "c"),
                      .mentions = arg_flag(rpc->args, "mentions")};
    struct fault fault = {0};
    struct room *room;
    if (bot.name.len == 0) return rpc_bad_field(rpc, "name", "must not be blank");
    if (!sight_beyond_groups(rpc_session(rpc), &fault)) return rpc_refuse(rpc, fault);
    int err = rpc_enter_chat(rpc, bot.chat);
    if (err == 0) err = rpc_permit(rpc, &room);
    if (err != 0) return err;
    if (room->about.roster.since != 0)
        return rpc_fail(rpc, FAULT_ENCRYPTED, "webhooks do not work in an encrypted group");
    if (!quota_webhook(rpc->worker, rpc->user, &fault)) return rpc_refuse(rpc, fault);

    err = bot_create(rpc->task, &bot);
    if (err != 0) return err;
    err = add_to_group(rpc, &bot);
    if (err != 0) {
        (void)!bot_deactivate(rpc->task, bot.id); /* If this fails too, nobody has its secret. */
        return err;
    }
    out_key_string(rpc->reply, "u", bot.id);
    out_key_string(rpc->reply, "path", db_name(rpc->task, HOOK_PATH, bot.token));
    return 0;
}

const struct op_row HOOK_OPS[] = {
    {.name = "hook.new",
     .run = op_hook_new,
     .allow = ALLOW_GROUP_ADMINS(WHY_HOOK_ADMIN),
     .flags = OP_SPEAKS,
     .does = "Creates an incoming webhook. This adds a bot to the group, and returns a URL through "
             "which other tools post as that bot.",
     .fields =
         FIELDS(REQUIRED("c", CHAT, "the group"),
                REQUIRED("name", STRING, "the bot's display name", .max = ACCOUNT_NAME_BYTES_MAX),
                OPTIONAL("mentions", BOOL,
                         "`true`: mentions in its messages, such as `@channel`, notify people")),
     .answers =
         FIELDS(ALWAYS("u", "user",
                       "the webhook's bot; removing this bot from the group disables the webhook"),
                ALWAYS("path", "string",
                       "the path of the webhook's URL on this server; it is returned only once")),
     .example = "{\"c\":\"<GROUP>\",\"name\":\"Monitoring\"}",
     .answer = "{\"u\":\"bot:abcdefghijklmno\",\"path\":\"/hooks/abcdefghijklmno.SECRET\"}"},
    {0},
};
