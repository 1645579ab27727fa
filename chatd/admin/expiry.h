/* chatd/admin/expiry.h -- counts the records that a new retention policy would delete at once.
 *
 * Thread: the task's. Errors: those of db_query. Tests: deletion_test. */
#ifndef CHATD_ADMIN_EXPIRY_H_
#define CHATD_ADMIN_EXPIRY_H_

#include "chatd/admin/retention.h"

/* All zeroes at first. After an error, it has what was counted until then. */
struct expiry_count {
    uint64_t records, chats;
    bool partial; /* The time ran out before all chats were counted. */
};

/* For a new default of this kind of chat, or of both. days 0 keeps everything. limit_ms: how long
 * it may take. */
MUST_CHECK int expiry_of_default(struct task *task, enum retention_kind kind, uint64_t days,
                                 uint64_t limit_ms, struct expiry_count *out);
/* For a policy of one stream, which must exist. This disregards a legal hold. */
MUST_CHECK int expiry_of_policy(struct task *task, struct slice stream, struct retention policy,
                                struct expiry_count *out);

#endif /* CHATD_ADMIN_EXPIRY_H_ */
