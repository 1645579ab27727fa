/* raft/program/cert.c -- see cert.h.
 *
 * Failures always clear OpenSSL's error queue. A stale error would be attributed to the next TLS
 * call on this thread. */
#include "raft/program/cert.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "raft/program/settings.h"

#define URI "parley:"

static const char *const ROLES[CERT_ROLES] = {[CERT_NONE] = "none",
                                              [CERT_NODE] = "node",
                                              [CERT_FRONT_END] = "front-end",
                                              [CERT_OPERATOR] = "operator",
                                              [CERT_VIEWER] = "viewer"};

const char *cert_role_name(enum cert_role role)
{
    return ROLES[role];
}

/* ---- certificate fields ---- */

/* Parse a role such as "node/3" or "viewer". */
static enum cert_role role_parse(struct slice text, unsigned *node)
{
    static const char NODE[] = "node/";
    struct reader r = reader_of(text);
    unsigned number = 0;
    *node = 0;
    for (enum cert_role role = CERT_FRONT_END; role < CERT_ROLES; role++)
        if (slice_equal(text, slice_str(ROLES[role]))) return role;
    if (!slice_equal(read_bytes(&r, strlen(NODE)), slice_str(NODE))) return CERT_NONE;
    while (reader_left(&r) > 0 && number <= CERT_NODE_MAX) {
        unsigned digit = (unsigned)read_u8(&r) - '0';
        if (digit > 9 || (digit == 0 && number == 0)) return CERT_NONE; /* No leading zeros. */
        number = 10 * number + digit;
    }
    if (number < 1 || number > CERT_NODE_MAX) return CERT_NONE;
    *node = number;
    return CERT_NODE;
}

enum cert_role cert_role(const X509 *x509, unsigned *node)
{
    enum cert_role role = CERT_NONE;
    unsigned found = 0;
    GENERAL_NAMES *names = X509_get_ext_d2i(x509, NID_subject_alt_name, NULL, NULL);
    *node = 0;
    for (int i = 0; i < sk_GENERAL_NAME_num(names); i++) {
        int type;
        const ASN1_STRING *uri = GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(names, i), &type);
        if (type != GEN_URI || ASN1_STRING_length(uri) < (int)strlen(URI) ||
            memcmp(ASN1_STRING_get0_data(uri), URI, strlen(URI)) != 0)
            continue;
        role = role_parse((struct slice){ASN1_STRING_get0_data(uri) + strlen(URI),
                                         (size_t)ASN1_STRING_length(uri) - strlen(URI)},
                          node);
        found++;
    }
    GENERAL_NAMES_free(names);
    ERR_clear_error();
    if (found == 1) return role;
    *node = 0; /* Multiple roles are ambiguous, so they count as none. */
    return CERT_NONE;
}

/* Get the common name, truncated to fit. */
static void name_of(const X509_NAME *names, char *out, size_t bytes)
{
    int at = X509_NAME_get_index_by_NID(names, NID_commonName, -1);
    unsigned char *text = NULL;
    int length = at < 0 ? 0
                        : ASN1_STRING_to_UTF8(
                              &text, X509_NAME_ENTRY_get_data(X509_NAME_get_entry(names, at)));
    snprintf(out, bytes, "%.*s", length > 0 ? length : 0, text == NULL ? "" : (char *)text);
    for (char *c = out; *c != '\0'; c++)
        if ((unsigned char)*c < ' ' || *c == 0x7f) *c = '?';
    OPENSSL_free(text);
    ERR_clear_error();
}

void cert_text(const X509 *x509, char out[CERT_TEXT_BYTES])
{
    unsigned node;
    enum cert_role role = cert_role(x509, &node);
    int bytes = role == CERT_NONE ? 0 : snprintf(out, CERT_TEXT_BYTES, "%s ", ROLES[role]);
    if (role == CERT_NODE)
        snprintf(out + bytes, CERT_TEXT_BYTES - (size_t)bytes, "%u", node);
    else
        name_of(X509_get_subject_name(x509), out + bytes, CERT_TEXT_BYTES - (size_t)bytes);
}

void cert_issuer(const X509 *x509, char out[CERT_TEXT_BYTES])
{
    name_of(X509_get_issuer_name(x509), out, CERT_TEXT_BYTES);
}

static int64_t time_ms(const ASN1_TIME *time)
{
    struct tm parts;
    return ASN1_TIME_to_tm(time, &parts) == 1 ? (int64_t)timegm(&parts) * 1000 : 0;
}

