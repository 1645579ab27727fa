/* chatd/provision/managed.h -- accounts that a company directory manages.
 *
 * The directory determines such an account's login, name, email address and role, and whether it is
 * active. This module is independent of the directory's protocol. An account is linked to its
 * directory entry by the entry's permanent id, because names and addresses can be reassigned to
 * other people.
 *
 * A change commits only if the account is unchanged since it was read. USER_MANAGED_PENDING stays
 * set until the follow-up steps, such as logging the user out, have succeeded, so that they can be
 * retried.
 * Thread: the task's. Errors: see chatd/db/db.h. Format: log/FORMAT.md. Tests: ldap_test. */
#ifndef CHATD_PROVISION_MANAGED_H_
#define CHATD_PROVISION_MANAGED_H_

#include "chatd/accounts/address.h"
#include "chatd/db/lease.h"

enum managed_role { MANAGED_MEMBER, MANAGED_ADMIN, MANAGED_GUEST };
const char *managed_role_name(enum managed_role role); /* "member", "admin" or "guest". */

/* A person's entry in the company directory. A zeroed struct means that they have left or are
 * disabled. */
struct managed_entry {
    struct slice id, login, name, email;
    struct slice aliases;      /* The names and addresses that log in, each ending in a newline. */
    uint64_t password_changed; /* Grows when the password changes; 0 if unknown. */
    bool admin, guest;
    /* What the directory could not tell. The account then keeps the access that it has, and gains
     * none that depends on the answer. */
    bool maybe_admin, maybe_guest, maybe_disabled;
    /* Whether the directory controls each of these roles. If not, administrators assign it
     * manually. */
    bool assigns_admins, assigns_guests;
    /* Allow a guest to be promoted. This is opt-in because a guest may only appear to have left the
     * guest group. A rename or an access rule in the directory can hide their membership. */
    bool may_promote;
    /* For a person who has left: only suspend the account, so that everything works again if the
     * entry returns. */
    bool keep_logins;
};

/* A user, as read from the store. */
struct managed_account {
    char user[ID_BYTES_MAX + 1];
    /* The directory entry's permanent id, or empty if the account is not managed. */
    struct slice id;
    enum managed_role role;
    bool has_account, has_email, erased, off;
    bool left;       /* The account was deactivated because the person left the directory. */
    bool logged_out; /* The account is deactivated, and the sync has ended its logins. */
    bool pending, log_out_pending, has_password; /* The fields from here on are private. */
    struct lease_term lease;
    uint64_t password_changed;
    uint64_t version, off_version, off_ms, profile;
    uint64_t aliases; /* A hash of the alias list. */
};
/* Load the accounts whose `user` fields the caller has set. Each `id` is allocated in the task's
 * memory. */
MUST_CHECK int managed_read(struct task *task, struct managed_account accounts[], size_t count);
/* Find the account linked to the directory entry `id`. Returns ERR_NOT_FOUND if there is none. */
MUST_CHECK int managed_find(struct task *task, struct slice id, struct managed_account *account);
/* Find the unmanaged accounts that have one of an entry's aliases. */
MUST_CHECK int managed_find_local(struct task *task, struct slice aliases,
                                  struct address_holders *out);

/* The changes needed to make an account match its directory entry. */
enum managed_change {
    CHANGE_DEACTIVATE = 1,
    CHANGE_ACTIVATE = 2,
    CHANGE_ROLE = 4,
    CHANGE_PROFILE = 8,
    /* Log out a person who has left the directory. Their account is already deactivated. */
    CHANGE_LOG_OUT = 16,
    CHANGE_FINISH = 32,    /* An earlier change was interrupted. */
    CHANGE_ALIASES = 64,   /* CHANGE_PROFILE includes this change, so they are never both set. */
    CHANGE_PASSWORD = 128, /* The company password has changed, so the user is logged out. */
    CHANGES_OF_LEAVER = CHANGE_DEACTIVATE | CHANGE_LOG_OUT,
};
unsigned managed_changes(const struct managed_account *account, const struct managed_entry *entry);
enum managed_role managed_role_of(const struct managed_account *account,
                                  const struct managed_entry *entry);

/* Whether the account must not be used yet, because it has never been given its role and the person
 * might be a guest. */
bool managed_awaits_role(const struct managed_account *account, const struct managed_entry *entry);

/* Whether managed_confirm has anything to write. */
bool managed_needs_confirming(const struct managed_account *account,
                              const struct managed_entry *entry);

/* The next five functions return ERR_REJECTED if the account has changed since it was read. */

/* Apply and audit any changes that managed_changes reports. `source` is the directory's name in the
 * audit log. */
MUST_CHECK int managed_update(struct task *task, const struct managed_account *account,
                              const struct managed_entry *entry, const char *source);
/* Make the account's lease renewable, or end it in a day if the directory cannot tell whether the
 * person is disabled. Also record the state of the password, if this has never been done. */
MUST_CHECK int managed_confirm(struct task *task, const struct managed_account *account,
                               const struct managed_entry *entry);
/* Create an account for `entry`, and load it into *account. Call managed_update afterward to finish
 * setting it up. */
MUST_CHECK int managed_create(struct task *task, const struct managed_entry *entry,
                              const char *source, struct managed_account *account);
/* Link an existing account to a directory entry. This ends the account's sessions, and removes its
 * password, passkeys and reset links. Returns ERR_EXISTS if the entry is linked to another
 * account. */
MUST_CHECK int managed_link(struct task *task, const struct managed_account *account,
                            const struct managed_entry *entry, const char *source);
/* Convert the account to a local account without a password, and end its sessions. */
MUST_CHECK int managed_unlink(struct task *task, const struct managed_account *account);

#endif /* CHATD_PROVISION_MANAGED_H_ */
