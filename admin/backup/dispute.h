/* admin/backup/dispute.h -- finds disputes. A dispute arises when an account's credentials differ
 * between two clusters, and neither cluster knew of the other's changes.
 *
 * A restore must not give back access that either cluster revoked. But suppose that cluster A has a
 * credential and cluster B does not. Nothing shows whether A added it or B removed it. The restore
 * therefore deactivates the account and lets the operator decide (admin/restore/returned.c).
 *
 * Thread: any. Tests: second_restore_test, ldap_test. */
#ifndef ADMIN_BACKUP_DISPUTE_H_
#define ADMIN_BACKUP_DISPUTE_H_

#include "admin/backup/revocations.h"

/* In these functions, `disputes` lists each user's conflicting credentials, for example {"alice":
 * {"password": true}}. */

/* Record a dispute about the attribute `key`, if it is a credential. */
void dispute_add(json_t *disputes, struct slice user, struct slice key);
/* Compare two REVOKED_ACCESS entries for the same stream, and add the credentials that differ to
 * `disputes`. */
void disputes_find(json_t *disputes, const struct revocation *a, const struct revocation *b);
/* Whether a user's password or passkeys are disputed. `dispute` is the user's value in `disputes`,
 * or NULL. */
bool dispute_has_password(const json_t *dispute);

#endif /* ADMIN_BACKUP_DISPUTE_H_ */
