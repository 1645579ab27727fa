/* chatd/config/cert_keeper.c -- see cert_keeper.h. */
#include "chatd/config/cert_keeper.h"

enum {
    RELOAD_MS = 3600 * 1000,
    AWAIT_MS = 10 * 1000, /* The poll interval until the first certificate appears. */
};

static int load(struct cert_keeper *keeper, char why[CERT_WHY_BYTES])
{
    const struct front_config *config = keeper->config;
    const char *key = config->tls_key != NULL ? config->tls_key : config->tls_cert;
    char date[CERT_DATE_BYTES];
    int64_t until_ms;
    int rv =
        https_load(keeper->https, config->tls_cert, key, env_wall_ms(keeper->env), &until_ms, why);
    if (rv != 0) return rv;
    keeper->found = true;
    cert_date(until_ms, date);
    diag_info(keeper->diag, "tls", "certificate loaded until=\"%s\" file=%s", date,
              config->tls_cert);
    (void)https_validity(keeper->https, &keeper->watch.from_ms, &until_ms);
    cert_watch_set(&keeper->watch, until_ms);
    return 0;
}

static void reload(struct env_timer *timer)
{
    struct cert_keeper *keeper = CONTAINER_OF(timer, struct cert_keeper, timer);
    char why[CERT_WHY_BYTES];
    if (load(keeper, why) < 0 && keeper->found)
        diag_error(keeper->diag, "tls", "reload failed, keeping the current certificate: %s", why);
    env_timer_start(keeper->env, timer, keeper->found ? RELOAD_MS : AWAIT_MS);
}

int cert_keeper_open(struct cert_keeper *keeper, struct env *env, struct diag *diag,
                     const struct front_config *config, char why[CERT_WHY_BYTES])
{
    if (config->tls_cert == NULL) return 0;
    *keeper =
        (struct cert_keeper){.https = https_create(), .config = config, .env = env, .diag = diag};
    cert_watch_init(&keeper->watch, env, diag, "tls-cert");
    env_timer_init(&keeper->timer, reload);
    int rv = load(keeper, why);
    if (rv < 0) {
        if (config->acme == NULL) return rv;
        diag_error(diag, "tls", "users cannot log in until a certificate is installed: %s", why);
    }
    env_timer_start(env, &keeper->timer, keeper->found ? RELOAD_MS : AWAIT_MS);
    return 0;
}

void cert_keeper_renew(struct cert_keeper *keeper, const struct front_config *config)
{
    if (keeper->https == NULL || config->tls_cert == NULL) return;
    keeper->config = config;
    reload(&keeper->timer);
}

void cert_keeper_close(struct cert_keeper *keeper)
{
    if (keeper->https == NULL) return;
    cert_watch_stop(&keeper->watch);
    env_timer_stop(keeper->env, &keeper->timer);
    https_destroy(keeper->https);
    keeper->https = NULL;
}
