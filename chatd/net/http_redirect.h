/* chatd/net/http_redirect.h -- the plain HTTP port. It redirects to HTTPS, and answers the ACME
 * HTTP-01 challenges of authorities such as Let's Encrypt (RFC 8555, section 8.3).
 *
 * libmicrohttpd serves it on a separate thread, so scanners put no load on the workers.
 * Owns: its socket and thread. Thread: any. Errors: those of start_listen, ERR_IO.
 * Bounds: REDIRECT_CONNECTIONS_MAX connections, with a timeout of REDIRECT_TIMEOUT_S. Tests:
 * https_test. */
#ifndef CHATD_NET_HTTP_REDIRECT_H_
#define CHATD_NET_HTTP_REDIRECT_H_

#include "log/env/env.h"

enum { REDIRECT_CONNECTIONS_MAX = 256, REDIRECT_TIMEOUT_S = 10 };

struct http_redirect;

/* Start listening, and redirect requests to `tls_port`. `acme` is the ACME client's webroot
 * (copied), or NULL to serve no challenges. */
MUST_CHECK int http_redirect_create(const struct env_address *address, uint16_t tls_port,
                                    const char *acme, struct http_redirect **out);
void http_redirect_destroy(struct http_redirect *plain); /* Accepts NULL. */

#endif /* CHATD_NET_HTTP_REDIRECT_H_ */
