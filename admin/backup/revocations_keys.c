/* admin/backup/revocations_keys.c -- resolves conflicts between clusters about a user's encryption
 * identities; see revocations.h.
 *
 * When a user resets their identity, the cluster marks the previous identity as replaced. But the
 * user's devices may hold another identity, which the cluster lost in a restore. The reset must
 * replace that lost identity too. */
#include "admin/backup/revocations.h"
#include "admin/cli/sync.h"
#include "chatd/db/keys.h"
#include "log/base/bytes.h"

struct slice identity_recorded(const struct buf *pairs)
{
    struct txn_set noted;
    if (!pair_find(pairs, slice_str(KEYS_IDENTITY), &noted) || noted.value.len < sizeof(uint64_t) ||
        noted.value.len > sizeof(uint64_t) + KEY_ID_BYTES_MAX)
        return slice_str("");
    return slice_from(noted.value, sizeof(uint64_t));
}

bool identity_has_secrets_in(const struct buf *pairs, const struct buf *later)
{
    struct slice id = identity_recorded(pairs);
    if (id.len == 0 || !slice_equal(id, identity_recorded(later))) return false;
    struct reader r = reader_of(buf_bytes(later));
    for (struct txn_set now; pair_next(&r, &now);)
        if (slice_starts(now.key, KEYS_SECRET)) return true;
    return false;
}

static bool list_has(struct slice list, struct slice id)
{
    return keys_list_find(list, id).id.len > 0;
}

static void list_add(struct buf *list, struct key_entry entry)
{
    if (entry.id.len == 0 || list_has(buf_bytes(list), entry.id)) return;
    buf_slice(list, entry.id);
    buf_u8(list, entry.expired);
}

static struct slice list_tail(struct slice list, unsigned max)
{
    struct key_entry entry;
    unsigned count = 0;
    for (struct slice rest = list; keys_list_next(&rest, &entry);)
        if (++count > max) (void)keys_list_next(&list, &entry);
    return list;
}

struct slice key_lists_merge(struct task *task, struct slice key, struct slice older,
                             struct slice newer)
{
    struct buf *both = task_buf(task);
    for (struct key_entry entry; keys_list_next(&older, &entry);) {
        /* If an id is in both lists, the newer item normally wins. The exception is an older
         * removal, which overrides a newer expiry. In that case keep both items: lookups find the
         * older item first. */
        struct key_entry other = keys_list_find(newer, entry.id);
        if (other.id.len == 0 || (other.expired && !entry.expired)) list_add(both, entry);
    }
    buf_append(both, newer);
    return list_tail(buf_bytes(both),
                     slice_is(key, KEYS_EARLIER) ? KEY_EARLIER_MAX : KEY_REMOVED_MAX);
}

/* Return the id of the encryption identity that the user's latest reset created, or an empty slice
 * if there was no reset. `all` has the revocations of the original cluster and its successors. Add
 * the identity that each recorded to `known`, but ignore identities that are already marked as
 * replaced.
 *
 * A user's first identity in a cluster is not a reset, because a device creates it automatically.
 * Treating it as one would lock the user out of their history. */
static struct slice latest_reset(struct revocations *all, const struct user_keys *keys,
                                 struct buf *known)
{
    struct slice latest = slice_str("");
    for (struct revocations *each = all; each != NULL; each = each->next) {
        const struct buf *noted = access_recorded(each, keys->stream);
        struct slice id = identity_recorded(noted);
        if (id.len == 0 || list_has(keys->earlier, id)) continue;
        list_add(known, (struct key_entry){.id = id});
        if (!pair_has(noted, slice_str(KEYS_EARLIER))) continue;
        latest = id;
        /* A reset in a successor cluster also replaces the identity in the restored data. A reset
         * in the original cluster does not. The restored data may come from a surviving node, and
         * can then be newer than the reset. */
        if (each != all) list_add(known, (struct key_entry){.id = keys->identity.id});
    }
    return latest;
}

int identities_reconcile(struct task *task, struct revocations *all, struct slice user)
{
    struct buf *known = task_buf(task), *earlier = task_buf(task), *lost = task_buf(task);
    struct user_keys *keys;
    struct item_view stored;
    int err = keys_read(task, user, &keys);
    if (err == 0) err = db_get(task, keys->stream, slice_str(KEYS_LOST), &stored);
    if (err != 0) return err;
    buf_append(known, stored.value);
    buf_append(earlier, keys->earlier);
    struct slice latest = latest_reset(all, keys, known), rest = buf_bytes(known);
    for (struct key_entry entry; keys_list_next(&rest, &entry);) {
        if (latest.len > 0 && !slice_equal(entry.id, latest))
            list_add(earlier, entry);
        else if (!slice_equal(entry.id, keys->identity.id))
            list_add(lost, entry);
    }
    struct db_txn *txn = db_txn(task, keys->stream);
    if (earlier->len > keys->earlier.len)
        db_set(txn, slice_str(KEYS_EARLIER), list_tail(buf_bytes(earlier), KEY_EARLIER_MAX));
    if (lost->len > 0)
        db_set(txn, slice_str(KEYS_LOST), list_tail(buf_bytes(lost), KEY_EARLIER_MAX));
    return txn->txn.sets_count > 0 ? sync_commit(txn) : 0;
}
