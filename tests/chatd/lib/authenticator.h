/* tests/chatd/lib/authenticator.h -- a simulated WebAuthn authenticator and browser, which produce
 * valid or deliberately flawed responses.
 *
 * Setup errors fail the test. */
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
/* Open an authenticator with a P-256 key. `id` is the raw credential id, and is borrowed. */
void authenticator_open(struct authenticator *a, const char *id);
/* Open an authenticator with an RSA key, as Windows uses. Its registrations also include an
 * extension that the server did not request. */
void authenticator_open_rsa(struct authenticator *a, const char *id, unsigned bits);
void authenticator_close(struct authenticator *a);

/* The parameters of a WebAuthn registration or login. */
struct ceremony {
    const char *type;          /* "webauthn.create", or "webauthn.get". */
    const char *origin, *host; /* The page's origin, and the relying party id. */
    const char *challenge;
    uint8_t flags;
    size_t cut; /* The number of bytes to remove from the end of the authenticator data. */
};
/* The response to send to the server, in base64url. `signature` is empty for a registration. */
struct authenticator_response {
    char client[1024], data[1024], signature[768];
};
void authenticator_respond(const struct authenticator *a, const struct ceremony *ceremony,
                           struct authenticator_response *out);

#endif /* TESTS_CHATD_LIB_AUTHENTICATOR_H_ */
