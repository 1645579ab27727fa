/* chatd/search/previewed.h -- the public groups that a search covers although the user is not a
 * member.
 *
 * The list comes from the directory, which may lag and does not record bans. Checking access costs
 * one read per group, so only groups with hits are checked. If one of those denies access, all are.
 * Thread: the worker's. Bounds: PREVIEWED_MAX groups. Tests: channels_test. */
#ifndef CHATD_SEARCH_PREVIEWED_H_
#define CHATD_SEARCH_PREVIEWED_H_

#include "chatd/rpc/rpc.h"
#include "chatd/search/search.h"

enum { PREVIEWED_MAX = 5000 };

/* A list of groups, allocated in the task's memory. A zeroed struct is an empty list. */
struct previewed {
    struct slice *groups;
    size_t count;
    bool incomplete; /* The list was truncated at PREVIEWED_MAX. */
};

/* List the groups that allow previews, except those in `own`, the user's chat list
 * (search->chats). */
MUST_CHECK int previewed_list(struct rpc *rpc, struct slice own, struct previewed *out);
/* Make a list of just `chat`, which is borrowed. Returns ERR_NO_STREAM if the user may not preview
 * it. */
MUST_CHECK int previewed_only(struct rpc *rpc, struct slice chat, struct previewed *out);

bool previewed_has(const struct previewed *previewed, struct slice chat);
/* Append the groups to a chat list in the format of search->chats. */
void previewed_append(const struct previewed *previewed, struct buf *chats);

/* Set *denied if any hit, including the first of the next page, is in a group that the user may not
 * preview. */
MUST_CHECK int previewed_check_hits(struct rpc *rpc, const struct previewed *previewed,
                                    const struct search *search, bool *denied);
/* Remove every group that the user may not preview from the list. */
MUST_CHECK int previewed_check_all(struct rpc *rpc, struct previewed *previewed);

#endif /* CHATD_SEARCH_PREVIEWED_H_ */
