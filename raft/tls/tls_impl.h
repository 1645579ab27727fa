/* raft/tls/tls_impl.h -- private to tls*.c. */
#ifndef RAFT_TLS_TLS_IMPL_H_
#define RAFT_TLS_TLS_IMPL_H_

#include <openssl/ssl.h>

#include "raft/tls/tls.h"

/* ---- tls_keys.c ---- */
bool tls_required(const struct tls_keys *keys); /* Whether plaintext connections are refused. */
/* Whether a local process may connect in plaintext if it runs as our user or as root. See
 * env_uv_conn_own. */
bool tls_exempts_local(const struct tls_keys *keys);
/* Create a TLS session, which the caller frees. `host` is the server, or NULL when accepting. */
SSL *tls_session(struct tls_keys *keys, const char *host);

/* tls_error.c: error codes and messages for TLS failures. */
struct tls_fault {
    struct env *env; /* Provides the clock. */
    int err;         /* The first error, or 0. */
    char why[CERT_WHY_BYTES];
};
/* Record this connection's errors in `fault`, which must outlive ssl. */
void tls_set_fault(SSL *ssl, struct tls_fault *fault);
/* SSL_verify_cb callbacks that record why a certificate is rejected. tls_verify_peer also requires
 * the server to have a node certificate. */
int tls_verify(int good, X509_STORE_CTX *context);
int tls_verify_peer(int good, X509_STORE_CTX *context);
/* Record this thread's latest OpenSSL error, unless `fault` already has an error. */
void tls_record_error(struct tls_fault *fault);

#endif /* RAFT_TLS_TLS_IMPL_H_ */
