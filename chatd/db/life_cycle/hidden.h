/* chatd/db/life_cycle/hidden.h -- what a deleted group keeps for the week in which undelete.h can
 * bring it back.
 *
 * Thread: the task's. Errors: those of chatd/db/db.h.
 * Format: log/FORMAT.md, "Archived and deleted groups". Tests: undelete_test. */
#ifndef CHATD_DB_LIFE_CYCLE_HIDDEN_H_
#define CHATD_DB_LIFE_CYCLE_HIDDEN_H_

#include "chatd/db/group_state.h"

enum { UNDO_DAYS = 7 };

#define SAVED_KIND CHAT_UNDO CHAT_KIND
#define SAVED_SETTINGS CHAT_UNDO CHAT_SETTINGS
#define SAVED_TITLE CHAT_UNDO CHAT_TITLE
#define SAVED_TOPIC CHAT_UNDO CHAT_TOPIC

/* Make `txn` set aside the description and the group's `kind`, and return the body of the `delete`
 * event. */
MUST_CHECK int hidden_write(struct db_txn *txn, struct group_state *state, const char *kind,
                            struct slice *body);
/* Copy an attribute's value to the task's memory. It is empty if the attribute is missing. */
MUST_CHECK int hidden_read_text(struct task *task, struct slice chat, const char *key,
                                struct slice *out);
/* Make `txn` drop the saved description and the deadline. */
void hidden_drop_saved(struct db_txn *txn);
/* Make `txn` drop everything that only an undeletion needs. */
MUST_CHECK int hidden_forget(struct db_txn *txn);
/* Make the group's entry in HIDDEN_STREAM match the group. */
MUST_CHECK int hidden_list_update(struct task *task, struct slice chat);

#endif /* CHATD_DB_LIFE_CYCLE_HIDDEN_H_ */
