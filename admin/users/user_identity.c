/* admin/users/user_identity.c -- parley user set-login and user logout. */
#include "admin/users/people.h"
#include "chatd/admin/identity.h"
#include "chatd/mail/mail.h"

struct identity_options {
    bool confirmed, password;
};

static const struct command_option LOGIN_OPTIONS[] = {
    {"confirmed", NULL, "Trust the email address, so that it can receive reset links at once",
     OPTION_FLAG(identity_options, confirmed)},
    {0}};
static const struct command_option LOGOUT_OPTIONS[] = {
    {"remove-password", NULL, "Also remove the user's password and passkeys",
     OPTION_FLAG(identity_options, password)},
    {0}};

static int set_login(struct cli *cli)
{
    const struct identity_options *options = cli->options;
    struct identity_login request = {.login = slice_str(cli->words[1]),
                                     .confirmed = options->confirmed};
    const char *why = identity_validate(&request.login);
    bool is_address = mail_address_valid(request.login);
    if (why == NULL && request.confirmed && !is_address)
        why = "must be an email address if you pass --confirmed";
    if (why != NULL) return cli_fail(EXIT_USAGE, "the login %s", why);
    int rv = cli_connect_to_change(cli);
    if (rv != 0) return rv;
    struct person_view *user = person_new(cli->link->task);
    rv = people_find(cli->link, cli->words[0], false, user);
    if (rv != 0) return rv;

    request.user = slice_str(user->id);
    int err = identity_set_login(cli->link->task, &request);
    if (err == 0 && !request.changed)
        return person_result(user, "already has this login; nothing was changed");
    if (err == ERR_EXISTS)
        return cli_fail(EXIT_FAILED, "%s is another user's login or display name", cli->words[1]);
    if (err == ERR_NOT_FOUND && user->ldap)
        return cli_fail(EXIT_FAILED,
                        "%s is linked to LDAP: change the login in the directory, or run `parley "
                        "ldap unlink` first",
                        cli->words[0]);
    if (err == ERR_NOT_FOUND)
        return cli_fail(EXIT_FAILED, "%s has no Parley account, and therefore no login",
                        cli->words[0]);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s: %s", cli->words[0], err_text(err));
    return person_result(user, is_address && !request.confirmed
                                   ? "has the new login, and must confirm it to get email"
                                   : "has the new login");
}

static int log_out(struct cli *cli)
{
    const struct identity_options *options = cli->options;
    int rv = cli_connect_to_change(cli);
    if (rv != 0) return rv;
    struct person_view *user = person_new(cli->link->task);
    rv = people_find(cli->link, cli->words[0], false, user);
    if (rv != 0) return rv;
    const struct identity_logout request = {.user = slice_str(user->id),
                                            .password = options->password};
    if (id_is_bot(request.user))
        return cli_fail(EXIT_FAILED, "%s is a bot; use `parley bot token`", cli->words[0]);
    const char *details;
    int err = identity_logout_details(cli->link->task, request, &details);
    if (err == 0) err = identity_log_out(cli->link->task, request);
    if (err != 0)
        return cli_fail(EXIT_FAILED, "%s: %s", cli->words[0],
                        err == ERR_NOT_FOUND ? "the user is erased" : err_text(err));
    if (strcmp(details, IDENTITY_WITH_PASSKEYS) == 0)
        return person_result(user,
                             "is logged out everywhere and has no passkey, but their company "
                             "password still works: change it in the directory");
    return person_result(user, request.password
                                   ? "is logged out everywhere, and has no password or passkey"
                                   : "is logged out everywhere");
}

const struct command COMMAND_USER_SET_LOGIN = {
    .name = "user set-login",
    .arguments = "USER LOGIN",
    .summary = "Set the username or email address that a user logs in with",
    .details =
        "The password and sessions stay, and reset links become invalid. " USER_ARGUMENT_HELP,
    .example = "parley user set-login anna@example.org anna.berg@example.org",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(identity_options, LOGIN_OPTIONS),
    .run = set_login,
};

const struct command COMMAND_USER_LOGOUT = {
    .name = "user logout",
    .arguments = "USER",
    .summary = "Revoke all sessions, tokens and reset links of a user",
    .details = "This also works while the user is deactivated. " USER_ARGUMENT_HELP,
    .example = "parley user logout anna@example.org --remove-password",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(identity_options, LOGOUT_OPTIONS),
    .run = log_out,
};
