/* chatd/accounts/reset_link.h -- stores and validates the links that password_reset.c uses.
 *
 * A link is an attribute of the user's stream. Its key is USER_RESET followed by the hash of the
 * link's secret. The link's code has the form <user>.<secret>, like a cookie, and follows #reset=
 * in the URL. A link created by an administrator works only while its creator remains an
 * administrator, and never for an administrator's account.
 *
 * Thread: the task's.
 * Bounds: RESETS_MAX links per account. At the limit, a new link replaces the oldest. An emailed
 * link is the exception, and is refused at the limit. Anyone can request such links, so they must
 * not displace existing ones. */
#ifndef CHATD_ACCOUNTS_RESET_LINK_H_
#define CHATD_ACCOUNTS_RESET_LINK_H_

#include "chatd/db/db.h"

enum { RESETS_MAX = 5 };

/* The audit log details for a link that also removes the second factor. */
#define RESET_WITH_FACTOR "with the second factor"

enum reset_kind {
    RESET_MAIL,     /* Emailed by /v1/forgot; valid for an hour. */
    RESET_ADMIN,    /* Created by user.reset; valid for a day. */
    RESET_OPERATOR, /* Created by `parley user reset`; valid for a day. */
    RESET_FIRST,    /* For a new account; valid for a week, like an invitation. */
    /* Like RESET_MAIL, but its code only links a company login, and no other code does. */
    RESET_LINKING,
};

struct reset_link {
    enum reset_kind kind;
    struct slice user;
    struct slice by;    /* The administrator who created the link. Set only for RESET_ADMIN. */
    struct slice login; /* Optional: the stream of a login that the user must still have. */
    bool factor;        /* The link also removes the second factor. */
    struct slice code;  /* NUL-terminated. reset_link_create sets `code` and `until_ms`. */
    int64_t until_ms;
};
/* Create and store a link. Returns:
 * - ERR_NOT_FOUND if the account does not exist or is deactivated.
 * - ERR_PERM for a RESET_ADMIN link if the account is an administrator's.
 * - ERR_BUSY for an emailed link if the account already has RESETS_MAX links. */
MUST_CHECK int reset_link_create(struct task *task, struct reset_link *link);

/* Delete a link from reset_link_create that never reached its user, so that it does not count
 * toward RESETS_MAX. It does nothing if `code` is not set. */
MUST_CHECK int reset_link_delete(struct task *task, const struct reset_link *link);

/* Validate a reset code. To redeem a RESET_LINKING code, set link->kind first. Fill in `user`,
 * `by`, `factor` and `until_ms` of *link. *txn receives a transaction that deletes all of the
 * user's links, and commits only if this link is still valid. Returns ERR_NOT_FOUND if the code is
 * used, expired or unknown. */
MUST_CHECK int reset_link_redeem(struct task *task, struct slice code, struct reset_link *link,
                                 struct db_txn **txn);

/* Return the change to a user's stream that invalidates all earlier reset links. Commit it when the
 * password or login changes, when the user logs out everywhere, and on deactivation. */
static inline struct txn_set reset_links_invalidate(struct task *task)
{
    return (struct txn_set){.key = slice_str(USER_RESET_CUT),
                            .value = db_time(task, env_wall_ms(task->env))};
}

#endif /* CHATD_ACCOUNTS_RESET_LINK_H_ */
