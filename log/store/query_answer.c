/* log/store/query_answer.c -- see query.h.
 *
 * Happy path: head, checks, then rows of one kind until a limit is met.
 * Records are dense, so that those of a range are read by number, in pieces small enough to turn
 * around when they are wanted backwards. */
#include "log/store/query.h"

#include <limits.h>
#include <stdlib.h>

#include "log/store/cold/read.h"
#include "log/store/record_scan.h"

enum {
    PIECE_RECORDS = 32,
    SAMPLE_RECORDS = 4,           /* The size of a page is estimated from this many. */
    COPY_BYTES_MAX = 1024 * 1024, /* Some 0.1 ms of the loop. */
};

/* ---- answers ---- */

bool query_fits(struct store_query *ask, size_t bytes)
{
    bool fits = ask->rows_count < ask->limit_count &&
                (ask->limit_rows == 0 || ask->rows_count < ask->limit_rows) &&
                (ask->rows_count == 0 || ask->rows.len + bytes <= ask->limit_bytes);
    if (!fits) ask->more = true;
    return fits;
}

bool query_add(struct store_query *ask, struct slice bytes)
{
    if (!query_fits(ask, bytes.len)) return false;
    buf_put(&ask->rows, bytes.data, bytes.len);
    ask->rows_count++;
    return true;
}

bool query_add_item(struct store_query *ask, const struct item_view *item)
{
    struct buf bytes = {0};
    item_encode(item, &bytes);
    bool given = query_add(ask, buf_bytes(&bytes));
    buf_free(&bytes);
    return given;
}

/* ---- head ---- */

int query_head(struct reading *reading, struct slice stream, struct stream_head *out)
{
    struct row_key key;
    struct row row;
    row_key_make(&key, stream, ROW_HEAD, (struct slice){NULL, 0});
    int found = reading_get(reading, row_key_bytes(&key), &row);
    if (found < 0) return found;
    *out = (struct stream_head){.first = 1};
    if (found == 0) return 0;
    return head_row_get(row.value, out) ? 0 : ERR_CORRUPT;
}

static struct stream_head head_for(const struct store_query *ask, struct stream_head head)
{
    return ask->with_hidden || ask->kind == STORE_PIECES ? head : stream_head_shown(head);
}

/* ---- records ---- */

/* Encoded records of a piece, in order of seq. */
struct piece {
    struct buf bytes;
    size_t ends[PIECE_RECORDS];
    unsigned count;
};

bool query_skips_listed(const struct store_query *ask, const struct record_view *record)
{
    return ask->skip_listed != 0 && record->ref >= ask->skip_listed &&
           record->ref >= ask->head.first &&
           (record->flags & (RECORD_LISTED | RECORD_ERASED | RECORD_COUNTED)) == RECORD_LISTED;
}

static bool left_out(const struct store_query *ask, const struct record_view *record)
{
    const uint8_t *kinds = ask->prefix.data;
    for (size_t i = 0; i + 1 < ask->prefix.len; i += 2)
        if (get_u16(kinds + i) == record->kind) return true;
    return ask->prefix.len != 0 && query_skips_listed(ask, record);
}

/* One that is left out has no bytes. */
static void piece_put(struct piece *piece, const struct store_query *ask,
                      const struct record_view *record)
{
    if (!left_out(ask, record)) record_encode(record, &piece->bytes);
    piece->ends[piece->count++] = piece->bytes.len;
}

/* Read records lo to hi of one cold piece. cold_cursor_open explains `until`. */
static int piece_from_cold(struct reading *reading, const struct store_query *ask, seq_t lo,
                           seq_t hi, seq_t until, struct piece *piece)
{
    struct cold_cursor cursor;
    struct record_view record;
    int err = cold_cursor_open(&cursor, reading, ask, lo, until);
    for (seq_t seq = lo; seq <= hi && err == 0; seq++) {
        err = cold_cursor_get(&cursor, seq, &record);
        if (err == 0) piece_put(piece, ask, &record);
    }
    return err;
}

static int piece_from_scan(struct record_scan *scan, const struct store_query *ask, seq_t lo,
                           seq_t hi, struct piece *piece)
{
    for (seq_t seq = lo; seq <= hi; seq++) {
        const struct record_view *record;
        int err = record_scan_get(scan, seq, &record);
        if (err != 0) return err;
        piece_put(piece, ask, record);
    }
    return 0;
}

