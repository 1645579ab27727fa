/* chatd/db/life_cycle/purge.h -- purges the history of attributes from disk: their earlier values,
 * and the keys of dropped ones.
 *
 * The store removes an erased record within a day. But it keeps an old value for up to two weeks,
 * and a dropped key forever, unless the stream forgets them (see struct txn).
 *
 * Thread: the task's. Errors: those of chatd/db/db.h. The current values never change, even on
 * error. Format: log/FORMAT.md, "Purging attributes". Tests: markers_test, traces_test. */
#ifndef CHATD_DB_LIFE_CYCLE_PURGE_H_
#define CHATD_DB_LIFE_CYCLE_PURGE_H_

#include "chatd/db/db.h"

/* Rewrite each attribute with its current value, which raises its version. Then make the store
 * discard all older versions. Concurrent writes are safe. A stamp (TXN_SET_STAMP) becomes part of
 * the plain value, except in CHAT_ROSTER. */
MUST_CHECK int purge_attribute_history(struct task *task, struct slice stream);

/* Purge the changed streams whose kind has a `purge` rule (life_cycle.h), in each partition where
 * no front-end has begun to do so in the last hour. *count is how many partitions it finished. */
MUST_CHECK int purge_due_streams(struct task *task, unsigned *count);

#endif /* CHATD_DB_LIFE_CYCLE_PURGE_H_ */
