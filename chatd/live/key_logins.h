/* chatd/live/key_logins.h -- removes an encryption device when the login that uses it ends.
 *
 * Logins and devices are in different streams, so one transaction cannot change both. Code that
 * ends a login must therefore call key_logins_sweep before it responds. The keys.mine operation
 * also calls it, to catch logins that expired, or were ended by `parley` or by a front-end that
 * then crashed. Thread: the worker's. */
#ifndef CHATD_LIVE_KEY_LOGINS_H_
#define CHATD_LIVE_KEY_LOGINS_H_

#include "chatd/task/task.h"

struct session;
struct txn;
struct worker;

/* Remove the user's encryption devices whose login has ended, and run roster_fence. For a user
 * without keys this is one read. */
MUST_CHECK int key_logins_sweep(struct task *task, struct worker *worker, struct slice user);
/* Like key_logins_sweep, for logins that ended as a side effect, for example of a password change.
 * The devices are marked as expired, which tells their clients to keep their secrets. Part of the
 * request has already committed, so every error is returned as ERR_UNKNOWN. */
MUST_CHECK int key_logins_expire(struct task *task, struct worker *worker, struct slice user);

/* Call these two functions before and after committing `logout`, a transaction that may end the
 * caller's own login. In that case the connection closes right after the commit, which leaves no
 * time to remove devices before responding. So key_logins_before sets *own and removes them in
 * advance, and key_logins_after checks in the background for devices added in between. `caller` is
 * NULL if the client has disconnected. */
MUST_CHECK int key_logins_before(struct task *task, const struct session *caller,
                                 const struct txn *logout, bool *own);
MUST_CHECK int key_logins_after(struct task *task, struct worker *worker, struct slice user,
                                bool own);

#endif /* CHATD_LIVE_KEY_LOGINS_H_ */
