/* admin/certs/authority.h -- the authority of a cluster: ca.pem, which every machine gets, and
 * ca.key, which signs certificates and stays where it is.
 *
 * Thread: any; blocks on files. `now_ms` is the wall clock. dir: a folder that is there, "" is the
 * present one.
 * Errors: 0, or an exit code after its message. Files that exist are never changed, and one that
 * could not be written whole is removed.
 * Tests: authority_test. */
#ifndef ADMIN_CERTS_AUTHORITY_H_
#define ADMIN_CERTS_AUTHORITY_H_

#include "raft/program/cert.h"

enum {
    AUTHORITY_DAYS = 3650,
    CERTIFICATE_DAYS = 397, /* Browsers take no server's that is good for longer. */
    ALT_BYTES = 2048,
};

/* Make ca.key and ca.pem in dir. */
MUST_CHECK int authority_create(const char *dir, uint64_t days, int64_t now_ms);

struct authority {
    X509 *x509; /* Of those in ca.pem the one whose key ca.key is. */
    EVP_PKEY *key;
};

/* Read them. On success the caller ends *out by authority_close. */
MUST_CHECK int authority_open(const char *dir, int64_t now_ms, struct authority *out);
void authority_close(struct authority *authority);

struct certificate {
    const char *name; /* For people; its file is NAME.pem. */
    const char *alt;  /* Its alternative names, as OpenSSL writes them: "URI:parley:node/3". */
    uint64_t days;    /* It ends with its authority at the latest. */
};

/* The alternative names of a server that people reach by hosts: names and addresses with commas
 * between. 0 or an exit code after its message. */
MUST_CHECK int authority_hosts(const char *hosts, char alt[ALT_BYTES]);

/* The alternative name that gives a certificate its role. node: for CERT_NODE. */
void authority_role(enum cert_role role, unsigned node, char alt[ALT_BYTES]);

/* Make a key and a certificate for it, and write both into dir/NAME.pem. */
MUST_CHECK int authority_sign(const struct authority *authority, const char *dir,
                              const struct certificate *wanted, int64_t now_ms);

#endif /* ADMIN_CERTS_AUTHORITY_H_ */
