/* chatd/sync/op_drafts.h -- the intent that tells a user's devices to reload their drafts.
 *
 * Thread: the task's. */
#ifndef CHATD_SYNC_OP_DRAFTS_H_
#define CHATD_SYNC_OP_DRAFTS_H_

#include "chatd/db/outbox/intent.h"

extern const struct intent_kind DRAFTS_INTENT;

#endif /* CHATD_SYNC_OP_DRAFTS_H_ */