/* Make room for `count` more records like those so far. Growing a large page copies it repeatedly.
 */
static void page_reserve(struct store_query *ask, seq_t count)
{
    size_t each = ask->rows.len / ask->rows_count;
    size_t most = ask->limit_bytes < FRAME_BYTES_MAX ? ask->limit_bytes : FRAME_BYTES_MAX;
    if (count > ask->limit_count) count = ask->limit_count;
    buf_reserve(&ask->rows, count * each < most ? count * each : most);
}

/* Encode local records straight into the answer, until it is full. */
static int give_forward(struct record_scan *scan, struct store_query *ask, seq_t lo, seq_t hi)
{
    for (seq_t seq = lo; seq <= hi && query_fits(ask, 0); seq++) {
        const struct record_view *record;
        size_t len_before = ask->rows.len;
        int err = record_scan_get(scan, seq, &record);
        if (err != 0) return err;
        record_encode(record, &ask->rows);
        if (!query_fits(ask, 0)) {
            ask->rows.len = len_before;
            break;
        }
        if (++ask->rows_count == SAMPLE_RECORDS) page_reserve(ask, hi - seq);
    }
    return 0;
}

/* Give the piece's records; how many it came by before a limit was met. */
static unsigned piece_give(struct store_query *ask, const struct piece *piece)
{
    for (unsigned i = 0; i < piece->count; i++) {
        unsigned at = ask->backwards ? piece->count - 1 - i : i;
        size_t start = at == 0 ? 0 : piece->ends[at - 1], bytes = piece->ends[at] - start;
        if (bytes > 0 && !query_add(ask, (struct slice){piece->bytes.data + start, bytes}))
            return i;
    }
    return piece->count;
}

/* How many records from seq on, in the query's direction, are stored in the same place. */
static seq_t stored_together(const struct store_query *ask, seq_t seq)
{
    const struct stream_head *head = &ask->head;
    if (!cold_has(head, seq)) return ask->backwards ? seq - head->cold : UINT64_MAX;
    if (ask->backwards) return seq - cold_piece_first(seq) + 1;
    return (cold_piece_last(seq) < head->cold ? cold_piece_last(seq) : head->cold) - seq + 1;
}

/* The records lo .. hi, from the end that comes first. */
static int records_give(struct reading *reading, struct record_scan *scan, struct store_query *ask,
                        seq_t lo, seq_t hi)
{
    int err = 0;
    bool room = true;
    struct piece piece = {0};
    while (lo <= hi && room && err == 0) {
        if (!ask->backwards && ask->prefix.len == 0 && !cold_has(&ask->head, lo)) {
            err = give_forward(scan, ask, lo, hi);
            break;
        }
        seq_t count = hi - lo + 1;
        if (count > ask->limit_count - ask->rows_count) count = ask->limit_count - ask->rows_count;
        seq_t until = ask->backwards ? hi - count + 1 : lo + count - 1;
        seq_t together = stored_together(ask, ask->backwards ? hi : lo);
        if (count > together) count = together;
        if (count > PIECE_RECORDS) count = PIECE_RECORDS;
        seq_t from = ask->backwards ? hi - count + 1 : lo;
        piece.count = 0;
        piece.bytes.len = 0;
        if (cold_has(&ask->head, from))
            err = piece_from_cold(reading, ask, from, from + count - 1, until, &piece);
        else
            err = piece_from_scan(scan, ask, from, from + count - 1, &piece);
        if (err != 0) break;
        unsigned given = piece_give(ask, &piece);
        room = given == count;
        if (ask->prefix.len != 0)
            ask->number = ask->backwards ? from + count - 1 - given : from + given;
        if (ask->backwards)
            hi = from - 1;
        else
            lo = from + count;
        if (room && lo <= hi) room = query_fits(ask, 0);
    }
    buf_free(&piece.bytes);
    return err;
}

/* What is left out counts for the limit: cut the range to that. */
static void range_cut(struct store_query *ask, seq_t *lo, seq_t *hi)
{
    if (ask->prefix.len == 0 || *hi - *lo < ask->limit_count) return;
    ask->more = true;
    if (ask->backwards)
        *lo = *hi - ask->limit_count + 1;
    else
        *hi = *lo + ask->limit_count - 1;
}

