/* chatd/accounts/challenge.h -- challenges that a passkey signs to prove that its response is
 * fresh.
 *
 * Challenges are not stored, so there is no limit on how many a client may request. A challenge
 * consists of a timestamp, random bytes and a MAC. All front-ends share the MAC's secret, which is
 * created on first use.
 *
 * Thread: the task's. Tests: challenge_test. */
#ifndef CHATD_ACCOUNTS_CHALLENGE_H_
#define CHATD_ACCOUNTS_CHALLENGE_H_

#include "chatd/task/task.h"

enum {
    /* A challenge's lifetime, which is also how long the browser waits for the user. */
    CHALLENGE_MS = 5 * 60 * 1000,
    CHALLENGE_ID_BYTES = 16,
    CHALLENGE_BYTES = 64, /* The length of a challenge: its id and MAC, in base64url. */
};

MUST_CHECK int challenge_create(struct task *task, char text[CHALLENGE_BYTES + 1]);
/* Verify a challenge and get its unique id. Returns ERR_NOT_FOUND if this cluster did not issue the
 * challenge, or it has expired. The caller must detect replays. */
MUST_CHECK int challenge_verify(struct task *task, const char *text,
                                uint8_t id[CHALLENGE_ID_BYTES]);
/* When the challenge was created, in milliseconds since 1970. */
static inline int64_t challenge_created_ms(const uint8_t id[CHALLENGE_ID_BYTES])
{
    return (int64_t)get_u64(id);
}

#endif /* CHATD_ACCOUNTS_CHALLENGE_H_ */
