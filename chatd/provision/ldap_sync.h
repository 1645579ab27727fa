/* chatd/provision/ldap_sync.h -- updates the managed accounts to match the LDAP directory.
 *
 * A sync first plans its changes without writing anything, and then applies them under a lease. It
 * reads the accounts before the directory, so that a person who joins in between is not mistaken
 * for one who has left.
 * Thread: the task's. The plan is allocated in the task's memory.
 * Tests: ldap_test. */
#ifndef CHATD_PROVISION_LDAP_SYNC_H_
#define CHATD_PROVISION_LDAP_SYNC_H_

#include "chatd/ldap/request.h"
#include "chatd/provision/group_sync.h"
#include "chatd/provision/managed.h"

#define MANAGED_BY_LDAP "LDAP" /* The `source` argument for chatd/provision/managed.h. */

struct sync_step {
    struct managed_account account;
    const struct ldap_person *person; /* NULL if the user is not in the directory. */
    unsigned changes;                 /* A mask of enum managed_change. */
    enum managed_role role;           /* The account's role after the step. */
    bool done;
};

/* The state of one sync. The caller sets the fields from `settings` to `promote_guests`, and zeroes
 * the rest. */
struct sync_run {
    const struct ldap_settings *settings;
    const atomic_bool *stop; /* Optional: give up once this is true. */
    uint64_t budget_ms;      /* An optional time limit. The next sync runs the remaining steps. */
    bool force;              /* End the logins of missing people, however many there are. */
    bool promote_guests;     /* See may_promote in managed.h. */

    struct group_sync groups;
    struct sync_step *steps; /* Sorted with deactivations first, and then role changes. */
    size_t steps_count, people_count, accounts_count;
    size_t server; /* The index of the LDAP server that responded. */
    /* The number of missing people exceeds the safety limit, so their sessions are kept. */
    bool held;
    /* The number of active guests who would be promoted if `promote_guests` were set. */
    size_t guests_kept;
    const char *why;   /* The reason for a failure, a doubt or `held`; otherwise NULL. */
    bool unfinished;   /* The time limit was reached. */
    bool apply_failed; /* The fields from here on are private. */
    int64_t started_ms;
};

/* Plan the changes, without writing anything. Returns false and sets run->why on failure. */
MUST_CHECK bool sync_plan(struct task *task, struct sync_run *run);
/* Apply the plan, skipping accounts that changed after it was made. If all missing people are then
 * suspended, renew the leases of the others (chatd/db/lease.h). Sets run->why on failure. */
void sync_apply(struct task *task, struct sync_run *run);
/* Report the sync as failing to the health checks if run->why is set; otherwise clear the
 * report. */
MUST_CHECK int sync_report(struct task *task, const struct sync_run *run);

/* Convert an LDAP person to a managed entry. The result borrows from `person`, which may be
 * NULL. */
struct managed_entry sync_entry(const struct ldap_settings *settings,
                                const struct ldap_person *person);

#endif /* CHATD_PROVISION_LDAP_SYNC_H_ */
