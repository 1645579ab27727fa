/* admin/users/user_role.c -- parley user role. */
#include "admin/cli/dates.h"
#include "admin/users/user_change.h"

enum { NEVER = -1 };

struct role_options {
    int64_t guest_until_ms; /* A time, NEVER, or 0 if the option is absent. */
};

static int set_guest_until(void *field, const char *value, const char **why)
{
    *(int64_t *)field = NEVER;
    return strcmp(value, "never") == 0 ? 0 : future_date_parse(field, value, why);
}

static const struct command_option OPTIONS[] = {
    {"guest-until", "DATE",
     "End a guest's access at DATE in UTC, after a time such as 30d, or never",
     OPTION_CUSTOM(role_options, guest_until_ms, set_guest_until)},
    {0},
};

static int run(struct cli *cli)
{
    const char *role = cli->words[1];
    bool admin = strcmp(role, RANK_ADMIN) == 0, guest = strcmp(role, RANK_GUEST) == 0;
    if (!admin && !guest && strcmp(role, RANK_MEMBER) != 0)
        return cli_fail(EXIT_USAGE, "unknown role \"%.80s\": expected admin, member or guest",
                        role);
    int64_t until_ms = ((const struct role_options *)cli->options)->guest_until_ms;
    if (until_ms != 0 && !guest) return cli_fail(EXIT_USAGE, "--guest-until needs the role guest");
    int rv = cli_connect_to_change(cli);
    if (rv != 0) return rv;
    struct user_change change = {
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
    if (until_ms != 0) {
        struct task *task = cli->link->task;
        user_state_guest_until(task, &change.state, until_ms == NEVER ? 0 : until_ms);
        change.result = task_format(task, "is now a %s", change.state.details).data;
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
        "parley user role anna@example.org member\n"
        "parley user role gus@example.org guest --guest-until 30d",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(role_options, OPTIONS),
    .run = run,
};
