/* chatd/db/roster.c -- see roster.h.
 *
 * Adding a user to an encrypted chat takes two transactions. The first writes an entry to the
 * user's list of encrypted chats, and the second makes the user a member. The entry records the
 * current version of the chat's stream, and this value never decreases. Once the roster has a
 * higher version, the second transaction can no longer commit. If the user is not a member by then,
 * the entry can be deleted. */
#include "chatd/db/roster.h"

#include "chatd/db/conflicts.h"
#include "chatd/db/keys.h"
#include "log/base/mutant.h"
#include "log/base/pack.h"

int encryption_allowed(struct task *task, bool *allowed)
{
    struct item_view policy;
    int err = db_get(task, slice_str(ORG_STREAM), slice_str(ORG_ENCRYPTION), &policy);
    *allowed = !slice_equal(policy.value, slice_str(ENCRYPTION_OFF));
    return err;
}

int encryption_turn_off(struct task *task)
{
    struct db_txn *txn = db_txn(task, slice_str(ORG_STREAM));
    db_if_absent(txn, slice_str(ORG_ENCRYPTION));
    db_set(txn, slice_str(ORG_ENCRYPTION), slice_str(ENCRYPTION_OFF));
    int err = db_commit(txn);
    return err == ERR_REJECTED ? 0 : err;
}

int encryption_record_use(struct task *task)
{
    struct item_view used;
    int err = db_get(task, slice_str(ORG_STREAM), slice_str(ORG_ENCRYPTED), &used);
    if (err != 0 || used.version != 0) return err;
    struct db_txn *txn = db_txn(task, slice_str(ORG_STREAM));
    db_set(txn, slice_str(ORG_ENCRYPTED), slice_str(""));
    return db_commit(txn);
}

/* ---- the roster attribute of a chat ---- */

int roster_read(struct task *task, struct slice chat, struct roster *roster)
{
    struct item_view item;
    int err = db_get(task, chat, slice_str(CHAT_ROSTER), &item);
    *roster = roster_decode(&item);
    return err;
}

/* Return the offset that is added to roster versions for clients. It changes with each restore,
 * which invalidates the clients' old versions. In a restored cluster, the offset is the epoch, a
 * random number between 2^51 and 2^52. Other clusters have epoch 1 and offset 0. The offset is also
 * 0 until the cluster map is known. */
static uint64_t epoch_offset(const struct client *client)
{
    uint64_t epoch = client_epoch(client);
    return epoch > 1 ? epoch : 0;
}

uint64_t roster_number(const struct client *client, uint64_t version)
{
    return version + epoch_offset(client);
}

uint64_t roster_version(const struct client *client, uint64_t number)
{
    uint64_t offset = epoch_offset(client);
    return number > offset ? number - offset : INT64_MAX;
}

void roster_if_plain(struct db_txn *txn)
{
    db_if_absent(txn, slice_str(CHAT_ROSTER));
}

static void roster_set(struct db_txn *txn, struct slice value)
{
    db_put(txn, (struct txn_set){slice_str(CHAT_ROSTER), value, TXN_SET_KEEP});
}

void roster_rewrite(struct db_txn *txn)
{
    roster_set(txn, slice_str(""));
}

int roster_commit_removal(struct db_txn *txn, struct slice user)
{
    unsigned position = txn->txn.checks_count;
    roster_if_plain(txn);
    int err = db_commit(txn);
    txn->txn.checks_count = position; /* Remove the check again, since `txn` may be reused. */
    txn->checks.len = position * sizeof(struct txn_check);
    if (txn->outcome.status != ERR_REJECTED || txn->outcome.failed != position) return err;
    roster_rewrite(txn);
    db_drop(txn, db_name(txn->task, CHAT_PROOF, user));
    return db_commit(txn);
}

/* ---- a user's list of encrypted chats ---- */

static uint64_t entry_as_of(const struct item_view *entry)
{
    return entry->value.len == sizeof(uint64_t) ? get_u64(entry->value.data) : 0;
}

