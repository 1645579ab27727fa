/* chatd/live/key_logins.h -- an encryption device lasts only as long as the login that uses it.
 *
 * Logins and devices are in different streams. So code that ends a login calls key_logins_sweep
 * before it responds. keys.mine calls it too, for logins that expired, or that `parley` or a dying
 * front-end ended. Thread: the worker's. */
#ifndef CHATD_LIVE_KEY_LOGINS_H_
#define CHATD_LIVE_KEY_LOGINS_H_

#include "chatd/task/task.h"

struct worker;

/* Remove the user's encryption devices whose login has ended, and finish the fence. For a user
 * without keys this is one read. */
MUST_CHECK int key_logins_sweep(struct task *task, struct worker *worker, struct slice user);
/* The same after logins ended as a side effect, such as of a new password. Their devices count as
 * expired, so they keep their secrets. That request cannot be repeated, so errors are ignored. */
void key_logins_expire(struct task *task, struct worker *worker, struct slice user);

#endif /* CHATD_LIVE_KEY_LOGINS_H_ */
