/* chatd/provision/oidc_sync.h -- asks the identity provider whether each user still has access.
 *
 * A sync lists the accounts that have a refresh token, and uses each token once. The requests are
 * spread over most of `oidc-sync-interval`, so that they leave room for logins within the
 * provider's rate limit. A lock keeps two front-ends from using one token, because a provider may
 * take that for theft, and revoke it.
 *
 * At the end, the sync renews all leases (chatd/db/lease.h) except those of the users whose request
 * failed. If most requests fail, it renews only those of the others, one by one.
 *
 * Thread: the worker's. Tests: tests/web/auth/oidc_sync.test.mjs.
 * Bounds: REQUESTS_MAX requests at once, and one id in memory for each refresh token. */
#ifndef CHATD_PROVISION_OIDC_SYNC_H_
#define CHATD_PROVISION_OIDC_SYNC_H_

#include "chatd/worker.h"

/* Run one sync. If `primary`, report its result to the health checks. Returns false if the sync was
 * cut short by a problem in the cluster, and should be repeated soon. */
bool oidc_sync(struct task *task, struct worker *worker, bool primary);

#endif /* CHATD_PROVISION_OIDC_SYNC_H_ */
