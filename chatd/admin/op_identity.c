/* chatd/admin/op_identity.c -- user.login and user.logout; see identity.h. */
#include "chatd/accounts/email.h"
#include "chatd/accounts/login.h"
#include "chatd/admin/identity.h"
#include "chatd/rpc/rpc.h"

static int refuse(struct rpc *rpc, int err, const char *why_not_found)
{
    if (err == ERR_NOT_FOUND) return rpc_bad_field(rpc, "user", why_not_found);
    if (err == ERR_EXISTS) return rpc_refuse(rpc, (struct fault){.kind = FAULT_TAKEN});
    if (err != ERR_PERM) return err;
    return rpc_fail(rpc, FAULT_DENIED, "only an operator can do this to an administrator");
}

static int op_user_login(struct rpc *rpc)
{
    struct identity_login request = {.user = arg_text(rpc->args, "user"),
                                     .by = rpc->user,
                                     .login = arg_text(rpc->args, "login")};
    const char *why = identity_validate(&request.login);
    if (why != NULL) return rpc_bad_field(rpc, "login", why);
    int err = identity_set_login(rpc->task, &request);
    if (err != 0) return refuse(rpc, err, "must have a Parley account that is not linked to LDAP");
    if (email_may_notify(rpc->worker, request.user, request.former_address))
        email_printf(
            rpc->worker, request.user, request.former_address,
            "An administrator changed your Parley login",
            "An administrator has changed the name that you log in with at\n%s\n\n"
            "It is now: %.*s\n\n"
            "This address may no longer get security emails, such as notices of password\n"
            "resets. To get them, confirm your address under Settings > Login and password.\n\n"
            "If you did not ask for this, contact your administrators.\n",
            rpc->worker->front->config->origins[0], (int)request.login.len,
            (const char *)request.login.data);
    return 0;
}

static int op_user_logout(struct rpc *rpc)
{
    const struct identity_logout request = {.user = arg_text(rpc->args, "user"),
                                            .by = rpc->user,
                                            .password = arg_flag(rpc->args, "remove_password")};
    if (id_is_bot(request.user)) return rpc_bad_field(rpc, "user", "must not be a bot");
    return refuse(rpc, identity_log_out(rpc->task, request), "must be an existing user");
}

const struct op_row IDENTITY_OPS[] = {
    {.name = "user.login",
     .audit_when = "a change",
     .run = op_user_login,
     .flags = OP_ORG_ADMIN,
     .does = "Sets the name or email address that a user logs in with, and revokes their reset "
             "links. The password and sessions stay. An address gets no reset links until the user "
             "has confirmed it. The user is told at their former address, and by `login_changed` "
             "in `me.get`. For administrators of the organization. Only an operator can do this to "
             "an administrator.",
     .fields = FIELDS(REQUIRED("user", USER, "a user who has a Parley account"),
                      REQUIRED("login", STRING, "the new login", .max = LOGIN_BYTES_MAX)),
     .answers = NO_FIELDS,
     .example = "{\"user\":\"<ACCOUNT>\",\"login\":\"Zoe@example.org\"}",
     .answer = "{}"},

    {.name = "user.logout",
     .run = op_user_logout,
     .flags = OP_ORG_ADMIN,
     .does =
         "Revokes all sessions, tokens and reset links of a user, who may be deactivated. Their "
         "connections are closed with code 4501. For administrators of the organization. Only "
         "an operator can do this to an administrator.",
     .fields = FIELDS(REQUIRED("user", USER, "the user"),
                      OPTIONAL("remove_password", BOOL,
                               "`true`: also remove the user's password and passkeys. The company "
                               "password of an LDAP account keeps working")),
     .answers = NO_FIELDS,
     .example = "{\"user\":\"oscar\"}",
     .answer = "{}"},
    {0},
};
