/* admin/users/bot_bind.c -- parley bot bind. */
#include "admin/cli/find_chat.h"
#include "admin/users/people.h"
#include "chatd/bots/apps/channel_names.h"
#include "chatd/db/audit.h"

static int run(struct cli *cli)
{
    const char *chat;
    int rv = cli_connect_to_change(cli);
    if (rv != 0) return rv;
    struct task *task = cli->link->task;
    struct person_view *bot = person_new(task);
    struct item_view member;
    rv = people_find(cli->link, cli->words[0], false, bot);
    if (rv == 0) rv = find_chat(cli->link, cli->words[2], FIND_GROUP, &chat);
    if (rv != 0) return rv;
    struct slice id = slice_str(bot->id);
    int err = db_get(task, slice_str(chat), db_name(task, CHAT_MEMBER, id), &member);
    if (err == 0 && (!id_is_bot(id) || member.version == 0))
        return cli_fail(EXIT_USAGE, "%s is not a bot in the channel %s; add it there first",
                        cli->words[0], cli->words[2]);
    if (err == 0)
        err = audit_commit(channel_name_txn(task, id, slice_str(cli->words[1]), slice_str(chat)),
                           "bot.bind", id, slice_str(chat));
    if (err != 0) return cli_fail(EXIT_FAILED, "%s: %s", cli->words[0], err_text(err));
    return output_result(json_pack("{s:s, s:s}", "user", bot->id, "c", chat),
                         "for %s, that name now means %s\n", bot->id, chat);
}

const struct command COMMAND_BOT_BIND = {
    .name = "bot bind",
    .arguments = "BOT NAME CHAT",
    .summary = "Make a Slack app's posts to the channel name NAME go to the channel CHAT",
    .details =
        "A name keeps meaning the channel that had it when the app first used it, even after a "
        "rename. CHAT is an id or a title.",
    .example = "parley bot bind Deployer ops Operations",
    .shared = CLI_CLUSTER,
    .run = run,
};
