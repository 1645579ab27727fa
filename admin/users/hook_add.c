/* admin/users/hook_add.c -- parley webhook add. */
#include <inttypes.h>

#include "admin/users/bot_setup.h"
#include "chatd/bots/relay.h"
#include "log/base/bytes.h"

static int format_set(void *slack, const char *value, const char **why)
{
    struct bot_options *options = CONTAINER_OF(slack, struct bot_options, slack);
    options->hook_format = HOOK_SLACK;
    if (bot_format_set(slack, value, why) == 0) return 0;
    *why = "the format must be slack, markdown or github, or with --to, parley or slack";
    while (++options->hook_format < HOOK_FORMATS)
        if (slice_is_nocase(slice_str(value), HOOK_FORMAT_NAMES[options->hook_format])) return 0;
    return -1;
}

static const struct command_option OPTIONS[] = {
    BOT_CHAT_OPTION("Add the webhook to the channel with this id or title (required)"),
    {"to", "URL", "Create an outgoing webhook, which posts the channel's events to URL",
     OPTION_TEXT(bot_options, to)},
    {"format", "FORMAT",
     "Accept this format: slack, markdown or github. With --to, send this format: parley or slack "
     "(default: slack, or parley with --to)",
     OPTION_CUSTOM(bot_options, slack, format_set)},
    BOT_APP_OPTION,
    {"mentions", NULL, "Let plain text such as @channel in an incoming webhook's messages notify",
     OPTION_FLAG(bot_options, mentions)},
    PAGE_URL_OPTION(bot_options),
    {0},
};

static int add_incoming(struct cli *cli, const struct bot_options *options)
{
    struct bot_setup setup = {.action = "hook.add"};
    char page[CLI_PATH_BYTES];
    int rv = page_url(cli, options->url, page);
    if (rv == 0) rv = bot_setup_begin(cli, &setup);
    if (rv != 0) return rv;
    if (options->hook_format != HOOK_SLACK &&
        client_level(cli->link->task->client) < LEVEL_HOOK_FORMATS)
        return cli_fail(EXIT_FAILED, WHY_NO_HOOK_FORMATS "; see `parley cluster upgrade`");
    setup.bot.chat = slice_str(setup.groups[0]);
    setup.bot.format = options->hook_format;
    setup.bot.mentions = options->mentions;
    rv = bot_setup_finish(cli, &setup);
    if (rv != 0) return rv;
    struct slice url =
        task_format(cli->link->task, "%s/hooks/%s", page, (const char *)setup.bot.token.data);
    const char *secret = setup.bot.secret.data;
    json_t *json = json_pack("{s:s, s:o, s:s*}", "user", setup.bot.id.data, "url",
                             json_of_text(url), "secret", secret);
    if (secret == NULL) return output_result(json, "%s\n", (const char *)url.data);
    return output_result(json, "Payload URL: %s\nSecret: %s\n", (const char *)url.data, secret);
}

static int store_target(const struct cli *cli, const struct bot_setup *setup, struct db_txn *txn)
{
    const struct bot_options *options = cli->options;
    struct relay_target target = {.chat = slice_str(setup->groups[0]),
                                  .url = slice_str(options->to),
                                  .secret = slice_str(setup->secret),
                                  .from = setup->joined,
                                  .bot = setup->bot.id};
    struct slice id = setup->bot.id;
    /* An existing app (--app) may already have a webhook stored under its bot id, so generate a new
     * id for this one. */
    if (setup->bot.token.len == 0) {
        struct stream_head head;
        int err = db_head(txn->task, target.chat, &head);
        /* A Slack app can have only one webhook per group. */
        if (err == 0) err = bot_drop_webhooks(txn, target.bot, target.chat, &target.from);
        if (err != 0) return err;
        if (target.from == 0) target.from = head.last;
        id = task_format(txn->task, BOT_ID "%015" PRIx64, env_random(txn->task->env) >> 4);
    }
    struct buf *value = task_buf(txn->task);
    relay_encode(&target, value);
    db_set(txn, db_name(txn->task, HOOKS_TARGET, id), buf_bytes(value));
    return 0;
}

static int add_outgoing(struct cli *cli, const struct bot_options *options)
{
    struct bot_setup setup = {.action = "hook.add", .configure = store_target};
    bool new_app = options->slack && options->app[0] == '\0';
    int rv = new_app ? page_url(cli, options->url, setup.page) : 0;
    if (rv == 0) rv = bot_setup_begin(cli, &setup);
    if (rv != 0) return rv;
    if (setup.gets_all_events)
        return cli_fail(EXIT_USAGE,
                        "this app gets the events of every channel that its bot is in: "
                        "add the bot to the channel instead");
    unsigned count;
    int err = hooks_count(cli->link->task, slice_str(HOOKS_TARGET), RELAYS_MAX, &count);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s", err_text(err));
    if (count == RELAYS_MAX)
        return cli_fail(EXIT_FAILED, "there are already %d outgoing webhooks, which is the limit",
                        RELAYS_MAX);
    rv = bot_setup_finish(cli, &setup);
    if (rv != 0) return rv;
    if (setup.slack) return bot_print_slack_app(&setup, false);
    return output_result(json_pack("{s:s, s:s}", "user", setup.bot.id.data, "secret", setup.secret),
                         "%s\n", setup.secret);
}

static int run(struct cli *cli)
{
    const struct bot_options *options = cli->options;
    bool outgoing = options->to[0] != '\0' || options->app[0] != '\0';
    if ((cli->words[0] == NULL) == (options->app[0] == '\0'))
        return cli_fail(EXIT_USAGE, "webhook add needs NAME or --app BOT, but not both");
    int rv = bot_check_options(cli, outgoing);
    if (rv != 0) return rv;
    if (outgoing && options->mentions)
        return cli_fail(EXIT_USAGE, "--mentions is for incoming webhooks: remove it or --to");
    if (outgoing && options->hook_format != HOOK_SLACK)
        return cli_fail(EXIT_USAGE, "--format %s is for incoming webhooks: remove it or --to",
                        HOOK_FORMAT_NAMES[options->hook_format]);
    if (options->hook_format == HOOK_GITHUB && options->mentions)
        return cli_fail(EXIT_USAGE, WHY_NO_GITHUB_MENTIONS ": remove --mentions");
    return outgoing ? add_outgoing(cli, options) : add_incoming(cli, options);
}

const struct command COMMAND_HOOK_ADD = {
    .name = "webhook add",
    .arguments = "[NAME]",
    .summary = "Create an incoming or outgoing webhook for a channel",
    .details =
        "For an incoming webhook, the command prints a URL that accepts messages, and for GitHub's "
        "format also the secret to enter there. With --to, the command prints the secret that "
        "signs the outgoing requests. With --to and "
        "--format slack, it prints the settings for a Slack app. NAME is required, unless --app "
        "names the bot.",
    .example = "parley webhook add Alerts --chat Operations",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(bot_options, OPTIONS),
    .run = run,
};
