/* log/store/record_scan.c -- see record_scan.h. */
#include "log/store/record_scan.h"

#include "log/base/mutant.h"

/* A longer scan is catching up, and should not evict the blocks that others read again. */
enum { CACHED_BYTES_MAX = 64 * 1024 };

int record_scan_open(struct record_scan *scan, struct reading *reading, struct slice stream)
{
    scan->reading = reading;
    scan->stream = stream;
    scan->next = 0;
    return reading->wait ? reading_merge(reading, stream, &scan->merge) : 0;
}

static int memory_find(struct record_scan *scan, bool jump, struct slice key, struct row *out)
{
    const struct view *view = scan->reading->view;
    if (jump) memset(scan->tables, 0, sizeof(scan->tables));
    if (memtable_get_next(scan->reading->active, key, &scan->tables[0], out)) return 1;
    for (unsigned i = 0; i < view->tables_count; i++)
        if (memtable_get_next(view->tables[i].table, key, &scan->tables[1 + i], out)) return 1;
    return reading_get(scan->reading, key, out);
}

/* Find the row of a record. Returns 1, 0 if there is none, or an error. */
static int row_find(struct record_scan *scan, seq_t seq, struct row *out)
{
    struct merge *merge = &scan->merge;
    struct row_key key;
    row_key_record(&key, scan->stream, seq);
    if (!scan->reading->wait) return memory_find(scan, seq != scan->next, row_key_bytes(&key), out);
    if (seq == scan->next) {
        bool cached = scan->bytes < CACHED_BYTES_MAX;
        scan->bytes += merge->row.value.len;
        if (cached && scan->bytes >= CACHED_BYTES_MAX) merge_bypass_cache(merge);
        merge_next(merge);
    } else {
        scan->bytes = 0;
        merge_seek(merge, row_key_bytes(&key));
    }
    *out = merge->row;
    if (MUTANT(packed_unsought) && merge->valid) return slice_equal(out->key, row_key_bytes(&key));
    return merge->valid ? row_covers(out, row_key_bytes(&key)) : merge->err;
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
    if (scan->reading->wait) merge_close(&scan->merge);
}
