/* admin/backup/revocations_lists.c -- keeps removed custom emoji, canceled repeating timers, and
 * the former members and channels of user groups from coming back; see revocations.h.
 *
 * A restored timer that fires only once is always kept. Firing removes it too, and the restore may
 * have lost the message that it posted. Such timers are listed only because the backup may have
 * them as series. */
#include "admin/backup/revocations.h"
#include "admin/cli/sync.h"
#include "chatd/db/custom_emoji.h"
#include "chatd/db/timers.h"
#include "chatd/db/user_groups/channels.h"
#include "chatd/db/user_groups/edit.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

/* A timer's id can be used again, but the hash of the request that created it differs. */
static struct slice key_of(const struct timer *timer, uint8_t out[8])
{
    put_u64(out, timer->origin);
    return (struct slice){out, 8};
}

static bool is_timers_stream(struct slice stream, struct slice *user)
{
    return key_strip(stream, TIMERS_STREAM, user) && id_valid(*user);
}

bool list_stream_is(struct slice stream)
{
    return slice_is(stream, CUSTOM_EMOJI_STREAM) || slice_is(stream, USERGROUPS_STREAM) ||
           is_timers_stream(stream, &(struct slice){0});
}

static int gather_timers(struct task *task, struct slice user, struct buf *out)
{
    uint8_t key[8], at[8];
    struct timers *timers;
    int err = timers_read(task, user, &timers);
    for (unsigned i = 0; err == 0 && i < TIMERS_MAX; i++) {
        const struct timer *timer = &timers->slots[i];
        if (timer->version == 0) continue;
        put_u64(at, (uint64_t)timer->at_ms);
        buf_slice(out, key_of(timer, key));
        buf_slice(out, (struct slice){at, timer_repeats(timer) ? 0 : sizeof(at)});
    }
    return err;
}

/* A user group's item has a u64 hash of its source, and one of each channel and member. */
static_assert(8 * (1 + USER_GROUP_CHANNELS_MAX + USER_GROUP_MEMBERS_MAX) <= VALUE_BYTES_MAX);

static uint64_t source_hash(const struct user_group *group)
{
    return hash64(group->dn) + 2 * hash64(group->oidc);
}

static bool has_hash(struct slice hashes, uint64_t hash)
{
    for (struct reader r = reader_of(hashes); reader_left(&r) >= sizeof(hash);)
        if (read_u64(&r) == hash) return true;
    return false;
}

static int gather_user_groups(struct task *task, struct buf *out)
{
    struct user_group *groups;
    size_t count;
    int err = user_groups_read(task, &groups, &count);
    for (size_t at = 0; at < count; at++) {
        const struct user_group *group = &groups[at];
        struct buf *hashes = task_buf(task);
        buf_u64(hashes, source_hash(group));
        for (unsigned i = 0; i < group->channels_count; i++)
            buf_u64(hashes, hash64(group->channels[i]));
        for (unsigned i = 0; i < group->users_count; i++)
            buf_u64(hashes, hash64(group->users[i]));
        buf_slice(out, group->key);
        buf_slice(out, buf_bytes(hashes));
    }
    return err;
}

int list_gather(struct task *task, struct slice stream, struct buf *out)
{
    struct slice user;
    if (is_timers_stream(stream, &user)) return gather_timers(task, user, out);
    if (slice_is(stream, USERGROUPS_STREAM)) return gather_user_groups(task, out);
    struct db_scan *scan = scan_attributes(task, stream, CUSTOM_EMOJI_NAME);
    for (struct item_view item; db_next_item(scan, &item);) {
        buf_slice(out, item.key);
        buf_slice(out, item.value);
    }
    return scan->err;
}

/* Remove a series that was canceled, or end one that was changed to fire only once more. */
static int redo_series(struct task *task, const struct timers *timers, struct timer *timer,
                       const struct buf *listed)
{
    uint8_t key[8];
    struct txn_set latest;
    if (!pair_find(listed, key_of(timer, key), &latest))
        return sync_commit(timer_txn(task, timers, timer, TIMER_REMOVAL));
    if (latest.value.len == 0) return 0;
    struct reader r = reader_of(latest.value);
    uint64_t at_ms = read_u64(&r);
    if (r.failed || at_ms > INT64_MAX / 2) return ERR_CORRUPT;
    timer->at_ms = (int64_t)at_ms;
    timer->repeat = (struct recurrence){0};
    if (timer->state == TIMER_FIRING) timer->state = TIMER_WAITING;
    return sync_commit(timer_txn(task, timers, timer, TIMER_STATE));
}

static int redo_timers(struct task *task, struct slice user, const struct buf *listed)
{
    struct timers *timers;
    int err = timers_read(task, user, &timers);
    for (unsigned i = 0; err == 0 && i < TIMERS_MAX; i++)
        if (timer_repeats(&timers->slots[i]))
            err = redo_series(task, timers, &timers->slots[i], listed);
    return err;
}

static int redo_emoji(struct task *task, const struct buf *listed)
{
    struct store_query list;
    struct txn_set latest;
    int err = custom_emoji_list(task, &list);
    struct slice rows = buf_bytes(&list.rows), name;
    for (struct item_view item; err == 0 && next_item(&rows, &item);)
        if (key_strip(item.key, CUSTOM_EMOJI_NAME, &name) &&
            !(pair_find(listed, item.key, &latest) && slice_equal(latest.value, item.value)))
            err = custom_emoji_remove(task, name);
    return err != 0 ? err : custom_emoji_publish(task);
}

/* Remove what the group has lost since the backup, and return whether there was anything. */
static bool restrict_user_group(struct task *task, struct user_group *group, struct slice hashes)
{
    unsigned before = group->channels_count + group->users_count;
    bool moved = group->dn.len + group->oidc.len > 0 && !has_hash(hashes, source_hash(group));
    if (moved) {
        group->dn = group->oidc = slice_str("");
        group->omitted_count = 0;
    }
    for (unsigned i = group->channels_count; i-- > 0;)
        if (!has_hash(hashes, hash64(group->channels[i])))
            user_group_unlink(task, group, group->channels[i]);
    for (unsigned i = group->users_count; i-- > 0;)
        if (!has_hash(hashes, hash64(group->users[i])))
            (void)user_group_set_member(task, group, group->users[i], false);
    return moved || group->channels_count + group->users_count < before;
}

static int redo_user_groups(struct task *task, const struct buf *listed)
{
    struct user_group *groups;
    size_t count;
    int err = user_groups_read(task, &groups, &count);
    const struct task_block *mark = task_mark(task);
    for (size_t i = 0; i < count && err == 0; i++, task_free_since(task, mark)) {
        struct txn_set latest;
        bool exists = pair_find(listed, groups[i].key, &latest);
        if (exists && !restrict_user_group(task, &groups[i], latest.value)) continue;
        struct db_txn *txn =
            exists ? user_group_txn(task, &groups[i]) : user_group_delete_txn(task, &groups[i]);
        err = db_commit(txn);
        if (err == 0) user_group_finish(txn);
    }
    return err;
}

int list_redo(struct task *task, const struct revocation *one)
{
    struct slice user;
    if (is_timers_stream(one->stream, &user)) return redo_timers(task, user, &one->bytes);
    if (slice_is(one->stream, USERGROUPS_STREAM)) return redo_user_groups(task, &one->bytes);
    return slice_is(one->stream, CUSTOM_EMOJI_STREAM) ? redo_emoji(task, &one->bytes) : 0;
}
