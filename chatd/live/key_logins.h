/* chatd/live/key_logins.h -- removes an encryption device when the login that uses it ends.
 *
 * Logins and devices are in different streams, so one transaction cannot change both. Code that
 * ends a login must therefore record one of the intents below. A logout also finishes it before it
 * responds. The keys.mine operation also sweeps, to catch logins that have expired. Thread: the
 * worker's. */
#ifndef CHATD_LIVE_KEY_LOGINS_H_
#define CHATD_LIVE_KEY_LOGINS_H_

#include "chatd/db/outbox/intent.h"

/* The intents that key_logins_sweep and key_logins_expire finish. */
extern const struct intent_kind DEVICE_REMOVAL_INTENT, DEVICE_EXPIRY_INTENT;
/* The name of another intent that expires devices (chatd/admin/identity.h). */
#define LOGOUT_KIND "logout"

struct session;
struct txn;
struct worker;

/* Remove the user's encryption devices whose login has ended, and run roster_fence. */
MUST_CHECK int key_logins_sweep(struct task *task, struct worker *worker, struct slice user);
/* Like key_logins_sweep, for logins that ended as a side effect of another action, such as a
 * password change. The devices are marked as expired, which tells their clients to keep their
 * secrets. Part of the request has already committed, so every error is returned as ERR_UNKNOWN. */
MUST_CHECK int key_logins_expire(struct task *task, struct worker *worker, struct slice user);

/* Call these two functions before and after committing `logout`. That transaction may end the
 * caller's own login. The connection then closes right after the commit, which leaves no time to
 * remove devices before responding. In that case, key_logins_before sets *own and removes the
 * devices in advance. key_logins_after then checks in the background for devices that were added in
 * between. `caller` is NULL if the client has disconnected. */
MUST_CHECK int key_logins_before(struct task *task, const struct session *caller,
                                 const struct txn *logout, bool *own);
MUST_CHECK int key_logins_after(struct task *task, struct worker *worker, struct slice user,
                                bool own);

#endif /* CHATD_LIVE_KEY_LOGINS_H_ */
