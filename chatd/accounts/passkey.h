/* chatd/accounts/passkey.h -- passkeys: credentials on a phone, computer or security key that log a
 * user in without a name or password.
 *
 * Each is stored as passkey/<hash of its id> in the user's stream (chatd/db/schema.h), and is valid
 * only for the host where it was created. Responses are validated according to W3C Web
 * Authentication Level 2, sections 7.1 and 7.2; cose.h parses the public key. All browser input is
 * in base64url.
 * Thread: any; no state. Units: times are milliseconds since 1970. */
#ifndef CHATD_ACCOUNTS_PASSKEY_H_
#define CHATD_ACCOUNTS_PASSKEY_H_

#include "chatd/accounts/challenge.h"
#include "chatd/db/user_codec.h"
#include "chatd/proto/secret.h"

enum {
    PASSKEYS_MAX = 20, /* The most passkeys that one user can have. */
    PASSKEY_NAME_BYTES_MAX = 128,
    /* WebAuthn allows ids of 1023 bytes, which take this many characters in base64url. */
    PASSKEY_ID_BYTES_MAX = 1364,
    PASSKEY_FIELD_BYTES_MAX = 4096, /* The limit for each of `client`, `data` and `signature`. */
    PASSKEY_USED_MAX = 32,          /* Used challenges remembered per passkey. */
    PASSKEY_KEY_BYTES = 8 + SECRET_HASH_BYTES,
};

struct passkey {
    /* When the passkey was created, and when it was last used. Until the first login, both are
     * equal. */
    int64_t made_ms, last_ms;
    uint32_t algorithm; /* A COSE algorithm id. */
    struct slice host, key;
    struct slice id;            /* In base64url. */
    struct slice name;          /* The label that the user sees. */
    struct slice used;          /* The ids of recently signed challenges, oldest first. */
    struct grant_source source; /* The session that added the passkey. */
};
void passkey_encode(const struct passkey *passkey, struct buf *out);
/* Decode a stored passkey. *out points into `value`. Returns 0 or ERR_CORRUPT. */
MUST_CHECK int passkey_decode(struct slice value, struct passkey *out);
/* Write the attribute key for this credential id to `out`, and return it. */
struct slice passkey_key(struct slice id, char out[PASSKEY_KEY_BYTES]);

enum passkey_ceremony { PASSKEY_REGISTRATION, PASSKEY_ASSERTION };

/* Check that `client` (clientDataJSON) matches the ceremony and the origin, and copy its challenge.
 * Returns NULL or an error message. */
const char *passkey_client(struct slice client, enum passkey_ceremony ceremony, struct slice origin,
                           char challenge[CHALLENGE_BYTES + 1]);

/* Parse the authenticator data of a passkey created on `origin`, and set the host, key, algorithm
 * and id of *out. These point into `memory` and `origin`; the caller frees `memory`. Returns NULL
 * or an error message. */
const char *passkey_parse_new(struct slice data, struct slice origin, struct passkey *out,
                              struct buf *memory);

/* Whether the passkey signed `client` and `data` on a page of its own host, with user verification
 * (such as a fingerprint or PIN). Takes about 0.2 ms. */
MUST_CHECK bool passkey_signed(const struct passkey *passkey, struct slice client,
                               struct slice data, struct slice signature);

/* Record that the challenge `id` was used to log in, and write the new list of used challenges to
 * *used. Returns ERR_EXISTS if it was used before (a replay), or ERR_BUSY if the list is full of
 * unexpired challenges. */
MUST_CHECK int passkey_use(const struct passkey *passkey, const uint8_t id[CHALLENGE_ID_BYTES],
                           int64_t now_ms, struct buf *used);

#endif /* CHATD_ACCOUNTS_PASSKEY_H_ */
