/* chatd/groups/banned_bots.h -- a ban also removes the banned users' bots from the group, because
 * their tokens would let them go on reading it. Webhooks stay: they cannot read, and are suspended.
 *
 * Thread: the worker's. Tests: web_permit_test. */
#ifndef CHATD_GROUPS_BANNED_BOTS_H_
#define CHATD_GROUPS_BANNED_BOTS_H_

#include "chatd/groups/change.h"

/* Kick the bots that the change's subjects own, in the name of its user, and then call
 * change_again. A bot that the user does not outrank stays. */
void banned_bots_remove(struct change *change);

#endif /* CHATD_GROUPS_BANNED_BOTS_H_ */
