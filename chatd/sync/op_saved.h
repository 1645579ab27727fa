/* chatd/sync/op_saved.h -- the intent that tells a user's devices to reload their saved messages.
 *
 * Thread: the task's. */
#ifndef CHATD_SYNC_OP_SAVED_H_
#define CHATD_SYNC_OP_SAVED_H_

#include "chatd/db/outbox/intent.h"

extern const struct intent_kind SAVED_INTENT;

#endif /* CHATD_SYNC_OP_SAVED_H_ */
