/* admin/users/user_role.c -- parley user role. */
#include "admin/users/user_change.h"

static int run(struct cli *cli)
{
    const char *role = cli->words[1];
    bool admin = strcmp(role, RANK_ADMIN) == 0, guest = strcmp(role, RANK_GUEST) == 0;
    if (!admin && !guest && strcmp(role, RANK_MEMBER) != 0)
        return cli_fail(EXIT_USAGE, "unknown role \"%.80s\": expected admin, member or guest",
                        role);
    int rv = cli_connect_to_change(cli);
    if (rv != 0) return rv;
    struct user_change change = {
        .action = "user.role",
        .details = role,
        .state = user_state_role(cli->link->task, role),
        .result = "is now a regular member",
        .json_key = "rank",
        .json_value = json_string(role),
        .ldap_undoes = guest ? NULL : "if ldap-admins or ldap-guests gives another role"};
    if (admin) {
        change.allow_new = true;
        change.result = "is now an administrator of the organization";
    } else if (guest) {
        change.restricts = true;
        change.result = "is now a guest, and sees only their own channels";
    }
    return user_change(cli, &change);
}

const struct command COMMAND_USER_ROLE = {
    .name = "user role",
    .arguments = "USER admin|member|guest",
    .summary = "Set a user's role in the organization",
    .details =
        "Administrators invite and moderate users. Guests see only the channels that they are "
        "added to. To make a user an administrator, give the id that `parley user list` shows. For "
        "that role, the command refuses a login or name that could itself be an id. "
        "For other roles, " USER_ARGUMENT_HELP,
    .example =
        "parley user role u42zhbirht6a4cmm admin\n"
        "parley user role anna@example.org member",
    .shared = CLI_CLUSTER,
    .run = run,
};
