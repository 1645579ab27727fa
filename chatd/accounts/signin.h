/* chatd/accounts/signin.h -- what browsers ask for that are not signed in: requests under /v1/.
 * PROTOCOL.md, "Signing in", has their fields.
 *
 * Each answers its request, now or later. Thread: the worker's. */
#ifndef CHATD_ACCOUNTS_SIGNIN_H_
#define CHATD_ACCOUNTS_SIGNIN_H_

#include "chatd/rpc/form.h"

/* Answer the request if its path is one of these; false: it is another's. */
MUST_CHECK bool signin_request(struct worker *worker, struct request *request,
                               const struct asked *asked);
bool signin_serves(const char *path, bool post); /* Whether signin_request would take it. */

/* ---- join.c ---- */

/* ---- oidc_signin.c ---- */
void signin_oidc(struct worker *worker, struct request *request, const struct asked *asked);
void signin_oidc_back(struct worker *worker, struct request *request, const struct asked *asked);
void signin_oidc_logout(struct worker *worker, struct request *request, const struct asked *asked);

/* ---- oidc_link.c ---- */
void signin_oidc_link(struct worker *worker, struct request *request, const struct asked *asked);
void signin_oidc_unlink(struct worker *worker, struct request *request, const struct asked *asked);

/* ---- renew.c ---- */
void signin_reset(struct worker *worker, struct request *request, const struct asked *asked);

/* ---- ways.c ---- */
void signin_ways(struct worker *worker, struct request *request, const struct asked *asked);

/* ---- confirm.c ---- */
void signin_confirm(struct worker *worker, struct request *request, const struct asked *asked);

/* ---- forgot.c ---- */
void signin_forgot(struct worker *worker, struct request *request, const struct asked *asked);

/* ---- signin_passkey.c ---- */
void signin_challenge(struct worker *worker, struct request *request, const struct asked *asked);
void signin_passkey(struct worker *worker, struct request *request, const struct asked *asked);

#endif /* CHATD_ACCOUNTS_SIGNIN_H_ */
