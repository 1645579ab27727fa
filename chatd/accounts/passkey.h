/* chatd/accounts/passkey.h -- passkeys: keys in a phone, a computer or a security key, which sign
 * people in without a name or a password.
 *
 * Each is the attribute passkey/<mark of its id> of its person's own stream
 * (chatd/db/schema.h), and good for one host: that of the page where it was made. What a
 * browser says is judged as W3C's Web Authentication, level 2, wants it in sections 7.1 and 7.2;
 * cose.h reads its key. Every text that comes from a browser is in base64url. Thread:
 * any; no state. Units: times are milliseconds since 1970. */
#ifndef CHATD_ACCOUNTS_PASSKEY_H_
#define CHATD_ACCOUNTS_PASSKEY_H_

#include "chatd/accounts/challenge.h"
#include "chatd/proto/secret.h"

enum {
    PASSKEYS_MAX = 20, /* Of one person. */
    PASSKEY_NAME_BYTES_MAX = 128,
    PASSKEY_ID_BYTES_MAX = 1364,   /* 1023 bytes, the most that the standard allows. */
    PASSKEY_SAID_BYTES_MAX = 4096, /* Each of the texts below. */
    PASSKEY_USED_MAX = 32,         /* Challenges that one remembers. */
    PASSKEY_KEY_BYTES = 8 + SECRET_MARK_BYTES,
};

struct passkey {
    int64_t made_ms, last_ms; /* last: when it signed somebody in, or was made. */
    uint32_t algorithm;       /* COSE's. */
    struct slice host, key;
    struct slice id;   /* In base64url. */
    struct slice name; /* For its person. */
    struct slice used; /* The ids of the challenges that it signed lately, the latest last. */
};
void passkey_encode(const struct passkey *passkey, struct buf *out);
/* Borrows from value. ERR_CORRUPT. */
MUST_CHECK int passkey_decode(struct slice value, struct passkey *out);
/* The attribute of the one with this id; borrowed from out. */
struct slice passkey_key(struct slice id, char out[PASSKEY_KEY_BYTES]);

enum passkey_deed { PASSKEY_MADE, PASSKEY_SIGNED };

/* A browser did this on the page of origin: copy the challenge that it was given. client: what it
 * says of itself. Else why it cannot be so. */
const char *passkey_client(struct slice client, enum passkey_deed deed, struct slice origin,
                           char challenge[CHALLENGE_BYTES + 1]);

/* A new one, made on the page of origin: its host, key, algorithm and id. data: what the key's
 * holder says. Borrows from memory and origin; the caller frees memory. Else why it is none. */
const char *passkey_take(struct slice data, struct slice origin, struct passkey *out,
                         struct buf *memory);

/* Whether the passkey signed client and data on a page of its own host, and its person was asked
 * for a finger or a code. Some 0.2 ms. */
MUST_CHECK bool passkey_signed(const struct passkey *passkey, struct slice client,
                               struct slice data, struct slice signature);

/* It signs somebody in now, by the challenge of id: *used is what it remembers then. ERR_EXISTS: it
 * did by this one. ERR_BUSY: it signed too many that are good still. */
MUST_CHECK int passkey_use(const struct passkey *passkey, const uint8_t id[CHALLENGE_ID_BYTES],
                           int64_t now_ms, struct buf *used);

#endif /* CHATD_ACCOUNTS_PASSKEY_H_ */
