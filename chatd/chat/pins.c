/* chatd/chat/pins.c -- see pins.h.
 *
 * The pins are collected from three sources, oldest first: the snapshot, a search of the history
 * between the snapshot and the tag index, and the tag index. Pinning and listing both refresh the
 * snapshot long before the index overflows, so the search is normally empty. */
#include "chatd/chat/pins.h"

#include <stdlib.h>

#include "chatd/chat/reactions.h"
#include "log/base/bytes.h"
#include "log/stream/piece.h"

enum {
    SNAPSHOT_FROM_EVENTS = 64, /* A chat with fewer pin events needs no snapshot yet. */
    SNAPSHOT_EVERY_EVENTS = 24,
    /* What always fits into the snapshot. Versions up to 0.4 and imports ignore PINNED_MAX. */
    LISTED_MAX = 1500,
    SEARCH_PAGE_EVENTS = 4000,
    /* One call searches until it has read this many pages, or found this many pin events. */
    SEARCH_PAGES_MAX = 250,
    SEARCH_FOUND_MAX = 10000,
    PICKS_MAX = 1000,
};
_Static_assert((int)SNAPSHOT_FROM_EVENTS < (int)TAG_SEQS_MAX, "the first snapshot needs no search");

struct pin {
    seq_t seq, message; /* The pin event, and the message that it refers to. */
    bool on;            /* False for an unpin and for an erased event. */
};

/* Which events to read. The snapshot must keep the pins that retention has only hidden. */
enum scope { SCOPE_SHOWN, SCOPE_HOT, SCOPE_ALL };

static struct pin *pins_array(const struct pins *pins)
{
    return (struct pin *)pins->found->data;
}

static size_t pins_count(const struct pins *pins)
{
    return pins->found->len / sizeof(struct pin);
}

/* Return how many bytes of the ascending list `seqs` hold the seqs up to `last`. */
static size_t bytes_through(struct slice seqs, seq_t last)
{
    size_t bytes = 0;
    while (bytes < seqs.len && get_u64(slice_from(seqs, bytes).data) <= last)
        bytes += sizeof(seq_t);
    return bytes;
}

/* Call `each` for the events at `seqs`, which is a list of u64 in ascending order. Events in a lost
 * piece of cold history are skipped. */
static int read_events(struct pins *pins, struct slice seqs, enum scope scope, pin_each each,
                       void *arg)
{
    const struct task_block *mark = task_mark(pins->task);
    for (bool by_piece = false; seqs.len > 0;) {
        size_t bytes = seqs.len < PICKS_MAX * sizeof(seq_t) ? seqs.len : PICKS_MAX * sizeof(seq_t);
        if (by_piece) bytes = bytes_through(seqs, cold_piece_last(get_u64(seqs.data)));
        struct store_query query = query_page(STORE_PICKED, pins->chat, PICKS_MAX);
        query.picks = slice_range(seqs, 0, bytes);
        query.hot_only = scope == SCOPE_HOT;
        query.with_hidden = scope != SCOPE_SHOWN;
        int err = pins->read(pins->arg, &query);
        if (err == ERR_COLD_LOST) {
            if (by_piece) seqs = slice_from(seqs, bytes);
            by_piece = pins->skipped_lost = true;
            continue;
        }
        if (err != 0) return err;
        seq_t last = 0;
        struct slice rows = buf_bytes(&query.rows);
        for (struct record_view event; next_record(&rows, &event); last = event.seq)
            each(arg, &event);
        if (query.more && last != 0) bytes = bytes_through(seqs, last);
        seqs = slice_from(seqs, bytes);
        task_free_since(pins->task, mark);
    }
    return 0;
}

struct live_filter {
    pin_each each;
    void *arg;
};

static void skip_erased(void *arg, const struct record_view *event)
{
    const struct live_filter *filter = arg;
    if (!(event->flags & RECORD_ERASED)) filter->each(filter->arg, event);
}

static int read_live(struct pins *pins, enum scope scope, pin_each each, void *arg)
{
    struct buf *seqs = task_buf(pins->task);
    for (size_t i = 0; i < pins_count(pins); i++)
        buf_u64(seqs, pins_array(pins)[i].seq);
    return read_events(pins, buf_bytes(seqs), scope, skip_erased, &(struct live_filter){each, arg});
}

int pins_read(struct pins *pins, pin_each each, void *arg)
{
    return read_live(pins, SCOPE_SHOWN, each, arg);
}

/* ---- reducing the events to the pins in effect ---- */

static int seq_order(const void *a, const void *b)
{
    const struct pin *x = a, *y = b;
    return (x->seq > y->seq) - (x->seq < y->seq);
}

