/* admin/data/org_keep.h -- the default retention of groups and of direct chats. It is stored as a
 * rule in each partition (raft/part/keep.h).
 *
 * Thread: runs the link's loop. */
#ifndef ADMIN_DATA_ORG_KEEP_H_
#define ADMIN_DATA_ORG_KEEP_H_

#include "admin/cli/cli.h"
#include "raft/part/keep.h"

enum { DAY_MS = 24 * 3600 * 1000, KEEP_DAYS_MAX = 36500 };

/* A limit as it is stored, for db_set_or_drop: empty for 0. */
static inline struct slice keep_value(struct task *task, uint64_t limit)
{
    return limit == 0 ? slice_str("") : task_format(task, "%" PRIu64, limit);
}

/* Read the default for this chat. *ms is 0 if there is no limit, or the stream is not a chat. */
MUST_CHECK int org_keep_of(struct cli_link *link, struct slice chat, uint64_t *ms);

#endif /* ADMIN_DATA_ORG_KEEP_H_ */
