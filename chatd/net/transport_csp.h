/* chatd/net/transport_csp.h -- the Content Security Policy of the web client's files.
 *
 * Thread: the transport's. Tests: transport_http_test. */
#ifndef CHATD_NET_TRANSPORT_CSP_H_
#define CHATD_NET_TRANSPORT_CSP_H_

#include "chatd/net/transport.h"

/* From now on the web client may also connect to the front-ends at these WebSocket URLs, and to
 * the bucket at this origin (NULL: there is none). All are copied. */
void transport_csp_allow(struct transport *t, const char *const *fronts, size_t fronts_count,
                         const char *bucket);

#endif /* CHATD_NET_TRANSPORT_CSP_H_ */
