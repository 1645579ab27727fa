/* admin/backup/revocations_access.c -- updates the attributes that control access to their latest
 * values in a restored cluster; see revocations.h.
 *
 * This takes two passes, because a login can move from one user to another. The first pass updates
 * each user's attributes, and releases the logins that the user no longer has. The second pass
 * assigns logins to their new users. */
#include "admin/backup/dispute.h"
#include "admin/backup/fork.h"
#include "admin/backup/revocations.h"
#include "admin/cli/sync.h"
#include "chatd/accounts/login.h"
#include "chatd/admin/user_state.h"
#include "chatd/bots/membership.h"
#include "chatd/bots/relay.h"
#include "chatd/db/accounts/sso_link.h"
#include "chatd/db/directory.h"
#include "chatd/db/user_codec.h"
#include "chatd/live/block.h"
#include "chatd/streams/namespace.h"
#include "log/base/bytes.h"

struct merge {
    struct task *task;
    const struct revocation *one;
    struct slice user;
    struct buf *restored; /* The stream's attributes in the restored cluster, before this merge. */
    bool diverged;        /* See struct history. */
    bool unordered; /* The entry may be older than `restored`, so it may only restrict access. */
    /* The cluster that wrote the entry never had this account, bot or encryption identity. */
    bool foreign;
    bool changed;
};

/* Write one attribute. If it blocks or unblocks a user, also append a USER_BLOCKED or
 * USER_UNBLOCKED record, and update the two users' direct chat. Do not leave that update to the
 * outbox job, because front-ends accept messages before the job has caught up. */
static int attribute_write(struct task *task, struct slice stream, const struct txn_set *set)
{
    struct txn_record record = {.kind = set->flags & TXN_SET_DROP ? USER_UNBLOCKED : USER_BLOCKED};
    struct db_txn *txn = db_txn(task, stream);
    struct slice by;
    db_put(txn, *set);
    if (!key_strip(set->key, USER_BLOCK, &record.payload) || !key_strip(stream, USER_STREAM, &by))
        return sync_commit(txn);
    db_append(txn, record);
    int err = sync_commit(txn);
    if (err != 0 || !id_valid(record.payload) || slice_equal(by, record.payload)) return err;
    return block_apply(task, by, record.payload, record.kind == USER_BLOCKED, txn->outcome.last);
}

static bool names_login_stream(struct slice key)
{
    return slice_starts(key, LOGIN_NAMES) || slice_starts(key, LOGIN_OIDC) ||
           slice_starts(key, LOGIN_MANAGED);
}

/* ---- attributes ---- */

/* Whether the attribute `key` links the user to single sign-on or LDAP. Such a link is kept even if
 * the backup lacks the account. Otherwise the user would get a new id at their next login, and so
 * bypass their deactivation, bans and second factor. */
static bool is_link(const struct merge *merge, struct slice key)
{
    /* For an LDAP account, the password attribute is part of the link, because it only holds the
     * marker PASSWORD_MANAGED. */
    if (slice_is(key, USER_PASSWORD)) return pair_has(&merge->one->bytes, slice_str(USER_MANAGED));
    return slice_starts(key, LOGIN_OIDC) || slice_starts(key, LOGIN_MANAGED) ||
           slice_is(key, USER_MANAGED);
}

/* Whether the restored account can take the attribute `key`, which links it to single sign-on or
 * LDAP. An LDAP link is refused if the account is already linked to a different LDAP entry. */
static bool link_fits(const struct merge *merge, struct slice key)
{
    struct txn_set then, now;
    return slice_starts(key, LOGIN_OIDC) ||
           !pair_find(merge->restored, slice_str(USER_MANAGED), &then) ||
           (pair_find(&merge->one->bytes, then.key, &now) && slice_equal(then.value, now.value));
}

static bool is_foreign(const struct merge *merge)
{
    /* If the entry has a recovery key or passkey for the restored encryption identity, its cluster
     * did have that identity. A device republished the identity there, and the user then saved a
     * new key. */
    if (identity_has_secrets_in(merge->restored, &merge->one->bytes)) return false;
    struct reader r = reader_of(buf_bytes(merge->restored));
    for (struct txn_set then, now; pair_next(&r, &then);) {
        enum access_rule rule = access_rule_of(merge->one->stream, then.key);
        if (rule != ACCESS_ORIGIN && rule != ACCESS_OWNER) continue;
        if (!pair_find(&merge->one->bytes, then.key, &now)) return true;
        if (rule == ACCESS_ORIGIN && !slice_equal(now.value, then.value)) return true;
    }
    return false;
}

/* Whether to apply an attribute when it is unknown which cluster's value is newer. An attribute
 * that grants access is kept only if both clusters have it. A link to single sign-on or LDAP is
 * kept if either cluster has it. For a user's credentials, see dispute.h. */