static int answer_records(struct reading *reading, struct store_query *ask)
{
    const struct stream_head *head = &ask->head;
    seq_t lo = head->first, hi = head->last;
    if (ask->to != 0 && ask->to < hi) hi = ask->to;
    if (ask->backwards) {
        if (ask->from != 0 && ask->from < head->first && head->last != 0) return ERR_RESET;
        if (ask->from != 0 && ask->from < hi) hi = ask->from;
    } else {
        if (ask->from != 0 && ask->from < head->first) return ERR_RESET;
        if (ask->from > lo) lo = ask->from;
    }
    if (lo > hi) return 0;
    if (ask->hot_only && cold_has(head, lo)) {
        if (!ask->backwards || cold_has(head, hi)) return ERR_COLD;
        lo = head->cold + 1;
        ask->more = true;
    }
    range_cut(ask, &lo, &hi);
    struct record_scan scan;
    int err = record_scan_open(&scan, reading, ask->stream);
    if (err != 0) return err;
    err = records_give(reading, &scan, ask, lo, hi);
    record_scan_close(&scan);
    return err;
}

/* Is record seq of this time or later? 1, 0 or an error. */
static int record_late(struct reading *reading, const struct store_query *ask, seq_t seq,
                       seq_t unseen)
{
    struct row_key key;
    struct row row;
    struct record_view record;
    if (cold_has(&ask->head, seq)) return cold_is_at_or_after(reading, ask, seq);
    row_key_record(&key, ask->stream, seq);
    int found = reading_get(reading, row_key_bytes(&key), &row);
    if (found < 0) return found;
    if (found == 0) return unseen != 0 && seq >= unseen;
    if (!record_row_get(seq, row.value, &record)) return ERR_CORRUPT;
    return record.time_ms >= (int64_t)ask->from;
}

int query_search(struct reading *reading, const struct store_query *ask, seq_t unseen, seq_t *out)
{
    const struct stream_head *head = &ask->head;
    seq_t lo = head->first, hi = head->last + 1; /* The answer is in lo .. hi. */
    while (lo < hi) {
        seq_t middle = lo + (hi - lo) / 2;
        /* Rule out all local records first: they may make the bucket unnecessary. */
        if (cold_has(head, middle) && hi > head->cold + 1) middle = head->cold + 1;
        int late = record_late(reading, ask, middle, unseen);
        if (late < 0) return late;
        if (late)
            hi = middle;
        else
            lo = middle + 1;
    }
    *out = lo;
    return 0;
}

static int answer_records_at(struct reading *reading, struct store_query *ask)
{
    struct store_query found = *ask;
    int err = query_search(reading, ask, 0, &found.from);
    if (err != 0) return err;
    err = answer_records(reading, &found);
    ask->rows = found.rows;
    ask->rows_count = found.rows_count;
    ask->more = found.more;
    return err;
}

/* ---- attributes and cursors ---- */

int query_item_of(const struct row *row, struct item_view *out)
{
    struct slice stream;
    enum row_class class;
    struct attribute_row attribute;
    struct cursor_row cursor;
    *out = (struct item_view){0};
    if (!row_key_split(row->key, &stream, &class, &out->key)) return ERR_CORRUPT;
    if (class == ROW_ATTRIBUTE && attribute_row_get(row->value, &attribute)) {
        out->value = attribute.value;
        out->version = attribute.version;
        out->dropped = (row->flags & ROW_DELETED) != 0;
        return 0;
    }
    if (class == ROW_CURSOR && cursor_row_get(row->value, &cursor)) {
        out->cursor = true;
        out->version = cursor.version;
        out->seq = cursor.seq;
        out->ordinal = cursor.ordinal;
        return 0;
    }
    return ERR_CORRUPT;
}

/* A scan wants attributes that are there; changes want all that changed after a version. */
static bool item_wanted(const struct store_query *ask, const struct item_view *item)
{
    if (!item->cursor && item->version <= ask->head.forgotten) return false;
    return ask->kind == STORE_CHANGES ? item->version > ask->from : !item->dropped;
}

