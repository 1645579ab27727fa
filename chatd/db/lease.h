/* chatd/db/lease.h -- leases, which end an account's access unless their source confirms it.
 *
 * An account has one lease for each source that its access depends on, as the attribute USER_LEASE
 * followed by the source's name. chatd/live/permit.h refuses every credential of an account whose
 * lease has ended, so access ends even if no message about its end ever arrives.
 *
 * A source renews all of its leases with one write, to ORG_LEASE. It does so only after it has
 * checked every account, and has suspended or excluded those that it could not confirm.
 *
 * Thread: any, or the task's. Format: log/FORMAT.md, "Leases". Tests: lease_test. */
#ifndef CHATD_DB_LEASE_H_
#define CHATD_DB_LEASE_H_

#include "chatd/db/db.h"

/* How long a source's confirmation lasts. */
enum { LEASE_LIFE_MS = 24 * 3600 * 1000 };

enum lease_source { LEASE_GUEST, LEASE_LDAP, LEASE_OIDC, LEASE_SOURCES };

struct lease_term {
    int64_t until_ms; /* 0 if the account has no lease from this source. */
    bool renewable;   /* The source's renewals extend the lease beyond `until_ms`. */
};
/* The leases of one account, or the renewals of all sources. */
struct leases {
    struct lease_term of[LEASE_SOURCES];
};

/* If the key of `item` is `prefix` and a source's name, update that lease and return true. */
bool leases_apply(struct leases *leases, const char *prefix, const struct item_view *item);
/* Decode the leases among a user's attributes. */
struct leases leases_of(struct slice rows);

struct lease_expiry {
    int64_t at_ms; /* INT64_MAX if the account has no lease. */
    enum lease_source source;
    bool renewable; /* The lease continues if its source confirms it. */
};
/* Return the lease that ends first. The directory decides alone about an account that it manages,
 * so such an account's lease from the identity provider does not count. */
struct lease_expiry leases_end(const struct leases *leases, const struct leases *renewals);

/* These add a change to a transaction on the user's stream. */
void lease_put(struct db_txn *txn, enum lease_source source, int64_t until_ms); /* Not renewable. */
void lease_put_renewable(struct db_txn *txn, enum lease_source source); /* For LEASE_LIFE_MS. */
void lease_drop(struct db_txn *txn, enum lease_source source);

/* Extend all renewable leases of `source`, which has confirmed them at `confirmed_ms` or later. */
MUST_CHECK int lease_renew_all(struct task *task, enum lease_source source, int64_t confirmed_ms);

#endif /* CHATD_DB_LEASE_H_ */
