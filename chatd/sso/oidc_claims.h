/* chatd/sso/oidc_claims.h -- validates the claims of a signed token, and extracts the user.
 *
 * Thread: any; no state. Format: OpenID Connect Core, section 3.1.3.7; Back-Channel Logout, 2.6.
 * Tests: oidc_token_test. */
#ifndef CHATD_SSO_OIDC_CLAIMS_H_
#define CHATD_SSO_OIDC_CLAIMS_H_

#include <jansson.h>

#include "chatd/accounts/account.h"

/* The results of single sign-on, as X(name, code). The web client receives `code` in the URL. */
#define OIDC_RESULTS(X)                                                                       \
    X(OK, "in")             /* Success. */                                                    \
    X(UNAVAILABLE, "away")  /* The provider does not answer. */                               \
    X(BUSY, "busy")         /* Too many concurrent logins, or the cluster has no leader. */   \
    X(CLOCK, "clock")       /* The provider's clock differs from ours. */                     \
    X(CLIENT, "client")     /* The provider rejected our client id or secret. */              \
    X(DENIED, "denied")     /* The provider or the user denied access. */                     \
    X(LINKED, "linked")     /* The identity was linked to the logged-in account. */           \
    X(TAKEN, "taken")       /* The identity belongs to another account. */                    \
    X(EXPIRED, "late")      /* The attempt expired, was used, or began in another browser. */ \
    X(INVALID, "odd")       /* The provider's response is invalid. */                         \
    X(SCOPE, "odd")         /* The provider rejected a scope. */                              \
    X(STRANGER, "stranger") /* No rule admits the person. */                                  \
    X(UNLINKED, "unlinked") /* An existing account has the person's address. */               \
    X(DEACTIVATED, "off")   /* The account is deactivated. */

enum oidc_result {
#define X(name, code) OIDC_##name,
    OIDC_RESULTS(X)
#undef X
};

enum {
    OIDC_SUBJECT_BYTES_MAX = 255,
    OIDC_REFRESH_BYTES_MAX = 8192,
    OIDC_WHY_BYTES = 448,
    OIDC_GROUPS_MAX = 1024
};

/* The user that a token identifies. */
struct oidc_person {
    /* The user's permanent id at the provider. Empty if a logout token names only a session. */
    char subject[OIDC_SUBJECT_BYTES_MAX + 1];
    char session[SECRET_HASH_BYTES + 1]; /* A hash of the provider's session id. */
    bool has_session;                    /* The token has a sid claim. */
    bool admin;                          /* The user is in the oidc-admins group. */
    bool guest;                          /* The user is in the oidc-guests group. */
    /* A rule admits the user (oidc_rule.h). Otherwise, a guest is never promoted. */
    bool admitted;
    bool has_groups; /* The provider sent a groups or roles claim. */
    /* The groups are unknown because the provider is down, so keep the user's current role. */
    bool keep_role;
    bool incomplete; /* The userinfo request failed, so claims may be missing. */
    char name[ACCOUNT_NAME_BYTES_MAX + 1]; /* The display name. */
    char login[LOGIN_BYTES_MAX + 1];       /* The email address or username at the provider. */
    bool email_is_verified;                /* `login` is a verified email address. */
    struct slice refresh_token; /* In the task's memory; empty if the provider sent none. */
    bool may_refresh;           /* The provider says that it issues refresh tokens. */
    /* The names in the groups and roles claims, from oidc_group_hash. Any beyond the limit are left
     * out, and so give no access. Unless `groups_known` is set, the user may have more. */
    bool groups_known;
    unsigned groups_count;
    uint64_t groups[OIDC_GROUPS_MAX];
};

/* Return 64 bits of the name's SHA-256. Users may be able to name groups at the provider, so a
 * collision must be hard to construct. */
uint64_t oidc_group_hash(struct slice name);
/* Whether person->groups has this hash. */
bool oidc_person_in(const struct oidc_person *person, uint64_t group);

struct oidc_expected {
    const char *issuer, *client;
    /* The ID token's nonce. It is empty for a refreshed ID token, and NULL for a logout token. */
    const char *nonce;
    int64_t now_ms;
};

/* Validate the claims. On OIDC_OK, subject and session are set; otherwise `why` has the reason. */
enum oidc_result oidc_claims_validate(const json_t *claims, const struct oidc_expected *expected,
                                      struct oidc_person *out, char why[OIDC_WHY_BYTES]);

/* Fill in the profile, role and group fields of *out. `admins` and `guests` are group names, or
 * NULL. */
void oidc_claims_profile(const json_t *claims, const char *admins, const char *guests,
                         struct oidc_person *out);

#endif /* CHATD_SSO_OIDC_CLAIMS_H_ */
