/* log/store/query_about.c -- the queries STORE_PICKED, STORE_ABOUT and STORE_LISTED (see query.h),
 * which read records by sequence number, and the records that refer to them.
 *
 * A dependent is a record that refers to another record, such as an edit. Each has a small
 * cross-reference row without a payload, so listing thousands is cheap, and the caller then chooses
 * which to read. A record can also have a list, such as the replies of a thread. A list has a head
 * row and one row per position, so every page of it costs the same to read. */
#include <limits.h>
#include <stdlib.h>

#include "log/base/cost.h"
#include "log/store/cold/read.h"
#include "log/store/lookup.h"
#include "log/store/query.h"
#include "log/stream/packed.h"

/* ---- STORE_ABOUT: the dependents of selected records ---- */

/* Set `key` to the query's starting point in the cross-reference rows of record `ref`. Returns
 * false if earlier pages of the query covered all of these rows. */
static bool about_from(const struct store_query *ask, seq_t ref, struct row_key *key)
{
    const uint8_t *after = ask->after.data;
    seq_t seq = 0;
    if (ask->after.len == QUERY_AFTER_BYTES) {
        if (ref < get_u64(after)) return false;
        if (ref == get_u64(after)) seq = get_u64(after + 8) + 1;
    }
    row_key_xref(key, ask->stream, ref, seq);
    return true;
}

/* Return the key prefix that all cross-reference rows of one record share. */
static struct slice about_prefix(const struct row_key *from)
{
    return (struct slice){from->bytes, from->len - sizeof(seq_t)};
}

/* A record's latest dependents, one per kind, ordered by seq. */
struct latest {
    struct ref_view refs[16];
    unsigned count;
};

static void ref_emit(struct store_query *ask, const struct ref_view *ref)
{
    struct buf bytes = {0};
    ref_encode(ref, &bytes);
    (void)query_add(ask, buf_bytes(&bytes));
    buf_free(&bytes);
}

/* Remember `ref` as the latest dependent of its kind. Returns false if there are too many kinds. */
static bool latest_note(struct latest *latest, const struct ref_view *ref)
{
    unsigned kept = 0;
    for (unsigned i = 0; i < latest->count; i++)
        if (latest->refs[i].kind != ref->kind) latest->refs[kept++] = latest->refs[i];
    if (kept == ARRAY_COUNT(latest->refs)) return false;
    latest->refs[kept] = *ref;
    latest->count = kept + 1;
    return true;
}

/* Add one record's dependents to the result. `merge` must be positioned at the first row to read,
 * and `prefix` is the rows' key prefix. *passed is incremented for each row scanned. */
static int about_emit(const struct reading *reading, struct merge *merge, struct slice prefix,
                      struct store_query *ask, unsigned *passed)
{
    struct latest latest;
    latest.count = 0;
    for (; !ask->more && merge->valid && slice_begins(merge->row.key, prefix); merge_next(merge)) {
        struct xref_row xref;
        if (++*passed > reading->pace && !reading->wait) return ERR_BUSY;
        if (!xref_row_get(merge->row.value, &xref)) return ERR_CORRUPT;
        struct ref_view ref = {.ref = row_key_ref(merge->row.key),
                               .seq = xref.count == 0 ? row_key_seq(merge->row.key) : xref.last,
                               .kind = xref.kind,
                               .count = xref.count,
                               .time_ms = xref.time_ms};
        if (!ask->latest_only || ref.count != 0)
            ref_emit(ask, &ref);
        else if (ask->to == 0 || ref.seq <= ask->to)
            ask->more = !latest_note(&latest, &ref);
        if (ask->latest_only && *passed > QUERY_ABOUT_SCAN_MAX) ask->more = true;
    }
    for (unsigned i = 0; i < latest.count && !ask->more; i++)
        ref_emit(ask, &latest.refs[i]);
    return 0;
}

/* Advance `merge` to the key `from`. `positioned` is false on the first call, which needs a full
 * seek. */
static void merge_forward(struct merge *merge, struct slice from, bool positioned)
{
    if (!positioned)
        merge_seek(merge, from);
    else if (merge->valid && slice_compare(merge->row.key, from) < 0)
        merge_skip(merge, from);
}

int query_about(struct reading *reading, struct store_query *ask)
{
    const uint8_t *at = ask->picks.data;
    struct row_key from;
    struct merge merge;
    unsigned passed = 0;
    bool positioned = false;
    int err = reading_merge(reading, ask->stream, &merge);
    if (err != 0) return err;
    for (size_t i = 0; i < ask->picks.len && err == 0 && !ask->more; i += sizeof(seq_t)) {
        seq_t ref = get_u64(at + i);
        if (ref < ask->head.first || !about_from(ask, ref, &from)) continue;
        merge_forward(&merge, row_key_bytes(&from), positioned);
        positioned = true;
        passed++;
        err = about_emit(reading, &merge, about_prefix(&from), ask, &passed);
        if (!reading->wait && passed > reading->pace) err = ERR_BUSY;
    }
    if (merge.err != 0) err = merge.err;
    if (err == 0) ask->number = passed - ask->rows_count;
    merge_close(&merge);
    return err;
}

