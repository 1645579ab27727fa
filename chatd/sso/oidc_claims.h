/* chatd/sso/oidc_claims.h -- what a verified token of an identity provider must say, and whom
 * it is about.
 *
 * Thread: any; no state. Format: OpenID Connect Core, section 3.1.3.7; Back-Channel Logout, 2.6.
 * Tests:  oidc_token_test. */
#ifndef CHATD_SSO_OIDC_CLAIMS_H_
#define CHATD_SSO_OIDC_CLAIMS_H_

#include <jansson.h>

#include "chatd/accounts/account.h"

/* How signing in by a provider ends: X(name, code). The code is told to the page. */
#define OIDC_ENDS(X)                                                                     \
    X(IN, "in")         /* Signed in. */                                                 \
    X(AWAY, "away")     /* The provider does not answer. */                              \
    X(BUSY, "busy")     /* Too many at a time, or the cluster has no leader. */          \
    X(CLOCK, "clock")   /* Its clock and ours differ. */                                 \
    X(CLIENT, "client") /* The provider does not know us, or our secret. */              \
    X(DENIED, "denied") /* The provider, or the person there, said no. */                \
    X(LINKED, "linked") /* To the account of whoever is signed in. */                    \
    X(TAKEN, "taken")   /* Somebody else comes by it. */                                 \
    X(LATE, "late")     /* It took too long, was done already, or in another browser. */ \
    X(ODD, "odd")       /* What the provider said makes no sense. */                     \
    X(OFF, "off")       /* The account is deactivated. */

enum oidc_end {
#define X(name, code) OIDC_##name,
    OIDC_ENDS(X)
#undef X
};

enum { OIDC_SUBJECT_BYTES_MAX = 255, OIDC_WHY_BYTES = 448 };

/* Whom a token is about. */
struct oidc_person {
    /* The provider's name for them, for ever. Empty: a logout token tells the session alone. */
    char subject[OIDC_SUBJECT_BYTES_MAX + 1];
    char session[SECRET_MARK_BYTES + 1]; /* A mark of their session there. */
    bool session_told;                   /* The provider has named that session. */
    bool admin;                          /* In the group of administrators. */
    bool guest;                          /* In the group of guests. */
    bool has_groups;                     /* The provider sent a groups or roles claim. */
    bool keep_role;  /* It was too slow or down to send them, so an existing role stays. */
    bool incomplete; /* The userinfo request failed, so claims may be missing. */
    char name[ACCOUNT_NAME_BYTES_MAX + 1]; /* For people. */
    char login[LOGIN_BYTES_MAX + 1];       /* Mail address, or what they log in with there. */
    bool mail_theirs;                      /* The provider knows that the address is. */
};

struct oidc_expected {
    const char *issuer, *client;
    const char *nonce; /* Of an ID token; NULL: it is a logout token. */
    int64_t now_ms;
};

/* OIDC_IN: subject and session are filled; else why says what is wrong. */
enum oidc_end oidc_claims_judge(const json_t *claims, const struct oidc_expected *expected,
                                struct oidc_person *out, char why[OIDC_WHY_BYTES]);

/* Fill the rest, with what there is. admins, guests: the names of those groups, or NULL. */
void oidc_claims_profile(const json_t *claims, const char *admins, const char *guests,
                         struct oidc_person *out);

#endif /* CHATD_SSO_OIDC_CLAIMS_H_ */