/* The part of a stream that a scan walks: keys of one class that begin with prefix, after
 * `after`. */
struct scan {
    enum row_class class;
    struct slice prefix, after;
    struct row_key from, begins; /* Where to seek; what every key begins with. */
};

static void scan_prepare(struct scan *scan, struct slice stream)
{
    bool later = slice_compare(scan->after, scan->prefix) > 0;
    row_key_make(&scan->from, stream, scan->class, later ? scan->after : scan->prefix);
    row_key_make(&scan->begins, stream, scan->class, scan->prefix);
}

static bool scan_passed(const struct scan *scan, struct slice item_key)
{
    return scan->after.len != 0 && slice_compare(item_key, scan->after) <= 0;
}

/* The scans that a query asks for; their number. */
static unsigned scans_of(const struct store_query *ask, struct scan out[2])
{
    unsigned count = 0;
    if (ask->kind == STORE_CHANGES) {
        const uint8_t *mark = ask->after.data;
        bool cursors = ask->after.len != 0 && mark[0] == 1;
        struct slice after = ask->after;
        if (after.len != 0) after = (struct slice){mark + 1, after.len - 1};
        if (!cursors) out[count++] = (struct scan){.class = ROW_ATTRIBUTE, .after = after};
        if (!cursors) after = (struct slice){NULL, 0};
        out[count++] = (struct scan){.class = ROW_CURSOR, .after = after};
    } else {
        enum row_class class = ask->kind == STORE_CURSORS ? ROW_CURSOR : ROW_ATTRIBUTE;
        out[count++] = (struct scan){.class = class, .prefix = ask->prefix, .after = ask->after};
    }
    for (unsigned i = 0; i < count; i++)
        scan_prepare(&out[i], ask->stream);
    return count;
}

/* *passed: rows so far, of all scans of the query. */
static int scan_give(const struct reading *reading, struct merge *merge, struct store_query *ask,
                     const struct scan *scan, unsigned *passed)
{
    struct item_view item;
    struct slice begins = row_key_bytes(&scan->begins);
    for (merge_seek(merge, row_key_bytes(&scan->from));
         merge->valid && slice_begins(merge->row.key, begins); merge_next(merge)) {
        if (++*passed > reading->pace && !reading->wait) return ERR_BUSY;
        if (query_item_of(&merge->row, &item) != 0) return ERR_CORRUPT;
        if (scan_passed(scan, item.key) || !item_wanted(ask, &item)) continue;
        if (!query_add_item(ask, &item)) break;
    }
    return merge->err;
}

/* ---- what changed, when the caller knows what may have ---- */

static bool changed_known(const struct store_query *ask, uint64_t version)
{
    return ask->kind == STORE_CHANGES && ask->changed.data != NULL && ask->to == version;
}

static struct slice marks_of(const struct store_query *ask)
{
    return ask->kind == STORE_ITEMS ? ask->picks : ask->changed;
}

static int mark_order(const void *a, const void *b)
{
    return slice_compare(*(const struct slice *)a, *(const struct slice *)b);
}

/* The key of the row that a mark stands for: 0 and an attribute's key, or 1 and a cursor's. */
static void mark_key(struct row_key *key, struct slice stream, struct slice mark)
{
    const uint8_t *at = mark.data;
    row_key_make(key, stream, at[0] == 1 ? ROW_CURSOR : ROW_ATTRIBUTE,
                 (struct slice){at + 1, mark.len - 1});
}

/* The marks, in the order of a scan. The caller frees. */
static struct slice *marks_sorted(const struct store_query *ask, unsigned *count)
{
    struct reader r = reader_of(marks_of(ask));
    struct slice *marks = NULL;
    unsigned room = 0;
    for (*count = 0; reader_left(&r) > 0; ++*count) {
        if (*count == room) marks = mem_resize(marks, (room = 2 * room + 8) * sizeof(marks[0]));
        marks[*count] = read_slice(&r, KEY_BYTES_MAX + 1);
        CHECK(!r.failed && marks[*count].len > 1);
    }
    if (*count > 1) qsort(marks, *count, sizeof(marks[0]), mark_order);
    return marks;
}

