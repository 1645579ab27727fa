/* chatd/provision/job.h -- the background job that runs the LDAP sync (ldap_sync.h) and the
 * sync with the identity provider (oidc_sync.h).
 *
 * Each sync runs on one of the front-ends that have its settings. While that front-end's syncs are
 * failing, a standby front-end also syncs, in case it can still reach the server.
 * Tests: ldap_test. */
#ifndef CHATD_PROVISION_JOB_H_
#define CHATD_PROVISION_JOB_H_

#include "chatd/worker.h"

extern const struct job PROVISION_JOB;

#endif /* CHATD_PROVISION_JOB_H_ */
