/* chatd/sso/oidc.h -- an OpenID Connect client for the company's identity provider.
 *
 * It uses the authorization code flow with PKCE. A user is identified by issuer and subject.
 * Owns: the cached provider data. Borrows: the settings.
 * Thread: all workers share one `struct oidc`. Errors: as in oidc_provider.h.
 * Format: OpenID Connect Core, Discovery and Back-Channel Logout 1.0; RFC 7636. */
#ifndef CHATD_SSO_OIDC_H_
#define CHATD_SSO_OIDC_H_

#include "chatd/config/config.h"
#include "chatd/net/outgoing.h"
#include "chatd/sso/oidc_claims.h"

struct oidc;

/* `settings` must include an issuer. */
struct oidc *oidc_create(const struct front_oidc *settings);
void oidc_destroy(struct oidc *oidc); /* Accepts NULL. */

/* A function that takes a context may suspend `task` while `outgoing` sends its requests. */
struct oidc_context {
    struct oidc *oidc;
    struct task *task;
    struct outgoing *outgoing;
    bool needs_groups; /* A user group takes its members from the provider (oidc_groups.h). */
    /* This saves a TLS handshake, but the request times out if the connection has died silently. */
    bool reuses_connections;
};

/* How an authorization request differs from the first attempt. */
enum oidc_attempt {
    ATTEMPT_NO_GROUPS = 1,  /* The scope "groups" is left out. */
    ATTEMPT_NO_OFFLINE = 2, /* The scope "offline_access" is left out. */
    ATTEMPT_SCOPES = ATTEMPT_NO_GROUPS | ATTEMPT_NO_OFFLINE,
    ATTEMPT_CONSENT = 4, /* The user is asked for consent, which a refresh token may need. */
    ATTEMPTS_COUNT = 8,
};

/* The state of a browser's round trip to the provider. */
struct oidc_flow {
    char secret[SECRET_BYTES + 1]; /* Stored only in the browser's cookie. */
    const char *back;              /* Our redirect URI. */
    unsigned attempt;              /* A mask of enum oidc_attempt. */
};
/* Derive the OAuth `state` parameter from the login's secret. */
void oidc_state(const struct oidc_flow *trip, char out[SECRET_HASH_BYTES + 1]);

/* Append the authorization URL to `out`. */
enum oidc_result oidc_authorization_url(struct oidc_context context, const struct oidc_flow *trip,
                                        struct buf *out, char why[OIDC_WHY_BYTES]);
/* Exchange an authorization code for the user's identity. */
enum oidc_result oidc_person(struct oidc_context context, const struct oidc_flow *trip,
                             struct slice code, struct oidc_person *out, char why[OIDC_WHY_BYTES]);

struct oidc_refresh {
    struct oidc_person person; /* Only `refresh_token` is valid unless `has_claims` is set. */
    bool confirmed, has_claims;
    uint64_t retry_after_ms; /* Not 0 if a request exceeded the provider's rate limit. */
    char why[OIDC_WHY_BYTES];
};
/* Use a refresh token. Returns OIDC_DENIED if the provider no longer accepts it. */
enum oidc_result oidc_refresh(struct oidc_context context, struct slice subject, struct slice token,
                              struct oidc_refresh *out);

/* Validate a logout token, and return its subject and session in *out. */
enum oidc_result oidc_logout(struct oidc_context context, struct slice token,
                             struct oidc_person *out, char why[OIDC_WHY_BYTES]);

/* Strip an issuer's trailing slash for comparison, since operators often omit it. The result points
 * into `issuer`. */
struct slice oidc_issuer(const char *issuer);
/* Return the name of the stream that maps this issuer and subject to a user (login.h). The result
 * points into `out`. */
struct slice oidc_login(const char *issuer, const char *subject, char out[LOGIN_STREAM_BYTES]);

#endif /* CHATD_SSO_OIDC_H_ */
