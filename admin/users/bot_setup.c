/* admin/users/bot_setup.c -- see bot_setup.h. */
#include "admin/users/bot_setup.h"

#include "admin/cli/audit.h"
#include "admin/cli/dates.h"
#include "admin/cli/find_chat.h"
#include "admin/users/display_name.h"
#include "admin/users/people.h"
#include "chatd/bots/action_server.h"
#include "chatd/bots/command.h"
#include "chatd/bots/membership.h"
#include "chatd/bots/relay.h"
#include "log/base/bytes.h"

int bot_groups_add(void *field, const char *value, const char **why)
{
    struct bot_groups *groups = field;
    *why = "at most 32 channels are allowed";
    if (groups->count == BOT_GROUPS_MAX) return -1;
    groups->names[groups->count++] = value;
    return 0;
}

int bot_format_set(void *slack, const char *value, const char **why)
{
    *why = "the format must be parley or slack";
    *(bool *)slack = slice_is_nocase(slice_str(value), "slack");
    return *(bool *)slack || slice_is_nocase(slice_str(value), "parley") ? 0 : -1;
}

int bot_scope_set(void *field, const char *value, const char **why)
{
    struct limit_options *options = field;
    *why = "the scope must be all or post";
    options->has_scope = true;
    for (options->limits.scope = 0; options->limits.scope < SCOPES; options->limits.scope++)
        if (strcmp(value, TOKEN_SCOPE_NAMES[options->limits.scope]) == 0) return 0;
    return -1;
}

int bot_days_set(void *field, const char *value, const char **why)
{
    struct limit_options *options = field;
    uint64_t days;
    *why = "the number of days must be from 0 to 3650";
    if (!slice_number(slice_str(value), &days) || days > TOKEN_DAYS_MAX) return -1;
    options->limits.days = (uint32_t)days;
    options->has_days = true;
    return 0;
}

int bot_apply_limits(const struct cli *cli, const struct limit_options *options, struct bot *bot)
{
    if (options->has_scope) bot->limits.scope = options->limits.scope;
    if (options->has_days) bot->limits.days = options->limits.days;
    if (token_limits_supported(cli->link->task, bot->limits)) return 0;
    return cli_fail(EXIT_FAILED, WHY_NO_TOKEN_LIMITS "; see `parley cluster upgrade`");
}

const char *bot_describe_limits(const struct bot *bot, json_t *json, char out[BOT_LIMITS_BYTES])
{
    char date[DATE_TEXT_BYTES];
    bool posts = bot->limits.scope == SCOPE_POST, expires = bot->until_ms != 0;
    if (posts) json_object_set_new(json, "scope", json_string(TOKEN_SCOPE_NAMES[SCOPE_POST]));
    if (expires) json_object_set_new(json, "until", json_integer(bot->until_ms));
    snprintf(out, BOT_LIMITS_BYTES, "%s%s%s%s", posts ? "only posts" : "",
             posts && expires ? ", " : "", expires ? "valid until " : "",
             expires ? date_text(bot->until_ms, date) : "");
    return out;
}

int bot_print_token(const struct bot *bot)
{
    char limits[BOT_LIMITS_BYTES];
    const char *token = bot->token.data;
    json_t *json = json_pack("{s:s, s:s}", "user", bot->id.data, "token", token);
    if (bot_describe_limits(bot, json, limits)[0] != '\0')
        output_note("parley: the token's limits: %s\n", limits);
    return output_result(json, "%s\n", token);
}

static bool has_app(const struct bot_options *options)
{
    return options->app != NULL && options->app[0] != '\0';
}

int bot_check_options(const struct cli *cli, bool needs_server)
{
    const struct bot_options *options = cli->options;
    if (options->groups.count != 1)
        return cli_fail(EXIT_USAGE, "--chat CHAT is required, exactly once");
    bool web = starts_with(options->to, "https://") || starts_with(options->to, "http://");
    if (needs_server && (!web || strlen(options->to) > RELAY_URL_BYTES_MAX))
        return cli_fail(EXIT_USAGE, "--to is required, with the server's http:// or https:// URL");
    return 0;
}

static int find_app(struct cli_link *link, const char *name, struct bot_setup *setup)
{
    struct person_view *bot = person_new(link->task);
    struct item_view secret;
    int rv = people_find(link, name, false, bot);
    if (rv != 0) return rv;
    setup->bot.id = slice_str(bot->id);
    int err = db_get(link->task, slice_str(HOOKS_STREAM), KEY(HOOKS_APP, setup->bot.id), &secret);
    if (err != 0) return cli_fail(EXIT_FAILED, "--app %s: %s", name, err_text(err));
    if (!is_slack_key(secret.value) || bot->off)
        return cli_fail(EXIT_FAILED,
                        "--app %s: this is not a bot that was created with --format slack, or it "
                        "was removed; see `parley bot list`",
                        name);
    memcpy(setup->secret, secret.value.data, secret.value.len);
    struct action_server server;
    err = action_server_read(link->task, setup->bot.id, &server);
    setup->gets_all_events = server.events != 0;
    return err == 0 ? 0 : cli_fail(EXIT_FAILED, "--app %s: %s", name, err_text(err));
}

