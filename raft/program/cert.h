/* raft/program/cert.h -- certificates of a cluster's machines: whom one is for, and whether it
 * holds.
 *
 * Thread: any; reading blocks on the file. `now_ms` is the wall clock (env_wall_ms).
 * Errors: one line that names the file, or whose certificate it is, and the cause.
 * Format: PEM. The role is one URI among the alternative names (parley:node/3, parley:front-end,
 * parley:operator, parley:viewer); the common name is for people. `parley cert new` makes them.
 * Tests: cert_test. */
#ifndef RAFT_PROGRAM_CERT_H_
#define RAFT_PROGRAM_CERT_H_

#include <openssl/types.h>

#include "log/base/base.h"
#include "log/base/err.h"

/* This is STACK_OF(X509). Most files include this header, and <openssl/x509.h> is slow to parse. */
struct stack_st_X509;

enum {
    CERT_NODE_MAX = 255,  /* As IDENTITY_NODE_MAX. */
    CERT_TEXT_BYTES = 96, /* "front-end NAME". */
    CERT_DATE_BYTES = 24, /* "2026-12-24 04:27 UTC". */
    CERT_WHY_BYTES = 512,
};

/* Loading returns this for a certificate that is not valid yet. */
enum { CERT_TOO_EARLY = -2 };

/* The error for start_failed. A clock that is behind at boot is usually set soon afterwards, so the
 * service manager should try again. */
static inline int cert_start_error(int rv)
{
    return rv == CERT_TOO_EARLY ? ERR_BUSY : ERR_INVAL;
}

/* What its holder may do in the cluster. */
enum cert_role {
    CERT_NONE, /* Of no cluster, such as a web server's. */
    CERT_NODE,
    CERT_FRONT_END,
    CERT_OPERATOR,
    CERT_VIEWER, /* May only look. */
    CERT_ROLES,
};

/* The role that x509 gives; *node: its number, 0 for the others. */
enum cert_role cert_role(const X509 *x509, unsigned *node);
/* The role's name in options and URIs: "front-end". */
const char *cert_role_name(enum cert_role role);
/* For people: "node 3", "front-end chat1". What a stranger wrote there is made harmless. */
void cert_text(const X509 *x509, char out[CERT_TEXT_BYTES]);
void cert_issuer(const X509 *x509, char out[CERT_TEXT_BYTES]); /* Who signed it. */
/* When it begins and ends, in ms since 1970. */
int64_t cert_from_ms(const X509 *x509);
int64_t cert_until_ms(const X509 *x509);
void cert_date(int64_t ms, char out[CERT_DATE_BYTES]);

/* Why a verification failed: error is X509_STORE_CTX_get_error's or SSL_get_verify_result's, x509
 * the certificate at the end of the chain. "the certificate of node 3 ended on ..." */
void cert_refusal(long error, const X509 *x509, int64_t now_ms, char why[CERT_WHY_BYTES]);

/* A machine's own certificate, and the authorities whose certificates it takes. */
struct cert {
    X509 *x509;
    EVP_PKEY *key;
    X509_STORE *authorities;
};

/* Read both files: path has certificate and key, authorities_path one authority or several. All of
 * it is checked: the key fits, there is a role, one of the authorities signed it and it holds at
 * now_ms. On success the caller ends *out by cert_free. -1 or CERT_TOO_EARLY: why says what
 * is wrong. */
MUST_CHECK int cert_load(const char *path, const char *authorities_path, int64_t now_ms,
                         struct cert *out, char why[CERT_WHY_BYTES]);
void cert_free(struct cert *cert);

/* The parts: all authorities of a file into store; all certificates in a file, one at least; its
 * first private key. The caller frees *out. -1 as above. */
MUST_CHECK int cert_read_authorities(const char *path, X509_STORE *store, char why[CERT_WHY_BYTES]);
MUST_CHECK int cert_read(const char *path, struct stack_st_X509 **out, char why[CERT_WHY_BYTES]);
MUST_CHECK int cert_read_key(const char *path, EVP_PKEY **out, char why[CERT_WHY_BYTES]);

#endif /* RAFT_PROGRAM_CERT_H_ */
