/* admin/users/user_activate.c -- parley user deactivate and user activate. */
#include "admin/users/user_change.h"
#include "chatd/admin/owned.h"
#include "log/base/bytes.h"
#include "log/base/escape.h"

static void warn_about_owned_channels(struct task *task, const char *user)
{
    struct owned owned;
    int err = owned_find(task, slice_str(user), &owned);
    if (err != 0)
        output_note("parley: cannot list the channels that the user owns: %s\n", err_text(err));
    if (owned.count == 0) return;
    output_note(
        "parley: the user owns these channels%s; name new owners with `parley chat owner CHANNEL "
        "USER`:\n",
        owned.more ? ", and perhaps more" : "");
    for (unsigned i = 0; i < owned.count; i++) {
        struct buf *line = task_buf(task);
        buf_append(line, owned.chats[i]);
        buf_str(line, "  ");
        escape_text(owned.titles[i], line);
        output_note("  %.*s\n", (int)line->len, (const char *)line->data);
    }
}

static void report_consequences(struct task *task, const char *user)
{
    output_note(
        "parley: the invitation link that the user joined with and any links that they created are "
        "revoked\n");
    warn_about_owned_channels(task, user);
}

static int deactivate(struct cli *cli)
{
    int rv = cli_connect_to_change(cli);
    if (rv != 0) return rv;
    const struct user_change change = {
        .state = user_state_active(cli->link->task, false),
        .result = "is deactivated and can no longer log in; their sessions and tokens are revoked",
        .json_key = "active",
        .json_value = json_false(),
        .then = report_consequences};
    return user_change(cli, &change);
}

static void explain_new_login(struct task *, const char *user)
{
    if (id_is_bot(slice_str(user)))
        output_note(
            "parley: deactivation revokes a bot's token and URL; `parley bot token` creates new "
            "ones\n");
}

static int activate(struct cli *cli)
{
    int rv = cli_connect_to_change(cli);
    if (rv != 0) return rv;
    const struct user_change change = {
        .state = user_state_active(cli->link->task, true),
        .result = "is active and can log in",
        .then = explain_new_login,
        .json_key = "active",
        .json_value = json_true(),
        .ldap_undoes = "if the person is missing or disabled in the directory"};
    return user_change(cli, &change);
}

const struct command COMMAND_USER_DEACTIVATE = {
    .name = "user deactivate",
    .arguments = "USER",
    .summary = "Revoke a user's sessions and tokens, and refuse their logins",
    .details =
        "The user's messages are kept. Any password reset links for the user become "
        "invalid, and so do the invitation link that they joined with and any that they "
        "created. Their scheduled messages are held. " USER_ARGUMENT_HELP,
    .example = "parley user deactivate anna@example.org",
    .shared = CLI_CLUSTER,
    .run = deactivate,
};

const struct command COMMAND_USER_ACTIVATE = {
    .name = "user activate",
    .arguments = "USER",
    .summary = "Let a deactivated user log in again",
    .details = "Their old sessions and tokens stay invalid. " USER_ARGUMENT_HELP,
    .example = "parley user activate anna@example.org",
    .shared = CLI_CLUSTER,
    .run = activate,
};
