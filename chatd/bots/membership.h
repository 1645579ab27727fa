/* chatd/bots/membership.h -- lets an operator or administrator add a bot to a group, or remove it.
 *
 * Each change is one transaction on the group, followed by one on the bot's chat list
 * (chatd/db/lists.h). Members of a group use chat.add and chat.kick instead. The parameter `by` is
 * shown as the author of the join or kick event. */
#ifndef CHATD_BOTS_MEMBERSHIP_H_
#define CHATD_BOTS_MEMBERSHIP_H_

#include "chatd/db/db.h"

/* Add the bot to the group. *seq receives the seq of the join event, or 0 if the bot was already a
 * member. Returns ERR_NO_STREAM if there is no such group, and ERR_PERM if the group is encrypted
 * or has banned the bot. */
MUST_CHECK int bot_join_group(struct task *task, struct slice chat, struct slice id,
                              struct slice by, seq_t *seq);
/* Remove the bot from every group in its chat list, except the groups that it owns. Returns
 * ERR_NO_STREAM if the bot does not exist. */
MUST_CHECK int bot_leave_groups(struct task *task, struct slice id, struct slice by);
/* Prepare the bot for its new owner, `adopter`. The new owner must not gain access to any messages
 * through the bot. So the bot leaves each private group unless `adopter` is a member. Elsewhere, it
 * loses access to the messages that `adopter` cannot read. It is safe to call this again. */
MUST_CHECK int bot_hide_history(struct task *task, struct slice id, struct slice adopter);

#endif /* CHATD_BOTS_MEMBERSHIP_H_ */