/* Run a copy of `query` on each user's key stream, and return the results in *queries. missing[i]
 * is set if users[i] has no encryption identity. */
static int query_identities(struct task *task, struct store_query query, const struct slice users[],
                            size_t count, bool missing[], struct store_query **queries)
{
    const struct txn_check identity = {.kind = TXN_IF_PRESENT, .key = slice_str(KEYS_IDENTITY)};
    int *errs = task_alloc(task, count * sizeof(*errs));
    *queries = task_alloc(task, count * sizeof(query));
    query.checks = &identity;
    query.checks_count = 1;
    for (size_t i = 0; i < count; i++) {
        query.stream = db_name(task, KEYS_STREAM, users[i]);
        (*queries)[i] = query;
    }
    db_query_all(task, *queries, errs, count);
    for (size_t i = 0; i < count; i++) {
        missing[i] = errs[i] == ERR_REJECTED || errs[i] == ERR_NO_STREAM;
        if (errs[i] != 0 && !missing[i]) return errs[i];
    }
    return 0;
}

/* Check whether the user has a device with the identity's private keys. `states` holds the rows
 * under KEYS_STATE, which are usually enough to decide. The whole key directory is large, so read
 * it only as a fallback. */
static int has_unlocked_device(struct task *task, struct slice user, struct slice states, bool *has)
{
    const struct task_block *mark = task_mark(task);
    struct user_keys *keys = task_alloc(task, sizeof(*keys));
    bool any = false;
    int err = keys_decode(states, keys);
    for (struct key_device *device = NULL; keys_next(keys, &device);)
        any |= !device->dehydrated;
    if (err == 0 && any && !keys_any_unlocked(keys)) err = keys_read(task, user, &keys);
    struct item_view removed = {0};
    if (err == 0 && !keys_any_unlocked(keys))
        err = db_get(task, db_name(task, KEYS_STREAM, user), slice_str(KEYS_REMOVED), &removed);
    *has = keys_any_unlocked(keys) || keys_last_expired(removed.value);
    task_free_since(task, mark);
    return err;
}

/* A user needs either an unlocked device or a recovery key in secret storage. Read the devices
 * first, because the user may save a recovery key and log out between the two reads. The opposite
 * order would miss both the key and the device. */
int roster_find_missing(struct task *task, const struct slice users[], size_t count, bool missing[])
{
    const struct task_block *mark = task_mark(task);
    const struct slice none = slice_str("");
    struct store_query *states, *secrets;
    int err = query_identities(task, query_attributes(none, slice_str(KEYS_STATE), KEY_SLOTS),
                               users, count, missing, &states);
    if (err == 0)
        err = query_identities(task, query_attributes(none, slice_str(KEYS_SECRET), 1), users,
                               count, missing, &secrets);
    for (size_t i = 0; i < count && err == 0; i++) {
        bool unlocked;
        if (missing[i] || secrets[i].rows_count > 0) continue;
        err = has_unlocked_device(task, users[i], buf_bytes(&states[i].rows), &unlocked);
        missing[i] = !unlocked;
    }
    task_free_since(task, mark);
    return err;
}

static bool any_missing(const bool missing[], size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (missing[i]) return true;
    return false;
}

/* Make one attempt to add the chat to each user's list. Returns ERR_REJECTED if an entry was
 * changed concurrently. */
static int list_once(struct task *task, struct slice key, uint64_t as_of,
                     const struct slice users[], size_t count, bool missing[])
{
    struct store_query *queries;
    int err =
        query_identities(task, query_attributes(key, key, 1), users, count, missing, &queries);
    if (err != 0 || any_missing(missing, count)) return err;

    uint8_t value[sizeof(as_of)];
    struct db_txn **txns = task_alloc(task, count * sizeof(struct db_txn *));
    size_t txns_count = 0;
    put_u64(value, as_of);
    for (size_t i = 0; i < count; i++) {
        struct item_view entry = find_item(buf_bytes(&queries[i].rows), key);
        if (entry_as_of(&entry) >= as_of) continue;
        struct db_txn *txn = txns[txns_count++] = db_txn(task, queries[i].stream);
        db_if_present(txn, slice_str(KEYS_IDENTITY));
        db_if_version(txn, key, entry.version);
        db_set(txn, key, (struct slice){value, sizeof(value)});
    }
    return db_commit_all(txns, NULL, txns_count);
}