int64_t cert_from_ms(const X509 *x509)
{
    return time_ms(X509_get0_notBefore(x509));
}

int64_t cert_until_ms(const X509 *x509)
{
    return time_ms(X509_get0_notAfter(x509));
}

void cert_date(int64_t ms, char out[CERT_DATE_BYTES])
{
    struct tm parts;
    time_t seconds = (time_t)(ms / 1000);
    bool good = gmtime_r(&seconds, &parts) != NULL &&
                strftime(out, CERT_DATE_BYTES, "%Y-%m-%d %H:%M UTC", &parts) > 0;
    if (!good) snprintf(out, CERT_DATE_BYTES, "an invalid date");
}

/* ---- validation ---- */

void cert_refusal(long error, const X509 *x509, int64_t now_ms, char why[CERT_WHY_BYTES])
{
    char who[CERT_TEXT_BYTES], other[CERT_TEXT_BYTES], now[CERT_DATE_BYTES], date[CERT_DATE_BYTES];
    cert_text(x509, who);
    cert_date(now_ms, now);
    bool ended = now_ms > cert_until_ms(x509), early = now_ms < cert_from_ms(x509);
    if (ended || early) {
        cert_date(ended ? cert_until_ms(x509) : cert_from_ms(x509), date);
        snprintf(why, CERT_WHY_BYTES,
                 "the certificate of %s %s on %s; this machine's clock says %s", who,
                 ended ? "expired" : "becomes valid", date, now);
        return;
    }
    switch (error) {
        case X509_V_ERR_CERT_HAS_EXPIRED:
        case X509_V_ERR_CERT_NOT_YET_VALID:
            snprintf(why, CERT_WHY_BYTES,
                     "the CA certificate that signed the certificate of %s has %s; this machine's "
                     "clock says %s",
                     who, error == X509_V_ERR_CERT_HAS_EXPIRED ? "expired" : "not become valid yet",
                     now);
            return;
        case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
        case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
        case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
        case X509_V_ERR_CERT_SIGNATURE_FAILURE:
        case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
        case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
            cert_issuer(x509, other);
            snprintf(why, CERT_WHY_BYTES,
                     "the certificate of %s was signed by an untrusted certificate authority (%s)",
                     who, other);
            return;
        default:
            snprintf(why, CERT_WHY_BYTES, "the certificate of %s: %s", who,
                     X509_verify_cert_error_string(error));
    }
}

/* Check that a trusted CA signed the certificate, and that both are valid at now_ms. */
static int verify(const struct cert *cert, int64_t now_ms, char why[CERT_WHY_BYTES])
{
    X509_STORE_CTX *context = X509_STORE_CTX_new();
    CHECK(context != NULL &&
          X509_STORE_CTX_init(context, cert->authorities, cert->x509, NULL) == 1);
    X509_STORE_CTX_set_time(context, 0, (time_t)(now_ms / 1000));
    bool good = X509_verify_cert(context) == 1;
    int error = X509_STORE_CTX_get_error(context);
    if (!good) cert_refusal(error, cert->x509, now_ms, why);
    X509_STORE_CTX_free(context);
    return good ? 0 : error == X509_V_ERR_CERT_NOT_YET_VALID ? CERT_TOO_EARLY : -1;
}

/* ---- files ---- */

static int no_passphrase(char *out, int bytes, int writing, void *arg)
{
    (void)out;
    (void)bytes;
    (void)writing;
    (void)arg;
    return -1; /* Fail, instead of letting OpenSSL prompt for a passphrase on the terminal. */
}

/* Load a PEM file into a memory BIO. settings_text strips any byte order mark, which OpenSSL would
 * reject. OpenSSL accepts any line ending. */
static BIO *file_open(const char *path, struct buf *text, char why[CERT_WHY_BYTES])
{
    if (settings_text(path, text, why) != 0) return NULL;
    BIO *bio = BIO_new_mem_buf(text->data, (int)text->len - 1);
    CHECK(bio != NULL);
    return bio;
}

