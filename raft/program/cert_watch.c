/* raft/program/cert_watch.c -- see cert_watch.h. */
#include "raft/program/cert_watch.h"

#include "raft/program/ops.h"

enum { DAY_S = 86400 };

static void check_expiry(struct env_timer *timer)
{
    struct cert_watch *watch = CONTAINER_OF(timer, struct cert_watch, timer);
    uint64_t left_s;
    if (!cert_watch_left(watch, &left_s)) return;
    if (left_s == 0)
        diag_error(
            watch->diag, "cert",
            "the certificate has expired and will be rejected: replace it and reload setting=%s",
            watch->setting);
    else if (env_wall_ms(watch->env) >
             cert_warn_from_ms(watch->from_ms, cert_watch_until_ms(watch)))
        diag_warn(watch->diag, "cert",
                  "the certificate expires soon: replace it and reload setting=%s days=%u",
                  watch->setting, (unsigned)(left_s / DAY_S));
    env_timer_start(watch->env, &watch->timer, (uint64_t)DAY_S * 1000);
}

void cert_watch_init(struct cert_watch *watch, struct env *env, struct diag *diag,
                     const char *setting)
{
    *watch = (struct cert_watch){.env = env, .diag = diag, .setting = setting};
    env_timer_init(&watch->timer, check_expiry);
}

void cert_watch_set(struct cert_watch *watch, int64_t until_ms)
{
    watch->until_ms = until_ms;
    check_expiry(&watch->timer);
}

void cert_watch_follow(struct cert_watch *watch, struct tls_keys *keys, cert_expiry_fn *expiry)
{
    watch->expiry = expiry;
    watch->keys = keys;
    check_expiry(&watch->timer);
}

int64_t cert_watch_until_ms(const struct cert_watch *watch)
{
    return watch->keys != NULL ? watch->expiry(watch->keys, env_wall_ms(watch->env))
                               : watch->until_ms;
}

void cert_watch_stop(struct cert_watch *watch)
{
    if (watch->env != NULL) env_timer_stop(watch->env, &watch->timer);
}

bool cert_watch_left(const struct cert_watch *watch, uint64_t *seconds)
{
    int64_t until_ms = cert_watch_until_ms(watch);
    if (until_ms == 0) return false;
    int64_t left_ms = until_ms - env_wall_ms(watch->env);
    *seconds = left_ms > 0 ? (uint64_t)left_ms / 1000 : 0;
    return true;
}

void cert_watch_metric(const struct cert_watch *watch, const char *name, struct buf *out)
{
    uint64_t seconds;
    if (!cert_watch_left(watch, &seconds)) return;
    ops_metric(out, name, "gauge", "Seconds until the certificate expires.");
    ops_value(out, name, NULL, seconds);
}