int bot_setup_begin(struct cli *cli, struct bot_setup *setup)
{
    const struct bot_options *options = cli->options;
    const struct bot_groups *groups = &options->groups;
    setup->slack |= options->slack || has_app(options);
    int rv = display_name(cli->words[0] != NULL ? cli->words[0] : options->app, &setup->bot.name);
    if (rv == 0) rv = cli_connect_to_change(cli);
    if (rv == 0) rv = bot_apply_limits(cli, &options->limits, &setup->bot);
    if (rv == 0 && has_app(options)) rv = find_app(cli->link, options->app, setup);
    for (unsigned i = 0; i < groups->count && rv == 0; i++) {
        struct stream_head head;
        rv = find_chat(cli->link, groups->names[i], FIND_GROUP, &setup->groups[i]);
        if (rv != 0) return rv;
        const char *id = setup->groups[i];
        int err = db_head(cli->link->task, slice_str(id), &head);
        if (head.version == 0)
            return cli_fail(EXIT_FAILED, "%s: %s", id,
                            err == 0 ? "no such channel" : err_text(err));
        rv = find_chat_plain(cli->link, id,
                             "webhooks and slash commands do not work there, and only a channel "
                             "admin can add a bot");
        if (rv == 0) rv = find_chat_channel(cli->link, id, "choose a channel");
    }
    return rv;
}

int bot_setup_finish(struct cli *cli, struct bot_setup *setup)
{
    const struct bot_options *options = cli->options;
    const struct bot_groups *groups = &options->groups;
    const char *name = task_copy(cli->link->task, setup->bot.name).data;
    struct task *task = cli->link->task;
    struct audit *audit;
    const char *target = strcmp(setup->action, "bot.add") == 0 ? ""
                         : starts_with(setup->action, "bot.")  ? setup->bot.id.data
                                                               : setup->groups[0];
    int rv = record_begin(cli, cli->link, setup->action, target, name, &audit);
    if (rv != 0) return rv;
    if (!has_app(options)) (setup->slack ? slack_key_make : secret_key_make)(setup->secret);
    setup->bot.provisional = true;
    int err = has_app(options) ? 0 : bot_create(task, &setup->bot);
    bool created = !has_app(options) && err == 0;
    for (unsigned i = 0; i < groups->count && err == 0; i++)
        err = bot_join_group(task, slice_str(setup->groups[i]), setup->bot.id,
                             slice_str("operator"), &setup->joined);
    if (err == 0 && setup->configure != NULL) {
        struct db_txn *txn = db_txn(task, slice_str(HOOKS_STREAM));
        if (setup->slack)
            db_set(txn, db_name(task, HOOKS_APP, setup->bot.id), slice_str(setup->secret));
        err = setup->configure(cli, setup, txn);
        if (err == 0) err = db_commit(txn);
    }
    if (created) err = bot_settle(task, &setup->bot, err);
    audit_close(audit, err);
    return err == 0 ? 0 : cli_fail(EXIT_FAILED, "%s: %s", name, err_text(err));
}

int bot_drop_webhooks(struct db_txn *txn, struct slice bot, struct slice chat, seq_t *done)
{
    struct db_scan *scan = db_scan(
        txn->task, query_attributes(slice_str(HOOKS_STREAM), slice_str(HOOKS_TARGET), RELAYS_MAX));
    struct relay_target old;
    struct slice id;
    for (struct item_view item; db_next_item(scan, &item);) {
        if (!key_strip(item.key, HOOKS_TARGET, &id) || relay_decode(item.value, &old) != 0 ||
            !slice_equal(old.bot, bot) || (chat.len > 0 && !slice_equal(old.chat, chat)))
            continue;
        struct slice key = db_name(txn->task, HOOKS_PROGRESS, id);
        struct relay_progress progress;
        struct item_view stored;
        int err = db_get(txn->task, slice_str(HOOKS_STREAM), key, &stored);
        if (err != 0) return err;
        bool has_moved =
            relay_progress_decode(stored.value, &progress) == 0 && progress.done > old.from;
        *done = has_moved ? progress.done : old.from;
        db_drop(txn, key);
        db_drop(txn, db_name(txn->task, HOOKS_TARGET, id));
    }
    return scan->err;
}

int bot_print_slack_app(const struct bot_setup *setup, bool socket_mode)
{
    char verification[SECRET_HASH_BYTES + 1], api[CLI_PATH_BYTES + sizeof(SLACK_API_PATH)];
    const char *id = setup->bot.id.data, *token = setup->bot.token.data;
    if (token == NULL) /* With --app, the existing Slack app needs no new settings. */
        return output_result(json_pack("{s:s}", "user", id), "added to %s\n", id);
    (void)slack_verification_token(slice_str(setup->secret), verification);
    snprintf(api, sizeof(api), "%s" SLACK_API_PATH, setup->page);
    return output_result(
        json_pack("{s:s, s:s, s:s, s:s, s:o}", "user", id, "secret", setup->secret, "token", token,
                  "verification_token", verification, "api_url", json_of_text(slice_str(api))),
        "SLACK_SIGNING_SECRET=%s\nSLACK_BOT_TOKEN=%s\nSLACK_API_URL=%s\n%s=%s\n", setup->secret,
        token, api, socket_mode ? "SLACK_APP_TOKEN" : "SLACK_VERIFICATION_TOKEN",
        socket_mode ? token : verification);
}
