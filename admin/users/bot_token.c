/* admin/users/bot_token.c -- parley bot token and bot remove, which both revoke a bot's token. */
#include "admin/cli/audit.h"
#include "admin/users/people.h"
#include "chatd/bots/bot.h"

/* Find the bot that the first argument names, and change it. Returns the exit code. */
static int change_bot(struct cli *cli, const char *action, struct bot *bot,
                      int (*change)(struct task *task, struct bot *bot))
{
    struct audit *audit;
    int rv = cli_connect_to_change(cli);
    if (rv != 0) return rv;
    struct person_view *user = person_new(cli->link->task);
    rv = people_find(cli->link, cli->words[0], false, user);
    if (rv != 0) return rv;
    bot->id = slice_str(user->id);
    if (!id_is_bot(bot->id))
        return cli_fail(EXIT_USAGE, "%s is not a bot; see `parley bot list`", cli->words[0]);
    rv = record_begin(cli, cli->link, action, user->id, "", &audit);
    if (rv != 0) return rv;
    int err = change(cli->link->task, bot);
    record_end(cli->link, audit, err);
    if (err == 0) return 0;
    return cli_fail(EXIT_FAILED, "%s: %s", cli->words[0],
                    err == ERR_NOT_FOUND ? "no such bot, or it was removed" : err_text(err));
}

/* Issue a new token, and make the operator the bot's owner. A webhook's bot keeps its owner,
 * because the webhook's URL does not change. */
static int replace_token(struct task *task, struct bot *bot)
{
    int err = bot_adopt(task, bot);
    if (err != ERR_NOT_FOUND) return err;
    err = bot_renew(task, bot);
    if (err == 0)
        output_note(
            "parley: the webhook's URL is unchanged; to revoke it, run `parley bot remove %s`\n",
            (const char *)bot->id.data);
    return err;
}

static int run_token(struct cli *cli)
{
    struct bot bot = {0};
    int rv = change_bot(cli, "bot.token", &bot, replace_token);
    if (rv != 0) return rv;
    const char *token = bot.token.data;
    return output_result(json_pack("{s:s, s:s}", "user", bot.id.data, "token", token), "%s\n",
                         token);
}

static int remove_bot(struct task *task, struct bot *bot)
{
    return bot_remove(task, bot->id, slice_str("operator"));
}

static int run_remove(struct cli *cli)
{
    struct bot bot = {0};
    int rv = change_bot(cli, "bot.remove", &bot, remove_bot);
    if (rv != 0) return rv;
    const char *id = bot.id.data;
    return output_result(json_pack("{s:s}", "user", id), "removed %s\n", id);
}

const struct command COMMAND_BOT_TOKEN = {
    .name = "bot token",
    .arguments = "BOT",
    .summary = "Print a new token for a bot, and revoke the old one",
    .example = "parley bot token Deployer",
    .shared = CLI_CLUSTER,
    .run = run_token,
};

const struct command COMMAND_BOT_REMOVE = {
    .name = "bot remove",
    .arguments = "BOT",
    .summary = "Revoke a bot's token, and remove it from its channels",
    .details = "Webhooks and slash commands are bots too, so this command can also remove them.",
    .example = "parley bot remove Deployer",
    .shared = CLI_CLUSTER,
    .run = run_remove,
};
