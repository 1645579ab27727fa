/* chatd/db/life_cycle/purge.c -- see purge.h.
 *
 * The purge first reads the stream's version. It then rewrites every attribute at or below that
 * version. A scan cannot miss these attributes, because they have not changed since the purge
 * began.
 *
 * The attributes are rewritten in batches. A batch fails if another writer has changed one of its
 * attributes. That attribute is then new enough, and the next scan retries the rest of the
 * batch. */
#include "chatd/db/life_cycle/purge.h"

#include <stdlib.h>

#include "chatd/db/cluster.h"
#include "chatd/db/conflicts.h"
#include "chatd/db/custom_emoji.h"
#include "chatd/db/life_cycle/life_cycle.h"
#include "chatd/db/user_groups.h"
#include "log/base/bytes.h"

enum {
    /* The most attributes per transaction. Each takes one version check and one write. */
    BATCH_MAX = 200,
    BATCH_BYTES = TXN_BYTES_MAX / 8,
    PAGE_ROWS = 1000,
    ROUND_MS = 3600 * 1000,
    DAILY_MS = 24 * ROUND_MS,
};

/* These streams are too large to rewrite every hour, so they are purged at most once a day. */
static const char *const DAILY_STREAMS[] = {DIRECTORY_PEOPLE, CUSTOM_EMOJI_STREAM};

struct purge {
    uint64_t version; /* The stream's version when the purge began. */
    uint64_t commits_count;
    bool disturbed; /* Another writer has changed the stream since. */
};

/* Every transaction of a purge is safe to repeat, so an unknown outcome counts as a conflict. */
static int commit(struct db_txn *txn, struct purge *purge)
{
    int err = db_commit(txn);
    if (err == 0) purge->disturbed = txn->outcome.version > purge->version + ++purge->commits_count;
    return err == ERR_UNKNOWN ? ERR_REJECTED : err;
}

/* Rewrite the attributes whose version is at most purge->version. Returns ERR_REJECTED if some were
 * not rewritten because of a concurrent write. */
static int rewrite_attributes(struct task *task, struct slice stream, struct purge *purge)
{
    struct db_scan *scan = db_scan(task, query_attributes(stream, slice_str(""), PAGE_ROWS));
    const struct task_block *mark = task_mark(task);
    bool left = false;
    for (bool more = true; more; task_free_since(task, mark)) {
        struct db_txn *txn = db_txn(task, stream);
        struct item_view item;
        for (size_t bytes = 0; txn->txn.sets_count < BATCH_MAX && bytes < BATCH_BYTES;) {
            more = db_next_item(scan, &item);
            if (!more) break;
            if (item.version > purge->version) continue;
            struct txn_set set = {task_copy(task, item.key), task_copy(task, item.value), 0};
            if (slice_is(set.key, CHAT_ROSTER) && set.value.len >= TXN_STAMP_BYTES)
                set =
                    (struct txn_set){set.key, slice_from(set.value, TXN_STAMP_BYTES), TXN_SET_KEEP};
            if (slice_is(stream, USERGROUPS_STREAM) && slice_starts(set.key, USERGROUP_KEY))
                set.value = user_group_purged(task, &item);
            db_if_version(txn, set.key, item.version);
            db_put(txn, set);
            bytes += set.key.len + set.value.len;
        }
        int err = scan->err != 0 || txn->txn.sets_count == 0 ? scan->err : commit(txn, purge);
        if (err != 0 && err != ERR_REJECTED) return err;
        left |= err == ERR_REJECTED;
    }
    return left ? ERR_REJECTED : 0;
}

static int try_purge(struct task *task, struct slice stream, struct purge *purge)
{
    int err = rewrite_attributes(task, stream, purge);
    /* The announced hash of the emoji covers their versions, which have just changed. */
    if (err == 0 && slice_is(stream, CUSTOM_EMOJI_STREAM))
        err = EMOJI_INTENT.run(task, &(struct intent){0});
    if (err != 0) return err;
    struct db_txn *txn = db_txn(task, stream);
    txn->txn.forget = purge->version;
    return commit(txn, purge);
}

