/* chatd/db/group_dm.h -- group direct messages: groups in which all members have the same role.
 *
 * Such a group has SETTING_GROUP_DM in its settings, and no owner or admins. Its settings therefore
 * cannot change, and members can read only what was written since they joined.
 *
 * Version 0.3 stored these chats as ordinary groups with an owner. There are two ways to recognize
 * such a chat: its id is a hash of its initial members, or it was imported and has no settings. The
 * chat is converted before anybody can act as its owner or admin.
 * Thread: the task's. Errors: those of chatd/db/db.h. Tests: group_dm_test, old_data_0_3_test. */
#ifndef CHATD_DB_GROUP_DM_H_
#define CHATD_DB_GROUP_DM_H_

#include "chatd/db/db.h"

enum {
    GROUP_DM_MEMBERS_MAX = 9,
    /* The most chat ids that are derived from one set of users. If the same users create more
     * groups, those ids are derived from the request's idempotency key. */
    GROUP_DM_IDS_MAX = 8,
};

/* A group's initial members. The slices are borrowed. */
struct founders {
    struct slice users[GROUP_DM_MEMBERS_MAX];
    size_t count; /* May exceed the array's size, in which case founders_match returns false. */
};
void founders_add(struct founders *founders, struct slice user);
/* Return the id of the `nth` group direct message of these users, counting from 0. The result
 * points into `out`. */
struct slice founders_id(struct founders *founders, unsigned nth, char out[GROUP_BYTES]);
/* Whether `chat` is one of the ids that founders_id returns. */
bool founders_match(struct founders *founders, struct slice chat);

/* Return the settings for a group direct message. Client-defined keys are copied from `given`,
 * which is JSON or NULL. */
const char *group_dm_settings(struct task *task, const char *given);
/* Set *began to whether chat.new created the group as a direct message, regardless of later
 * changes. This needs the initial members, which the first event lists. The members are guessed if
 * that event has expired. With `hot_only`, they are also guessed if it is in cold history. The
 * guess can fail if the group has had over 256 members. It can also fail if an initial member has
 * ever left, and more than 10 users (5 with `hot_only`) have left or been added. */
MUST_CHECK int group_created_as_dm(struct task *task, struct slice chat, bool hot_only,
                                   bool *began);
/* Check whether the chat is a group direct message, converting it first if version 0.3 created
 * it. */
MUST_CHECK int group_dm_resolve(struct task *task, struct slice chat, bool *is_dm);

#endif /* CHATD_DB_GROUP_DM_H_ */
