/* chatd/admin/retention.h -- read and write retention policies (raft/part/keep.h).
 *
 * A stream may have a policy of its own. The defaults for groups and for direct chats are stored as
 * a rule in each partition. Thread: the task's. Errors: those of db_query and db_commit. */
#ifndef CHATD_ADMIN_RETENTION_H_
#define CHATD_ADMIN_RETENTION_H_

#include <inttypes.h>

#include "chatd/db/outbox/intent.h"
#include "raft/part/keep.h"

extern const struct intent_kind RETENTION_INTENT;

enum { DAY_MS = 24 * 3600 * 1000, KEEP_DAYS_MAX = 36500 };

/* Encode a limit for db_set_or_drop. A limit of 0 gives an empty value. */
static inline struct slice keep_value(struct task *task, uint64_t limit)
{
    return limit == 0 ? slice_str("") : task_format(task, "%" PRIu64, limit);
}

/* ---- organization defaults ---- */

/* Passing RETENTION_KINDS as a kind selects both kinds, except in retention_default. */
enum retention_kind { RETENTION_GROUPS, RETENTION_DIRECT, RETENTION_KINDS };
const char *retention_kind_name(enum retention_kind kind); /* Returns a static string. */

/* Read the default retention period. *ms is 0 if there is no limit. An interrupted change can leave
 * the partitions with different limits. In that case, *partial is set and *ms is the shortest
 * limit. */
MUST_CHECK int retention_default(struct task *task, enum retention_kind kind, uint64_t *ms,
                                 bool *partial);
/* Read the default retention period for `chat`. *ms is 0 if there is no limit, or if the stream is
 * not a chat. */
MUST_CHECK int retention_default_of(struct task *task, struct slice chat, uint64_t *ms);
/* Set the default retention period; 0 days means no limit. After an error, only some partitions may
 * have the new rule. */
MUST_CHECK int retention_set_default(struct task *task, enum retention_kind kind, uint64_t days);
/* Describe a new default for the audit log. The result is a C string in the task's memory. */
struct slice retention_default_text(struct task *task, enum retention_kind kind, uint64_t days);

/* ---- per-stream policies ---- */

/* A zeroed policy means that the stream follows the default. */
struct retention {
    uint64_t days, bytes;
    bool forever;
};
/* Make `txn` replace its stream's retention policy with `policy`. */
void retention_put(struct db_txn *txn, struct retention policy);
/* Describe the policy for the audit log. The result is a C string in the task's memory. */
struct slice retention_text(struct task *task, struct retention policy);

#endif /* CHATD_ADMIN_RETENTION_H_ */