static int answer_marks(struct reading *reading, struct store_query *ask)
{
    unsigned count;
    struct slice *marks = marks_sorted(ask, &count);
    int err = 0;
    for (unsigned i = 0; i < count && err == 0 && !ask->more; i++) {
        struct row_key key;
        struct row row;
        struct item_view item;
        if (i > 0 && slice_equal(marks[i - 1], marks[i])) continue;
        if (ask->after.len != 0 && slice_compare(marks[i], ask->after) <= 0) continue;
        mark_key(&key, ask->stream, marks[i]);
        int found = reading_get(reading, row_key_bytes(&key), &row);
        if (found < 0) err = found;
        if (found != 1) continue;
        err = query_item_of(&row, &item);
        if (err == 0 && item_wanted(ask, &item)) (void)query_add_item(ask, &item);
    }
    free(marks);
    return err;
}

static int answer_items(struct reading *reading, struct store_query *ask)
{
    struct scan scans[2];
    struct merge merge;
    if (ask->kind == STORE_CHANGES && ask->head.version <= ask->from) return 0;
    if (ask->kind == STORE_CHANGES && ask->from > 0 && ask->from < ask->head.forgotten)
        return ERR_RESET;
    if (changed_known(ask, ask->head.version)) return answer_marks(reading, ask);
    unsigned count = scans_of(ask, scans), passed = 0;
    int err = reading_merge(reading, ask->stream, &merge);
    if (err != 0) return err;
    for (unsigned i = 0; i < count && err == 0 && !ask->more; i++)
        err = scan_give(reading, &merge, ask, &scans[i], &passed);
    if (err == 0) ask->number = passed - ask->rows_count;
    merge_close(&merge);
    return err;
}

/* ---- tags and producers ---- */

static int answer_tag(struct reading *reading, struct store_query *ask)
{
    struct row_key key;
    struct row row;
    struct tag_row tag;
    if (ask->prefix.len == 0) return 0;
    row_key_make(&key, ask->stream, ROW_TAG, ask->prefix);
    int found = reading_get(reading, row_key_bytes(&key), &row);
    if (found <= 0) return found;
    if (!tag_row_get(row.value, &tag)) return ERR_CORRUPT;
    for (unsigned i = 0; i < tag.count; i++) {
        struct item_view item = {.seq = tag.seqs[i]};
        if (item.seq < ask->head.first) continue;
        if (item.seq > ask->from && !query_add_item(ask, &item)) break;
    }
    return 0;
}

static int answer_producer(struct reading *reading, struct store_query *ask)
{
    struct row_key key;
    struct row row;
    if (ask->prefix.len == 0) return 0;
    row_key_make(&key, ask->stream, ROW_PRODUCER, ask->prefix);
    int found = reading_get(reading, row_key_bytes(&key), &row);
    if (found <= 0) return found;
    if (row.index <= ask->head.producers_forgotten) return 0;
    return producer_row_last(row.value, &ask->number) ? 0 : ERR_CORRUPT;
}

/* ---- all of it ---- */

static int checks_answer(struct reading *reading, struct store_query *ask)
{
    for (unsigned i = 0; i < ask->checks_count; i++) {
        uint64_t version = 0;
        int holds = reading_check(reading, ask->stream, &ask->head, &ask->checks[i], &version);
        if (holds < 0) return holds;
        if (holds) continue;
        ask->failed = (uint16_t)i;
        return ERR_REJECTED;
    }
    return 0;
}

static int answer(struct reading *reading, struct store_query *ask)
{
    ask->head = (struct stream_head){0};
    ask->failed = 0;
    ask->number = 0;
    ask->rows.len = 0;
    ask->rows_count = 0;
    ask->more = false;
    int err = query_head(reading, ask->stream, &ask->head);
    ask->head = head_for(ask, ask->head);
    if (err == 0 && ask->kind == STORE_PRODUCER) err = answer_producer(reading, ask);
    if (err == 0 && ask->head.version == 0) err = ERR_NO_STREAM;
    if (err == 0) err = checks_answer(reading, ask);
    if (err != 0) return err;
    switch (ask->kind) {
        case STORE_RECORDS:
            return answer_records(reading, ask);
        case STORE_RECORDS_AT:
            return answer_records_at(reading, ask);
        case STORE_ATTRIBUTES:
        case STORE_CURSORS:
        case STORE_CHANGES:
            return answer_items(reading, ask);
        case STORE_ITEMS:
            return answer_marks(reading, ask);
        case STORE_TAG:
            return answer_tag(reading, ask);
        case STORE_ABOUT:
            return query_about(reading, ask);
        case STORE_LISTED:
            return query_listed(reading, ask);
        case STORE_PICKED:
            return query_picked(reading, ask);
        case STORE_PIECES:
            return cold_pieces(reading, ask);
        case STORE_HEAD:
        case STORE_PRODUCER:
        case STORE_FEED:
        case STORE_FEED_TIMES:
        case STORE_QUERY_KINDS_END:
            break;
    }
    return 0;
}

