/* chatd/db/life_cycle/undelete.h -- the week in which a group's deletion can be undone.
 *
 * A hidden group has no members and no description, so every access check treats it as deleted.
 * Its events, files and policy stay. Erasures and retention apply to it as to any other chat.
 *
 * An undeletion puts the description back and appends an event. If the caller dies, the outbox job
 * sees the event and brings back the members, with their roles and their view of the history.
 *
 * Thread: the task's. Errors: those of chatd/db/db.h.
 * Format: log/FORMAT.md, "Archived and deleted groups". Tests: undelete_test, hidden_groups_test.
 */
#ifndef CHATD_DB_LIFE_CYCLE_UNDELETE_H_
#define CHATD_DB_LIFE_CYCLE_UNDELETE_H_

#include "chatd/db/group_state.h"

/* Like group_state_read, but a hidden group's title, settings, rules and `archived` are those from
 * before its deletion. */
MUST_CHECK int hidden_state_read(struct task *task, struct slice chat, struct group_state *out);
/* Read the user's membership. If a deletion has removed the user, read the last one instead. */
MUST_CHECK int hidden_member_read(struct task *task, struct slice chat, struct slice user,
                                  struct member_value *out);

/* Bring back a hidden group as `state`, which is from hidden_state_read, and update state->last.
 * If the group is not hidden, this only completes an earlier undeletion. Returns ERR_REJECTED if
 * the state has changed, and ERR_NO_STREAM if the group was purged. */
MUST_CHECK int group_undelete(struct task *task, struct group_state *state, struct slice by);
/* Complete an undeletion. This may be repeated, and may run concurrently. */
MUST_CHECK int group_finish_undeletion(struct task *task, struct slice chat, struct slice by);

/* If the group is purged, drop the preferences that its members kept while it was hidden. */
MUST_CHECK int hidden_drop_preferences(struct task *task, struct slice chat);

/* Purge the hidden groups whose week is over, unless they are held, and count them. */
MUST_CHECK int hidden_purge_due(struct task *task, unsigned *count);

#endif /* CHATD_DB_LIFE_CYCLE_UNDELETE_H_ */
