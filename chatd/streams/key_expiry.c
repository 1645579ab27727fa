/* chatd/streams/key_expiry.c -- see key_expiry.h. */
#include "chatd/streams/key_expiry.h"

#include "chatd/streams/catalog.h"

/* More than the nodes' time can be behind (raft/node/node_clock.c). */
enum { AHEAD_MS_MAX = 7 * 24 * 3600 * 1000 };

struct mark {
    index_t index;
    int64_t time_ms;
    /* The stream's totals as of `index`. */
    seq_t last;
    uint64_t ordinal, rejected_count;
};

struct expiry {
    struct item_view stored;
    /* A rejected append does not advance the index in the stream's head, but storing this count
     * does. So the next mark covers these appends. */
    uint64_t rejected_count;
    struct mark expired; /* The keys up to this mark no longer count toward the quota. */
    unsigned marks_count;
    struct mark marks[KEY_EXPIRY_MARKS_MAX]; /* Oldest first. */
};

static struct mark mark_decode(struct reader *r)
{
    struct mark mark = {.index = read_varint(r)};
    mark.time_ms = (int64_t)read_bounded(r, INT64_MAX);
    mark.last = read_varint(r);
    mark.ordinal = read_varint(r);
    mark.rejected_count = read_varint(r);
    return mark;
}

static void mark_encode(struct mark mark, struct buf *out)
{
    buf_varint(out, mark.index);
    buf_varint(out, (uint64_t)mark.time_ms);
    buf_varint(out, mark.last);
    buf_varint(out, mark.ordinal);
    buf_varint(out, mark.rejected_count);
}

static struct expiry expiry_of(const struct store_query *query)
{
    struct item_view stored = find_item(buf_bytes(&query->rows), slice_str(APP_EXPIRY));
    struct reader r = reader_of(stored.value);
    struct expiry expiry = {.stored = stored, .rejected_count = read_varint(&r)};
    expiry.expired = mark_decode(&r);
    while (!r.failed && reader_left(&r) > 0 && expiry.marks_count < KEY_EXPIRY_MARKS_MAX)
        expiry.marks[expiry.marks_count++] = mark_decode(&r);
    if (!r.failed) return expiry;
    return (struct expiry){.stored = stored, .expired.ordinal = app_deleted_of(query).ordinal};
}

static uint64_t excess(uint64_t total, uint64_t expired)
{
    return total > expired ? total - expired : 0;
}

uint64_t key_expiry_charged(const struct store_query *query, uint64_t rejected_count)
{
    struct mark expired = expiry_of(query).expired;
    return excess(query->head.ordinal, expired.ordinal) +
           excess(rejected_count, expired.rejected_count);
}

static void remove_mark(struct expiry *expiry, unsigned at)
{
    expiry->marks_count--;
    memmove(expiry->marks + at, expiry->marks + at + 1,
            (expiry->marks_count - at) * sizeof(struct mark));
}

/* Remove the marks that are due, and return the index up to which to forget producers, or 0.
 *
 * After a restore or a long downtime, expiry_ms is far behind. Old keys then stay, but they must
 * not fill the quota meanwhile, so that follows the nodes' time. */
static index_t expire_marks(struct expiry *expiry, struct key_clock clock)
{
    const struct mark *marks = expiry->marks;
    index_t forget = 0;
    unsigned old = 0;
    while (old < expiry->marks_count && marks[old].time_ms < clock.nodes_ms - clock.ttl_ms)
        expiry->expired = marks[old++];
    for (; old > 0 && marks[0].time_ms < clock.expiry_ms - clock.ttl_ms; old--) {
        forget = marks[0].index;
        remove_mark(expiry, 0);
    }
    for (; old > 2; old--) /* Make space for new marks. The next one covers this one's keys. */
        remove_mark(expiry, 1);
    return forget;
}

/* Correct the marks from a clock that was far ahead, or their keys would fill the quota. */
static void correct_marks(struct expiry *expiry, int64_t now_ms)
{
    for (unsigned i = 0; i < expiry->marks_count; i++)
        if (expiry->marks[i].time_ms - now_ms > AHEAD_MS_MAX) expiry->marks[i].time_ms = now_ms;
}

static void add_mark(struct expiry *expiry, const struct stream_head *head, int64_t now_ms)
{
    unsigned count = expiry->marks_count;
    struct mark newest = count > 0 ? expiry->marks[count - 1] : expiry->expired;
    if (count == KEY_EXPIRY_MARKS_MAX) return;
    if (newest.last == head->last && newest.rejected_count == expiry->rejected_count) return;
    expiry->marks[expiry->marks_count++] =
        (struct mark){head->index, now_ms, head->last, head->ordinal, expiry->rejected_count};
}

struct db_txn *key_expiry_txn(struct task *task, const struct store_query *query,
                              uint64_t rejected_count, struct key_clock clock)
{
    if (query->head.ordinal == 0 && rejected_count == 0) return NULL;
    struct expiry expiry = expiry_of(query);
    int64_t now_ms = query->head.time_ms > clock.nodes_ms ? query->head.time_ms : clock.nodes_ms;
    correct_marks(&expiry, now_ms);
    index_t forget = expire_marks(&expiry, clock);
    add_mark(&expiry, &query->head, now_ms);

    struct buf *value = task_buf(task);
    buf_varint(value, rejected_count);
    mark_encode(expiry.expired, value);
    for (unsigned i = 0; i < expiry.marks_count; i++)
        mark_encode(expiry.marks[i], value);
    if (slice_equal(buf_bytes(value), expiry.stored.value)) return NULL;

    struct db_txn *txn = app_txn(task, query->stream);
    db_if_version(txn, slice_str(APP_EXPIRY), expiry.stored.version);
    db_if_version(txn, slice_str(APP_DELETED), app_deleted_of(query).version);
    db_set(txn, slice_str(APP_EXPIRY), buf_bytes(value));
    txn->txn.forget_producers = forget;
    return txn;
}
