/* chatd/net/oauth.h -- requests to OAuth 2.0 and OpenID Connect providers, and access tokens for
 * services that chatd itself logs in to.
 *
 * Thread: any. oauth_token blocks for up to OAUTH_MS. Threads may share a cache.
 * Format: RFC 6749, sections 4.4 (client credentials) and 6 (refresh token). */
#ifndef CHATD_NET_OAUTH_H_
#define CHATD_NET_OAUTH_H_

#include "log/base/codec.h"

enum {
    OAUTH_MS = 4000,              /* Slightly shorter than a worker's shutdown timeout. */
    OAUTH_BYTES_MAX = 512 * 1024, /* A longer response is an error. */
    OAUTH_WHY_BYTES = 400,
};

struct outbound_proxy;
struct outgoing;
struct outgoing_request;
struct task;

/* Return whether `url` uses HTTPS or points to this machine, as a provider's URLs must. */
bool oauth_url_valid(const char *url);
/* Append a URL-encoded name=value to a form or query, preceded by & unless `out` is empty. */
void oauth_field(struct buf *out, const char *name, struct slice value);
/* Send a request to a provider with outgoing_fetch, or with outgoing_perform if `task` is NULL. If
 * `proxy` is not configured, the variables https_proxy and no_proxy apply. Returns the HTTP status,
 * or -1 with the reason in request->why. A `limit_ms` of 0 times out immediately. */
MUST_CHECK int oauth_send(struct task *task, struct outgoing *outgoing,
                          const struct outbound_proxy *proxy, struct outgoing_request *request);

struct oauth_client {
    char *token_url;
    char *id, *secret;
    char *scope;                        /* May be NULL. */
    char *refresh_token;                /* If NULL, the client credentials grant is used. */
    const struct outbound_proxy *proxy; /* Passed to oauth_send. */
};

/* Holds the token of one client until shortly before it expires. */
struct oauth_cache;
struct oauth_cache *oauth_cache_create(void);
void oauth_cache_destroy(struct oauth_cache *cache);

/* Return an access token from the cache, or else request one from the provider. The caller frees
 * the result. `client` must outlive the cache, and `now_ms` may come from any monotonic clock. If
 * `rejected` is not NULL and equals the cached token, a new token is requested. On failure, returns
 * NULL and writes the provider's error to `why`, which may then contain arbitrary bytes. */
char *oauth_token(struct oauth_cache *cache, const struct oauth_client *client, uint64_t now_ms,
                  const char *rejected, char why[OAUTH_WHY_BYTES]);

/* Parse a token endpoint's successful response, without blocking. Sets *usable_ms to how long the
 * token should be used. Returns false if the token is missing, or has characters that are not safe
 * in an HTTP header. */
MUST_CHECK bool oauth_token_read(struct slice response, struct buf *token, uint64_t *usable_ms);

#endif /* CHATD_NET_OAUTH_H_ */
