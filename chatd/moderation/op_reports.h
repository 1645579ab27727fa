/* chatd/moderation/op_reports.h -- the intent that closes a report once its message is deleted.
 *
 * Thread: the task's. */
#ifndef CHATD_MODERATION_OP_REPORTS_H_
#define CHATD_MODERATION_OP_REPORTS_H_

#include "chatd/db/outbox/intent.h"

extern const struct intent_kind REPORT_INTENT;

#endif /* CHATD_MODERATION_OP_REPORTS_H_ */
