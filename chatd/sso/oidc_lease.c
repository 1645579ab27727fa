/* chatd/sso/oidc_lease.c -- see oidc_lease.h. */
#include "chatd/sso/oidc_lease.h"

#include "chatd/db/lease.h"
#include "chatd/sso/oidc_issuers.h"
#include "log/base/bytes.h"

enum { DAY_MS = 24 * 3600 * 1000 };

struct refresh_token refresh_token_of(const struct front_oidc *settings, struct slice value)
{
    struct reader r = reader_of(value);
    struct slice issuer = read_slice(&r, VALUE_BYTES_MAX);
    struct refresh_token found = {.subject = read_slice(&r, OIDC_SUBJECT_BYTES_MAX)};
    found.token = read_slice(&r, OIDC_REFRESH_BYTES_MAX);
    found.client = read_slice(&r, VALUE_BYTES_MAX);
    found.cluster = read_u64(&r);
    bool usable = !r.failed &&
                  (settings->issuer == NULL || slice_equal(issuer, oidc_issuer(settings->issuer)));
    return usable ? found : (struct refresh_token){0};
}

void refresh_token_put(struct db_txn *txn, const struct front_oidc *settings,
                       struct refresh_token token)
{
    struct buf *value = task_secret_buf(txn->task);
    buf_slice(value, oidc_issuer(settings->issuer));
    buf_slice(value, token.subject);
    buf_slice(value, token.token);
    buf_slice(value, slice_str(settings->client));
    buf_u64(value, client_cluster(txn->task->client));
    db_set(txn, slice_str(USER_REFRESH_TOKEN), buf_bytes(value));
}

static int read_token(struct task *task, const struct front_oidc *settings, struct slice stream,
                      const char *subject, bool *held)
{
    struct item_view item = {0};
    int err = db_get(task, stream, slice_str(USER_REFRESH_TOKEN), &item);
    *held = err == 0 && slice_is(refresh_token_of(settings, item.value).subject, subject);
    return err;
}

int refresh_token_is_held(struct task *task, const struct front_oidc *settings, const char *subject,
                          bool *held)
{
    struct issuer issuer;
    struct slice login, user;
    *held = false;
    int err = issuer_read(task, settings->issuer, &issuer);
    if (err == 0) err = issuer_login(task, &issuer, subject, &login);
    if (err == 0) err = subject_find(task, login, &user);
    if (err == 0) err = read_token(task, settings, KEY(USER_STREAM, user), subject, held);
    return err == ERR_NOT_FOUND ? 0 : err;
}

int oidc_lease_grant(struct db_txn *txn, const struct front_oidc *settings,
                     const struct oidc_person *person)
{
    const struct refresh_token fresh = {.subject = slice_str(person->subject),
                                        .token = person->refresh_token};
    bool held = fresh.token.len > 0;
    /* Google sends a refresh token only at the first login, so keep the one that is stored. */
    int err = held ? 0 : read_token(txn->task, settings, txn->txn.stream, person->subject, &held);
    if (fresh.token.len > 0) refresh_token_put(txn, settings, fresh);
    if (!held) db_drop(txn, slice_str(USER_REFRESH_TOKEN));
    if (held)
        lease_put_renewable(txn, LEASE_OIDC);
    else
        oidc_lease_limit(txn, settings);
    return err;
}

void oidc_lease_limit(struct db_txn *txn, const struct front_oidc *settings)
{
    lease_put(txn, LEASE_OIDC, env_wall_ms(txn->task->env) + (int64_t)settings->days * DAY_MS);
}

void oidc_lease_drop(struct db_txn *txn)
{
    lease_drop(txn, LEASE_OIDC);
    db_drop(txn, slice_str(USER_REFRESH_TOKEN));
}
