/* chatd/accounts/login_throttle.h -- the rate limit on password guesses for one account.
 *
 * An attacker must not be able to lock out the account's owner, so there are two kinds of counter:
 * - A browser that was logged in to the account before is recognized by its old cookie, and has its
 *   own counter. It gets a burst of BURST_PER_BROWSER attempts, then one per GUESS_INTERVAL_MS.
 * - All other clients share one counter. They get a burst of BURST_SHARED attempts, then one per
 *   GUESS_INTERVAL_MS, or about half a million a year. A single IP address cannot exhaust this
 *   counter, because the per-address limit in chatd/limits/rates.h is lower.
 *
 * The counters are in the user's stream (USER_TRIES), so all front-ends share them. A successful
 * login resets them.
 *
 * Thread: the task's.
 * Bounds: only the GUESS_COUNTERS_MAX most recently used counters are stored.
 * Tests:  signin_test. */
#ifndef CHATD_ACCOUNTS_LOGIN_THROTTLE_H_
#define CHATD_ACCOUNTS_LOGIN_THROTTLE_H_

#include "chatd/task/task.h"

enum {
    BURST_PER_BROWSER = 10,
    BURST_SHARED = 500,
    GUESS_INTERVAL_MS = 60 * 1000,
    GUESS_COUNTERS_MAX = 16
};

struct login_guess {
    struct slice user;
    /* The stream of an LDAP entry. If set, the attempt is counted there instead of in the user's
     * stream. */
    struct slice entry;
    struct slice login; /* The stream of the login that was typed; empty if already logged in. */
    /* The cookie hash of a browser that is or was logged in as the user. Empty for other
     * clients. */
    struct slice browser;
    struct slice hash; /* Set on success: the password hash, or empty if there is none. */
    /* How long the client must wait. Set when the limit is reached, along with the result
     * ERR_BUSY. */
    uint32_t after_ms;
};
/* Count a login attempt. Call this before verifying the password, so that concurrent attempts all
 * count. Returns ERR_NOT_FOUND if the account is deactivated, or does not have this login. */
MUST_CHECK int throttle_count(struct task *task, struct login_guess *guess);

/* Add one attempt to the encoded `counts`, and write the result to `out`. `who` identifies a known
 * browser, or is 0 for all other clients. Returns 0, or how many milliseconds to wait if the limit
 * is reached. */
uint32_t throttle_add_attempt(struct slice counts, uint64_t who, int64_t now_ms, struct buf *out);

#endif /* CHATD_ACCOUNTS_LOGIN_THROTTLE_H_ */
