/* admin/users/bot_token.c -- parley bot token and bot remove, which both revoke a bot's token. */
#include "admin/cli/audit.h"
#include "admin/users/page_url.h"
#include "admin/users/people.h"
#include "chatd/bots/bot.h"
#include "chatd/db/user_codec.h"

struct token_options {
    const char *url;
};

static const struct command_option TOKEN_OPTIONS[] = {PAGE_URL_OPTION(token_options), {0}};

/* Find the bot that the first argument names. Returns the exit code. */
static int find_bot(struct cli *cli, struct bot *bot)
{
    int rv = cli_connect_to_change(cli);
    if (rv != 0) return rv;
    struct person_view *user = person_new(cli->link->task);
    rv = people_find(cli->link, cli->words[0], false, user);
    if (rv != 0) return rv;
    bot->id = slice_str(user->id);
    if (id_is_bot(bot->id)) return 0;
    return cli_fail(EXIT_USAGE, "%s is not a bot; see `parley bot list`", cli->words[0]);
}

static int change_bot(struct cli *cli, const char *action, struct bot *bot,
                      int (*change)(struct task *task, struct bot *bot))
{
    struct audit *audit;
    int rv = record_begin(cli, cli->link, action, bot->id.data, "", &audit);
    if (rv != 0) return rv;
    int err = change(cli->link->task, bot);
    record_end(cli->link, audit, err);
    if (err == 0) return 0;
    return cli_fail(EXIT_FAILED, "%s: %s", cli->words[0],
                    err == ERR_NOT_FOUND ? "no such bot, or it was removed" : err_text(err));
}

/* If the bot has a webhook URL, set bot->chat to its channel. Returns the exit code. */
static int find_webhook_chat(struct task *task, struct bot *bot)
{
    struct item_view hook;
    struct slice hash;
    int err = db_get(task, db_name(task, USER_STREAM, bot->id), slice_str(USER_HOOK), &hook);
    if (err == 0 && hook.version != 0) err = hook_decode(hook.value, &hash, &bot->chat);
    return err == 0 ? 0 : cli_fail(EXIT_FAILED, "%s", err_text(err));
}

static int run_token(struct cli *cli)
{
    const struct token_options *options = cli->options;
    struct bot bot = {0};
    char page[CLI_PATH_BYTES];
    int rv = find_bot(cli, &bot);
    if (rv == 0) rv = find_webhook_chat(cli->link->task, &bot);
    if (rv == 0 && bot.chat.len > 0) rv = page_url(cli, options->url, page);
    if (rv == 0) rv = change_bot(cli, "bot.token", &bot, bot_adopt);
    if (rv != 0) return rv;
    const char *secret = bot.token.data;
    if (bot.chat.len == 0)
        return output_result(json_pack("{s:s, s:s}", "user", bot.id.data, "token", secret), "%s\n",
                             secret);
    struct slice url = task_format(cli->link->task, "%s/hooks/%s", page, secret);
    return output_result(json_pack("{s:s, s:s, s:o}", "user", bot.id.data, "token", secret, "url",
                                   json_of_text(url)),
                         "%s\n", (const char *)url.data);
}

static int remove_bot(struct task *task, struct bot *bot)
{
    return bot_remove(task, bot->id, slice_str("operator"));
}

static int run_remove(struct cli *cli)
{
    struct bot bot = {0};
    int rv = find_bot(cli, &bot);
    if (rv == 0) rv = change_bot(cli, "bot.remove", &bot, remove_bot);
    if (rv != 0) return rv;
    const char *id = bot.id.data;
    return output_result(json_pack("{s:s}", "user", id), "removed %s\n", id);
}

const struct command COMMAND_BOT_TOKEN = {
    .name = "bot token",
    .arguments = "BOT",
    .summary = "Print a new token for a bot, and revoke the old one",
    .details =
        "For an incoming webhook, or a slash command in Parley's format, this replaces the "
        "URL instead, and prints the new one. A suspended bot or webhook works again.",
    .example = "parley bot token Deployer",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(token_options, TOKEN_OPTIONS),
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
