/* chatd/sso/oidc.h -- the company's identity provider, by OpenID Connect: where to send a
 * browser, and who came back.
 *
 * Code flow with PKCE. Whoever signs in is known by the provider's issuer and its name for them.
 * Owns:   what it has read. Borrows: the settings.
 * Thread: oidc_address, oidc_person and oidc_logout ask the provider, on a thread that may wait;
 *         several at once. Errors: as in oidc_talk.h.
 * Format: OpenID Connect Core, Discovery and Back-Channel Logout 1.0; RFC 7636. */
#ifndef CHATD_SSO_OIDC_H_
#define CHATD_SSO_OIDC_H_

#include "chatd/config/config.h"
#include "chatd/sso/oidc_claims.h"

struct oidc;

/* settings: there is an issuer. */
struct oidc *oidc_create(const struct front_oidc *settings);
void oidc_destroy(struct oidc *oidc); /* NULL is fine. */

/* A browser's way to the provider and back. */
struct oidc_trip {
    char secret[SECRET_BYTES + 1]; /* The browser keeps it meanwhile, and nobody else has it. */
    const char *back;              /* The address here that the provider sends it to. */
    bool without_groups; /* The second attempt, after the provider refused the groups scope. */
};
/* What the provider sends back with the browser: who has the secret knows it. */
void oidc_state(const struct oidc_trip *trip, char out[SECRET_MARK_BYTES + 1]);

/* Where to send the browser: appended to out. */
enum oidc_end oidc_address(struct oidc *oidc, int64_t now_ms, const struct oidc_trip *trip,
                           struct buf *out, char why[OIDC_WHY_BYTES]);
/* Who it is that comes back with code. */
enum oidc_end oidc_person(struct oidc *oidc, int64_t now_ms, const struct oidc_trip *trip,
                          struct slice code, struct oidc_person *out, char why[OIDC_WHY_BYTES]);
/* Whom a logout token is about: subject and session. */
enum oidc_end oidc_logout(struct oidc *oidc, int64_t now_ms, struct slice token,
                          struct oidc_person *out, char why[OIDC_WHY_BYTES]);

/* An issuer as it is compared: some end with a slash, and people leave it out. Borrowed. */
struct slice oidc_issuer(const char *issuer);
/* The stream of a subject's log-in name (login.h); borrowed from out. */
struct slice oidc_login(const char *issuer, const char *subject, char out[LOGIN_STREAM_BYTES]);

#endif /* CHATD_SSO_OIDC_H_ */
