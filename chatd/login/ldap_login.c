/* chatd/login/ldap_login.c -- see ldap_login.h. */
#include "chatd/login/ldap_login.h"

#include "chatd/accounts/browser_session.h"
#include "chatd/accounts/ldap_check.h"
#include "chatd/accounts/text.h"
#include "chatd/accounts/welcome.h"
#include "chatd/db/conflicts.h"
#include "chatd/provision/ldap_sync.h"
#include "chatd/rpc/rpc.h"
#include "log/base/bytes.h"

static int refuse_without_role(struct rpc *rpc)
{
    return rpc_fail(rpc, FAULT_LDAP,
                    "a first login is not possible while the guest group cannot be read; an "
                    "operator can run `parley doctor ldap`");
}

/* Create an account for an LDAP user, but refuse if a local account has the same login or email
 * address. That account may belong to the same person, and a second account would not have their
 * chats. An operator must decide whether to link the two. */
static int create(struct rpc *rpc, const struct managed_entry *entry,
                  struct managed_account *account)
{
    bool confirmed;
    int err = managed_find_local(rpc->task, entry->login, account, &confirmed);
    if (err == ERR_NOT_FOUND)
        err = managed_find_local(rpc->task, entry->email, account, &confirmed);
    if (err == ERR_NOT_FOUND && entry->maybe_guest) return refuse_without_role(rpc);
    if (err == ERR_NOT_FOUND) return managed_create(rpc->task, entry, MANAGED_BY_LDAP, account);
    return err != 0 ? err : rpc_refuse(rpc, (struct fault){.kind = FAULT_UNLINKED});
}

/* Find or create the account, and update it from `entry`. A deactivated account is not reactivated
 * here, because the periodic LDAP sync may have deactivated it based on newer data than `entry`. */
static int try_provision(struct rpc *rpc, const struct managed_entry *entry,
                         struct managed_account *account, bool *created)
{
    int err = managed_find(rpc->task, entry->id, account);
    /* After a restore, the LDAP id may be linked to an account that does not exist. */
    if (err == ERR_NOT_FOUND || (err == 0 && !account->has_account)) {
        err = create(rpc, entry, account);
        *created = err == 0;
    }
    if (err != 0) return err;
    if (!account->off && managed_awaits_role(account, entry)) return refuse_without_role(rpc);
    return account->off ? ERR_NOT_FOUND
                        : managed_update(rpc->task, account, entry, MANAGED_BY_LDAP);
}

static int provision_account(struct rpc *rpc, const struct managed_entry *entry,
                             struct managed_account *account)
{
    bool created = false;
    int err = RETRY_CONFLICTS(rpc->task, try_provision(rpc, entry, account, &created));
    if (err == 0 && created) (void)welcome_user(rpc, slice_str(account->user), slice_str(""));
    return err;
}

int ldap_log_in(struct rpc *rpc)
{
    const struct ldap_settings *settings = &rpc->worker->front->config->ldap;
    const struct ldap_person *person;
    struct managed_account account;
    int err =
        ldap_check_person(rpc, ASK_BY_LOGIN, text_trim(arg_text(rpc->args, "login")), &person);
    if (err != 0) return err;
    err = managed_find(rpc->task, person->id, &account);
    if (err != 0 && err != ERR_NOT_FOUND) return err;
    struct slice browser = err == 0 ? browser_known(rpc, slice_str(account.user)) : slice_str("");
    err = ldap_check_password(rpc, person, browser, arg_text(rpc->args, "password"));
    const struct managed_entry entry = sync_entry(settings, person);
    if (err == 0) err = provision_account(rpc, &entry, &account);
    if (err != 0) return err;

    struct db_txn *txn = account_txn(rpc->task, slice_str(account.user));
    db_if_equals(txn, slice_str(USER_MANAGED), person->id);
    /* Mark the password as managed by LDAP again, in case a restore dropped the marker. */
    db_set(txn, slice_str(USER_PASSWORD), slice_str(PASSWORD_MANAGED));
    err = browser_log_in(
        rpc, txn,
        (struct browser_login){
            .how = "by an LDAP password", .by_ldap = true, .otp = arg_text(rpc->args, "otp")});
    if (err == 0) out_key_string(rpc->reply, "user", slice_str(account.user));
    return err;
}
