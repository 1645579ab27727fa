/* chatd/bots/integration.c -- see integration.h. */
#include "chatd/bots/integration.h"

#include "chatd/bots/command.h"
#include "chatd/bots/relay.h"
#include "chatd/db/user_codec.h"
#include "log/base/bytes.h"

/* Set *own to the channel that the bot was created for. Set *posts if it has a webhook in `chat`.
 */
static int find_webhooks(struct task *task, struct slice bot, struct slice chat, struct slice *own,
                         bool *posts)
{
    struct item_view item;
    struct relay_target target;
    struct slice hash, id;
    int err = db_get(task, KEY(USER_STREAM, bot), slice_str(USER_HOOK), &item);
    if (err == 0 && item.version != 0) err = hook_decode(item.value, &hash, own);
    if (err != 0 || item.version != 0) return err;
    struct db_scan *scan = db_scan(
        task, query_attributes(slice_str(HOOKS_STREAM), slice_str(HOOKS_TARGET), RELAYS_MAX));
    while (db_next_item(scan, &item)) {
        if (!key_strip(item.key, HOOKS_TARGET, &id) || relay_decode(item.value, &target) != 0)
            continue;
        if (target.bot.len == 0 && slice_equal(id, bot)) *own = task_copy(task, target.chat);
        *posts |= slice_equal(target.bot, bot) && slice_equal(target.chat, chat);
    }
    return scan->err;
}

int bot_integration_find(struct task *task, struct slice bot, struct slice chat,
                         struct bot_integration *out)
{
    struct slice own = {0}, rows;
    struct item_view off, name;
    struct slash_command command;
    bool posts = false;
    *out = (struct bot_integration){0};
    int err = db_get(task, KEY(USER_STREAM, bot), slice_str(USER_OFF), &off);
    if (err == 0) err = find_webhooks(task, bot, chat, &own, &posts);
    if (chat.len == 0) chat = own;
    if (err != 0 || off.version != 0 || chat.len == 0) return err;

    struct slice prefix = command_key(task, chat, slice_str(""));
    err = db_list(task, slice_str(HOOKS_STREAM), prefix, COMMANDS_MAX, &rows);
    for (struct item_view item; err == 0 && next_item(&rows, &item);) {
        if (command_decode(item.value, &command) != 0 || !slice_equal(command.bot, bot)) continue;
        *out = (struct bot_integration){"command.add", "command.remove", chat,
                                        slice_from(item.key, prefix.len)};
        return 0;
    }
    if (err != 0 || !(posts || slice_equal(own, chat))) return err;
    err = db_get(task, KEY(USER_STREAM, bot), slice_str(USER_NAME), &name);
    if (err == 0) *out = (struct bot_integration){"hook.add", "hook.remove", chat, name.value};
    return err;
}