int query_answer(struct reading *reading, struct store_query *ask)
{
    int err = answer(reading, ask);
    if (err == ERR_COLD) ask->number = ask->head.cold;
    if (err != ERR_TOO_BIG) return err;
    ask->more = true; /* The query has reached its limit on cold pieces. */
    return 0;
}

/* ---- what a worker needs of the growing memtable ---- */

static void copy_key(const struct memtable *active, const struct row_key *key,
                     struct memtable *copy)
{
    struct row row;
    if (memtable_get(active, row_key_bytes(key), &row)) (void)memtable_put(copy, &row, NULL);
}

static void copy_row(const struct memtable *active, struct slice stream, enum row_class class,
                     struct slice rest, struct memtable *copy)
{
    struct row_key key;
    row_key_make(&key, stream, class, rest);
    copy_key(active, &key, copy);
}

seq_t query_first_in(const struct memtable *table, struct slice stream, seq_t seq)
{
    struct row_key from, begins;
    struct memtable_iter iter;
    struct row row;
    row_key_record(&from, stream, seq);
    row_key_make(&begins, stream, ROW_RECORD, (struct slice){NULL, 0});
    memtable_seek(table, row_key_bytes(&from), &iter);
    bool there = memtable_row(&iter, &row) && slice_begins(row.key, row_key_bytes(&begins));
    return there ? row_first_seq(&row) : UINT64_MAX;
}

/* The first limit_count seqs asked for: no others are read. Nor is what lies behind a piece with
 * which the table's rows alone go beyond limit_bytes, since their encoding is no shorter. Where
 * some are left out that tells nothing: false when that is much to copy, unless all must be. */
static bool copy_records(const struct memtable *active, const struct store_query *ask,
                         const struct stream_head *head, bool all, struct memtable *copy)
{
    seq_t lo = ask->from == 0 ? head->first : ask->from, hi = head->last;
    size_t bytes = 0;
    if (ask->backwards) {
        if (ask->to != 0 && ask->to < hi) hi = ask->to;
        if (ask->from != 0 && ask->from < hi) hi = ask->from;
        lo = hi > ask->limit_count ? hi - ask->limit_count + 1 : 1;
    }
    seq_t first = query_first_in(active, ask->stream, lo);
    seq_t beyond = 0;
    if (first < cold_first_hot(head)) first = cold_first_hot(head);
    for (seq_t i = 0; i < ask->limit_count && lo + i <= hi; i++) {
        struct row_key key;
        struct row row;
        seq_t seq = ask->backwards ? hi - i : lo + i;
        if (first > (ask->backwards ? seq : hi)) break;
        if (seq < first) continue;
        row_key_record(&key, ask->stream, seq);
        if (!memtable_get(active, row_key_bytes(&key), &row)) continue;
        (void)memtable_put(copy, &row, NULL);
        seq_t begin = row_first_seq(&row), end = row_key_seq(row.key);
        seq_t further = ask->backwards ? seq - begin : end - seq;
        i += further;
        if (bytes > ask->limit_bytes) beyond += 1 + further;
        /* A packed row that the range enters halfway has more bytes than it adds to the answer. */
        if (further == end - begin) bytes += row.value.len;
        if (ask->prefix.len != 0 && bytes > COPY_BYTES_MAX && !all) return false;
        if (ask->prefix.len == 0 && beyond >= (ask->backwards ? PIECE_RECORDS : 1)) break;
    }
    return true;
}