int roster_list(struct task *task, struct slice chat, uint64_t as_of, const struct slice users[],
                size_t count, bool missing[])
{
    struct slice key = db_name(task, KEYS_CHAT, chat);
    const struct task_block *mark = task_mark(task);
    CHECK(as_of > 0);
    int err = roster_find_missing(task, users, count, missing);
    if (err != 0 || any_missing(missing, count)) return err;
    err = RETRY_CONFLICTS(task, list_once(task, key, as_of, users, count, missing));
    task_free_since(task, mark);
    return err;
}

int roster_list_again(struct task *task, struct slice chat, uint64_t as_of, struct slice user)
{
    struct slice key = db_name(task, KEYS_CHAT, chat);
    return RETRY_CONFLICTS(task, list_once(task, key, as_of, &user, 1, &(bool){false}));
}

int roster_unlist(struct task *task, struct slice chat, struct slice user)
{
    struct slice keys = db_name(task, KEYS_STREAM, user), key = db_name(task, KEYS_CHAT, chat);
    struct item_view entry;
    int err = db_get(task, keys, key, &entry);
    if (err != 0 || entry.version == 0) return err;

    struct store_query query = query_attributes(chat, slice_str(CHAT_ROSTER), 1);
    query.checks = &(struct txn_check){TXN_IF_ABSENT, .key = db_name(task, CHAT_MEMBER, user)};
    query.checks_count = 1;
    err = db_query(task, &query);
    if (err != 0 && err != ERR_NO_STREAM) return err == ERR_REJECTED ? 0 : err;
    uint64_t version = find_item(buf_bytes(&query.rows), slice_str(CHAT_ROSTER)).version;
    if (version != 0 && version <= entry_as_of(&entry)) return 0;

    struct db_txn *txn = db_txn(task, keys);
    db_if_version(txn, key, entry.version);
    db_drop(txn, key);
    err = db_commit(txn);
    return err == ERR_REJECTED ? 0 : err;
}

/* ---- rewriting rosters after a device change (the fence) ---- */

/* Rewrite the rosters of the next batch of chats from `scan`. Returns the number of chats in the
 * batch, or a negative error. */
static int fence_batch(struct db_scan *scan, struct slice user, struct slice fence_id)
{
    enum { CHECK_MEMBER };
    struct task *task = scan->task;
    struct db_txn *txns[DB_PARALLEL_MAX];
    int errs[DB_PARALLEL_MAX], count = 0;
    struct slice member = db_name(task, CHAT_MEMBER, user), chat;
    for (struct item_view item; count < DB_PARALLEL_MAX && db_next_item(scan, &item);) {
        if (!key_strip(item.key, KEYS_CHAT, &chat)) continue;
        struct db_txn *txn = txns[count++] = db_txn(task, task_copy(task, chat));
        db_if_present(txn, member);
        /* Skip a roster that was already rewritten for this device change. That can happen because
         * both the request and the outbox job call roster_fence. */
        db_check(txn, (struct txn_check){TXN_IF_DIFFERS, slice_str(CHAT_ROSTER), fence_id, 0});
        roster_set(txn, fence_id);
    }
    (void)db_commit_all(txns, errs, (size_t)count);
    for (int i = 0; i < count; i++) {
        int err = errs[i];
        if (err == ERR_NO_STREAM ||
            (err == ERR_REJECTED && txns[i]->outcome.failed == CHECK_MEMBER))
            err = roster_unlist(task, txns[i]->txn.stream, user);
        if (err != 0 && err != ERR_REJECTED) return err;
    }
    return scan->err != 0 ? scan->err : count;
}

