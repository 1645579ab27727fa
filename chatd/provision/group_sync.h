/* chatd/provision/group_sync.h -- the part of the LDAP sync that updates the members of user
 * groups.
 *
 * If an LDAP group cannot be read, the linked user group keeps its members, and the accounts are
 * still synced.
 * Thread: the task's. The plan is allocated in the task's memory. Tests: ldap_test. */
#ifndef CHATD_PROVISION_GROUP_SYNC_H_
#define CHATD_PROVISION_GROUP_SYNC_H_

#include "chatd/db/user_groups.h"
#include "chatd/ldap/request.h"

/* The planned changes to user groups. Zero the struct, and call the functions below in order. */
struct group_sync {
    struct user_group *planned;
    size_t count;
    struct linked_group *linked; /* Private. It is indexed like the request's groups. */
};

/* Read the user groups that have a DN, and add them to the LDAP request. */
MUST_CHECK int group_sync_begin(struct task *task, struct group_sync *sync,
                                struct ldap_request *request);
/* Add `user` to the planned groups according to their LDAP memberships. `person` is the user's LDAP
 * entry, and `user` is copied. Call this for each active account once the LDAP response has
 * arrived, and with a NULL `person` for a missing person who is to keep their groups. */
void group_sync_add(struct task *task, struct group_sync *sync, const struct ldap_request *request,
                    const struct ldap_person *person, struct slice user);
/* Fill `planned` with the groups that change. */
void group_sync_compare(struct task *task, struct group_sync *sync,
                        const struct ldap_request *request);
/* Write and audit the planned groups. Afterwards `planned` holds only the groups that were written.
 * A group that was modified concurrently is skipped until the next sync. `source` is the
 * directory's name in the audit log. */
MUST_CHECK int group_sync_apply(struct task *task, struct group_sync *sync, const char *source);

#endif /* CHATD_PROVISION_GROUP_SYNC_H_ */
