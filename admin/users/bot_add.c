/* admin/users/bot_add.c -- parley bot add. */
#include "admin/users/bot_setup.h"

static const struct command_option OPTIONS[] = {
    BOT_CHAT_OPTION("Add the bot to the channel with this id or title"),
    BOT_LIMIT_OPTIONS(bot_options, "all", "0"),
    {0}};

static int run(struct cli *cli)
{
    struct bot_setup setup = {.action = "bot.add"};
    int rv = bot_setup_begin(cli, &setup);
    if (rv == 0) rv = bot_setup_finish(cli, &setup);
    return rv != 0 ? rv : bot_print_token(&setup.bot);
}

const struct command COMMAND_BOT_ADD = {
    .name = "bot add",
    .arguments = "NAME",
    .summary = "Create a bot, and print its token",
    .details = "The token is shown only once. `parley bot token` replaces it.",
    .example = "parley bot add Deployer --chat Operations",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(bot_options, OPTIONS),
    .run = run,
};
