/* admin/users/user_activate.c -- parley user deactivate and user activate. */
#include "admin/users/user_change.h"
#include "chatd/accounts/reset_link.h"

static int deactivate(struct cli *cli)
{
    int rv = cli_connect_to_change(cli);
    if (rv != 0) return rv;
    struct task *task = cli->link->task;
    const struct user_change change = {
        .action = "user.deactivate",
        .details = "",
        .sets = {{.key = slice_str(USER_OFF), .value = db_time(task, env_wall_ms(task->env))},
                 reset_links_cut(task)},
        .fences = true,
        .result = "is deactivated and can no longer log in",
        .json_key = "active",
        .json_value = json_false()};
    return user_change(cli, &change);
}

static int activate(struct cli *cli)
{
    const struct user_change change = {
        .action = "user.activate",
        .details = "",
        .sets = {{.key = slice_str(USER_OFF), .flags = TXN_SET_DROP}},
        .fences = true,
        .result = "is active and can log in",
        .json_key = "active",
        .json_value = json_true()};
    int rv = cli_connect_to_change(cli);
    return rv != 0 ? rv : user_change(cli, &change);
}

const struct command COMMAND_USER_DEACTIVATE = {
    .name = "user deactivate",
    .arguments = "USER",
    .summary = "Close a user's connections and refuse their logins",
    .details =
        "The user's messages are kept. Any password reset links for the user become "
        "invalid. " USER_ARGUMENT_HELP,
    .example = "parley user deactivate anna@example.org",
    .shared = CLI_CLUSTER,
    .run = deactivate,
};

const struct command COMMAND_USER_ACTIVATE = {
    .name = "user activate",
    .arguments = "USER",
    .summary = "Let a deactivated user log in again",
    .details = USER_ARGUMENT_HELP,
    .example = "parley user activate anna@example.org",
    .shared = CLI_CLUSTER,
    .run = activate,
};
