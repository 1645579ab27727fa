/* chatd/net/https.h -- TLS 1.2 and 1.3 for client connections. All workers share one server
 * certificate.
 *
 * A newly loaded certificate applies to new connections; open ones are not affected.
 * Owns: the loaded certificate and key. Thread: any. Errors: one line that names the file and the
 * cause; the current certificate stays in use. Format: a PEM chain, such as Let's Encrypt's, in any
 * order. Tests: https_test. */
#ifndef CHATD_NET_HTTPS_H_
#define CHATD_NET_HTTPS_H_

#include "raft/program/cert.h"

struct ssl_st; /* OpenSSL's SSL. */
struct https;  /* Opaque. */

struct https *https_create(void);        /* Create the TLS state, without a certificate. */
void https_destroy(struct https *https); /* Accepts NULL. Open connections stay valid. */

/* Load a certificate and its key, which may be in the same file, and set *until_ms to the expiry.
 * Returns 1 if the certificate is already in use. On failure, returns -1 or CERT_TOO_EARLY and sets
 * `why`. */
MUST_CHECK int https_load(struct https *https, const char *cert_path, const char *key_path,
                          int64_t now_ms, int64_t *until_ms, char why[CERT_WHY_BYTES]);

/* Get the current certificate's validity period. Returns false if there is none. `https` may be
 * NULL. */
bool https_validity(struct https *https, int64_t *from_ms, int64_t *until_ms);

/* Create the server side of a TLS connection on fd, which is borrowed. The caller frees the result
 * with SSL_free. Returns NULL if no certificate is loaded. */
struct ssl_st *https_accept(struct https *https, int fd);

#endif /* CHATD_NET_HTTPS_H_ */
