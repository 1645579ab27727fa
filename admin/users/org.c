/* admin/users/org.c -- parley org visibility, addresses, notifications, notify-default,
 * second-factor and encrypt: settings for the whole organization. */
#include "admin/cli/audit.h"
#include "chatd/admin/settings.h"

static int store(struct cli *cli, const struct org_setting *setting, const char *name)
{
    struct audit *audit;
    const struct org_value *value = setting_value(setting, slice_str(name));
    if (value == NULL) return cli_fail(EXIT_USAGE, "%.80s: expected %s", name, setting->expected);
    int rv = cli_connect_to_change(cli);
    if (rv == 0) rv = record_begin(cli, cli->link, setting->action, "", name, &audit);
    if (rv != 0) return rv;
    int err = setting_write(cli->link->task, setting, value);
    record_end(cli->link, audit, err);
    return err == 0 ? 0 : cli_fail(EXIT_FAILED, "%s", err_text(err));
}

static int show_or_set(struct cli *cli, enum org_setting_id id)
{
    const struct org_setting *setting = &ORG_SETTINGS[id];
    const struct org_value *value;
    int rv = cli->words[0] == NULL ? cli_connect(cli) : store(cli, setting, cli->words[0]);
    if (rv != 0) return rv;
    int err = setting_read(cli->link->task, setting, &value);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s", err_text(err));
    return output_result(json_pack("{s:s}", setting->key, value->name), "%s\n", value->meaning);
}

static int run_people(struct cli *cli)
{
    return show_or_set(cli, SETTING_VISIBILITY);
}

static int run_notices(struct cli *cli)
{
    return show_or_set(cli, SETTING_NOTIFICATIONS);
}

static int run_notify_default(struct cli *cli)
{
    return show_or_set(cli, SETTING_NOTIFY_DEFAULT);
}

static int run_second_factor(struct cli *cli)
{
    return show_or_set(cli, SETTING_SECOND_FACTOR);
}

static int run_addresses(struct cli *cli)
{
    return show_or_set(cli, SETTING_ADDRESSES);
}

static int run_encrypt(struct cli *cli)
{
    int rv = show_or_set(cli, SETTING_ENCRYPTION);
    if (rv == 0 && cli->words[0] != NULL && strcmp(cli->words[0], ENCRYPTION_OFF) != 0)
        output_note(
            "The web client now connects only to the hosts that its front-end lists. In "
            "each chatd.ini, list every other front-end as `other-frontend` (unless a load "
            "balancer serves them all), and make `s3` name the host that serves the "
            "bucket without a redirect.\n");
    return rv;
}

const struct command COMMAND_ORG_PEOPLE = {
    .name = "org visibility",
    .arguments = "[all|shared]",
    .summary = "Show or set which other users a user can see",
    .details =
        "With `all`, the default, users see everybody. With `shared`, they see only those with "
        "whom they share a channel.",
    .example = "parley org visibility shared",
    .shared = CLI_CLUSTER,
    .run = run_people,
};

const struct command COMMAND_ORG_ADDRESSES = {
    .name = "org addresses",
    .arguments = "[members|hidden]",
    .summary = "Show or set whether members see each other's email addresses",
    .details =
        "With `members`, the setting of a new organization, members see verified addresses on "
        "profile cards, and members and bots can look them up. Guests and the users of your own "
        "applications never can. An upgraded organization starts with `hidden`.",
    .example = "parley org addresses members",
    .shared = CLI_CLUSTER,
    .run = run_addresses,
};

const struct command COMMAND_ORG_NOTICES = {
    .name = "org notifications",
    .arguments = "[text|name|none]",
    .summary = "Show or set how much of a message push notifications reveal",
    .details =
        "With `text`, the default, they show the sender and the text. With `name`, they show the "
        "sender and the chat. With `none`, they say only that there is a message.",
    .example = "parley org notifications name",
    .shared = CLI_CLUSTER,
    .run = run_notices,
};

const struct command COMMAND_ORG_NOTIFY_DEFAULT = {
    .name = "org notify-default",
    .arguments = "[all|mentions]",
    .summary = "Show or set what notifies users who have not chosen a rule",
    .details =
        "With `all`, every message does. With `mentions`, only direct messages, mentions and "
        "keywords do.",
    .example = "parley org notify-default mentions",
    .shared = CLI_CLUSTER,
    .run = run_notify_default,
};

const struct command COMMAND_ORG_SECOND_FACTOR = {
    .name = "org second-factor",
    .arguments = "[optional|admins|everyone]",
    .summary = "Show or set who must use two-factor authentication",
    .details =
        "The default is `optional`. An authenticator app or a passkey meets the requirement. It "
        "does not apply to single sign-on, tokens or bots.",
    .example = "parley org second-factor admins",
    .shared = CLI_CLUSTER,
    .run = run_second_factor,
};

const struct command COMMAND_ORG_ENCRYPT = {
    .name = "org encrypt",
    .arguments = "[off|allowed|default]",
    .summary = "Show or set whether chats can be end-to-end encrypted",
    .details =
        "With `allowed`, the setting of a new cluster, users can turn on encryption in a direct "
        "message or a private channel. With `default`, clients also turn it on in new direct "
        "messages and new private channels of up to 50 members. With `off`, the setting of an "
        "upgraded cluster, nobody can turn it on. Chats that are encrypted always stay encrypted. "
        "Webhooks, slash commands and clients that do not support encryption cannot write in them. "
        "While encryption is allowed, and once a chat is encrypted, the web client connects only "
        "to its own front-end and to the hosts in that front-end's `other-frontend` and `s3` "
        "settings.",
    .example = "parley org encrypt allowed",
    .shared = CLI_CLUSTER,
    .run = run_encrypt,
};
