/* chatd/sso/oidc_groups.h -- fills user groups from the identity provider's groups.
 *
 * A provider lists the groups of a person, not the people in a group. So each login and each
 * renewal updates the memberships of one user. Thread: the task's. Errors: those of chatd/db/db.h.
 * Tests: group_channels_test. */
#ifndef CHATD_SSO_OIDC_GROUPS_H_
#define CHATD_SSO_OIDC_GROUPS_H_

#include "chatd/db/db.h"
#include "chatd/sso/oidc_claims.h"

/* A cache of the user groups that the provider fills. Tasks of one thread may share it. Zero it
 * before its first use. */
struct oidc_groups {
    uint64_t version;   /* Private: that of USERGROUPS_STREAM. */
    struct buf sources; /* Private. */
    struct buf members; /* Private. */
};
void oidc_groups_close(struct oidc_groups *cache);

/* Set *wanted to whether the provider fills any user group. */
MUST_CHECK int oidc_groups_wanted(struct task *task, bool *wanted);

/* Add the user to the user groups whose provider's group `person` has, and remove them from the
 * provider's other user groups. This does nothing unless person->groups_known is set. With a
 * `cache`, which may be NULL, a call that changes nothing costs one small read. */
MUST_CHECK int oidc_groups_sync(struct task *task, struct oidc_groups *cache, struct slice user,
                                const struct oidc_person *person);

#endif /* CHATD_SSO_OIDC_GROUPS_H_ */
