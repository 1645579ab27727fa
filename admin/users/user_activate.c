/* admin/users/user_activate.c -- parley user deactivate and user activate. */
#include "admin/users/user_change.h"

static int deactivate(struct cli *cli)
{
    int rv = cli_connect_to_change(cli);
    if (rv != 0) return rv;
    const struct user_change change = {.action = "user.deactivate",
                                       .details = "",
                                       .state = user_state_active(cli->link->task, false),
                                       .result = "is deactivated and can no longer log in",
                                       .json_key = "active",
                                       .json_value = json_false()};
    return user_change(cli, &change);
}

static int activate(struct cli *cli)
{
    int rv = cli_connect_to_change(cli);
    if (rv != 0) return rv;
    const struct user_change change = {.action = "user.activate",
                                       .details = "",
                                       .state = user_state_active(cli->link->task, true),
                                       .result = "is active and can log in",
                                       .json_key = "active",
                                       .json_value = json_true()};
    return user_change(cli, &change);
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
