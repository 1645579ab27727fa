/* chatd/accounts/login_throttle.h -- how often a password of an account was tried, so that nobody
 * guesses it.
 *
 * A stranger must not lock its owner out. So whoever tries belongs to one of two:
 * - A browser that was signed in to the account before shows the cookie it had, and has a count of
 *   its own: TRIES_OWN at once, then one each TRIES_PAUSE_MS.
 * - All others count together: TRIES_ALL at once, then one each TRIES_PAUSE_MS. That is half a
 *   million a year, however many they are. One address alone cannot use that up, since
 *   chatd/limits/rates.h lets less of it pass.
 * Signing in forgets the counts. They stand in the user's stream, so that all front-ends count
 * alike: one attribute with a pair (who, when there is room for all again) for each who tried
 * lately. Thread: the loop's of the client. The request is the caller's until done, which runs
 * once. Bounds: TRIES_KEPT pairs, the latest. Tests: signin_test. */
#ifndef CHATD_ACCOUNTS_LOGIN_THROTTLE_H_
#define CHATD_ACCOUNTS_LOGIN_THROTTLE_H_

#include "chatd/accounts/login.h"
#include "chatd/accounts/password.h"

enum { TRIES_OWN = 10, TRIES_ALL = 500, TRIES_PAUSE_MS = 60 * 1000, TRIES_KEPT = 16 };

struct tries {
    /* 0: it was counted; hash (borrowed until return) is the password's, empty without one.
     * ERR_NOT_FOUND: the account cannot be logged in to by this name. ERR_BUSY with after_ms: there
     * were too many, wait so long. */
    void (*done)(struct tries *tries, int err, struct slice hash, uint32_t after_ms);
    struct client *client; /* Private, as the rest. */
    struct env *env;
    struct client_query query;
    struct client_txn txn;
    struct txn_check checks[2];
    char stream[USER_STREAM_BYTES], login[LOGIN_STREAM_BYTES];
    uint8_t stream_len;
    uint64_t who;
    unsigned attempts_count;
};
/* login: the log-in name's stream; empty: whoever is signed in. browser: the mark of one that was
 * signed in before; empty: another. All copied; done is set. */
void tries_count(struct tries *tries, struct client *client, struct env *env, struct slice user,
                 struct slice login, struct slice browser);

/* One more of who (0: all others) at now_ms, counts being what is stored. 0: it may be made, and
 * out gets what is stored then. Else how many ms there is to wait. */
uint32_t tries_add(struct slice counts, uint64_t who, int64_t now_ms, struct buf *out);

#endif /* CHATD_ACCOUNTS_LOGIN_THROTTLE_H_ */