/* One more than the limit of those wanted, to tell whether there are more; dropped ones do not
 * count, but hide older rows. What a STORE_CHANGES does not want need not be there: older rows of
 * its key have older versions. */
static bool copy_scan(const struct memtable *active, const struct store_query *ask,
                      const struct scan *scan, unsigned pace, struct memtable *copy)
{
    struct memtable_iter iter;
    struct row row;
    struct item_view item;
    uint32_t wanted = 0;
    unsigned passed = 0;
    struct slice begins = row_key_bytes(&scan->begins);
    for (memtable_seek(active, row_key_bytes(&scan->from), &iter);
         memtable_row(&iter, &row) && slice_begins(row.key, begins) && wanted <= ask->limit_count;
         memtable_step(&iter)) {
        COST(1);
        if (++passed > pace) return false;
        CHECK(query_item_of(&row, &item) == 0);
        bool give = item_wanted(ask, &item);
        if (scan_passed(scan, item.key) || (ask->kind == STORE_CHANGES && !give)) continue;
        (void)memtable_put(copy, &row, NULL);
        wanted += give;
    }
    return true;
}

static void copy_check(const struct memtable *active, struct slice stream,
                       const struct txn_check *check, struct memtable *copy)
{
    struct row_key key;
    if (txn_check_keyed(check->kind)) copy_row(active, stream, ROW_ATTRIBUTE, check->key, copy);
    if (check->kind != TXN_IF_NOT_ERASED) return;
    row_key_record(&key, stream, check->number);
    copy_key(active, &key, copy);
}

/* The stream's head when anything of it changed in the table; zeroes: no record or item of it is
 * there, since whatever changes one writes the head too. */
static struct stream_head copied_head(const struct memtable *copy, struct slice stream)
{
    struct row_key key;
    struct row row;
    struct stream_head head = {0};
    row_key_make(&key, stream, ROW_HEAD, (struct slice){NULL, 0});
    if (!memtable_get(copy, row_key_bytes(&key), &row)) return head;
    CHECK(head_row_get(row.value, &head));
    return head;
}

static void copy_marks(const struct memtable *active, const struct store_query *ask,
                       struct memtable *copy)
{
    struct reader r = reader_of(marks_of(ask));
    while (reader_left(&r) > 0) {
        struct row_key key;
        mark_key(&key, ask->stream, read_slice(&r, KEY_BYTES_MAX + 1));
        copy_key(active, &key, copy);
    }
}

static bool copy_items(const struct memtable *active, const struct store_query *ask, unsigned pace,
                       struct memtable *copy)
{
    struct scan scans[2];
    unsigned scans_count = scans_of(ask, scans);
    bool all = true;
    for (unsigned i = 0; i < scans_count && all; i++)
        all = copy_scan(active, ask, &scans[i], pace, copy);
    return all;
}

bool query_copy(const struct memtable *active, const struct store_query *ask, unsigned pace,
                struct memtable *copy)
{
    copy_row(active, ask->stream, ROW_HEAD, (struct slice){NULL, 0}, copy);
    for (unsigned i = 0; i < ask->checks_count; i++)
        copy_check(active, ask->stream, &ask->checks[i], copy);
    if (ask->kind == STORE_TAG && ask->prefix.len != 0)
        copy_row(active, ask->stream, ROW_TAG, ask->prefix, copy);
    if (ask->kind == STORE_PRODUCER && ask->prefix.len != 0)
        copy_row(active, ask->stream, ROW_PRODUCER, ask->prefix, copy);
    struct stream_head head = head_for(ask, copied_head(copy, ask->stream));
    if (head.version == 0) return true;
    if (!cold_copy(active, ask, &head, pace, copy)) return false;
    if (ask->kind == STORE_RECORDS) return copy_records(active, ask, &head, pace == UINT_MAX, copy);
    if (ask->kind == STORE_ITEMS || changed_known(ask, head.version)) {
        copy_marks(active, ask, copy);
        return true;
    }
    bool scans =
        ask->kind == STORE_ATTRIBUTES || ask->kind == STORE_CURSORS || ask->kind == STORE_CHANGES;
    if (ask->kind >= STORE_ABOUT) return query_about_copy(active, ask, &head, pace, copy);
    return !scans || copy_items(active, ask, pace, copy);
}
