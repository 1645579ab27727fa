/* chatd/search/previewed.h -- extends a search to public groups that the user has not joined.
 *
 * The list of groups comes from the group directory, which may lag and does not record bans. An
 * access check costs one read per group, so at first only the groups with hits are checked. If any
 * check fails, the search checks all the groups.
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

/* Set *denied if any hit is in a group that the user may not preview. The check also covers the
 * first hit of the next page. */
MUST_CHECK int previewed_check_hits(struct rpc *rpc, const struct previewed *previewed,
                                    const struct search *search, bool *denied);
/* Remove every group that the user may not preview from the list. */
MUST_CHECK int previewed_check_all(struct rpc *rpc, struct previewed *previewed);

#endif /* CHATD_SEARCH_PREVIEWED_H_ */
