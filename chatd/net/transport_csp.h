/* chatd/net/transport_csp.h -- the Content Security Policy of the web client's files.
 *
 * Thread: the transport's. Tests: transport_http_test. */
#ifndef CHATD_NET_TRANSPORT_CSP_H_
#define CHATD_NET_TRANSPORT_CSP_H_

#include "chatd/net/transport.h"

/* Which hosts a page may connect to. */
enum csp_scope {
    /* The encryption policy is not loaded yet. Like CSP_LISTED_HOSTS, but pages are not cached. */
    CSP_UNDECIDED,
    CSP_LISTED_HOSTS,
    CSP_ANY_HOST,
};

/* Set the scope for pages served from now on. The initial scope is CSP_UNDECIDED. */
void transport_csp_scope(struct transport *t, enum csp_scope scope);

/* Allow pages to connect to the WebSocket URLs in `fronts`, and to the origin `bucket`, which may
 * be NULL. All strings are copied. */
void transport_csp_allow(struct transport *t, const char *const *fronts, size_t fronts_count,
                         const char *bucket);

#endif /* CHATD_NET_TRANSPORT_CSP_H_ */