static bool applies_unordered(const struct merge *merge, struct slice key, enum access_rule rule)
{
    if (rule == ACCESS_LOGIN) return is_link(merge, key) && link_fits(merge, key);
    return rule == ACCESS_GRANT || (rule == ACCESS_SECRET && merge->user.len == 0);
}

/* Whether to apply a login attribute, given that the entry's cluster lost the account in an earlier
 * restore. Links to single sign-on or LDAP survived that restore, so they always apply. Other
 * logins apply only if the account was recreated. */
static bool applies_foreign(const struct merge *merge, struct slice key)
{
    return is_link(merge, key) || pair_has(&merge->one->bytes, slice_str(USER_ACCOUNT));
}

/* Return the rule for the attribute `key`, or ACCESS_NO_RULE if the entry has no reliable
 * information about it. For example, an older release may not have recorded the attribute, or the
 * entry's cluster may never have had it. */
static enum access_rule rule_for(const struct merge *merge, struct slice key)
{
    enum access_rule rule = access_rule_of(merge->one->stream, key);
    if (rule == ACCESS_ORIGIN) return ACCESS_NO_RULE;
    if (rule == ACCESS_LIST) return rule;
    if (merge->unordered || merge->foreign) {
        if (rule == ACCESS_RESTRICTION)
            return slice_starts(key, KEYS_SECRET) ? ACCESS_NO_RULE : rule;
        bool applies = merge->unordered ? applies_unordered(merge, key, rule)
                                        : rule == ACCESS_LOGIN && applies_foreign(merge, key);
        return applies ? rule : ACCESS_NO_RULE;
    }
    if (rule != ACCESS_LOGIN || pair_has(&merge->one->bytes, slice_str(ACCESS_HAS_LOGINS)))
        return rule;
    if (slice_starts(key, USER_PASSKEY)) return ACCESS_GRANT;
    return slice_is(key, USER_PASSWORD) ? ACCESS_SECRET : ACCESS_NO_RULE;
}

/* Whether to drop a restored attribute that is missing from the revocation entry. Normally such an
 * attribute was removed after the backup.
 *
 * But if the entry's cluster started from an older backup (`diverged`), that cluster may never have
 * had the attribute. In that case, keep integrations, and keep all of a user's restrictions except
 * USER_FACTOR. Keeping a removed integration is harmless, because its bot is deactivated. */
static bool may_drop(const struct merge *merge, struct slice key, enum access_rule rule)
{
    if (rule == ACCESS_OWNER || rule == ACCESS_LIST) return false;
    if (slice_is(key, USER_RECEIPTS)) return false; /* Version 0.5 did not record it. */
    if (merge->unordered && rule != ACCESS_GRANT && rule != ACCESS_SECRET) return false;
    if (merge->foreign) return rule == ACCESS_LOGIN;
    if (!merge->diverged) return true;
    if (slice_is(merge->one->stream, HOOKS_STREAM)) return false;
    bool restriction = slice_starts(key, USER_ACCESS) || slice_starts(key, USER_BLOCK);
    return rule != ACCESS_RESTRICTION || !restriction || slice_is(key, USER_FACTOR);
}

/* Whether to overwrite the restored attribute `then` with `value`. If the entry may be older than
 * the restored data, a restriction is overwritten only by a stricter or later one. */
static bool may_replace(const struct merge *merge, const struct txn_set *then, struct slice value)
{
    if (!merge->unordered || rule_for(merge, then->key) != ACCESS_RESTRICTION)
        return !slice_equal(then->value, value);
    if (slice_is(then->key, USER_LINK_TRUST))
        return slice_is(value, LINK_ON_HOLD) && !slice_equal(then->value, value);
    struct reader before = reader_of(then->value), after = reader_of(value);
    bool timed = slice_starts(then->key, USER_ACCESS) || slice_is(then->key, USER_RESET_CUT);
    return timed && slice_starts(merge->one->stream, USER_STREAM) &&
           read_u64(&after) > read_u64(&before);
}

static bool may_add(const struct merge *merge, struct slice key, enum access_rule rule)
{
    if (rule != ACCESS_LOGIN) return rule == ACCESS_RESTRICTION || rule == ACCESS_LIST;
    return pair_has(merge->restored, slice_str(USER_ACCOUNT)) || is_link(merge, key);
}

/* Write an attribute. Release a login before dropping its attribute. If the restore is interrupted,
 * the next run needs the attribute to find the login. */
static int merge_write(struct merge *merge, const struct txn_set *set)
{
    bool releases = (set->flags & TXN_SET_DROP) && names_login_stream(set->key);
    int err = releases ? login_release_now(merge->task, set->key, merge->user) : 0;
    merge->changed = true;
    return err != 0 ? err : attribute_write(merge->task, merge->one->stream, set);
}