/* ---- looking up rows in ascending key order ---- */

/* Looks up a series of rows with ascending keys. On the event loop, each row is looked up
 * separately in memory. On a worker thread, all the lookups share a single pass over each run. */
struct finder {
    struct reading *reading;
    struct lookup lookup;
};

static void finder_begin(struct finder *finder, struct reading *reading)
{
    finder->reading = reading;
    if (reading->wait) lookup_begin(&finder->lookup, reading);
}

/* Returns ERR_CORRUPT if the row is missing. */
static int finder_row(struct finder *finder, const struct row_key *key, struct row *out)
{
    int found = finder->reading->wait ? lookup_row(&finder->lookup, row_key_bytes(key), out)
                                      : reading_get(finder->reading, row_key_bytes(key), out);
    if (found == 0) return ERR_CORRUPT;
    return found < 0 ? found : 0;
}

static void finder_end(struct finder *finder)
{
    if (finder->reading->wait) lookup_end(&finder->lookup);
}

/* ---- STORE_LISTED: a page of one record's list ---- */

/* Get the length of the list that belongs to record ask->to. Returns 0 or an error. */
static int list_count(struct reading *reading, const struct store_query *ask, uint64_t *count)
{
    struct row_key key;
    struct row row;
    struct xref_row list;
    *count = 0;
    row_key_xref(&key, ask->stream, ask->to, 0);
    int found = reading_get(reading, row_key_bytes(&key), &row);
    if (found <= 0) return found;
    if (!xref_row_get(row.value, &list)) return ERR_CORRUPT;
    *count = list.count;
    return 0;
}

/* Clamp the requested positions to a list of `count` items. Returns false if none remain. */
static bool list_window(const struct store_query *ask, uint64_t count, uint64_t *lo, uint64_t *hi)
{
    *lo = 1;
    *hi = count;
    if (ask->backwards) {
        if (ask->from != 0 && ask->from < count) *hi = ask->from;
        if (*hi > ask->limit_count) *lo = *hi - ask->limit_count + 1;
    } else {
        if (ask->from != 0) *lo = ask->from;
        if (*hi >= *lo && *hi - *lo >= ask->limit_count) *hi = *lo + ask->limit_count - 1;
    }
    return *lo <= *hi;
}

/* Read the sequence numbers at list positions `lo` to `hi`, inclusive. */
static int places_read(struct reading *reading, const struct store_query *ask, uint64_t lo,
                       uint64_t hi, seq_t *seqs)
{
    struct finder finder;
    int err = 0;
    finder_begin(&finder, reading);
    for (uint64_t place = lo; place <= hi && err == 0; place++) {
        struct row_key key;
        struct row row;
        row_key_list(&key, ask->stream, ask->to, place);
        err = finder_row(&finder, &key, &row);
        if (err != 0) break;
        struct reader r = reader_of(row.value);
        seqs[place - lo] = read_varint(&r);
        if (!reader_done(&r)) err = ERR_CORRUPT;
    }
    finder_end(&finder);
    return err;
}

int query_listed(struct reading *reading, struct store_query *ask)
{
    uint64_t lo, hi;
    if (ask->to < ask->head.first) return 0; /* Retention removed the record and its list. */
    int err = list_count(reading, ask, &ask->number);
    if (err != 0 || !list_window(ask, ask->number, &lo, &hi)) return err;
    if (!reading->wait && hi - lo >= reading->pace) return ERR_BUSY;
    size_t count = hi - lo + 1;
    seq_t *seqs = mem_alloc(count * sizeof(*seqs));
    err = places_read(reading, ask, lo, hi, seqs);
    bool room = err == 0;
    for (size_t i = 0; i < count && room; i++) {
        struct item_view item = {.seq = seqs[ask->backwards ? count - 1 - i : i]};
        room = query_add_item(ask, &item);
    }
    if (ask->backwards ? lo > 1 : hi < ask->number) ask->more = true;
    free(seqs);
    return err;
}

/* ---- STORE_PICKED: records selected by sequence number ---- */

static int hot_picked(struct finder *finder, struct slice stream, seq_t seq,
                      struct record_view *out)
{
    struct row_key key;
    struct row row;
    row_key_record(&key, stream, seq);
    int err = finder_row(finder, &key, &row);
    return err == 0 && !record_row_get(seq, row.value, out) ? ERR_CORRUPT : err;
}

