/* chatd/login/op_password.c -- me.password: set the user's own login name and password.
 *
 * This ends what the old password has granted (chatd/admin/identity.h). */
#include "chatd/accounts/browser_session.h"
#include "chatd/accounts/password.h"
#include "chatd/accounts/reauth.h"
#include "chatd/accounts/text.h"
#include "chatd/admin/identity.h"

static int read_names(struct rpc *rpc, struct slice login, struct login_change *names)
{
    struct item_view account;
    int err = login_change_read(db_txn(rpc->task, rpc->user_stream), login, names);
    if (err == 0) err = db_get(rpc->task, rpc->user_stream, slice_str(USER_ACCOUNT), &account);
    if (err != 0) return err;
    if (account.version == 0) return rpc_fail(rpc, FAULT_DENIED, WHY_NO_ACCOUNT);
    if (names->after.len == 0 && names->before.key.len == 0)
        return rpc_fail(rpc, FAULT_FIELD,
                        "login is required because this account has no login name yet");
    const char *why = names->renamed ? login_validate(login) : NULL;
    return why != NULL ? rpc_bad_field(rpc, "login", why) : 0;
}

/* A confirmed email address stays confirmed if the user changes only its spelling, such as its
 * case. */
static bool stays_confirmed(const struct login_change *names)
{
    struct item_view name, confirm;
    return !names->renamed && !login_unconfirmed(names->rows, &name, &confirm);
}

static int check_new_password(struct rpc *rpc)
{
    const char *why =
        password_validate(arg_text(rpc->args, "new"), text_trim(arg_text(rpc->args, "login")));
    return why != NULL ? rpc_bad_field(rpc, "new", why) : 0;
}

static int require_local(struct rpc *rpc, struct db_txn *txn)
{
    struct item_view managed;
    int err = db_get(rpc->task, rpc->user_stream, slice_str(USER_MANAGED), &managed);
    db_if_absent(txn, slice_str(USER_MANAGED));
    if (err != 0 || managed.version == 0) return err;
    return rpc_fail(rpc, FAULT_DENIED, "change your login and password in the company directory");
}

static int op_me_password(struct rpc *rpc)
{
    struct task *task = rpc->task;
    struct slice login = text_trim(arg_text(rpc->args, "login"));
    struct slice password = arg_text(rpc->args, "new"), hash;
    struct db_txn *txn = browser_txn(rpc);
    struct login_change names;
    int err = read_names(rpc, login, &names);
    if (err == 0) err = require_local(rpc, txn);
    if (err == 0) err = password_hash(rpc, rpc->user, password, &hash);
    if (err == 0 && names.renamed) err = login_claim(task, login, names.after, rpc->user);
    if (err != 0)
        return err == ERR_EXISTS ? rpc_refuse(rpc, (struct fault){.kind = FAULT_TAKEN}) : err;

    db_set(txn, slice_str(USER_PASSWORD), hash);
    login_change_put(txn, &names, stays_confirmed(&names));
    unsigned removed_count = 0;
    err = identity_change_credentials(rpc, txn, NULL, &removed_count);
    if (txn->outcome.status == 0 && txn->outcome.version != 0)
        login_change_finish(task, &names, rpc->user);
    if (removed_count > 0) out_key_uint(rpc->reply, "passkeys_removed", removed_count);
    /* ERR_NOT_FOUND means that the account changed concurrently, for example in another browser
     * tab. */
    return err == ERR_NOT_FOUND ? ERR_BUSY : err;
}

const struct op_row PASSWORD_OPS[] = {
    {.name = "me.password",
     .guards = GUARD_ALLOW_MUTED | GUARD_NO_TOKEN,
     .reauth = &REAUTH_NEW_METHOD,
     .audit_when = "removing passkeys",
     .run = op_me_password,
     .precheck = check_new_password,
     .does = "Sets the user's login name and password, and logs out all their other browsers. It "
             "also removes the passkeys and holds the scheduled messages of all other logins, "
             "including past ones. The passkey with which this browser logged in is kept. The "
             "request fails with 403 if the user authenticated with another application's token, "
             "because such a user has no Parley account.",
     .fields = FIELDS(OPTIONAL("old", STRING, "the current password, if there is one",
                               .max = PASSWORD_BYTES_MAX),
                      OPTIONAL("login", STRING,
                               "a name or email address to log in with; required if the account "
                               "has no login name yet",
                               .max = LOGIN_BYTES_MAX),
                      REQUIRED("new", STRING, "the new password: 8 characters or more",
                               .max = PASSWORD_BYTES_MAX)),
     .answers = FIELDS(MAYBE("passkeys_removed", "int", "how many passkeys were removed, if any")),
     .example = "{\"login\":\"zoe@example.org\",\"new\":\"correct horse\"}",
     .answer = "{}"},
    {0},
};
