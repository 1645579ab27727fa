/* admin/data/forget.h -- purge the history of a stream's attributes from disk. The history consists
 * of earlier values and the keys of deleted attributes.
 *
 * Thread: the function blocks, running the event loop of `task`.
 * Errors: it returns 0 or an ERR_*. The current values never change, even on error.
 * Tests: erase_test, traces_test. */
#ifndef ADMIN_DATA_FORGET_H_
#define ADMIN_DATA_FORGET_H_

#include "chatd/db/db.h"

/* Rewrite each attribute with its current value, which raises its version. Then make the store
 * discard all older versions (see `forget` in struct txn). Concurrent writes are safe. Do not use
 * this on streams with attributes that were written with TXN_SET_STAMP. */
MUST_CHECK int purge_attribute_history(struct task *task, struct slice stream);

#endif /* ADMIN_DATA_FORGET_H_ */