int query_picked(struct reading *reading, struct store_query *ask)
{
    const uint8_t *at = ask->picks.data;
    struct buf bytes = {0};
    struct finder finder;
    int err = 0;
    finder_begin(&finder, reading);
    for (size_t i = 0; i < ask->picks.len && err == 0; i += sizeof(seq_t)) {
        struct cold_cursor cursor;
        struct record_view record;
        seq_t seq = get_u64(at + i);
        if (seq < ask->head.first || seq > ask->head.last) continue;
        if (!query_fits(ask, 0)) break;
        err = cold_has(&ask->head, seq)
                  ? cold_picked(&cursor, reading, ask, i / sizeof(seq_t), &record)
                  : hot_picked(&finder, ask->stream, seq, &record);
        if (err != 0) break;
        if (query_skips_listed(ask, &record)) continue;
        bytes.len = 0;
        record_encode(&record, &bytes);
        if (!query_add(ask, buf_bytes(&bytes))) break;
    }
    finder_end(&finder);
    buf_free(&bytes);
    return err;
}

/* ---- copying rows from the active memtable, for a query that runs on a worker thread ---- */

/* Copy the rows for a STORE_ABOUT query. One row beyond its limit is included, so that the query
 * can tell whether there are more. */
static bool about_copy(const struct memtable *active, const struct store_query *ask, unsigned pace,
                       struct memtable *copy)
{
    const uint8_t *at = ask->picks.data;
    unsigned passed = 0, found = 0;
    unsigned limit = ask->latest_only ? QUERY_ABOUT_SCAN_MAX : ask->limit_count;
    for (size_t i = 0; i < ask->picks.len && found <= limit; i += sizeof(seq_t)) {
        struct row_key from;
        struct memtable_iter iter;
        struct row row;
        if (!about_from(ask, get_u64(at + i), &from)) continue;
        for (memtable_seek(active, row_key_bytes(&from), &iter);
             found <= limit && memtable_row(&iter, &row) &&
             slice_begins(row.key, about_prefix(&from));
             memtable_step(&iter)) {
            (void)memtable_put(copy, &row, NULL);
            if (++found > pace) return false;
        }
        passed++;
        if (passed + found > pace) return false;
    }
    return true;
}

/* Copy the rows for a STORE_LISTED query. If the memtable lacks the list's head row, it has none of
 * the list's items either, so there is nothing to copy. */
static bool list_copy(const struct memtable *active, const struct store_query *ask, unsigned pace,
                      struct memtable *copy)
{
    struct row_key key;
    struct row row;
    struct xref_row list;
    uint64_t lo, hi;
    row_key_xref(&key, ask->stream, ask->to, 0);
    if (!memtable_get(active, row_key_bytes(&key), &row)) return true;
    CHECK(xref_row_get(row.value, &list));
    (void)memtable_put(copy, &row, NULL);
    if (!list_window(ask, list.count, &lo, &hi)) return true;
    if (hi - lo >= pace) return false;
    for (uint64_t place = lo; place <= hi; place++) {
        row_key_list(&key, ask->stream, ask->to, place);
        if (memtable_get(active, row_key_bytes(&key), &row)) (void)memtable_put(copy, &row, NULL);
    }
    return true;
}

/* Copy the records for a STORE_PICKED query, up to ask->limit_bytes. A query with ask->skip_listed
 * may need records beyond that limit. In that case, copy the extra records if `all` is set, and
 * return false if it is not. */
static bool picks_copy(const struct memtable *active, const struct store_query *ask,
                       const struct stream_head *head, bool all, struct memtable *copy)
{
    const uint8_t *at = ask->picks.data;
    size_t bytes = 0, packed_bytes = 0; /* A packed row has more than the answer will. */
    if (ask->picks.len == 0) return true;
    seq_t first = query_first_in(active, ask->stream, get_u64(at));
    if (first < cold_first_hot(head)) first = cold_first_hot(head);
    for (size_t i = 0; i < ask->picks.len; i += sizeof(seq_t)) {
        struct row_key key;
        struct row row;
        if (bytes > ask->limit_bytes && ask->skip_listed == 0) break;
        if (bytes + packed_bytes > ask->limit_bytes && !all) return false;
        if (get_u64(at + i) < first) continue;
        row_key_record(&key, ask->stream, get_u64(at + i));
        if (!memtable_get(active, row_key_bytes(&key), &row)) continue;
        (void)memtable_put(copy, &row, NULL);
        *(packed_is(row.value) ? &packed_bytes : &bytes) += row.value.len;
        first = row_key_seq(row.key) + 1;
    }
    return true;
}

bool query_about_copy(const struct memtable *active, const struct store_query *ask,
                      const struct stream_head *head, unsigned pace, struct memtable *copy)
{
    if (ask->kind == STORE_ABOUT) return about_copy(active, ask, pace, copy);
    if (ask->kind == STORE_LISTED) return list_copy(active, ask, pace, copy);
    if (ask->kind == STORE_PICKED) return picks_copy(active, ask, head, pace == UINT_MAX, copy);
    return true;
}
