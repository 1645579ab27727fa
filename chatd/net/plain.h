/* chatd/net/plain.h -- the plain port beside TLS: it sends everybody to https, and answers the
 * challenges by which an authority such as Let's Encrypt sees whose a name is (RFC 8555, section
 * 8.3).
 *
 * Served by libmicrohttpd on a thread of its own: strangers who look for something to break cost
 * the workers nothing.
 * Owns:   its socket and thread. Thread: any. Errors: those of start_listen, ERR_IO.
 * Bounds: PLAIN_CONNECTIONS_MAX at once, PLAIN_SECONDS for one.
 * Tests:  https_test. */
#ifndef CHATD_NET_PLAIN_H_
#define CHATD_NET_PLAIN_H_

#include "log/env/env.h"

enum { PLAIN_CONNECTIONS_MAX = 256, PLAIN_SECONDS = 10 };

struct plain;

/* tls_port: where https is. acme: the folder that an ACME client calls webroot, copied; NULL: no
 * challenges. */
MUST_CHECK int plain_create(const struct env_address *address, uint16_t tls_port, const char *acme,
                            struct plain **out);
void plain_destroy(struct plain *plain); /* NULL is fine. */

#endif /* CHATD_NET_PLAIN_H_ */
