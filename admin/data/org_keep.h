/* admin/data/org_keep.h -- how long all groups, and all direct chats, keep their records: a rule in
 * each partition (raft/part/keep.h).
 *
 * Thread: runs the link's loop. */
#ifndef ADMIN_DATA_ORG_KEEP_H_
#define ADMIN_DATA_ORG_KEEP_H_

#include "admin/cli/cli.h"

/* What holds for this chat unless it says otherwise; 0: it keeps all, or is no chat. 0, or an
 * ERR_*. */
MUST_CHECK int org_keep_of(struct cli_link *link, struct slice chat, uint64_t *ms);

#endif /* ADMIN_DATA_ORG_KEEP_H_ */
