/* chatd/health/accounts.h -- finds accounts that have stopped working: suspended bots, failing
 * outgoing webhooks, and LDAP accounts that no front-end syncs.
 *
 * The scans are too slow for `parley status`, so one front-end runs them and stores reports.
 * Thread: the worker's. Errors: a failed scan leaves its report unchanged. Tests: outage_test. */
#ifndef CHATD_HEALTH_ACCOUNTS_H_
#define CHATD_HEALTH_ACCOUNTS_H_

#include "chatd/db/directory.h"
#include "chatd/worker.h"

/* To initialize, zero it. The fields are private. */
struct account_scan {
    char after[DIRECTORY_KEY_BYTES + 1];
    uint64_t due_ms;
};

/* Run the scans. `lacks_ldap` is the result of health_lacks_ldap. Calls must not overlap. */
void account_scan_run(struct task *task, struct worker *worker, struct account_scan *scan,
                      bool lacks_ldap);

#endif /* CHATD_HEALTH_ACCOUNTS_H_ */
