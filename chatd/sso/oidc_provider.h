/* chatd/sso/oidc_provider.h -- requests to an identity provider: discovery, keys and token
 * verification.
 *
 * The discovery document and the keys are fetched on demand, and cached for all workers. The keys
 * are fetched again when a token names an unknown one.
 * Thread: the task's. Errors: a result other than OIDC_OK, with a log line in `why`.
 * Bounds: the requests of one exchange take at most OAUTH_MS in total, excluding the time spent
 * waiting for other exchanges. Refreshing the cache in oidc_begin may take another OAUTH_MS. */
#ifndef CHATD_SSO_OIDC_PROVIDER_H_
#define CHATD_SSO_OIDC_PROVIDER_H_

#include "chatd/net/oauth.h"
#include "chatd/sso/oidc.h"

struct oidc_exchange {
    struct oidc *oidc;
    const struct front_oidc *settings;
    int64_t now_ms;
    json_t *discovery; /* The discovery document. */
    struct task *task;
    struct outgoing *outgoing;
    bool needs_groups, reuses_connections;
    uint32_t elapsed_ms;     /* The total duration of the requests after oidc_begin. */
    uint64_t retry_after_ms; /* Not 0 if a request exceeded the provider's rate limit. */
    char *why;               /* A buffer of OIDC_WHY_BYTES for the error message. */
};

/* Begin an exchange and load exchange->discovery. Call oidc_end even on failure. `why` is borrowed
 * until then. */
enum oidc_result oidc_begin(struct oidc_exchange *exchange, struct oidc_context context, char *why);
void oidc_end(struct oidc_exchange *exchange);

/* Format the reason into exchange->why, and return `end`. */
enum oidc_result oidc_fail(struct oidc_exchange *exchange, enum oidc_result end, const char *format,
                           ...) PRINTF_LIKE(3, 4);
/* Fetch a JSON object, which the caller decrefs. *status gets the HTTP status; if status is NULL,
 * only 200 is accepted. */
enum oidc_result oidc_fetch(struct oidc_exchange *exchange, struct outgoing_request *request,
                            int *status, json_t **out);
/* Like oidc_fetch, but for a userinfo response, which is a JSON object or a JWT that the provider
 * signed. */
enum oidc_result oidc_fetch_claims(struct oidc_exchange *exchange, struct outgoing_request *request,
                                   json_t **out);
/* Verify the provider's signature on a token. *out receives the claims, which the caller
 * decrefs. */
enum oidc_result oidc_verify(struct oidc_exchange *exchange, struct slice token, json_t **out);

#endif /* CHATD_SSO_OIDC_PROVIDER_H_ */
