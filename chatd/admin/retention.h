/* chatd/admin/retention.h -- read and write retention policies (raft/part/keep.h).
 *
 * A stream may have a policy of its own. The defaults for groups and for direct chats are stored as
 * a rule in each partition.
 *
 * When a chat's policy or a default is shortened, the earlier one is saved for a week, in which the
 * nodes only hide what it would have kept. An undo is an ordinary change back to that policy.
 *
 * Thread: the task's. Errors: those of db_query and db_commit.
 * Tests: retention_undo_test, retention_week_test. */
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

/* A zeroed policy means that the stream follows the default. */
struct retention {
    uint64_t days, bytes;
    bool forever;
};

/* The policy from before the latest shortening that can still be undone. */
struct retention_undo {
    int64_t until_ms; /* 0: there is none. */
    struct retention policy;
};

/* Whether a shortening would be undoable now. An empty `stream` stands for the defaults. */
bool retention_has_undo(struct task *task, struct slice stream);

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
/* Read what undoing the latest shortening of one default would set. */
MUST_CHECK int retention_default_undo(struct task *task, enum retention_kind kind,
                                      struct retention_undo *out);
/* Set the default retention period; 0 days means no limit. With `now`, neither this change nor an
 * earlier one can be undone. After an error, only some partitions may have the new rule. */
MUST_CHECK int retention_set_default(struct task *task, enum retention_kind kind, uint64_t days,
                                     bool now);

/* ---- per-stream policies ---- */

/* Return the policy that the values of KEEP_MS and KEEP_BYTES describe, in whole days. */
struct retention retention_of(struct slice ms, struct slice bytes);
/* Read the policy of an existing stream. `undo` may be NULL. */
MUST_CHECK int retention_read(struct task *task, struct slice stream, struct retention *policy,
                              struct retention_undo *undo);
/* Replace the policy of an existing stream. `now` is as in retention_set_default. */
MUST_CHECK int retention_set(struct task *task, struct slice stream, struct retention policy,
                             bool now);
/* Make `txn` give its stream, which is new, this policy. */
void retention_put(struct db_txn *txn, struct retention policy);
/* Describe the policy for the audit log. The result is a C string in the task's memory. */
struct slice retention_text(struct task *task, struct retention policy);

#endif /* CHATD_ADMIN_RETENTION_H_ */
