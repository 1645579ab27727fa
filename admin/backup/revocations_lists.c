/* admin/backup/revocations_lists.c -- keeps removed custom emoji and canceled repeating timers from
 * coming back; see revocations.h.
 *
 * A restored timer that fires only once is always kept. Firing removes it too, and the restore may
 * have lost the message that it posted. Such timers are listed only because the backup may have
 * them as series. */
#include "admin/backup/revocations.h"
#include "admin/cli/sync.h"
#include "chatd/db/custom_emoji.h"
#include "chatd/db/timers.h"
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
    return slice_is(stream, CUSTOM_EMOJI_STREAM) || is_timers_stream(stream, &(struct slice){0});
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

int list_gather(struct task *task, struct slice stream, struct buf *out)
{
    struct slice user;
    if (is_timers_stream(stream, &user)) return gather_timers(task, user, out);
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

int list_redo(struct task *task, const struct revocation *one)
{
    struct slice user;
    if (is_timers_stream(one->stream, &user)) return redo_timers(task, user, &one->bytes);
    return slice_is(one->stream, CUSTOM_EMOJI_STREAM) ? redo_emoji(task, &one->bytes) : 0;
}
