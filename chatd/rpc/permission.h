/* chatd/rpc/permission.h -- the role that a user needs in a chat to perform an operation.
 *
 * Each operation declares its permission in its `struct op_row`. A non-member gets 404, whether or
 * not the chat exists, and a member whose role is too low gets 403. The handler enforces any finer
 * rules, for example that an admin can remove only members with a lower role.
 * Thread: any; no state. Tests: rights_test tries every operation with every role. */
#ifndef CHATD_RPC_PERMISSION_H_
#define CHATD_RPC_PERMISSION_H_

#include "chatd/chat/room.h"
#include "chatd/proto/error.h"

#define ROLE_NOBODY ROLES /* Higher than any role, so requiring it forbids the action. */

/* The minimum role that an action requires in each kind of chat. All zeroes means that the action
 * does not involve a chat. */
struct permission {
    enum role group;
    enum role announcements; /* For groups in which only owners and admins may write. */
    enum role direct;
    const char *why; /* The error message for a member whose role is too low. */
};
#define ALLOW(group, announcements, direct, why)               \
    {                                                          \
        ROLE_##group, ROLE_##announcements, ROLE_##direct, why \
    }
#define ALLOW_MEMBERS ALLOW(READER, READER, MEMBER, "")
#define ALLOW_GROUP_MEMBERS ALLOW(READER, READER, NOBODY, "")
#define ALLOW_WRITERS \
    ALLOW(MEMBER, ADMIN, MEMBER, "your role does not allow you to write in this chat")
#define ALLOW_GROUP_ADMINS(why) ALLOW(ADMIN, ADMIN, NOBODY, why)

#define WHY_GROUP_DM \
    "this needs an owner or admin, and a group direct message has none: create a channel instead"
#define WHY_ARCHIVED "this group is archived: unarchive it first"

/* Return whether `user` has the permission, according to the cached chat state. If not, set *fault.
 * In an archived group, nobody may perform actions whose minimum role is ROLE_MEMBER, such as
 * sending. */
MUST_CHECK bool permission_held(const struct permission *permission, struct room *room,
                                struct slice user, struct fault *fault);

/* Fill `out` with transaction checks, and return their count. They enforce the permission in a
 * group at commit time, and must follow a membership check. `role` is the user's role, and
 * `announcements` is true for an announcement group. Both come from the cached chat state. `key` is
 * the user's member key, and is borrowed. */
enum { PERMISSION_CHECKS_MAX = 2 };
unsigned permission_checks(const struct permission *permission, enum role role, bool announcements,
                           struct slice key, struct txn_check out[PERMISSION_CHECKS_MAX]);
/* Return the error to send when a check from permission_checks fails. */
struct fault permission_fault(const struct permission *permission);

#endif /* CHATD_RPC_PERMISSION_H_ */
