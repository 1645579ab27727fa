/* admin/users/bot_actions.c -- parley bot actions. */
#include "admin/users/bot_setup.h"
#include "admin/users/people.h"
#include "chatd/bots/action_server.h"
#include "chatd/bots/command.h"
#include "chatd/bots/relay.h"
#include "chatd/db/audit.h"
#include "log/base/bytes.h"

static const struct command_option OPTIONS[] = {
    {"to", "URL", "Send each click to the server at URL", OPTION_TEXT(bot_options, to)},
    {"format", "FORMAT",
     "Send requests in this format: parley or slack (default: slack for a Slack app, else parley)",
     OPTION_CUSTOM(bot_options, slack, bot_format_set)},
    {"remove", NULL, "Stop sending clicks to a server", OPTION_FLAG(bot_options, remove)},
    PAGE_URL_OPTION(bot_options),
    {0},
};

/* Set the signing key. A Slack app keeps its own, and a bot keeps its key when the URL changes. */
static int choose_key(struct db_txn *txn, struct slice bot, bool slack,
                      struct action_server *server)
{
    struct slice app_key = db_name(txn->task, HOOKS_APP, bot);
    char *made = task_alloc(txn->task, SLACK_KEY_BYTES + 1);
    struct action_server old;
    struct item_view app;
    int err = db_get(txn->task, slice_str(HOOKS_STREAM), app_key, &app);
    if (err == 0) err = action_server_read(txn->task, bot, &old);
    if (err != 0) return err;
    server->events_since_ms = old.events_since_ms;
    server->events = old.events;
    (slack ? slack_key_make : secret_key_make)(made);
    server->key = app.version != 0            ? app.value
                  : old.key.len > 0 && !slack ? old.key
                                              : slice_str(made);
    server->key = task_copy(txn->task, server->key);
    db_if_version(txn, app_key, app.version);
    if (slack) db_set(txn, app_key, server->key);
    return 0;
}

static int print_settings(const char *bot, const struct action_server *server)
{
    const char *key = server->key.data, *site = server->site.data;
    if (server->url.len == 0)
        return output_result(json_pack("{s:s}", "user", bot), "%s gets its clicks when connected\n",
                             bot);
    json_t *result = json_pack("{s:s, s:s}", "user", bot, "secret", key);
    if (!is_slack_key(server->key)) return output_result(result, "%s\n", key);
    return output_result(result, "SLACK_SIGNING_SECRET=%s\nSLACK_API_URL=%s" SLACK_API_PATH "\n",
                         key, site);
}

static int check_options(const struct bot_options *options)
{
    bool web = starts_with(options->to, "https://") || starts_with(options->to, "http://");
    if (options->remove && options->to[0] != '\0')
        return cli_fail(EXIT_USAGE, "--remove cannot be combined with --to");
    if (options->remove || (web && strlen(options->to) <= RELAY_URL_BYTES_MAX)) return 0;
    return cli_fail(EXIT_USAGE, "--to is required, with the server's http:// or https:// URL");
}

static int run(struct cli *cli)
{
    const struct bot_options *options = cli->options;
    char site[CLI_PATH_BYTES] = "";
    int rv = check_options(options);
    if (rv == 0 && !options->remove) rv = page_url(cli, options->url, site);
    if (rv == 0) rv = cli_connect_to_change(cli);
    if (rv != 0) return rv;
    struct person_view *bot = person_new(cli->link->task);
    rv = people_find(cli->link, cli->words[0], false, bot);
    if (rv != 0) return rv;
    if (!id_is_bot(slice_str(bot->id)) || bot->off)
        return cli_fail(EXIT_USAGE, "%s is not a bot, or was removed; see `parley bot list`",
                        cli->words[0]);
    struct action_server server = {.url = slice_str(options->to), .site = slice_str(site)};
    struct db_txn *txn = db_txn(cli->link->task, slice_str(HOOKS_STREAM));
    int err = options->remove ? 0 : choose_key(txn, slice_str(bot->id), options->slack, &server);
    action_server_put(txn, slice_str(bot->id), &server);
    if (err == 0) err = audit_commit(txn, "bot.actions", slice_str(bot->id), slice_str(""));
    if (err != 0) return cli_fail(EXIT_FAILED, "%s: %s", cli->words[0], err_text(err));
    return print_settings(bot->id, &server);
}

const struct command COMMAND_BOT_ACTIONS = {
    .name = "bot actions",
    .arguments = "BOT",
    .summary = "Send the clicks on a bot's buttons and menus to a server",
    .details =
        "A Slack app needs this for its buttons to work. A bot that stays connected does not. The "
        "output has the secret that signs the requests.",
    .example = "parley bot actions Approvals --to https://approvals.example.org/slack/events",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(bot_options, OPTIONS),
    .run = run,
};