static int message_order(const void *a, const void *b)
{
    const struct pin *x = a, *y = b;
    if (x->message != y->message) return x->message < y->message ? -1 : 1;
    return seq_order(a, b);
}

/* Keep only each message's latest event, and only if it pins the message. */
static void drop_superseded(struct pins *pins)
{
    struct pin *all = pins_array(pins);
    size_t count = pins_count(pins), kept = 0;
    if (count == 0) return;
    qsort(all, count, sizeof(*all), message_order);
    for (size_t i = 0; i < count; i++)
        if (all[i].on && (i + 1 == count || all[i + 1].message != all[i].message))
            all[kept++] = all[i];
    qsort(all, kept, sizeof(*all), seq_order);
    pins->found->len = kept * sizeof(*all);
}

struct survivors {
    struct pin *all;
    size_t count, next, kept;
};

static void keep_survivor(void *arg, const struct record_view *event)
{
    struct survivors *list = arg;
    for (; list->next < list->count && list->all[list->next].seq <= event->seq; list->next++)
        if (list->all[list->next].seq == event->seq)
            list->all[list->kept++] = list->all[list->next];
}

/* Drop the pins whose events were erased or have expired. Deleting a message erases its pins. */
static int drop_erased(struct pins *pins)
{
    struct survivors list = {pins_array(pins), .count = pins_count(pins)};
    int err = read_live(pins, SCOPE_HOT, keep_survivor, &list);
    if (err != 0) return err;
    size_t excess = list.kept > LISTED_MAX ? list.kept - LISTED_MAX : 0;
    pins->found->len = (list.kept - excess) * sizeof(struct pin);
    if (excess > 0) memmove(list.all, list.all + excess, pins->found->len);
    return 0;
}

/* ---- the snapshot ---- */

static int snapshot_read(struct pins *pins)
{
    struct store_query query = query_attributes(pins->chat, slice_str(CHAT_PINS), 1);
    int err = pins->read(pins->arg, &query);
    if (err != 0) return err;
    struct item_view item = find_item(buf_bytes(&query.rows), query.prefix);
    if (item.version == 0) return 0;
    struct reader r = reader_of(item.value);
    pins->snapshot_version = item.version;
    pins->through = read_varint(&r);
    for (struct pin pin = {.on = true}; reader_left(&r) > 0 && !r.failed;) {
        pin.seq += read_varint(&r);
        pin.message = pin.seq - read_varint(&r);
        buf_put(pins->found, &pin, sizeof(pin));
    }
    return r.failed ? ERR_CORRUPT : 0;
}

/* A failed write only leaves more work for the next call. */
static int snapshot_write(struct pins *pins)
{
    int err = drop_erased(pins);
    if (err != 0) return err;
    struct db_txn *txn = db_txn(pins->task, pins->chat);
    struct buf *value = task_buf(pins->task);
    const struct pin *all = pins_array(pins);
    buf_varint(value, pins->through);
    for (size_t i = 0; i < pins_count(pins); i++) {
        buf_varint(value, all[i].seq - (i > 0 ? all[i - 1].seq : 0));
        buf_varint(value, all[i].seq - all[i].message);
    }
    db_if_absent(txn, slice_str(CHAT_DELETED));
    db_if_version(txn, slice_str(CHAT_PINS), pins->snapshot_version);
    db_set(txn, slice_str(CHAT_PINS), buf_bytes(value));
    (void)db_commit_all(&txn, NULL, 1);
    return 0;
}

/* ---- collecting the events ---- */

static void add_event(void *arg, const struct record_view *event)
{
    struct pins *pins = arg;
    const struct pin pin = {event->seq, event->ref,
                            !(event->flags & RECORD_ERASED) && reaction_on(event_body(event))};
    pins->lacks_cold |= (event->flags & RECORD_COLD) != 0;
    if (event->kind == EVENT_PIN) buf_put(pins->found, &pin, sizeof(pin));
}

