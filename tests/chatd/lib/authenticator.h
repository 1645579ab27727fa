/* tests/chatd/lib/authenticator.h -- a phone that makes passkeys and signs with them, and the
 * browser that speaks for it: all that Web Authentication wants, or one thing otherwise.
 *
 * What a test cannot go on without fails it. */
#ifndef TESTS_CHATD_LIB_AUTHENTICATOR_H_
#define TESTS_CHATD_LIB_AUTHENTICATOR_H_

#include <openssl/evp.h>

#include "log/base/codec.h"

enum { PERSON_VERIFIED = 0x05, PERSON_PRESENT = 0x01 };

struct authenticator {
    EVP_PKEY *key; /* Owned. */
    char id[32];   /* In base64url. */
    const char *id_bytes;
};
/* id: of the passkey, as bytes; borrowed. */
void authenticator_open(struct authenticator *a, const char *id);
/* Likewise one whose keys are RSA's, as Windows has them, and that tells more than it was asked. */
void authenticator_open_rsa(struct authenticator *a, const char *id, unsigned bits);
void authenticator_close(struct authenticator *a);

/* What happens in the browser. */
struct ceremony {
    const char *type;          /* "webauthn.create", or "webauthn.get". */
    const char *origin, *host; /* Of the page; what the passkey is for. */
    const char *challenge;
    uint8_t flags;
    size_t cut; /* So many bytes are missing at the end of data. */
};
/* What the server is told, in base64url; signature: empty for a new passkey. */
struct spoken {
    char client[1024], data[1024], signature[768];
};
void authenticator_speak(const struct authenticator *a, const struct ceremony *ceremony,
                         struct spoken *out);

#endif /* TESTS_CHATD_LIB_AUTHENTICATOR_H_ */