static int attributes_merge(struct merge *merge)
{
    const struct buf *noted = &merge->one->bytes;
    struct txn_set then, now;
    int err = 0;
    for (struct reader r = reader_of(buf_bytes(merge->restored));
         err == 0 && pair_next(&r, &then);) {
        enum access_rule rule = rule_for(merge, then.key);
        if (rule == ACCESS_NO_RULE) continue;
        if (pair_find(noted, then.key, &now)) {
            if (rule == ACCESS_LIST)
                now.value = key_lists_merge(merge->task, then.key, then.value, now.value);
            if (rule == ACCESS_GRANT || !may_replace(merge, &then, now.value)) continue;
            /* The two secrets differ and either one may have been revoked, so drop the
             * attribute. */
            if (rule == ACCESS_SECRET && merge->unordered)
                now = (struct txn_set){.key = then.key, .flags = TXN_SET_DROP};
            err = merge_write(merge, &now);
        } else if (may_drop(merge, then.key, rule)) {
            err = merge_write(merge, &(struct txn_set){.key = then.key, .flags = TXN_SET_DROP});
        }
    }
    for (struct reader r = reader_of(buf_bytes(noted)); err == 0 && pair_next(&r, &now);)
        if (may_add(merge, now.key, rule_for(merge, now.key)) &&
            !pair_has(merge->restored, now.key))
            err = merge_write(merge, &now);
    return err;
}

/* Add the tokens and the key lifetime that a restored namespace got after the backup, so that an
 * application that has switched to a new token keeps working. */
static int namespaces_merge(struct merge *merge)
{
    const struct revocation *one = merge->one;
    struct reader r = reader_of(buf_bytes(&one->bytes));
    int err = 0;
    if (!slice_is(one->stream, NAMESPACES_STREAM) || merge->unordered) return 0;
    for (struct txn_set now; err == 0 && pair_next(&r, &now);) {
        struct namespace namespace;
        if (rule_for(merge, now.key) != ACCESS_SECRET || pair_has(merge->restored, now.key))
            continue;
        err = namespace_get(merge->task, namespace_of_key(now.key), &namespace);
        if (err == 0) err = merge_write(merge, &now);
        if (err == ERR_NOT_FOUND) err = 0;
    }
    return err;
}

/* If a bot got a new owner after the backup, repeat what bot.adopt did: restrict the bot to the
 * history that its new owner can read. Do this before writing the new owner, or a rerun of an
 * interrupted restore would see no change of owner. An outgoing webhook stays in its group, and is
 * suspended while its new owner cannot read the events (relay_may_own).
 *
 * In a version 2 revocations file, the bot's REVOKED_MEMBER entries restrict its history too,
 * regardless of its current owner. */
static int adoption_redo(struct task *task, const struct revocation *one,
                         const struct buf *restored, struct slice bot)
{
    struct txn_set then, now, hook;
    struct slice owner;
    if (!pair_find(restored, slice_str(USER_BOT), &then) ||
        !pair_find(&one->bytes, slice_str(USER_BOT), &now) || slice_equal(then.value, now.value) ||
        pair_find(restored, slice_str(USER_HOOK), &hook))
        return 0;
    struct item_view item;
    struct relay_target target;
    int err = bot_owner_decode(now.value, &owner);
    if (err != 0 || owner.len == 0) return err;
    err = db_get(task, slice_str(HOOKS_STREAM), db_name(task, HOOKS_TARGET, bot), &item);
    if (err != 0 || (relay_decode(item.value, &target) == 0 && target.bot.len == 0)) return err;
    return bot_hide_history(task, bot, owner);
}

/* Bump the profile version and update the user directory, which shows who is deactivated. */
static int profile_publish(struct task *task, struct slice stream)
{
    const struct txn_set version = {.key = slice_str(USER_PROFILE_VERSION),
                                    .value = slice_str(VALUE_SET)};

    int err = attribute_write(task, stream, &version);
    if (err != 0) return err;
    directory_update(task->client, stream, task_wake, task);
    return task_wait(task);
}

int access_redo(struct cli_link *link, const struct revocation *one, struct history history,
                bool *changed)
{
    struct task *task = link->task;
    struct merge merge = {.task = task,
                          .one = one,
                          .restored = task_buf(task),
                          .diverged = history.diverged,
                          .unordered = history.stale || history.contested};
    CHECK(access_stream_is(one->stream, &merge.user));
    int err = access_gather(link, one->stream, merge.restored);
    merge.foreign = merge.diverged && !merge.unordered && is_foreign(&merge);
    if (err == 0 && !merge.foreign && !history.stale)
        err = adoption_redo(task, one, merge.restored, merge.user);
    if (err == 0) err = attributes_merge(&merge);
    if (err == 0) err = namespaces_merge(&merge);
    *changed = merge.changed && slice_starts(one->stream, USER_STREAM);
    return err == 0 && *changed ? profile_publish(task, one->stream) : err;
}

