/* chatd/net/oauth.h -- OAuth 2.0 access tokens for a service that chatd itself logs in to.
 *
 * Thread: any that may block, for up to FETCH_MS. Threads may share a cache.
 * Format: RFC 6749, sections 4.4 (client credentials) and 6 (refresh token). */
#ifndef CHATD_NET_OAUTH_H_
#define CHATD_NET_OAUTH_H_

#include "log/base/codec.h"

enum { OAUTH_WHY_BYTES = 400 };

struct outbound_proxy;

struct oauth_client {
    char *token_url;
    char *id, *secret;
    char *scope;                        /* May be NULL. */
    char *refresh_token;                /* NULL: use the client credentials grant. */
    const struct outbound_proxy *proxy; /* As for fetch_open. */
};

/* Holds the token of one client until shortly before it expires. */
struct oauth_cache;
struct oauth_cache *oauth_cache_create(void);
void oauth_cache_destroy(struct oauth_cache *cache);

/* Get a token from the cache, or else from the provider. client is borrowed as long as the cache
 * lives. now_ms: any monotonic clock. rejected: a token that must not be returned from the cache,
 * or NULL. The caller frees the result. NULL: why has the provider's error, which may contain any
 * bytes. */
char *oauth_token(struct oauth_cache *cache, const struct oauth_client *client, uint64_t now_ms,
                  const char *rejected, char why[OAUTH_WHY_BYTES]);

/* Parse a token endpoint's successful response. This does not block. *usable_ms: for how long to
 * use the token. False: there is no token that fits into a header. */
MUST_CHECK bool oauth_token_read(struct slice response, struct buf *token, uint64_t *usable_ms);

#endif /* CHATD_NET_OAUTH_H_ */
