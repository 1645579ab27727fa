/* chatd/sso/oidc_issuers.h -- the current and former issuer URLs of the identity provider.
 *
 * A login is stored as a hash of the issuer and the subject, so it cannot be rewritten when the
 * provider gets a new URL. Instead, each issuer has a history of URLs, and a subject is looked up
 * under each of them. The operator adds to that history with `parley sso move`.
 *
 * Until then, a new issuer has no access to existing accounts, and a user may end up with a second
 * account. Lookups try the oldest URL first, so that this user gets their original account back.
 *
 * Format: log/FORMAT.md, "Single sign-on issuers". Thread: the task's. */
#ifndef CHATD_SSO_OIDC_ISSUERS_H_
#define CHATD_SSO_OIDC_ISSUERS_H_

#include "chatd/db/db.h"

enum {
    ISSUER_BYTES_MAX = 1024,
    ISSUER_HISTORY_MAX = 8,
    ISSUERS_LISTED_MAX = 32,
};

/* The strings are in the task's memory. */
struct issuer {
    const char *url;
    unsigned count;
    /* All of the issuer's URLs including `url`, oldest first. */
    const char *history[ISSUER_HISTORY_MAX];
    uint64_t version; /* 0 if the issuer has not been stored yet. */
};

/* Read an issuer's history. `url` has the same form as the `oidc` setting. */
MUST_CHECK int issuer_read(struct task *task, const char *url, struct issuer *out);
/* Store an issuer. Returns ERR_REJECTED if it has changed since issuer_read. */
MUST_CHECK int issuer_write(struct task *task, const struct issuer *issuer);
/* Read the stored issuers into an array in the task's memory. */
MUST_CHECK int issuers_list(struct task *task, struct issuer **all, unsigned *count);

/* Return whether `url` is in the issuer's history. */
bool issuer_has(const struct issuer *issuer, const char *url);
/* Prepend the history of `former` to that of `issuer`. Returns false if the result is too long. */
MUST_CHECK bool issuer_inherit(struct issuer *issuer, const struct issuer *former);

/* Find the subject's login stream (chatd/accounts/login.h) under the oldest issuer URL that has
 * one. For a new subject, return the stream name under the current URL. */
MUST_CHECK int issuer_login(struct task *task, const struct issuer *issuer, const char *subject,
                            struct slice *stream);
/* Like login_find, but also check that the account links back to the login. An interrupted link or
 * unlink can leave that link missing, and the result is then ERR_NOT_FOUND. If the account has not
 * been created yet, the check is skipped and *user is still set. */
MUST_CHECK int subject_find(struct task *task, struct slice stream, struct slice *user);
/* The error message for when subject_find finds no user, yet login_claim fails with ERR_EXISTS. */
#define WHY_SUBJECT_RESERVED "an unfinished link has reserved this subject; try again in 10 minutes"

#endif /* CHATD_SSO_OIDC_ISSUERS_H_ */
