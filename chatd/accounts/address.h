/* chatd/accounts/address.h -- which account an email address identifies, and who may know that.
 *
 * An address is verified if its user has confirmed it, or if it comes from an import, an operator,
 * the identity provider or the company directory. An unconfirmed address identifies nobody, because
 * anyone can sign up with it.
 *
 * Thread: the task's. Results are in the task's memory.
 * Tests: tests/web/auth/admission.test.mjs. */
#ifndef CHATD_ACCOUNTS_ADDRESS_H_
#define CHATD_ACCOUNTS_ADDRESS_H_

#include "chatd/accounts/login.h"

enum { ADDRESS_HOLDERS_MAX = 16 };

/* An account that has an email address or a username. */
struct address_holder {
    struct slice user;
    struct slice name; /* The address or username that was looked up. */
    bool verified;     /* `name` is the account's verified address. */
    bool off, managed; /* The account is deactivated, or linked to LDAP. */
};
struct address_holders {
    struct address_holder at[ADDRESS_HOLDERS_MAX];
    unsigned count;
};
/* Find the accounts that have any of `names`, which newlines separate. Each is listed once. A
 * deactivated account does not hold an address that it has never confirmed. */
MUST_CHECK int address_find_holders(struct task *task, struct slice names,
                                    struct address_holders *out);
/* Find the only active account with this verified address, or return ERR_NOT_FOUND. */
MUST_CHECK int address_find_owner(struct task *task, struct slice address,
                                  struct address_holder *out);

/* Decide whether a first login that has verified holder->name gets the account without further
 * proof. It does if the address is in the organization's domains, and the account has never had a
 * way to log in and is not an administrator's. If so, *txn is a transaction on the account that
 * commits only while this holds, and invalidates its reset links. If not, returns ERR_PERM. */
MUST_CHECK int address_claim(struct task *task, const struct address_holder *holder,
                             struct db_txn **txn);

/* Whether `viewer` may see and look up addresses. Only members and bots may, and only if the
 * organization allows it. The caller still applies chatd/live/visibility.h. */
MUST_CHECK int address_is_visible(struct task *task, struct slice viewer, bool *visible);
/* Let members see addresses if the organization has no users yet. Call this before creating an
 * account. The users of an older organization gave their addresses in private. */
MUST_CHECK int address_show_if_new(struct task *task);

#endif /* CHATD_ACCOUNTS_ADDRESS_H_ */