/* With `undisturbed`, return ERR_REJECTED if another writer may have replaced a rewritten value,
 * which is then still on disk. */
static int purge_stream(struct task *task, struct slice stream, bool undisturbed)
{
    struct stream_head head;
    int err = db_head(task, stream, &head);
    if (err != 0 || head.version == 0) return err;
    struct purge purge = {.version = head.version};
    err = RETRY_CONFLICTS(task, try_purge(task, stream, &purge));
    return err == 0 && undisturbed && purge.disturbed ? ERR_REJECTED : err;
}

int purge_attribute_history(struct task *task, struct slice stream)
{
    return purge_stream(task, stream, false);
}

/* ---- the hourly round ---- */

/* Find out whether the stream has a dropped key or, with PURGE_CHANGES, a value that was written
 * since the last purge. A purge ends with a version in which no attribute changes. A stream with an
 * unknown key belongs to a C program, and is left alone. */
static int has_history(struct task *task, struct slice stream, enum purge_rule rule, bool *found)
{
    struct buf *after = task_buf(task);
    const struct task_block *mark = task_mark(task);
    for (*found = false;; task_free_since(task, mark)) {
        struct store_query query = query_page(STORE_CHANGES, stream, PAGE_ROWS);
        query.after = buf_bytes(after);
        int err = db_query(task, &query);
        struct slice rows = buf_bytes(&query.rows);
        for (struct item_view item; err == 0 && next_item(&rows, &item);) {
            if (item.cursor) return 0; /* Cursors come after all attributes. */
            if (life_cycle_of(stream_kind_of(stream), item.key) == NULL) {
                *found = false;
                return 0;
            }
            *found |= item.dropped || (rule == PURGE_CHANGES && item.version == query.head.version);
            after->len = 0;
            buf_u8(after, 0);
            buf_append(after, item.key);
        }
        if (err != 0 || !query.more) return err;
    }
}

static int needs_purge(struct task *task, struct slice stream, const struct stream_head *head,
                       bool *needed)
{
    const struct stream_kind *kind = stream_kind_of(stream);
    *needed = false;
    if (kind == NULL || kind->purge == PURGE_NEVER) return 0;
    if (kind->purge == PURGE_DELETED_CHAT) {
        struct item_view deleted;
        struct slice members;
        if (head->first <= 1) return 0; /* A deletion trims the chat. */
        int err = db_get(task, stream, slice_str(CHAT_DELETED), &deleted);
        if (err != 0 || deleted.version == 0) return err;
        err = db_get(task, stream, slice_str(CHAT_UNDO_UNTIL), &deleted);
        if (err != 0 || deleted.version != 0) return err; /* It may still come back. */
        /* Removing the last members changes the stream again, for a later round. */
        err = db_list(task, stream, slice_str(CHAT_MEMBER), 1, &members);
        if (err != 0 || members.len > 0) return err;
    }
    return has_history(task, stream, kind->purge, needed);
}

struct round {
    struct task *task;
    struct slice key; /* The partition's key in PURGE_STREAM. */
    uint64_t version;
    int64_t began_ms;
    int64_t daily_ms; /* When one of DAILY_STREAMS was purged, if that is less than a day ago. */
    bool skips_daily;
    int err;
};

static bool is_daily(struct slice stream)
{
    for (size_t i = 0; i < ARRAY_COUNT(DAILY_STREAMS); i++)
        if (slice_is(stream, DAILY_STREAMS[i])) return true;
    return false;
}

