/* chatd/net/https.c -- see https.h. */
#include "chatd/net/https.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>

struct https {
    pthread_mutex_t mutex;
    SSL_CTX *context; /* Guarded by `mutex`. NULL until a certificate is loaded. */
};

struct https *https_create(void)
{
    struct https *https = mem_zero(sizeof(*https));
    CHECK(pthread_mutex_init(&https->mutex, NULL) == 0);
    return https;
}

void https_destroy(struct https *https)
{
    if (https == NULL) return;
    SSL_CTX_free(https->context);
    CHECK(pthread_mutex_destroy(&https->mutex) == 0);
    free(https);
}

/* ---- the certificate ---- */

/* Move the certificate that matches `key` to the front. Returns false if none matches. */
static bool move_leaf_first(STACK_OF(X509) *chain, EVP_PKEY *key)
{
    for (int i = 0; i < sk_X509_num(chain); i++) {
        if (X509_check_private_key(sk_X509_value(chain, i), key) != 1) continue;
        CHECK(sk_X509_unshift(chain, sk_X509_delete(chain, i)) > 0);
        return true;
    }
    ERR_clear_error();
    return false;
}

/* Return why clients would reject the certificate at now_ms, or NULL if it is valid. */
static const char *check_certificate(const X509 *x509, int64_t now_ms, char date[CERT_DATE_BYTES])
{
    date[0] = '\0';
    if (X509_check_purpose((X509 *)(uintptr_t)x509, X509_PURPOSE_SSL_SERVER, 0) != 1)
        return "this is not a server certificate";
    if (now_ms >= cert_from_ms(x509) && now_ms < cert_until_ms(x509)) return NULL;
    bool ended = now_ms >= cert_until_ms(x509);
    cert_date(ended ? cert_until_ms(x509) : cert_from_ms(x509), date);
    return ended ? "this certificate expired on " : "this certificate is not valid until ";
}

/* ---- the connections ---- */

/* Create a TLS server context. Each client gets one session ticket, so that when many clients
 * reconnect at once, they can resume their sessions without an expensive signature. */
static SSL_CTX *context_new(void)
{
    SSL_CTX *context = SSL_CTX_new(TLS_server_method());
    CHECK(context != NULL);
    CHECK(SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION) == 1);
    CHECK(SSL_CTX_set_cipher_list(context, "ECDHE+AESGCM:ECDHE+CHACHA20") == 1);
    /* All clients support one of these curves. P-384 and P-521 would take 20 times the CPU. */
    CHECK(SSL_CTX_set1_groups_list(context, "X25519:P-256") == 1);
    /* Messages are self-delimiting, so a client may close without close_notify. */
    SSL_CTX_set_options(
        context, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION | SSL_OP_IGNORE_UNEXPECTED_EOF);
    SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER |
                                  SSL_MODE_RELEASE_BUFFERS);
    SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
    CHECK(SSL_CTX_set_num_tickets(context, 1) == 1);
    return context;
}

/* Create a context; `chain` and `key` are borrowed. Returns NULL on failure, with the reason in
 * OpenSSL's error queue. */
static SSL_CTX *context_of(STACK_OF(X509) *chain, EVP_PKEY *key)
{
    SSL_CTX *context = context_new();
    X509 *x509 = sk_X509_shift(chain);
    bool good = SSL_CTX_use_cert_and_key(context, x509, key, chain, 1) == 1;
    X509_free(x509);
    if (good) return context;
    SSL_CTX_free(context);
    return NULL;
}

static bool in_use(struct https *https, const X509 *x509)
{
    pthread_mutex_lock(&https->mutex);
    X509 *old = https->context == NULL ? NULL : SSL_CTX_get0_certificate(https->context);
    bool same = old != NULL && X509_cmp(old, x509) == 0;
    pthread_mutex_unlock(&https->mutex);
    return same;
}

int https_load(struct https *https, const char *cert_path, const char *key_path, int64_t now_ms,
               int64_t *until_ms, char why[CERT_WHY_BYTES])
{
    STACK_OF(X509) *chain = NULL;
    EVP_PKEY *key = NULL;
    SSL_CTX *context = NULL;
    char date[CERT_DATE_BYTES] = "";
    const char *problem = NULL;
    int rv = cert_read(cert_path, &chain, why);
    if (rv == 0) rv = cert_read_key(key_path, &key, why);
    if (rv != 0) goto free_files;
    if (!move_leaf_first(chain, key)) problem = "this certificate does not match the private key";
    if (problem == NULL) problem = check_certificate(sk_X509_value(chain, 0), now_ms, date);
    if (problem == NULL) {
        *until_ms = cert_until_ms(sk_X509_value(chain, 0));
        rv = in_use(https, sk_X509_value(chain, 0));
        if (rv == 1) goto free_files;
        context = context_of(chain, key);
        if (context == NULL) problem = ERR_reason_error_string(ERR_peek_last_error());
        ERR_clear_error();
    }
    if (context == NULL) {
        snprintf(why, CERT_WHY_BYTES, "%.200s: %s%s", cert_path, problem, date);
        rv = now_ms < cert_from_ms(sk_X509_value(chain, 0)) ? CERT_TOO_EARLY : -1;
        goto free_files;
    }
    pthread_mutex_lock(&https->mutex);
    SSL_CTX *old = https->context;
    https->context = context;
    pthread_mutex_unlock(&https->mutex);
    SSL_CTX_free(old); /* Open connections hold their own references. */

free_files:
    sk_X509_pop_free(chain, X509_free);
    EVP_PKEY_free(key);
    return rv;
}

bool https_validity(struct https *https, int64_t *from_ms, int64_t *until_ms)
{
    if (https == NULL) return false;
    pthread_mutex_lock(&https->mutex);
    const X509 *x509 = https->context == NULL ? NULL : SSL_CTX_get0_certificate(https->context);
    if (x509 != NULL) {
        *from_ms = cert_from_ms(x509);
        *until_ms = cert_until_ms(x509);
    }
    pthread_mutex_unlock(&https->mutex);
    return x509 != NULL;
}

struct ssl_st *https_accept(struct https *https, int fd)
{
    pthread_mutex_lock(&https->mutex);
    SSL *ssl = https->context == NULL ? NULL : SSL_new(https->context);
    pthread_mutex_unlock(&https->mutex);
    if (ssl == NULL) return NULL;
    CHECK(SSL_set_fd(ssl, fd) == 1);
    SSL_set_accept_state(ssl);
    return ssl;
}
