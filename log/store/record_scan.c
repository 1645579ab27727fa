/* log/store/record_scan.c -- see record_scan.h.
 *
 * Only an erasure changes a record. So a merge of all memtables and all runs with erasures, plus
 * any other runs, returns either the right record or none. The scan guesses those other runs, and
 * adds more whenever a record is missing. */
#include "log/store/record_scan.h"

#include <stdlib.h>

#include "log/base/mutant.h"

enum {
    /* A longer scan is catching up, and should not evict the blocks that others read again. */
    CACHED_BYTES_MAX = 64 * 1024,
    FEW_RUNS = 6, /* Opening this many costs no more than searching among them. */
    REACH_FACTOR = 4,
};

int record_scan_open(struct record_scan *scan, struct reading *reading, struct slice stream)
{
    scan->reading = reading;
    scan->stream = stream;
    scan->next = 0;
    if (!reading->wait) return 0;
    const struct view *view = reading->view;
    struct run_stream look = run_stream_of(stream);
    scan->merge = (struct merge){0};
    scan->runs = mem_alloc(view->runs_count * sizeof(struct run *));
    scan->runs_count = scan->center = scan->reach = 0;
    for (unsigned i = 0; i < view->runs_count; i++) {
        int answer = run_may_have(view->runs[i], look, true);
        if (answer < 0) {
            free(scan->runs);
            return answer;
        }
        if (answer == RUN_MAYBE) scan->runs[scan->runs_count++] = view->runs[i];
    }
    return 0;
}

/* ---- choosing runs ---- */

/* Bisect for the oldest run that has this record or a later one. */
static unsigned run_guess(const struct record_scan *scan, struct slice key)
{
    struct slice records = {key.data, key.len - sizeof(seq_t)};
    unsigned newest = 0, oldest = scan->runs_count - 1;
    while (newest < oldest) {
        struct run_iter iter;
        unsigned middle = oldest - (oldest - newest) / 2;
        run_iter_open(&iter, scan->runs[middle], key, true);
        if (iter.valid && slice_begins(iter.row.key, records))
            newest = middle;
        else
            oldest = middle - 1;
        run_iter_close(&iter);
    }
    return newest;
}

static void runs_widen(struct record_scan *scan, struct slice key)
{
    const struct view *view = scan->reading->view;
    if (scan->reach > 0) {
        scan->reach *= REACH_FACTOR;
    } else if (scan->runs_count <= FEW_RUNS) {
        scan->reach = FEW_RUNS;
    } else {
        scan->center = run_guess(scan, key);
        scan->reach = 1;
    }
    merge_close(&scan->merge);
    merge_init(&scan->merge, 1 + view->tables_count + scan->runs_count);
    merge_add_table(&scan->merge, scan->reading->active);
    for (unsigned i = 0; i < view->tables_count; i++)
        merge_add_table(&scan->merge, view->tables[i].table);
    for (unsigned i = 0; i < scan->runs_count; i++) {
        bool erases = run_facts(scan->runs[i])->erased_ms != INT64_MAX && !MUTANT(erasure_unread);
        if (erases || (i + scan->reach >= scan->center && i <= scan->center + scan->reach))
            merge_add_run(&scan->merge, scan->runs[i], true);
    }
}

/* ---- finding rows: these return 1, 0 if there is none, or an error ---- */

static int memory_find(struct record_scan *scan, bool jump, struct slice key, struct row *out)
{
    const struct view *view = scan->reading->view;
    if (jump) memset(scan->tables, 0, sizeof(scan->tables));
    if (memtable_get_next(scan->reading->active, key, &scan->tables[0], out)) return 1;
    for (unsigned i = 0; i < view->tables_count; i++)
        if (memtable_get_next(view->tables[i].table, key, &scan->tables[1 + i], out)) return 1;
    return reading_get(scan->reading, key, out);
}

static int merge_find(struct record_scan *scan, bool jump, struct slice key, struct row *out)
{
    struct merge *merge = &scan->merge;
    if (jump) {
        scan->bytes = 0;
        merge_seek(merge, key);
    } else {
        bool cached = scan->bytes < CACHED_BYTES_MAX;
        scan->bytes += merge->row.value.len;
        if (cached && scan->bytes >= CACHED_BYTES_MAX) merge_bypass_cache(merge);
        merge_next(merge);
    }
    if (!merge->valid) return merge->err;
    *out = merge->row;
    return MUTANT(packed_unsought) ? slice_equal(out->key, key) : row_covers(out, key);
}

static int row_find(struct record_scan *scan, seq_t seq, struct row *out)
{
    struct row_key record;
    row_key_record(&record, scan->stream, seq);
    struct slice key = row_key_bytes(&record);
    if (!scan->reading->wait) return memory_find(scan, seq != scan->next, key, out);
    if (scan->reach == 0) runs_widen(scan, key);
    int found = merge_find(scan, seq != scan->next, key, out);
    while (found == 0 && scan->reach < scan->runs_count) {
        runs_widen(scan, key);
        found = merge_find(scan, true, key, out);
    }
    return found;
}

int record_scan_get(struct record_scan *scan, seq_t seq, const struct record_view **out)
{
    CHECK(seq > 0);
    if (seq != scan->next || !row_records_next(&scan->records)) {
        struct row row;
        int found = row_find(scan, seq, &row);
        if (found < 0) return found;
        if (found == 0 || !row_records_open(&scan->records, row.value, seq)) return ERR_CORRUPT;
    }
    scan->next = seq + 1;
    *out = &scan->records.record;
    return 0;
}

void record_scan_close(struct record_scan *scan)
{
    if (!scan->reading->wait) return;
    merge_close(&scan->merge);
    free(scan->runs);
}
