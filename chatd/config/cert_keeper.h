/* chatd/config/cert_keeper.h -- keeps the TLS certificate that clients see up to date.
 *
 * The certificate is read at startup and on a configuration reload. It is also read hourly, because
 * some tools renew it without signaling the server. If a reload fails, the error is logged and the
 * current certificate stays in use.
 * Owns:   the timers and `https`. Borrows: `env`, `diag` and `config`, until cert_keeper_close.
 * Thread: the loop's. Tests: cert_keeper_test, https_test. */
#ifndef CHATD_CONFIG_CERT_KEEPER_H_
#define CHATD_CONFIG_CERT_KEEPER_H_

#include "chatd/config/config.h"
#include "chatd/net/https.h"
#include "raft/program/cert_watch.h"

/* The owner embeds this struct. It stays zeroed if the server uses plain HTTP. */
struct cert_keeper {
    struct https *https; /* The TLS state that the workers use, or NULL for plain HTTP. */
    struct cert_watch watch;
    const struct front_config *config; /* Fields from here on are private. */
    struct env *env;
    struct diag *diag;
    struct env_timer timer;
    bool found; /* A certificate has been loaded. */
};

/* Load the certificate, if one is configured. Returns the errors of https_load. With ACME, errors
 * are only logged: the server must keep running to answer the challenge for its first
 * certificate. */
MUST_CHECK int cert_keeper_open(struct cert_keeper *keeper, struct env *env, struct diag *diag,
                                const struct front_config *config, char why[CERT_WHY_BYTES]);
/* Switch to the new settings in `config`, and reload the certificate. */
void cert_keeper_renew(struct cert_keeper *keeper, const struct front_config *config);
void cert_keeper_close(struct cert_keeper *keeper); /* Call after the workers have stopped. */

#endif /* CHATD_CONFIG_CERT_KEEPER_H_ */
