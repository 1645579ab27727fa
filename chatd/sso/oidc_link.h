/* chatd/sso/oidc_link.h -- who has an account links that of the identity provider to it, and
 * is signed in by either from then on.
 *
 *     POST /v1/oidc/link: the browser is signed in, and its person knows the password
 *         -> to the provider and back, as in oidc_signin.c -> oidc_link: nobody else has that name
 *
 * What brings them back names the user and has a secret; its mark is the attribute "linking" of
 * their own stream meanwhile (chatd/db/schema.h). So nobody links to an account that is not
 * theirs. Thread: the worker's. The request is the caller's until done, which runs once. */
#ifndef CHATD_SSO_OIDC_LINK_H_
#define CHATD_SSO_OIDC_LINK_H_

#include "chatd/accounts/account.h"

enum { OIDC_LINK_MS = 10 * 60 * 1000 }; /* So long they may be away. */

struct oidc_link {
    /* 0: it is linked. ERR_EXISTS: somebody else comes by it. ERR_NOT_FOUND: they were away for too
     * long, or did not ask for it. */
    void (*done)(struct oidc_link *link, int err);
    struct worker *worker;
    struct slice user, secret; /* As they came back. */
    struct slice name, login; /* The stream of the provider's name for them, and that for people. */
    uint64_t address;         /* Whence, as conn_address. */
    struct client_query query; /* Private, as the rest. */
    struct login_claim claim;
    struct client_txn txn;
    struct audit *audit;
    char stream[USER_STREAM_BYTES];
    uint64_t version;
};
/* All above "Private" is set; slices are borrowed until done. */
void oidc_link(struct oidc_link *link);

#endif /* CHATD_SSO_OIDC_LINK_H_ */
