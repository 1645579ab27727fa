/* chatd/config/cert_keeper.h -- keeps the certificate that clients see up to date.
 *
 * It is read at the start, when the settings are read again, and once an hour: some programs renew
 * it at night and tell nobody. What is wrong is logged, and the one in use stays.
 * Owns:   the timers and https. Borrows: env, diag, and the settings, until cert_keeper_close.
 * Thread: the loop's. Tests: cert_keeper_test, https_test. */
#ifndef CHATD_CONFIG_CERT_KEEPER_H_
#define CHATD_CONFIG_CERT_KEEPER_H_

#include "chatd/config/config.h"
#include "chatd/net/https.h"
#include "raft/program/cert_watch.h"

/* Embedded by its owner. All zeroes: clients speak HTTP. */
struct cert_keeper {
    struct https *https; /* For the workers; NULL: none. */
    struct cert_watch watch;
    const struct front_config *config; /* Private, as all below. */
    struct env *env;
    struct diag *diag;
    struct env_timer timer;
    bool found; /* One is in use. */
};

/* Read it, if config names one. Negative: as https_load. With acme that is only logged: an
 * authority may have to see our answer before there is a certificate. */
MUST_CHECK int cert_keeper_open(struct cert_keeper *keeper, struct env *env, struct diag *diag,
                                const struct front_config *config, char why[CERT_WHY_BYTES]);
/* Go by config from now on. */
void cert_keeper_renew(struct cert_keeper *keeper, const struct front_config *config);
void cert_keeper_close(struct cert_keeper *keeper); /* The workers have ended. */

#endif /* CHATD_CONFIG_CERT_KEEPER_H_ */
