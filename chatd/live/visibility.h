/* chatd/live/visibility.h -- decides which users can see each other. Guests are always restricted.
 * An organization can choose to restrict its members too (chatd/live/org.h).
 *
 * A restricted user sees themselves, their direct chat partners and the members of their groups.
 * Administrators see everybody. The check uses the users' chat lists, which may lag briefly.
 * Thread: the worker's. Bounds: reads a user's groups, VISIBLE_PAGE at a time, but not their direct
 * chats. */
#ifndef CHATD_LIVE_VISIBILITY_H_
#define CHATD_LIVE_VISIBILITY_H_

#include "chatd/proto/error.h"
#include "log/base/base.h"

struct session;
struct task;
struct worker;

enum visibility_scope {
    VISIBLE_NOW,  /* Current members only. */
    VISIBLE_EVER, /* Former members too, because their messages are still readable. */
};

/* Whether the user sees everybody: the organization allows it, and the user is not a guest. */
bool visibility_unrestricted(const struct session *session);
/* Returns false and sets *fault if the session's user is a guest. */
MUST_CHECK bool require_non_guest(const struct session *session, struct fault *fault);

/* Set seen[i] to whether the user `by` may see users[i]. Callers can skip this if
 * visibility_unrestricted is true. `by` must have a session on this worker; returns ERR_CANCELED if
 * their last session has ended. */
MUST_CHECK int visibility_check(struct task *task, struct worker *worker, struct slice by,
                                const struct slice users[], size_t count,
                                enum visibility_scope scope, bool seen[]);

#endif /* CHATD_LIVE_VISIBILITY_H_ */
