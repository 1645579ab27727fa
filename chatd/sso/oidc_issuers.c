/* chatd/sso/oidc_issuers.c -- see oidc_issuers.h. */
#include "chatd/sso/oidc_issuers.h"

#include "chatd/accounts/account.h"
#include "chatd/sso/oidc.h"

static struct slice key_of(struct task *task, const char *url)
{
    return account_key(task, "", oidc_issuer(url));
}

static int decode(struct task *task, const struct item_view *item, struct issuer *out)
{
    struct reader r = reader_of(item->value);
    *out = (struct issuer){.url = task_copy(task, read_slice(&r, VALUE_BYTES_MAX)).data,
                           .version = item->version};
    while (reader_left(&r) > 0 && out->count < ISSUER_HISTORY_MAX)
        out->history[out->count++] = task_copy(task, read_slice(&r, VALUE_BYTES_MAX)).data;
    return reader_done(&r) && issuer_has(out, out->url) ? 0 : ERR_CORRUPT;
}

int issuer_read(struct task *task, const char *url, struct issuer *out)
{
    struct item_view item;
    url = task_copy(task, slice_str(url)).data;
    *out = (struct issuer){.url = url, .count = 1, .history = {url}};
    int err = db_get(task, slice_str(OIDC_ISSUERS_STREAM), key_of(task, url), &item);
    return err != 0 || item.version == 0 ? err : decode(task, &item, out);
}

int issuer_write(struct task *task, const struct issuer *issuer)
{
    struct db_txn *txn = db_txn(task, slice_str(OIDC_ISSUERS_STREAM));
    struct slice key = key_of(task, issuer->url);
    struct buf *value = task_buf(task);
    buf_slice(value, slice_str(issuer->url));
    for (unsigned i = 0; i < issuer->count; i++)
        buf_slice(value, slice_str(issuer->history[i]));
    db_if_version(txn, key, issuer->version);
    db_set(txn, key, buf_bytes(value));
    return db_commit(txn);
}

int issuers_list(struct task *task, struct issuer **all, unsigned *count)
{
    struct slice rows;
    *all = task_alloc(task, ISSUERS_LISTED_MAX * sizeof(**all));
    *count = 0;
    int err =
        db_list(task, slice_str(OIDC_ISSUERS_STREAM), slice_str(""), ISSUERS_LISTED_MAX, &rows);
    for (struct item_view item; err == 0 && *count < ISSUERS_LISTED_MAX && next_item(&rows, &item);)
        err = decode(task, &item, &(*all)[(*count)++]);
    return err;
}

bool issuer_has(const struct issuer *issuer, const char *url)
{
    for (unsigned i = 0; i < issuer->count; i++)
        if (slice_equal(oidc_issuer(issuer->history[i]), oidc_issuer(url))) return true;
    return false;
}

bool issuer_inherit(struct issuer *issuer, const struct issuer *former)
{
    struct issuer joined = *former;
    for (unsigned i = 0; i < issuer->count; i++) {
        if (issuer_has(&joined, issuer->history[i])) continue;
        if (joined.count == ISSUER_HISTORY_MAX) return false;
        joined.history[joined.count++] = issuer->history[i];
    }
    joined.url = issuer->url;
    joined.version = issuer->version;
    *issuer = joined;
    return true;
}

int subject_find(struct task *task, struct slice stream, struct slice *user)
{
    struct item_view profile, link;
    int err = login_find(task, stream, user);
    /* Sign-up writes the user's profile and their link to this subject atomically. Read the profile
     * first, so that a concurrent sign-up does not look like a removed link. The profile's key
     * exists even after the user is erased. */
    if (err == 0)
        err = db_get(task, KEY(USER_STREAM, *user), slice_str(USER_PROFILE_VERSION), &profile);
    if (err != 0 || profile.version == 0) return err;
    err = db_get(task, KEY(USER_STREAM, *user), stream, &link);
    return err == 0 && link.version == 0 ? ERR_NOT_FOUND : err;
}

int issuer_login(struct task *task, const struct issuer *issuer, const char *subject,
                 struct slice *stream)
{
    char *name = task_alloc(task, LOGIN_STREAM_BYTES);
    for (unsigned i = 0; issuer->count > 1 && i < issuer->count; i++) {
        struct slice user;
        *stream = oidc_login(issuer->history[i], subject, name);
        int err = subject_find(task, *stream, &user);
        if (err != ERR_NOT_FOUND) return err;
    }
    *stream = oidc_login(issuer->url, subject, name);
    return 0;
}
