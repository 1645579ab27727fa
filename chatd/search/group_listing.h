/* chatd/search/group_listing.h -- the groups in an answer of chat.find.
 *
 * The directory has only their titles. The rest is read from the groups themselves, in parallel.
 * Thread: the worker's. Bounds: three reads for each group, of 100 rows at most.
 * Tests: channels_test. */
#ifndef CHATD_SEARCH_GROUP_LISTING_H_
#define CHATD_SEARCH_GROUP_LISTING_H_

#include "chatd/db/directory.h"
#include "chatd/rpc/rpc.h"

/* Append the groups to the reply, and add their number to *written. Archived groups are skipped
 * unless the request asks for them. */
MUST_CHECK int group_listing_write(struct rpc *rpc, const struct directory_entry groups[],
                                   unsigned count, unsigned *written);

#endif /* CHATD_SEARCH_GROUP_LISTING_H_ */
