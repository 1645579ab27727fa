/* chatd/bots/ownership.c -- see ownership.h. */
#include "chatd/bots/ownership.h"

#include "chatd/bots/command.h"
#include "chatd/bots/incoming.h"
#include "chatd/rpc/rpc.h"

/* A slash command also has a webhook URL, for delayed replies. */
static int read_incoming(struct task *task, struct slice bot, struct slice value,
                         struct ownership *out)
{
    struct stored_hook hook;
    struct slice rows;
    int err = stored_hook_decode(value, &hook);
    if (err == 0)
        err = db_list(task, slice_str(HOOKS_STREAM), command_key(task, hook.chat, slice_str("")),
                      COMMANDS_MAX, &rows);
    if (err != 0) return err;
    out->kind = commands_include(rows, bot) ? INTEGRATION_COMMAND : INTEGRATION_INCOMING;
    out->chat = hook.chat;
    out->format = hook.format;
    return 0;
}

int ownership_read(struct task *task, struct slice bot, const struct permit *permit,
                   struct ownership *out)
{
    struct item_view item;
    *out = (struct ownership){.owner = task_copy(task, slice_str(permit->owner.id)),
                              .suspended = permit->refusal == REFUSAL_SUSPENDED};
    int err = db_get(task, KEY(USER_STREAM, bot), slice_str(USER_HOOK), &item);
    if (err == 0 && item.version != 0) return read_incoming(task, bot, item.value, out);
    if (err == 0) err = db_get(task, slice_str(HOOKS_STREAM), KEY(HOOKS_TARGET, bot), &item);
    if (err != 0 || relay_decode(item.value, &out->target) != 0 || out->target.bot.len > 0)
        return err;
    bool entitled = true;
    if (out->owner.len > 0) err = relay_may_own(task, &out->target, out->owner, &entitled);
    out->kind = INTEGRATION_OUTGOING;
    out->chat = out->target.chat;
    out->suspended |= !entitled;
    return err;
}

/* Anyone who obtains a bot's token can read its chats, so a working bot cannot be adopted. A
 * group's admins may adopt a working webhook or command, because they could also replace it. */
int ownership_may_adopt(struct task *task, const struct ownership *integration, struct slice user,
                        bool admin, const char **why)
{
    enum integration_kind kind = integration->kind;
    struct member_value member = {0};
    struct item_view item;
    bool entitled = true;
    int err = 0;
    *why = NULL;
    if (kind != INTEGRATION_INCOMING && !admin) {
        *why = WHY_ORG_ADMIN;
    } else if (kind == INTEGRATION_COMMAND && integration->owner.len == 0) {
        *why = "an operator owns this command";
    } else if (kind == INTEGRATION_INCOMING || kind == INTEGRATION_COMMAND) {
        err = db_get(task, integration->chat, KEY(CHAT_MEMBER, user), &item);
        if (member_decode(item.value, &member) != 0 || member.role < ROLE_ADMIN)
            *why = WHY_HOOK_ADMIN;
    } else if (!integration->suspended) {
        *why = "only a suspended bot can be adopted";
    } else if (kind == INTEGRATION_OUTGOING) {
        err = relay_may_own(task, &integration->target, user, &entitled);
        if (!entitled) *why = "become an admin of the webhook's channel first";
    }
    return err;
}
