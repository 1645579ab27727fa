/* raft/tls/tls_error.c -- readable messages for TLS failures; see tls_impl.h.
 *
 * The side that rejects a certificate sends only an alert code, so each side builds its own
 * message. */
#include <openssl/err.h>
#include <stdio.h>

#include "raft/tls/tls_impl.h"

/* Alerts from the peer about our certificate. */
static const struct alert {
    int reason, err;
    const char *why;
} ALERTS[] = {
    {SSL_R_SSLV3_ALERT_CERTIFICATE_EXPIRED, ERR_CERT_TIME,
     "the peer reports that this machine's certificate has expired: renew it, or check both "
     "clocks"},
    {SSL_R_SSLV3_ALERT_BAD_CERTIFICATE, ERR_CERT_TIME,
     "the peer reports that this machine's certificate is not yet valid: check both clocks"},
    {SSL_R_TLSV1_ALERT_UNKNOWN_CA, ERR_CERT,
     "this machine's certificate was signed by an authority that is not in the peer's cluster-ca"},
    {SSL_R_TLSV1_ALERT_DECRYPT_ERROR, ERR_CERT,
     "this machine's certificate was signed by an authority that is not in the peer's cluster-ca"},
    {SSL_R_SSLV3_ALERT_HANDSHAKE_FAILURE, ERR_CERT,
     "the peer expected a node, but this machine's certificate has a different role"},
    {SSL_R_TLSV13_ALERT_CERTIFICATE_REQUIRED, ERR_CERT, "the peer requires a certificate"},
};

static bool is_time_error(int error)
{
    return error == X509_V_ERR_CERT_HAS_EXPIRED || error == X509_V_ERR_CERT_NOT_YET_VALID;
}

void tls_set_fault(SSL *ssl, struct tls_fault *fault)
{
    CHECK(SSL_set_app_data(ssl, fault) == 1);
}

int tls_verify(int good, X509_STORE_CTX *context)
{
    const SSL *ssl = X509_STORE_CTX_get_ex_data(context, SSL_get_ex_data_X509_STORE_CTX_idx());
    struct tls_fault *fault = SSL_get_app_data(ssl);
    int error = X509_STORE_CTX_get_error(context);
    if (good) return 1;
    cert_refusal(error, X509_STORE_CTX_get0_cert(context), env_wall_ms(fault->env), fault->why);
    fault->err = is_time_error(error) ? ERR_CERT_TIME : ERR_CERT;
    return 0;
}

int tls_verify_peer(int good, X509_STORE_CTX *context)
{
    const SSL *ssl = X509_STORE_CTX_get_ex_data(context, SSL_get_ex_data_X509_STORE_CTX_idx());
    const X509 *leaf = X509_STORE_CTX_get0_cert(context);
    char who[CERT_TEXT_BYTES];
    unsigned node;
    if (!good) return tls_verify(good, context);
    if (X509_STORE_CTX_get_error_depth(context) > 0 || SSL_is_server(ssl)) return 1;
    if (cert_role(leaf, &node) == CERT_NODE) return 1;
    struct tls_fault *fault = SSL_get_app_data(ssl);
    cert_text(leaf, who);
    snprintf(fault->why, sizeof fault->why, "the peer has the certificate of %s, not of a node",
             who);
    X509_STORE_CTX_set_error(context, X509_V_ERR_APPLICATION_VERIFICATION);
    fault->err = ERR_CERT;
    return 0;
}

void tls_record_error(struct tls_fault *fault)
{
    unsigned long error = ERR_peek_last_error();
    int reason = ERR_GET_REASON(error);
    if (fault->err != 0) return;
    for (size_t i = 0; i < ARRAY_COUNT(ALERTS); i++) {
        if (reason != ALERTS[i].reason) continue;
        fault->err = ALERTS[i].err;
        snprintf(fault->why, sizeof fault->why, "%s", ALERTS[i].why);
        return;
    }
    const char *text = ERR_reason_error_string(error);
    fault->err = ERR_TLS;
    snprintf(fault->why, sizeof fault->why, "TLS: %s", text == NULL ? "no reason given" : text);
}
