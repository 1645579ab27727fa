/* admin/backup/dispute.c -- see dispute.h. */
#include "admin/backup/dispute.h"

#include "chatd/accounts/totp.h"
#include "log/base/bytes.h"

/* The key prefix of each credential, and its name in the output of `parley restore`. */
static const struct {
    const char *prefix, *name;
} CREDENTIALS[] = {
    {USER_PASSWORD, "password"}, {USER_PASSKEY, "passkeys"}, {USER_TOTP, "app"},
    {LOGIN_NAMES, "login"},      {LOGIN_OIDC, "sso"},        {LOGIN_MANAGED, "ldap"},
    {USER_BOT, "bot"},           {USER_HOOK, "bot"},         {KEYS_SECRET, "recovery-key"},
};

void dispute_add(json_t *disputes, struct slice user, struct slice key)
{
    for (size_t i = 0; i < ARRAY_COUNT(CREDENTIALS); i++) {
        if (!slice_starts(key, CREDENTIALS[i].prefix)) continue;
        json_t *names = json_object_getn(disputes, user.data, user.len);
        if (names == NULL) {
            names = json_object();
            CHECK(json_object_setn_new(disputes, user.data, user.len, names) == 0);
        }
        json_object_set_new(names, CREDENTIALS[i].name, json_true());
    }
}

bool dispute_has_password(const json_t *dispute)
{
    return json_object_get(dispute, "password") != NULL ||
           json_object_get(dispute, "passkeys") != NULL;
}

/* Whether two TOTP values have the same secret and recovery codes. Their other fields are ignored,
 * because they change with every login. */
static bool is_same_totp(struct slice first, struct slice second)
{
    struct totp a, b;
    return totp_decode(first, &a) == 0 && totp_decode(second, &b) == 0 &&
           memcmp(a.secret, b.secret, sizeof(a.secret)) == 0 &&
           a.recovery_count == b.recovery_count &&
           memcmp(a.recovery, b.recovery, a.recovery_count * sizeof(a.recovery[0])) == 0;
}

/* Whether the attribute `ours` is consistent with the other cluster's attributes, `others`. An
 * authenticator app only restricts access, so it may be missing from `others`. Passkeys and logins
 * must be present, but their values are not compared. */
static bool agrees(const struct txn_set *ours, const struct buf *others)
{
    struct txn_set theirs;
    bool found = pair_find(others, ours->key, &theirs);
    if (slice_is(ours->key, USER_TOTP)) return !found || is_same_totp(ours->value, theirs.value);
    if (slice_starts(ours->key, USER_PASSKEY) || slice_starts(ours->key, LOGIN_STREAMS))
        return found;
    return found && slice_equal(ours->value, theirs.value);
}

static void add_differences(json_t *disputes, struct slice user, const struct buf *pairs,
                            const struct buf *others)
{
    struct reader r = reader_of(buf_bytes(pairs));
    for (struct txn_set set; pair_next(&r, &set);)
        if (!agrees(&set, others)) dispute_add(disputes, user, set.key);
}

void disputes_find(json_t *disputes, const struct revocation *a, const struct revocation *b)
{
    struct slice user;
    if (!access_stream_is(a->stream, &user) || user.len == 0) return;
    /* If the user has a different encryption identity in each cluster, leave the conflict to
     * identities_reconcile. */
    if (slice_starts(a->stream, KEYS_STREAM) && !identity_has_secrets_in(&a->bytes, &b->bytes) &&
        !identity_has_secrets_in(&b->bytes, &a->bytes))
        return;
    add_differences(disputes, user, &a->bytes, &b->bytes);
    add_differences(disputes, user, &b->bytes, &a->bytes);
}
