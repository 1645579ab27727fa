/* chatd/admin/expiry.h -- counts the records that a new retention policy would delete immediately.
 *
 * With `with_hidden`, the count includes what an earlier shortening has already hidden.
 *
 * Thread: the task's. Errors: those of db_query. Tests: deletion_test. */
#ifndef CHATD_ADMIN_EXPIRY_H_
#define CHATD_ADMIN_EXPIRY_H_

#include "chatd/admin/retention.h"

/* The result of a count. The caller must zero it first. After an error, it holds the count so
 * far. */
struct expiry_count {
    uint64_t records, chats;
    bool partial; /* The time ran out before all chats were counted. */
};

/* Count the records that a new default of `days` would delete from chats of this kind. If `days` is
 * 0, everything is kept. Counting stops after `limit_ms`. */
MUST_CHECK int expiry_of_default(struct task *task, enum retention_kind kind, uint64_t days,
                                 bool with_hidden, uint64_t limit_ms, struct expiry_count *out);
/* Count the records that `policy` would delete from an existing stream, ignoring any legal hold. */
MUST_CHECK int expiry_of_policy(struct task *task, struct slice stream, struct retention policy,
                                bool with_hidden, struct expiry_count *out);

#endif /* CHATD_ADMIN_EXPIRY_H_ */