int roster_fence(struct task *task, struct slice user)
{
    struct slice keys = db_name(task, KEYS_STREAM, user);
    struct item_view fence;
    int err = db_get(task, keys, slice_str(KEYS_FENCE), &fence);
    if (err != 0 || fence.version == 0) return err;

    uint8_t id[2 * sizeof(uint64_t)];
    put_u64(id, hash64(user));
    put_u64(id + sizeof(uint64_t), fence.version);
    struct db_scan *scan = db_scan(task, query_attributes(keys, slice_str(KEYS_CHAT), 1000));
    const struct task_block *mark = task_mark(task);
    int count = MUTANT(fence_skipped) ? 0 : DB_PARALLEL_MAX;
    for (; count == DB_PARALLEL_MAX; task_free_since(task, mark))
        count = fence_batch(scan, user, (struct slice){id, sizeof(id)});
    if (count < 0) return count;

    /* Clear KEYS_FENCE, unless a later device change has set it again. That change calls
     * roster_fence itself. */
    struct db_txn *txn = db_txn(task, keys);
    db_if_version(txn, slice_str(KEYS_FENCE), fence.version);
    db_drop(txn, slice_str(KEYS_FENCE));
    err = db_commit(txn);
    return err == ERR_REJECTED ? 0 : err;
}

/* Returns ERR_NOT_FOUND if the user has no keys. */
static int try_request_fence(struct task *task, struct slice user)
{
    struct user_keys *keys;
    int err = keys_read(task, user, &keys);
    if (err != 0 || keys->version == 0) return err != 0 ? err : ERR_NOT_FOUND;
    keys->fence = true;
    keys->activated_ms = env_wall_ms(task->env);
    err = keys_edit(task, keys);
    return err != 0 ? err : keys_commit(keys);
}

int roster_fence_account(struct task *task, struct slice user)
{
    int err = RETRY_CONFLICTS(task, try_request_fence(task, user));
    if (err != 0) return err == ERR_NOT_FOUND ? 0 : err;
    return roster_fence(task, user);
}

/* ---- after a restore ---- */

/* Add the chat to the user's list. Do so even if their identity was not restored, because they may
 * create a new identity, which needs the list too. */
static int relist(struct task *task, struct slice chat, uint64_t as_of, struct slice user)
{
    struct slice keys = db_name(task, KEYS_STREAM, user), key = db_name(task, KEYS_CHAT, chat);
    struct item_view entry, erased;
    int err = db_get(task, keys, key, &entry);
    if (err != 0 || entry.version != 0) return err;
    err = db_get(task, db_name(task, USER_STREAM, user), slice_str(USER_ERASED), &erased);
    if (err != 0 || erased.version != 0) return err;
    uint8_t value[sizeof(as_of)];
    struct db_txn *txn = db_txn(task, keys);
    put_u64(value, as_of);
    db_set(txn, key, (struct slice){value, sizeof(value)});
    return db_commit(txn);
}

int roster_restore(struct task *task, struct slice chat)
{
    struct roster roster;
    struct slice user;
    int err = roster_read(task, chat, &roster);
    if (err != 0 || roster.since == 0) return err;
    struct db_scan *scan =
        db_scan(task, query_attributes(chat, slice_str(CHAT_MEMBER), ENCRYPTED_MEMBERS_MAX));
    for (struct item_view item; err == 0 && db_next_item(scan, &item);)
        if (key_strip(item.key, CHAT_MEMBER, &user)) err = relist(task, chat, roster.version, user);
    if (err != 0 || scan->err != 0) return err != 0 ? err : scan->err;
    /* Clear the id that roster_fence last stored in the roster. The id contains a version of the
     * user's key stream. The restored stream may reuse that version, and roster_fence would then
     * skip this chat. */
    struct db_txn *txn = db_txn(task, chat);
    roster_rewrite(txn);
    return db_commit(txn);
}
