/* chatd/live/sight.h -- whom a user may see, where the organisation lets people see only those
 * with whom they share a group (chatd/live/org.h), and always for guests.
 *
 * One sees oneself, whom one has a direct chat with, and the members of one's groups;
 * administrators of the organisation see everybody. It is judged by the lists of chats, which
 * follow the chats within a moment.
 * Thread: the worker's. Bounds: a person's groups are read, SIGHT_PAGE at a time; their direct
 * chats are not. */
#ifndef CHATD_LIVE_SIGHT_H_
#define CHATD_LIVE_SIGHT_H_

#include "chatd/proto/error.h"
#include "log/base/base.h"

struct session;
struct task;
struct worker;

enum sight {
    SIGHT_NOW,  /* Who is a member now. */
    SIGHT_EVER, /* Or was once: what they said there is still read. */
};

/* Whether the session's user sees everybody: the organization allows it, and they are no guest. */
bool sight_open(const struct session *session);
/* Whether the session's user is no guest. False: *fault says that guests may not do this. */
MUST_CHECK bool sight_beyond_groups(const struct session *session, struct fault *fault);

/* Set seen[i] to whether `by`, who has a session on this worker, may see users[i]. Callers can skip
 * this if sight_open is true. ERR_CANCELED: the user's last session has ended. */
MUST_CHECK int sight_check(struct task *task, struct worker *worker, struct slice by,
                           const struct slice users[], size_t count, enum sight sight, bool seen[]);

#endif /* CHATD_LIVE_SIGHT_H_ */
