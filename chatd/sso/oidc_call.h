/* chatd/sso/oidc_call.h -- calls the identity provider from an HTTP route.
 *
 * Thread: the worker's.
 * Bounds: SIGNINS_ASKING_MAX concurrent calls per worker, and a few per client IP address. Further
 * calls return OIDC_BUSY. */
#ifndef CHATD_SSO_OIDC_CALL_H_
#define CHATD_SSO_OIDC_CALL_H_

#include "chatd/rpc/rpc.h"
#include "chatd/sso/oidc.h"

struct oidc_call {
    struct rpc *rpc;
    struct oidc *oidc;
    const struct front_oidc *settings; /* The settings of `oidc`. A reload does not change them. */
    int64_t now_ms;
    struct oidc_flow trip;     /* For a login, the caller sets trip.secret. */
    struct buf *text;          /* Input: the code or logout token. Output: the authorization URL. */
    struct oidc_person person; /* The result of a login or logout call. */
    char why[OIDC_WHY_BYTES];  /* An error message for the log; may be empty. */
};
/* Allocate a call in the task's memory. If no provider is configured, send 404 and return NULL. */
struct oidc_call *oidc_call_create(struct rpc *rpc);

enum oidc_question { OIDC_ASK_ADDRESS, OIDC_ASK_PERSON, OIDC_ASK_LOGOUT };
/* Call oidc_authorization_url, oidc_person or oidc_logout, and wait for the result. */
enum oidc_result oidc_call(struct oidc_call *call, enum oidc_question question);

/* Copy a query or form field into the task's memory. Returns NULL if the field is absent. */
const char *oidc_field(struct task *task, struct slice query, const char *name);

#endif /* CHATD_SSO_OIDC_CALL_H_ */
