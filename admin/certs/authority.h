/* admin/certs/authority.h -- a cluster's certificate authority (CA). Every machine gets a copy of
 * the CA certificate, ca.pem. The CA key, ca.key, is on each machine that renews certificates.
 *
 * In all functions, `now_ms` is the wall clock time, and `dir` is an existing directory ("" means
 * the current one). Existing files are never changed, and partially written ones are removed.
 *
 * Thread: any; blocks on file I/O.
 * Errors: functions return 0, or print an error and return an exit code. Tests: authority_test. */
#ifndef ADMIN_CERTS_AUTHORITY_H_
#define ADMIN_CERTS_AUTHORITY_H_

#include "raft/program/cert.h"

enum {
    AUTHORITY_DAYS = 3650,
    CERTIFICATE_DAYS = 397, /* Browsers reject server certificates that are valid for longer. */
    ALT_BYTES = 2048,
};

/* Create ca.key and ca.pem in `dir`. */
MUST_CHECK int authority_create(const char *dir, uint64_t days, int64_t now_ms);

struct authority {
    X509 *x509; /* The certificate in ca.pem that matches ca.key. */
    EVP_PKEY *key;
};

/* Read ca.key and ca.pem. On success, the caller must call authority_close. */
MUST_CHECK int authority_open(const char *dir, int64_t now_ms, struct authority *out);
/* The same, but accept a CA that has expired or is not valid yet. */
MUST_CHECK int authority_read(const char *dir, int64_t now_ms, struct authority *out);
/* Write a new certificate for the CA's name and key to `path`, valid for AUTHORITY_DAYS. */
MUST_CHECK int authority_extend(const struct authority *authority, const char *path,
                                int64_t now_ms);
void authority_close(struct authority *authority);

struct certificate {
    const char *name; /* The common name. The file is NAME.pem. */
    /* The subject alternative names in OpenSSL syntax, such as "URI:parley:node/3". */
    const char *alt;
    uint64_t days; /* The lifetime, capped at the CA's expiration. */
};

/* Convert comma-separated host names and IP addresses to subject alternative names. */
MUST_CHECK int authority_hosts(const char *hosts, char alt[ALT_BYTES]);

/* Format the alternative name that encodes a role. `node` is used only for CERT_NODE. */
void authority_role(enum cert_role role, unsigned node, char alt[ALT_BYTES]);

/* Generate a key, issue a certificate for it, and write both to NAME.pem in `dir`. */
MUST_CHECK int authority_sign(const struct authority *authority, const char *dir,
                              const struct certificate *wanted, int64_t now_ms);
/* The same, but the validity starts no later than that of `old`, unless `old` is NULL. */
MUST_CHECK int authority_renew(const struct authority *authority, const char *dir,
                               const struct certificate *wanted, const X509 *old, int64_t now_ms);

#endif /* ADMIN_CERTS_AUTHORITY_H_ */
