/* chatd/client/auth.h -- tokens: who says who a client is.
 *
 * A JWT is accepted when one configured key verifies it by that key's own algorithm, fixed in the
 * configuration: "none", and an algorithm that the token chose, never count. sub must be a user
 * id, exp must lie ahead; iss and aud are checked when configured; a dev claim must equal the
 * device that says hello. typ may be missing, JWT or at+jwt (RFC 9068); with any crit a token is
 * refused.
 * Owns:   the keys. Thread: any; a struct auth never changes once made.
 * Errors: auth_create ERR_INVAL; auth_verify gives the reason as a text for the client.
 * Format: RFC 7519, signed HS256, RS256 or ES256, at most TOKEN_BYTES_MAX bytes. */
#ifndef CHATD_CLIENT_AUTH_H_
#define CHATD_CLIENT_AUTH_H_

#include "chatd/proto/ids.h"
#include "log/base/base.h"
#include "log/base/codec.h"

struct auth;

enum {
    AUTH_KEYS_MAX = 16,
    AUTH_SECRET_BYTES_MIN = 32, /* HS256: a secret shorter than the hash can be guessed. */
    AUTH_JTI_BYTES_MAX = 128,
    AUTH_MARK_BYTES = 32,
};

struct auth_key {
    const char *alg;  /* "HS256", "RS256" or "ES256". */
    const char *kid;  /* NULL: the key is tried whatever kid a token names. */
    struct slice key; /* The secret (HS256), or the public key as PEM. */
    bool restricted;  /* Its tokens may not name accounts or bots; see struct auth_claims. */
};

struct auth_config {
    const struct auth_key *keys; /* 1 .. AUTH_KEYS_MAX. */
    size_t keys_count;
    const char *issuer;   /* NULL: iss is not checked. */
    const char *audience; /* NULL: aud is not checked. Else aud, or one of its array, is this. */
};

/* Identifies the key that verified a token, across configuration reloads. */
struct auth_signer {
    uint64_t key;   /* The key's fingerprint; 0 if the credential is not a JWT. */
    uint64_t rules; /* A hash of the key's id, the issuer and the audience. */
};

/* What an accepted token says. */
struct auth_claims {
    struct auth_signer signer;
    char user[ID_BYTES_MAX + 1];
    bool restricted;                  /* As the key that verified it; the caller enforces it. */
    int64_t exp_ms;                   /* Since 1970. */
    int64_t iat_ms;                   /* When it was issued, likewise; 0: it does not tell. */
    char jti[AUTH_JTI_BYTES_MAX + 1]; /* Empty when there is none. */
    char mark[AUTH_MARK_BYTES + 1];   /* Hex digits that tell it from other tokens: a hash of jti,
                                         or without one of all that was signed. */
};

/* Copies the configuration. ERR_INVAL: *why (static storage) says what is wrong with key number
 * *which, from 0. */
MUST_CHECK int auth_create(const struct auth_config *config, struct auth **out, size_t *which,
                           const char **why);
void auth_destroy(struct auth *auth); /* NULL is fine. */

/* Check token at now_ms (since 1970) for a client on device. 0: *claims is filled.
 * ERR_PERM: *why, static storage, is a reason that may be shown to the client. */
MUST_CHECK int auth_verify(const struct auth *auth, struct slice token, struct slice device,
                           int64_t now_ms, struct auth_claims *claims, const char **why);

enum auth_trust {
    AUTH_TRUSTED,
    AUTH_RULES_CHANGED, /* The token may still be valid, but must be verified again. */
    AUTH_KEY_REMOVED,
};
/* Check whether a token that was accepted earlier, with this signer and `restricted` in its claims,
 * is still trusted. `auth` is NULL if no key is configured. */
enum auth_trust auth_recheck(const struct auth *auth, struct auth_signer signer, bool restricted);
/* Whether a key with this fingerprint (auth_signer.key) is configured. Unless `restricted` is set,
 * it must be an unrestricted key. `auth` may be NULL. */
bool auth_has_key(const struct auth *auth, uint64_t key, bool restricted);

/* The device that token names, whoever signed it: to say hello with. False: none. */
bool auth_device(struct slice token, char device[ID_BYTES_MAX + 1]);

/* What to put into a token of our own. */
struct auth_grant {
    struct slice user;    /* A valid id. */
    int64_t exp_ms;       /* Since 1970; cut to whole seconds. */
    int64_t iat_ms;       /* When it is issued, likewise; 0: not told. */
    const char *kid;      /* NULL: none. */
    const char *issuer;   /* NULL: none. */
    const char *audience; /* NULL: none. */
    const char *device;   /* NULL: none. */
    const char *jti;      /* NULL: none. */
};

/* Why no token can be signed with secret: a text for people, static storage. NULL: it can. */
const char *auth_judge_secret(struct slice secret);

/* Append to out a token signed with secret: RS256 or ES256 with a private key as PEM, HS256 with
 * other bytes. ERR_INVAL: the user id or the secret. */
MUST_CHECK int auth_sign(const struct auth_grant *grant, struct slice secret, struct buf *out);

#endif /* CHATD_CLIENT_AUTH_H_ */
