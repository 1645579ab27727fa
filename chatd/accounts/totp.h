/* chatd/accounts/totp.h -- the codes of an authenticator app (TOTP, RFC 6238), recovery codes, and
 * the state that makes each code work only once.
 *
 * A code has six digits and changes every 30 seconds, with HMAC-SHA-1. Those are the only
 * parameters that all apps support.
 * Thread: any; no state. Format: log/FORMAT.md, "Second factor". Tests: totp_test, totp_fuzz. */
#ifndef CHATD_ACCOUNTS_TOTP_H_
#define CHATD_ACCOUNTS_TOTP_H_

#include "log/base/codec.h"

enum {
    TOTP_SECRET_BYTES = 20,
    TOTP_SECRET_LETTERS = 32, /* The length of the secret in base32. */
    TOTP_STEP_MS = 30 * 1000,
    TOTP_INPUT_BYTES_MAX = 64, /* The longest code or secret that a user may type. */

    /* The number of consecutive wrong codes after which the user must wait. Each further wrong code
     * doubles the wait. An attacker who has the password gets about 380 guesses a year, each with a
     * chance of 3 in a million. */
    TOTP_FAILURES_FREE = 5,
    TOTP_WAIT_FIRST_MS = 30 * 1000,
    TOTP_WAIT_MAX_MS = 24 * 3600 * 1000,

    RECOVERY_CODES = 10,
    RECOVERY_TEXT_BYTES = 19, /* 80 random bits, as xxxx-xxxx-xxxx-xxxx. */
    RECOVERY_HASH_BYTES = 16,
};

struct totp {
    uint8_t secret[TOTP_SECRET_BYTES];
    /* The time step of the last accepted code. Codes up to and including this step are refused. */
    uint64_t used_step;
    uint32_t failures; /* The number of consecutive wrong codes. */
    int64_t failed_ms; /* When the latest wrong code was entered. */
    uint8_t recovery_count;
    uint8_t recovery[RECOVERY_CODES][RECOVERY_HASH_BYTES]; /* The hashes of the unused codes. */
};
void totp_encode(const struct totp *totp, struct buf *out);
MUST_CHECK int totp_decode(struct slice value, struct totp *out); /* Returns 0 or ERR_CORRUPT. */

/* Write a random secret in base32, as a C string. */
void totp_secret_create(char out[TOTP_SECRET_LETTERS + 1]);
/* Initialize *totp with a base32 secret, ignoring case, spaces and dashes. Returns false unless
 * `secret` decodes to exactly TOTP_SECRET_BYTES bytes. */
MUST_CHECK bool totp_init(struct totp *totp, struct slice secret);

/* Replace all recovery codes. The new ones are written as C strings. */
void totp_recovery_create(struct totp *totp, char codes[RECOVERY_CODES][RECOVERY_TEXT_BYTES + 1]);

/* The result of totp_verify. After TOTP_ACCEPTED, TOTP_RECOVERED or TOTP_WRONG, the struct totp has
 * changed, and the caller must store it before revealing the result to the client. */
enum totp_result {
    TOTP_ACCEPTED,
    TOTP_RECOVERED, /* A recovery code was accepted. */
    TOTP_WRONG,     /* A code that is wrong, too old or already used. */
    TOTP_UNKNOWN,   /* Neither six digits nor one of the recovery codes. */
    TOTP_THROTTLED, /* The code was not checked, because of too many failures; see totp_wait_ms. */
};
/* Verify and consume a TOTP code or a recovery code. Case, spaces and dashes are ignored. Recovery
 * codes are too long to guess, so they are not throttled. The user can therefore still log in after
 * an attacker has triggered the throttle. */
enum totp_result totp_verify(struct totp *totp, struct slice input, int64_t now_ms);
/* Return how long the user must wait before trying another TOTP code, or 0. */
uint32_t totp_wait_ms(const struct totp *totp, int64_t now_ms);

#endif /* CHATD_ACCOUNTS_TOTP_H_ */