/* A stream that fails does not hold up the others. The next round repeats this one. */
static int visit_stream(void *arg, struct slice stream, const struct stream_head *head)
{
    struct round *round = arg;
    bool needed;
    if (round->skips_daily && is_daily(stream)) return 0;
    int err = needs_purge(round->task, stream, head, &needed);
    bool undisturbed = needed && stream_kind_of(stream)->purge == PURGE_CHANGES;
    if (err == 0 && needed)
        err = RETRY_CONFLICTS(round->task, purge_stream(round->task, stream, undisturbed));
    if (err == 0 && needed && is_daily(stream)) round->daily_ms = round->began_ms;
    if (err == 0 || err == ERR_CANCELED || err == ERR_NO_LEADER) return err;
    round->err = err;
    return 0;
}

/* The rounds of the past day have skipped these streams' changes, so no walk reports them again. */
static int visit_daily_streams(struct round *round, part_t part)
{
    int err = 0;
    for (size_t i = 0; i < ARRAY_COUNT(DAILY_STREAMS) && err == 0; i++) {
        struct slice stream = slice_str(DAILY_STREAMS[i]);
        struct stream_head head;
        if (client_partition_of(round->task->client, stream) != part) continue;
        err = db_head(round->task, stream, &head);
        if (err == 0 && head.version != 0) err = visit_stream(round, stream, &head);
    }
    return err;
}

static int save_round(struct round *round, index_t index)
{
    struct db_txn *txn = db_txn(round->task, slice_str(PURGE_STREAM));
    struct buf *value = task_buf(round->task);
    buf_u64(value, (uint64_t)round->began_ms);
    buf_u64(value, client_cluster(round->task->client));
    buf_u64(value, index);
    buf_u64(value, (uint64_t)round->daily_ms);
    db_if_version(txn, round->key, round->version);
    db_set(txn, round->key, buf_bytes(value));
    int err = db_commit(txn);
    round->version = txn->outcome.version;
    return err;
}

/* Returns ERR_REJECTED if no round is due, or another front-end has claimed it. */
static int purge_partition(struct task *task, part_t part, struct slice rounds)
{
    struct round round = {task, task_format(task, "%u", part), .began_ms = env_wall_ms(task->env)};
    struct item_view last = find_item(rounds, round.key);
    struct reader r = reader_of(last.value);
    /* A start in the far future comes from a wrong clock, and must not stop the rounds. */
    if (llabs(round.began_ms - (int64_t)read_u64(&r)) < ROUND_MS) return ERR_REJECTED;
    struct client_changed walk = {.part = part};
    /* The index means nothing in a cluster that was restored from a backup. */
    if (read_u64(&r) == client_cluster(task->client)) {
        walk.since = read_u64(&r);
        round.daily_ms = reader_left(&r) > 0 ? (int64_t)read_u64(&r) : 0;
    }
    round.skips_daily = llabs(round.began_ms - round.daily_ms) < DAILY_MS;
    round.version = last.version;
    int err = save_round(&round, walk.since);
    if (err == 0 && round.daily_ms != 0 && !round.skips_daily) {
        round.daily_ms = 0;
        err = visit_daily_streams(&round, part);
    }
    if (err == 0) err = db_changed(task, &walk, visit_stream, &round);
    if (err == 0) err = round.err;
    return err != 0 ? err : save_round(&round, walk.index);
}

int purge_due_streams(struct task *task, unsigned *count)
{
    struct stream_head cluster;
    struct slice rounds;
    *count = 0;
    int err = db_head(task, slice_str(CLUSTER_STREAM), &cluster);
    /* The first round is due an hour after the cluster was created. */
    if (err != 0 || llabs(env_wall_ms(task->env) - cluster.time_ms) < ROUND_MS) return err;
    err = db_list(task, slice_str(PURGE_STREAM), slice_str(""), PARTITIONS_MAX, &rounds);
    if (err != 0) return err;
    for (unsigned part = 0; part < client_partitions(task->client); part++) {
        int result = purge_partition(task, (part_t)part, rounds);
        *count += result == 0;
        if (result != 0 && result != ERR_REJECTED) err = result;
    }
    return err;
}
