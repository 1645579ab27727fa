/* raft/program/cert_watch.h -- logs a daily warning in the last month before a certificate expires,
 * and reports the remaining time as a metric.
 *
 * Owns:   a timer. Borrows: `env`, `diag` and the name of the setting, until cert_watch_stop.
 * Thread: the event loop's. Tests: cert_watch_test. */
#ifndef RAFT_PROGRAM_CERT_WATCH_H_
#define RAFT_PROGRAM_CERT_WATCH_H_

#include "log/env/diag.h"

enum { CERT_RENEW_DAYS = 60, CERT_WARN_DAYS = 30 };

struct tls_keys;
typedef int64_t cert_expiry_fn(struct tls_keys *keys, int64_t now_ms); /* See tls_load_renewal. */

/* Whether a certificate expires within `days`, or was issued while the clock was ahead. */
static inline bool cert_is_due(int64_t from_ms, int64_t until_ms, int64_t now_ms, uint64_t days)
{
    return now_ms < from_ms || until_ms < now_ms + (int64_t)days * 86400000;
}

/* Return when to start warning about expiry. ACME clients renew a certificate when a third of its
 * lifetime is left, so warnings never start before the last quarter. from_ms is 0 if the start of
 * validity is unknown. */
static inline int64_t cert_warn_from_ms(int64_t from_ms, int64_t until_ms)
{
    int64_t month_ms = (int64_t)CERT_WARN_DAYS * 86400000, quarter_ms = (until_ms - from_ms) / 4;
    return until_ms - (quarter_ms < month_ms ? quarter_ms : month_ms);
}

/* A daemon embeds this struct. Only from_ms is public. A zeroed struct means that
 * there is no certificate. */
struct cert_watch {
    struct env *env;
    struct diag *diag;
    const char *setting;   /* The setting's name, such as "cluster-cert". */
    int64_t from_ms;       /* Start of validity; optionally set before cert_watch_set. */
    int64_t until_ms;      /* The expiry time, or 0 if there is no certificate. */
    struct tls_keys *keys; /* If set, their certificate counts instead of until_ms. */
    cert_expiry_fn *expiry;
    struct env_timer timer;
};

void cert_watch_init(struct cert_watch *watch, struct env *env, struct diag *diag,
                     const char *setting);
/* Set the current certificate's expiry time (cert_until_ms), or 0 if there is no certificate. */
void cert_watch_set(struct cert_watch *watch, int64_t until_ms);
/* Watch whichever certificate `keys` use. They are borrowed until cert_watch_stop, or NULL. */
void cert_watch_follow(struct cert_watch *watch, struct tls_keys *keys, cert_expiry_fn *expiry);
void cert_watch_stop(struct cert_watch *watch);

/* Return the expiry time, or 0 if there is no certificate. */
int64_t cert_watch_until_ms(const struct cert_watch *watch);
/* Get the seconds until expiry, or 0 once expired. Returns false if there is no certificate. */
bool cert_watch_left(const struct cert_watch *watch, uint64_t *seconds);
/* Append the seconds until expiry as a gauge, if there is a certificate. */
void cert_watch_metric(const struct cert_watch *watch, const char *name, struct buf *out);

#endif /* RAFT_PROGRAM_CERT_WATCH_H_ */
