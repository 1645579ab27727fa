/* admin/users/command_add.c -- parley command add. */
#include "admin/users/bot_setup.h"
#include "chatd/bots/command.h"
#include "chatd/proto/out.h"

static const struct command_option OPTIONS[] = {
    BOT_CHAT_OPTION("Add the command to the channel with this id or title (required)"),
    {"to", "URL",
     "Send each use of the command to the server at URL (default: the server of --app)",
     OPTION_TEXT(bot_options, to)},
    BOT_FORMAT_OPTIONS,
    PAGE_URL_OPTION(bot_options),
    {0},
};

static struct slice help_of(const struct cli *cli)
{
    return slice_str(cli->words[1] == NULL ? "" : cli->words[1]);
}

static int make_room(struct task *task, struct slice group)
{
    int err = command_make_room(task, group);
    if (err != ERR_TOO_BIG) return err == 0 ? 0 : cli_fail(EXIT_FAILED, "%s", err_text(err));
    return cli_fail(EXIT_FAILED, "the channel already has %d commands, which is the limit",
                    COMMANDS_MAX);
}

static int store_command(const struct cli *cli, const struct bot_setup *setup, struct db_txn *txn)
{
    const struct bot_options *options = cli->options;
    const struct slash_command command = {.bot = setup->bot.id,
                                          .url = slice_str(options->to),
                                          .key = slice_str(setup->secret),
                                          .help = help_of(cli),
                                          .site = slice_str(setup->page)};
    struct buf *value = task_buf(txn->task);
    command_encode(&command, value);
    db_set(txn, command_key(txn->task, slice_str(setup->groups[0]), slice_str(cli->words[0])),
           buf_bytes(value));
    return 0;
}

static int run(struct cli *cli)
{
    const struct bot_options *options = cli->options;
    struct slice help = help_of(cli);
    int rv = bot_check_options(cli, options->app[0] == '\0' || options->to[0] != '\0');
    if (rv != 0) return rv;
    if (!command_name_valid(slice_str(cli->words[0])))
        return cli_fail(
            EXIT_USAGE,
            "a command name may contain only lowercase letters, digits, - and _, such as deploy");
    if (help.len > COMMAND_HELP_BYTES_MAX || utf8_valid_bytes(help) != help.len)
        return cli_fail(EXIT_USAGE, "the help text must be valid UTF-8 of at most %d bytes",
                        COMMAND_HELP_BYTES_MAX);

    struct bot_setup setup = {.action = "command.add", .configure = store_command};
    rv = page_url(cli, options->url, setup.page);
    if (rv == 0) rv = bot_setup_begin(cli, &setup);
    if (rv != 0) return rv;
    if (options->to[0] == '\0' && !setup.gets_all_events)
        return cli_fail(EXIT_USAGE,
                        "--to is required, unless the app was set up with `parley app add`");
    if (!setup.slack) setup.bot.chat = slice_str(setup.groups[0]);
    rv = make_room(cli->link->task, slice_str(setup.groups[0]));
    if (rv == 0) rv = bot_setup_finish(cli, &setup);
    if (rv != 0) return rv;
    if (setup.slack) return bot_print_slack_app(&setup, false);
    struct slice url =
        task_format(cli->link->task, "%s/hooks/%s", setup.page, (const char *)setup.bot.token.data);
    return output_result(json_pack("{s:s, s:s, s:o}", "user", setup.bot.id.data, "secret",
                                   setup.secret, "url", json_of_text(url)),
                         "%s\n%s\n", setup.secret, (const char *)url.data);
}

const struct command COMMAND_COMMAND_ADD = {
    .name = "command add",
    .arguments = "NAME [HELP]",
    .summary = "Add the slash command /NAME to a channel",
    .details =
        "The output has the secret that signs Parley's requests to your server, and then a URL "
        "where your server can post delayed replies. The text HELP is shown while a user types the "
        "slash command. For Slack's format, the output has the settings for a Slack app.",
    .example =
        "parley command add deploy SERVICE --chat Operations --to https://ci.example.org/deploy",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(bot_options, OPTIONS),
    .run = run,
};