/* ---- logins ---- */

static int user_has(struct task *task, struct slice user, struct slice key, bool *has)
{
    struct item_view item;
    int err = db_get(task, KEY(USER_STREAM, user), key, &item);
    *has = err == 0 && item.version != 0;
    return err;
}

struct claim {
    struct task *task;
    struct revocations *all;
    const struct backup *backup;
    json_t *disputes;
    struct slice login, user;
    /* Whether the user's restored stream lists `login`, and whether it contains an account. */
    bool linked, has_account;
};

/* Find the last successor cluster in which `user` had the login. Returns that cluster's position,
 * counting from 1, or 0 if there is none. A cluster counts only if it received the backup's
 * revocations. */
static unsigned claim_recency(const struct claim *claim, struct slice user)
{
    unsigned position = 1, last = 0;
    for (struct revocations *each = claim->all->next; each != NULL; each = each->next, position++)
        if (fork_applied_ms(each, claim->backup->cluster) >= claim->backup->time_ms &&
            pair_has(access_recorded(each, KEY(USER_STREAM, user)), claim->login))
            last = position;
    return last;
}

/* Deactivate the losing account when two accounts have the same login. Both may belong to one
 * person, who could otherwise use the older account to bypass restrictions on the newer one. With
 * `unlink`, also remove the login from the account. */
static int loser_deactivate(const struct claim *claim, struct slice user, bool unlink)
{
    char confirm[LOGIN_STREAM_BYTES];
    struct db_txn *txn = db_txn(claim->task, db_name(claim->task, USER_STREAM, user));
    struct user_state off = user_state_active(claim->task, false);
    if (unlink) {
        db_drop(txn, claim->login);
        if (slice_starts(claim->login, LOGIN_NAMES))
            db_put(txn, login_confirm(claim->login, slice_str(""), confirm));
        if (slice_starts(claim->login, LOGIN_MANAGED)) db_drop(txn, slice_str(USER_MANAGED));
    }
    db_put(txn, off.sets[0]);
    int err = sync_commit(txn);
    return err != 0 ? err : profile_publish(claim->task, txn->txn.stream);
}

static int claim_write(const struct claim *claim)
{
    return attribute_write(claim->task, claim->login,
                           &(struct txn_set){.key = slice_str(LOGIN_USER), .value = claim->user});
}

/* Resolve a conflict between claim->user and `holder`, who has the same login in the restored
 * cluster. The user who had the login most recently wins. If claim->user wins but has no account in
 * the backup, `holder` is deactivated and keeps the login. */
static int collision_resolve(const struct claim *claim, struct slice holder)
{
    /* It is unknown which user had the login last, so report a dispute to the operator. */
    if (claim->disputes != NULL && claim->linked) {
        dispute_add(claim->disputes, holder, claim->login);
        if (claim->has_account) dispute_add(claim->disputes, claim->user, claim->login);
        return loser_deactivate(claim, claim->user, true);
    }
    unsigned ours = claim_recency(claim, claim->user), theirs = claim_recency(claim, holder);
    if (ours < theirs && claim->linked) return loser_deactivate(claim, claim->user, true);
    if (ours <= theirs || (!claim->linked && claim->has_account)) return 0;
    int err = loser_deactivate(claim, holder, claim->linked);
    return err == 0 && claim->linked ? claim_write(claim) : err;
}

static int login_take(struct claim *claim)
{
    struct task *task = claim->task;
    struct item_view holder;
    bool taken = false;
    int err = db_get(task, claim->login, slice_str(LOGIN_USER), &holder);
    if (err != 0 || slice_equal(holder.value, claim->user)) return err;
    if (id_valid(holder.value)) err = user_has(task, holder.value, claim->login, &taken);
    if (err == 0) err = user_has(task, claim->user, claim->login, &claim->linked);
    if (err == 0) err = user_has(task, claim->user, slice_str(USER_ACCOUNT), &claim->has_account);
    if (err != 0) return err;
    if (taken) return collision_resolve(claim, holder.value);
    return claim->linked ? claim_write(claim) : 0;
}

int access_claim_logins(struct task *task, struct revocations *all, const struct backup *backup,
                        const struct revocation *one, json_t *disputes)
{
    struct claim claim = {.task = task, .all = all, .backup = backup, .disputes = disputes};
    struct txn_set set;
    int err = 0;
    if (!key_strip(one->stream, USER_STREAM, &claim.user)) return 0;
    for (struct reader r = reader_of(buf_bytes(&one->bytes)); err == 0 && pair_next(&r, &set);) {
        claim.login = set.key;
        if (names_login_stream(set.key)) err = login_take(&claim);
    }
    return err;
}
