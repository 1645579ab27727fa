/* admin/users/app_add.c -- parley app add. */
#include "admin/users/bot_setup.h"
#include "chatd/bots/action_server.h"
#include "chatd/bots/relay.h"
#include "chatd/bots/slack_form.h"
#include "log/base/bytes.h"

static int events_set(void *field, const char *value, const char **why)
{
    *why =
        "the events must be among message.channels, message.groups, message.im, message.mpim, "
        "app_mention, reaction_added, reaction_removed and member_joined_channel, separated by "
        "commas";
    for (struct slice rest = slice_str(value); rest.len > 0;) {
        struct slice name = slice_split(&rest, ',');
        unsigned kind = 0;
        (void)slice_after(name, " ", &name);
        while (kind < APP_EVENTS && !slice_is(name, APP_EVENT_NAMES[kind]))
            kind++;
        if (kind == APP_EVENTS) return -1;
        *(unsigned *)field |= 1u << kind;
    }
    return value[0] != '\0' ? 0 : -1;
}

static const struct command_option OPTIONS[] = {
    BOT_CHAT_OPTION("Add the app to the channel with this id or title"),
    {"to", "URL",
     "Send requests to the app's server at URL, or over Socket Mode with `socket` (the default)",
     OPTION_TEXT(bot_options, to)},
    {"events", "LIST",
     "Send only these events, separated by commas: message.channels, message.groups, message.im, "
     "message.mpim, app_mention, reaction_added, reaction_removed or member_joined_channel "
     "(default: all)",
     OPTION_CUSTOM(bot_options, events, events_set)},
    {"app", "BOT",
     "Change this existing Slack app, and keep its bot, its secrets and the options that are not "
     "given",
     OPTION_NONEMPTY(bot_options, app)},
    PAGE_URL_OPTION(bot_options),
    {0},
};

static int store_server(const struct cli *cli, const struct bot_setup *setup, struct db_txn *txn)
{
    const struct bot_options *options = cli->options;
    struct task *task = txn->task;
    struct action_server server;
    int err = action_server_read(task, setup->bot.id, &server);
    if (err != 0) return err;
    bool to_socket = strcmp(options->to, "socket") == 0;
    if (options->to[0] != '\0') server.url = slice_str(options->to);
    if (to_socket || server.url.len == 0) server.url = db_name(task, SOCKET_URL, setup->bot.id);
    server.key = slice_str(setup->secret);
    server.site = slice_str(setup->page);
    if (options->events != 0) server.events = options->events;
    if (server.events == 0) server.events = (1u << APP_EVENTS) - 1;
    if (server.events_since_ms == 0) server.events_since_ms = client_time_ms(task->client);
    action_server_put(txn, setup->bot.id, &server);
    /* The app would get the events of those channels twice. */
    return bot_drop_webhooks(txn, setup->bot.id, slice_str(""), &(seq_t){0});
}

static int run(struct cli *cli)
{
    const struct bot_options *options = cli->options;
    struct bot_setup setup = {.action = "bot.add", .configure = store_server, .slack = true};
    bool web = starts_with(options->to, "https://") || starts_with(options->to, "http://");
    if ((cli->words[0] == NULL) == (options->app[0] == '\0'))
        return cli_fail(EXIT_USAGE, "give either the NAME of a new app, or --app BOT");
    if (options->to[0] != '\0' && strcmp(options->to, "socket") != 0 &&
        (!web || strlen(options->to) > RELAY_URL_BYTES_MAX))
        return cli_fail(EXIT_USAGE, "--to must be the app's http:// or https:// URL, or `socket`");
    if (options->app[0] != '\0') setup.action = "bot.actions";
    int rv = page_url(cli, options->url, setup.page);
    if (rv == 0) rv = bot_setup_begin(cli, &setup);
    if (rv == 0 && client_level(cli->link->task->client) < LEVEL_SLACK_APPS)
        rv = cli_fail(EXIT_FAILED,
                      "the cluster's upgrade is not finished; see `parley cluster upgrade`");
    if (rv == 0) rv = bot_setup_finish(cli, &setup);
    return rv != 0 ? rv : bot_print_slack_app(&setup, !web);
}

const struct command COMMAND_APP_ADD = {
    .name = "app add",
    .arguments = "[NAME]",
    .summary = "Set up an app that was written for Slack, and print its environment variables",
    .details =
        "The app gets the clicks on its buttons, its direct messages, and the events of every "
        "channel that its bot is added to. `parley command add --app` gives it a slash command.",
    .example = "parley app add Deployer --chat Operations",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(bot_options, OPTIONS),
    .run = run,
};
