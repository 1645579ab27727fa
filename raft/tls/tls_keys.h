/* raft/tls/tls_keys.h -- with what a process encrypts its connections to the cluster: the settings
 * cluster-cert, cluster-ca and cluster-tls, and what their files hold.
 *
 * Owns:   a copy of what was read, until tls_keys_close: files are read when they are asked for.
 * Thread: any; connections of several threads share one struct tls_keys.
 * Errors: one line that names the file, or the setting, and the cause.
 * Tests: tls_test. */
#ifndef RAFT_TLS_TLS_KEYS_H_
#define RAFT_TLS_TLS_KEYS_H_

#include "raft/program/cert.h"
#include "raft/program/options.h"

enum tls_mode {
    TLS_BY_CERT, /* Not set: require with a certificate, else off. See own_only in logd. */
    TLS_OFF,
    TLS_ACCEPT, /* Either kind, encrypted where the other side can: while a cluster changes. */
    TLS_OWN,    /* TLS, but for programs that our user runs on this machine: they may do without. */
    TLS_REQUIRE, /* Nothing but TLS. */
};

struct tls_settings {
    char cert[512]; /* Certificate and private key; empty: none. */
    char ca[512];   /* The authorities whose certificates are taken. */
    enum tls_mode mode;
};

/* The same options for every program; the setters get its own config. */
#define TLS_OPTIONS(set_cert, set_ca, set_mode)                                                 \
    {"cluster-cert", "FILE", "encrypt cluster traffic with this certificate and private key",   \
     set_cert},                                                                                 \
        {"cluster-ca", "FILE", "trust the certificate authorities in FILE for cluster traffic", \
         set_ca},                                                                               \
    {                                                                                           \
        "cluster-tls", "MODE",                                                                  \
            "set the TLS mode: off, accept (TLS or plaintext), own (plaintext only for local "  \
            "processes of the same user) or require (default: require with a certificate)",     \
            set_mode                                                                            \
    }
/* For those setters. -1: *why says what is allowed. */
MUST_CHECK int tls_set_path(char out[512], const char *value, const char **why);
MUST_CHECK int tls_set_mode(enum tls_mode *out, const char *value, const char **why);
/* Once all are set: put a mode in place of TLS_BY_CERT. -1: something is missing. */
MUST_CHECK int tls_settings_whole(struct tls_settings *settings, char why[OPTIONS_WHY_BYTES]);

struct tls_keys; /* Opaque. */

/* Read the files. The certificate must be of this role, CERT_NONE: any; and of this node, 0: any.
 * now_ms: the wall clock. The caller closes *out; it is NULL when cluster-tls is off. */
MUST_CHECK int tls_keys_open(const struct tls_settings *settings, enum cert_role role,
                             unsigned node, int64_t now_ms, struct tls_keys **out,
                             char why[CERT_WHY_BYTES]);
/* To connect to web servers instead: each must prove the name that was dialed, by one of the
 * authorities in the file ca; empty: by one that this machine trusts. */
MUST_CHECK int tls_keys_open_web(const char *ca, struct tls_keys **out, char why[CERT_WHY_BYTES]);
/* Read them again: connections from now on use what is there, the others go on. -1: nothing
 * changed. keys NULL: nothing is to be done. */
MUST_CHECK int tls_keys_renew(struct tls_keys *keys, const struct tls_settings *settings,
                              int64_t now_ms, char why[CERT_WHY_BYTES]);
/* When the certificate in use ends (cert_until_ms); 0: keys is NULL. */
int64_t tls_keys_until_ms(struct tls_keys *keys);
void tls_keys_close(struct tls_keys *keys); /* After all that use it; NULL is fine. */

#endif /* RAFT_TLS_TLS_KEYS_H_ */
