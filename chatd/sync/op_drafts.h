/* chatd/sync/op_drafts.h -- the cluster level of drafts, and the intent that tells a user's devices
 * to reload them.
 *
 * Thread: the task's. */
#ifndef CHATD_SYNC_OP_DRAFTS_H_
#define CHATD_SYNC_OP_DRAFTS_H_

#include "chatd/db/outbox/intent.h"
#include "log/base/level.h"

enum { LEVEL_DRAFTS = LEVEL_OUTBOX };

extern const struct intent_kind DRAFTS_INTENT;

#endif /* CHATD_SYNC_OP_DRAFTS_H_ */
