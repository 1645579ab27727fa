/* admin/users/bot_setup.h -- what `bot add`, `webhook add` and `command add` share: each creates a
 * bot and adds it to groups. */
#ifndef ADMIN_USERS_BOT_SETUP_H_
#define ADMIN_USERS_BOT_SETUP_H_

#include "admin/users/page_url.h"
#include "chatd/bots/bot.h"
#include "chatd/bots/signature.h"

enum { BOT_GROUPS_MAX = 32 };

/* The --scope and --days options. */
struct limit_options {
    struct token_limits limits;
    bool has_scope, has_days;
};
int bot_scope_set(void *options, const char *value, const char **why);
int bot_days_set(void *options, const char *value, const char **why);
#define BOT_LIMIT_OPTIONS(tag, scope_default, days_default)                                  \
    {"scope", "SCOPE",                                                                       \
     "Let the token do this: all, or post to only post (default: " scope_default ")",        \
     OPTION_CUSTOM(tag, limits, bot_scope_set)},                                             \
    {                                                                                        \
        "days", "N",                                                                         \
            "Expire the token after N days, or never if N is 0 (default: " days_default ")", \
            OPTION_CUSTOM(tag, limits, bot_days_set)                                         \
    }

struct bot_options {
    struct bot_groups {
        const char *names[BOT_GROUPS_MAX]; /* Ids or titles. */
        unsigned count;
    } groups;
    const char *to, *url;
    bool slack;                   /* --format slack. */
    enum hook_format hook_format; /* The --format of an incoming webhook. */
    /* The value of --app (a Slack app's bot), or empty. NULL if the command has no such option. */
    const char *app;
    bool mentions, remove;
    unsigned events; /* --events, as in struct action_server. */
    struct limit_options limits;
};
/* The --chat option, which may be repeated. */
int bot_groups_add(void *groups, const char *value, const char **why);
#define BOT_CHAT_OPTION(help)                                                        \
    {                                                                                \
        "chat", "CHAT ...", help, OPTION_CUSTOM(bot_options, groups, bot_groups_add) \
    }

/* The --format and --app options. */
int bot_format_set(void *slack, const char *value, const char **why);
#define BOT_APP_OPTION                                                          \
    {                                                                           \
        "app", "BOT", "Use the bot and the secrets of this existing Slack app", \
            OPTION_NONEMPTY(bot_options, app)                                   \
    }
#define BOT_FORMAT_OPTIONS                                                                  \
    {"format", "FORMAT", "Send requests in this format: parley or slack (default: parley)", \
     OPTION_CUSTOM(bot_options, slack, bot_format_set)},                                    \
        BOT_APP_OPTION

struct bot_setup {
    const char *action; /* The action's name in the audit log. */
    /* The bot to create, named by the command's first argument. With --app, the bot already exists,
     * and no token is set. */
    struct bot bot;
    /* Optional callback that adds the bot's settings to `txn`, a transaction on HOOKS_STREAM. It
     * runs after the bot has joined its groups. Returns 0 or an ERR_*. */
    int (*configure)(const struct cli *cli, const struct bot_setup *setup, struct db_txn *txn);
    bool
        slack; /* It is a Slack app. bot_setup_begin also sets this for --format slack and --app. */
    char page[CLI_PATH_BYTES];          /* The web client's URL, if the command needs it. */
    const char *groups[BOT_GROUPS_MAX]; /* The groups' ids, set by bot_setup_begin. */
    /* The seq of the bot's join event in the last group, or 0 if it was already a member. */
    seq_t joined;
    bool gets_all_events;             /* The app of --app was set up with `parley app add`. */
    char secret[SLACK_KEY_BYTES + 1]; /* Signs the requests to the bot's server. */
};

/* Describe the limits of the bot's token, as in "only posts, valid until ...", and add them to
 * `json`. Returns an empty text if there are none. */
enum { BOT_LIMITS_BYTES = 64 };
const char *bot_describe_limits(const struct bot *bot, json_t *json, char out[BOT_LIMITS_BYTES]);

/* The functions below return 0, or an exit code after printing an error. Except for the two that
 * take a struct bot, cli->options must be a struct bot_options. */

/* Check that the options name exactly one group. If `needs_server` is set, they must also name a
 * server. */
MUST_CHECK int bot_check_options(const struct cli *cli, bool needs_server);
/* Replace bot->limits with the options that were given. `cli` must be connected. */
MUST_CHECK int bot_apply_limits(const struct cli *cli, const struct limit_options *options,
                                struct bot *bot);
/* Print the bot's new token, and a note about its limits. */
MUST_CHECK int bot_print_token(const struct bot *bot);
/* Check the name, connect, and find the groups. */
MUST_CHECK int bot_setup_begin(struct cli *cli, struct bot_setup *setup);
/* Create the bot, add it to the groups and configure it. */
MUST_CHECK int bot_setup_finish(struct cli *cli, struct bot_setup *setup);
/* Print the settings of a Slack app, as the environment variables that Slack's Bolt framework
 * reads. */
MUST_CHECK int bot_print_slack_app(const struct bot_setup *setup, bool socket_mode);
/* Make `txn` drop a Slack app's outgoing webhook in `chat`, or all of them if that is empty.
 * *done is set to the last event that a dropped one has delivered. Returns 0 or an ERR_*. */
MUST_CHECK int bot_drop_webhooks(struct db_txn *txn, struct slice bot, struct slice chat,
                                 seq_t *done);

#endif /* ADMIN_USERS_BOT_SETUP_H_ */