/* Add the pin events from the history after pins->through, and advance that toward `to`. */
static int search_history(struct pins *pins, seq_t to)
{
    struct buf *skipped_kinds = task_buf(pins->task);
#define X(number, constant, name) \
    if (EVENT_##constant != EVENT_PIN) buf_u16(skipped_kinds, number);
    EVENT_TABLE(X)
#undef X
    const struct task_block *mark = task_mark(pins->task);
    if (pins->through + 1 < pins->head.first) pins->through = pins->head.first - 1;
    seq_t by_piece_to = 0; /* A piece of cold history up to this seq is lost. */
    for (unsigned pages = 0; pins->through < to; pages++) {
        pins->out_of_budget = pages == SEARCH_PAGES_MAX || pins_count(pins) >= SEARCH_FOUND_MAX;
        if (pins->out_of_budget) return ERR_BUSY;
        struct store_query query = query_records(pins->chat, pins->through + 1, SEARCH_PAGE_EVENTS);
        bool by_piece = pins->through < by_piece_to;
        query.to = by_piece && cold_piece_last(query.from) < to ? cold_piece_last(query.from) : to;
        query.prefix = buf_bytes(skipped_kinds);
        query.hot_only = pins->hot_only;
        query.with_hidden = true;
        int err = pins->read(pins->arg, &query);
        if (err == ERR_COLD_LOST) { /* That must not hide all other pins for good. */
            pins->skipped_lost = true;
            if (by_piece) pins->through = query.to;
            if (!by_piece) by_piece_to = pins->through + SEARCH_PAGE_EVENTS;
            continue;
        }
        if (err != 0) return err == ERR_RESET ? ERR_BUSY : err; /* Events have just expired. */
        struct slice rows = buf_bytes(&query.rows);
        for (struct record_view event; next_record(&rows, &event);)
            add_event(pins, &event);
        if (query.number <= pins->through + 1) return ERR_BUSY;
        pins->through = query.number - 1;
        task_free_since(pins->task, mark);
    }
    return 0;
}

/* Read the seqs of the latest pin events, as a list of u64. */
static int read_index(struct pins *pins, struct slice *seqs)
{
    struct store_query query = query_page(STORE_TAG, pins->chat, TAG_SEQS_MAX);
    struct buf *list = task_buf(pins->task);
    query.prefix = slice_str(PIN_TAG);
    query.with_hidden = true;
    query.limit_bytes = BODY_BYTES_MAX;
    int err = pins->read(pins->arg, &query);
    struct slice rows = buf_bytes(&query.rows);
    for (struct item_view item; next_item(&rows, &item);)
        buf_u64(list, item.seq);
    *seqs = buf_bytes(list);
    pins->head = query.head;
    pins->found = task_buf(pins->task);
    return err;
}

static int collect(struct pins *pins, struct slice seqs)
{
    size_t indexed_count = seqs.len / sizeof(seq_t);
    bool has_snapshot = indexed_count >= SNAPSHOT_FROM_EVENTS;
    int err = has_snapshot ? snapshot_read(pins) : 0;
    seq_t snapshot_through = pins->through;
    if (err == 0 && indexed_count == TAG_SEQS_MAX) {
        err = search_history(pins, get_u64(seqs.data) - 1);
        drop_superseded(pins);
        /* Without this, a search that is too long for one call would never finish. Only that
         * justifies saving a list without the pins of a lost piece. */
        bool saves = pins->skipped_lost ? pins->out_of_budget : err != 0;
        if (saves && pins->through > snapshot_through) (void)!snapshot_write(pins);
    }
    while (seqs.len > 0 && get_u64(seqs.data) <= pins->through)
        seqs = slice_from(seqs, sizeof(seq_t));
    if (err == 0)
        err = read_events(pins, seqs, pins->hot_only ? SCOPE_HOT : SCOPE_ALL, add_event, pins);
    if (err != 0 || pins->lacks_cold) return err != 0 ? err : ERR_COLD;
    drop_superseded(pins);
    if (pins->skipped_lost) return 0; /* The operator may yet restore that piece. */
    if (!has_snapshot || seqs.len < SNAPSHOT_EVERY_EVENTS * sizeof(seq_t)) return 0;
    pins->through = get_u64(slice_from(seqs, seqs.len - sizeof(seq_t)).data);
    return snapshot_write(pins);
}

int pins_find(struct pins *pins)
{
    struct slice seqs;
    int err = read_index(pins, &seqs);
    return err != 0 ? err : collect(pins, seqs);
}

int pins_are_full(struct pins *pins, seq_t message, bool *full)
{
    struct slice seqs;
    *full = false;
    pins->hot_only = true;
    int err = read_index(pins, &seqs);
    if (err != 0 || seqs.len < SNAPSHOT_FROM_EVENTS * sizeof(seq_t)) return err;
    err = collect(pins, seqs);
    if (err == 0 && pins_count(pins) >= PINNED_MAX) err = drop_erased(pins);
    if (err != 0 || pins_count(pins) < PINNED_MAX) return err;
    /* Nobody can unpin a message that retention has hidden, so its pin does not count. */
    struct store_query shown = {STORE_HEAD, .stream = pins->chat};
    err = pins->read(pins->arg, &shown);
    if (err != 0) return err;
    size_t shown_count = 0;
    for (size_t i = 0; i < pins_count(pins); i++) {
        if (pins_array(pins)[i].message == message) return 0;
        shown_count += pins_array(pins)[i].message >= shown.head.first;
    }
    *full = shown_count >= PINNED_MAX;
    return 0;
}
