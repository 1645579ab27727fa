/* chatd/net/https.h -- TLS 1.2 and 1.3 for clients: the certificate that they see, for all
 * workers.
 *
 * Another certificate counts for the connections that come after it; those that are open go on.
 * Owns:   what it read of the files. Thread: any.
 * Errors: one line that names the file and the cause; the certificate in use stays.
 * Format: PEM; a chain as Let's Encrypt writes it, in any order.
 * Tests:  https_test. */
#ifndef CHATD_NET_HTTPS_H_
#define CHATD_NET_HTTPS_H_

#include "raft/program/cert.h"

struct ssl_st; /* OpenSSL's SSL. */
struct https;  /* Opaque. */

struct https *https_create(void);        /* Without a certificate. */
void https_destroy(struct https *https); /* NULL is fine; open connections outlive it. */

/* Use the certificate in cert_path with the key in key_path, which may be the same file. *until_ms:
 * when it ends. 1: it is in use already; -1 or CERT_TOO_EARLY: why says what is wrong. */
MUST_CHECK int https_load(struct https *https, const char *cert_path, const char *key_path,
                          int64_t now_ms, int64_t *until_ms, char why[CERT_WHY_BYTES]);

/* When the certificate in use begins and ends. False: there is none. https may be NULL. */
bool https_validity(struct https *https, int64_t *from_ms, int64_t *until_ms);

/* Our end of a connection over fd, which is borrowed; the caller frees it (SSL_free). NULL: there
 * is no certificate. */
struct ssl_st *https_accept(struct https *https, int fd);

#endif /* CHATD_NET_HTTPS_H_ */