int cert_read(const char *path, STACK_OF(X509) **out, char why[CERT_WHY_BYTES])
{
    struct buf text = {0};
    BIO *bio = file_open(path, &text, why);
    STACK_OF(X509) *found = sk_X509_new_null();
    X509 *x509;
    while (bio != NULL && (x509 = PEM_read_bio_X509(bio, NULL, no_passphrase, NULL)) != NULL)
        CHECK(sk_X509_push(found, x509) > 0);
    bool damaged = bio != NULL && ERR_GET_REASON(ERR_peek_last_error()) != PEM_R_NO_START_LINE;
    if (damaged)
        snprintf(why, CERT_WHY_BYTES, "%.200s: the file contains a damaged certificate", path);
    else if (bio != NULL && sk_X509_num(found) == 0)
        snprintf(why, CERT_WHY_BYTES, "%.200s: the file contains no certificate", path);
    BIO_free(bio);
    buf_free(&text);
    ERR_clear_error();
    if (!damaged && sk_X509_num(found) > 0) {
        *out = found;
        return 0;
    }
    sk_X509_pop_free(found, X509_free);
    return -1;
}

int cert_read_key(const char *path, EVP_PKEY **out, char why[CERT_WHY_BYTES])
{
    struct buf text = {0};
    BIO *bio = file_open(path, &text, why);
    if (bio == NULL) {
        buf_free(&text);
        return -1;
    }
    EVP_PKEY *key = PEM_read_bio_PrivateKey(bio, NULL, no_passphrase, NULL);
    if (key == NULL)
        snprintf(why, CERT_WHY_BYTES, "%.200s: the file contains no private key%s", path,
                 strstr((char *)text.data, "ENCRYPTED") == NULL
                     ? ""
                     : " that can be read without a passphrase");
    BIO_free(bio);
    OPENSSL_cleanse(text.data, text.len);
    buf_free(&text);
    ERR_clear_error();
    if (key == NULL) return -1;
    *out = key;
    return 0;
}

int cert_read_authorities(const char *path, X509_STORE *store, char why[CERT_WHY_BYTES])
{
    STACK_OF(X509) *found;
    if (cert_read(path, &found, why) != 0) return -1;
    int rv = 0;
    for (int i = 0; i < sk_X509_num(found) && rv == 0; i++) {
        char who[CERT_TEXT_BYTES];
        X509 *x509 = sk_X509_value(found, i);
        if (X509_check_ca(x509) == 1) {
            CHECK(X509_STORE_add_cert(store, x509) == 1);
            continue;
        }
        cert_text(x509, who);
        snprintf(why, CERT_WHY_BYTES,
                 "%.200s: the certificate of %s is not a CA certificate (use ca.pem here)", path,
                 who);
        rv = -1;
    }
    sk_X509_pop_free(found, X509_free);
    return rv;
}

/* Run the checks that need no CA. Returns an error message or NULL. */
static const char *validate(const struct cert *cert)
{
    unsigned node;
    if (X509_check_private_key(cert->x509, cert->key) != 1)
        return "the private key does not match the certificate";
    if (cert_role(cert->x509, &node) == CERT_NONE)
        return "this certificate has no cluster role (create one with `parley cert new`)";
    if (X509_check_purpose(cert->x509, X509_PURPOSE_SSL_SERVER, 0) != 1 ||
        X509_check_purpose(cert->x509, X509_PURPOSE_SSL_CLIENT, 0) != 1)
        return "this certificate must allow both serverAuth and clientAuth";
    return NULL;
}

int cert_load(const char *path, const char *authorities_path, int64_t now_ms, struct cert *out,
              char why[CERT_WHY_BYTES])
{
    STACK_OF(X509) *found;
    struct cert cert = {.authorities = X509_STORE_new()};
    char cause[CERT_WHY_BYTES];
    CHECK(cert.authorities != NULL);
    int rv = cert_read(path, &found, why);
    if (rv == 0) {
        cert.x509 = sk_X509_shift(found);
        sk_X509_pop_free(found, X509_free);
        rv = cert_read_key(path, &cert.key, why);
    }
    const char *fault = rv == 0 ? validate(&cert) : NULL;
    if (fault != NULL) {
        snprintf(why, CERT_WHY_BYTES, "%.200s: %s", path, fault);
        rv = -1;
    }
    if (rv == 0) rv = cert_read_authorities(authorities_path, cert.authorities, why);
    if (rv == 0 && (rv = verify(&cert, now_ms, cause)) != 0)
        snprintf(why, CERT_WHY_BYTES, "%.200s: %.300s", path, cause);
    ERR_clear_error();
    if (rv == 0)
        *out = cert;
    else
        cert_free(&cert);
    return rv;
}

void cert_free(struct cert *cert)
{
    X509_free(cert->x509);
    EVP_PKEY_free(cert->key);
    X509_STORE_free(cert->authorities);
    *cert = (struct cert){0};
}
