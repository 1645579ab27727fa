/* chatd/db/hold.h -- legal holds: no message of a held chat is lost until an operator lifts it.
 *
 * The attribute KEEP_HOLD suspends retention, the deletion of the group, and the garbage collection
 * of its files. Members can still delete messages, and see no difference. But the payload of each
 * event and of its edits is first copied to HELD_STREAM, which only an operator's export reads.
 *
 * Thread: the task's. Errors: those of chatd/db/db.h. Tests: hold_test. */
#ifndef CHATD_DB_HOLD_H_
#define CHATD_DB_HOLD_H_

#include "chatd/db/db.h"

/* Find out whether the chat is under a hold. */
MUST_CHECK int hold_read(struct task *task, struct slice chat, bool *held);

/* Call this before erasing an event. It does nothing unless the chat is held. */
MUST_CHECK int hold_preserve(struct task *task, struct slice chat, seq_t seq);

/* If a copy of this erased record was kept, make the record what it was before. The payload is in
 * the task's memory. */
MUST_CHECK int hold_recover(struct task *task, struct slice chat, struct record_view *record);

/* Delete the copies, after the hold was lifted. */
MUST_CHECK int hold_purge(struct task *task, struct slice chat);

#endif /* CHATD_DB_HOLD_H_ */
