/* tests/raft/tls_rig.h -- creates CAs and certificates for a test, and `struct env` instances whose
 * connections use them.
 *
 * Owns: everything that it creates, until rig_close().
 * Errors: aborts the test (CHECK). */
#ifndef TESTS_RAFT_TLS_RIG_H_
#define TESTS_RAFT_TLS_RIG_H_

#include "raft/tls/tls.h"

/* Return an env that has node 1's certificate and requires TLS. */
struct env *rig_open(struct env_uv *uv);
void rig_close(void); /* Call this after env_uv_destroy. */

/* Issue a certificate with the subjectAltName `alt`, such as "URI:parley:front-end". It is valid
 * for one day, starting `days_ago` days ago. `authority` names the CA, which is created on first
 * use. rig_open() uses the CA "a". */
struct tls_settings rig_files(const char *authority, const char *alt, unsigned days_ago);
/* Append the certificates of the CA named `other` to the trust file of the CA named `authority`. */
void rig_trust(const char *authority, const char *other);
/* Return an env that uses certificates from rig_files(), as if it had loaded them `days_ago` days
 * ago. */
struct env *rig_env(struct env_uv *uv, const struct tls_settings *files, enum tls_mode mode,
                    unsigned days_ago);
struct tls_keys *rig_keys(void); /* Return the keys of the most recently created env. */

#endif /* TESTS_RAFT_TLS_RIG_H_ */
