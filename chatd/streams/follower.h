/* chatd/streams/follower.h -- one interface to prefixes and shared consumers, for chatd and the
 * CLI.
 *
 * A reader without a consumer sets only the `target` and `position` of its request.
 * Errors: those of catalog.h, and:
 * - ERR_INVAL: the position is not one of this target.
 * - ERR_RESET, ERR_VERSION: records were trimmed or lost in a restore; see prefix_read.h.
 * - ERR_LOCKED: the instance no longer holds the lease. Its position may still have counted.
 * - ERR_NOT_OWNER: the consumer belongs to another token.
 * - ERR_EXISTS: the consumer has another prefix.
 * - ERR_TOO_BIG: there are too many consumers or instances. */
#ifndef CHATD_STREAMS_FOLLOWER_H_
#define CHATD_STREAMS_FOLLOWER_H_

#include "chatd/streams/lease.h"
#include "chatd/streams/prefix_read.h"

/* Commit the request's position and perform its action, in one transaction. */
MUST_CHECK int follower_sync(struct task *task, struct lease_request *request);
/* Read the page after the request's position. With ERR_RESET and ERR_VERSION, page->position is
 * where the reader can continue. */
MUST_CHECK int follower_read(struct task *task, const struct lease_request *request,
                             struct prefix_page *page);
/* Return a monitor for the leases of the request's consumer, in the task's memory. */
struct lease_monitor follower_monitor(struct task *task, const struct lease_request *request);

/* Explain one of the errors above, or return NULL. */
const char *follower_error_text(int err);

#endif /* CHATD_STREAMS_FOLLOWER_H_ */
