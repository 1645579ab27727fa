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
    TOTP_SECRET_LETTERS = 32, /* In base32. */
    TOTP_STEP_MS = 30 * 1000,
    TOTP_INPUT_BYTES_MAX = 64, /* A code or a secret as it was typed. */

    /* After this many wrong codes in a row, each further one doubles the wait. Someone who has the
     * password gets about 380 guesses a year, each with a chance of 3 in a million. */
    TOTP_FAILURES_FREE = 5,
    TOTP_WAIT_FIRST_MS = 30 * 1000,
    TOTP_WAIT_MAX_MS = 24 * 3600 * 1000,

    RECOVERY_CODES = 10,
    RECOVERY_TEXT_BYTES = 19, /* 80 random bits, as xxxx-xxxx-xxxx-xxxx. */
    RECOVERY_HASH_BYTES = 16,
};

struct totp {
    uint8_t secret[TOTP_SECRET_BYTES];
    uint64_t used_step; /* The codes up to this time step are refused. */
    uint32_t failures;  /* Wrong codes since the last right one. */
    int64_t failed_ms;  /* When the last of them was entered. */
    uint8_t recovery_count;
    uint8_t recovery[RECOVERY_CODES][RECOVERY_HASH_BYTES]; /* The hashes of the unused codes. */
};
void totp_encode(const struct totp *totp, struct buf *out);
MUST_CHECK int totp_decode(struct slice value, struct totp *out); /* ERR_CORRUPT. */

/* Write a random secret in base32, as a C string. */
void totp_secret_create(char out[TOTP_SECRET_LETTERS + 1]);
/* Start a state with a secret in base32. Case, spaces and dashes are ignored. False: it is not a
 * secret of TOTP_SECRET_BYTES. */
MUST_CHECK bool totp_init(struct totp *totp, struct slice secret);

/* Replace all recovery codes. The new ones are written as C strings. */
void totp_recovery_create(struct totp *totp, char codes[RECOVERY_CODES][RECOVERY_TEXT_BYTES + 1]);

/* The first three change the state. The caller must store it before it reveals the result. */
enum totp_result {
    TOTP_ACCEPTED,
    TOTP_RECOVERED, /* A recovery code was accepted. */
    TOTP_WRONG,     /* A code that is wrong, too old or already used. */
    TOTP_UNKNOWN,   /* Neither six digits nor one of the recovery codes. */
    TOTP_THROTTLED, /* The code was not looked at; see totp_wait_ms. */
};
/* Verify a code or a recovery code, and use it up. Case, spaces and dashes are ignored. Recovery
 * codes are too long to guess, so they are not throttled, and guessing cannot lock the user out. */
enum totp_result totp_verify(struct totp *totp, struct slice input, int64_t now_ms);
/* How long codes from the app are still refused; 0 if they are not. */
uint32_t totp_wait_ms(const struct totp *totp, int64_t now_ms);

#endif /* CHATD_ACCOUNTS_TOTP_H_ */
