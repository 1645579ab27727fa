/* admin/users/org.c -- parley org visibility, addresses, notifications, notify-default,
 * second-factor and encrypt: settings for the whole organization. */
#include <stdlib.h>

#include "admin/cli/prompt.h"
#include "admin/users/people.h"
#include "chatd/admin/settings.h"

enum { BLOCKED_NAMES_MAX = 50 };

struct factor_options {
    bool yes;
};

static const struct command_option FACTOR_OPTIONS[] = {
    {"yes", NULL, "Do not ask before blocking users", OPTION_FLAG(factor_options, yes)},
    {0},
};

struct blocked {
    struct task *task;
    bool admins, others; /* Who newly needs a second factor. */
    uint64_t count;
    int err;
};

static void print_if_blocked(void *arg, const struct person_view *person)
{
    struct blocked *blocked = arg;
    bool lacks = false;
    if (blocked->err == 0 && (person->admin ? blocked->admins : blocked->others))
        blocked->err = person_lacks_factor(blocked->task, person, &lacks);
    if (!lacks || ++blocked->count > BLOCKED_NAMES_MAX) return;
    if (blocked->count == 1)
        output_note("parley: this blocks these users until they set up or use a second factor:\n");
    char *name = person_text(person);
    output_note("  %s\n", name);
    free(name);
}

/* List the users whom the new second-factor policy blocks, and in a terminal, ask to continue. */
static int review_blocked(struct cli *cli, const struct org_value *policy)
{
    struct task *task = cli->link->task;
    const struct factor_options *options = cli->options;
    const struct org_value *current;
    int err = setting_read(task, &ORG_SETTINGS[SETTING_SECOND_FACTOR], &current);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s", err_text(err));
    if (policy <= current) return 0; /* The values are in order of strictness. */
    struct blocked blocked = {.task = task,
                              .admins = strcmp(current->name, FACTOR_OPTIONAL) == 0,
                              .others = strcmp(policy->name, FACTOR_EVERYONE) == 0};
    char after[DIRECTORY_KEY_BYTES + 1] = "", next[sizeof(after)];
    const struct people_query wanted = {.words = "",
                                        .after = after,
                                        .limit = PAGE_PEOPLE,
                                        .no_bots = true,
                                        .list = blocked.others ? 0 : DIRECTORY_ADMINS};
    const struct task_block *mark = task_mark(task);
    do {
        err = people_list(task, &wanted, print_if_blocked, &blocked, next);
        if (err == 0) err = blocked.err;
        if (err != 0) return cli_fail(EXIT_FAILED, "cannot list the users: %s", err_text(err));
        memcpy(after, next, sizeof(after));
        task_free_since(task, mark);
    } while (after[0] != '\0');
    if (blocked.count > BLOCKED_NAMES_MAX)
        output_note("  and %" PRIu64 " more\n", blocked.count - BLOCKED_NAMES_MAX);
    bool asks = blocked.count > 0 && !options->yes && prompt_possible();
    if (!asks || prompt_continue(cli->link)) return 0;
    return cli_fail(EXIT_FAILED, "nothing was changed");
}

static int store(struct cli *cli, const struct org_setting *setting, const char *name)
{
    const struct org_value *value = setting_value(setting, slice_str(name));
    if (value == NULL) return cli_fail(EXIT_USAGE, "%.80s: expected %s", name, setting->expected);
    int rv = cli_connect_to_change(cli);
    if (rv == 0 && setting == &ORG_SETTINGS[SETTING_SECOND_FACTOR]) rv = review_blocked(cli, value);
    if (rv != 0) return rv;
    int err = setting_write(cli->link->task, setting, value);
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
        "does not apply to single sign-on, tokens or bots. The command first lists the users whom "
        "it blocks, and in a terminal asks whether to continue.",
    .example = "parley org second-factor admins",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(factor_options, FACTOR_OPTIONS),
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
