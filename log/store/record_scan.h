/* log/store/record_scan.h -- reads a stream's local records by seq.
 *
 * Consecutive records are read sequentially: the scan seeks only when the caller jumps, and loads
 * no row before it is needed. If a stream has many runs, it opens only those near the record.
 *
 * Borrows: the reading and the stream's name, until record_scan_close.
 * Thread:  that of the reading.
 * Errors:  those of reading_get.
 * Tests:   store_model_test, packed_test. */
#ifndef LOG_STORE_RECORD_SCAN_H_
#define LOG_STORE_RECORD_SCAN_H_

#include "log/store/view.h"
#include "log/stream/packed.h"

/* All fields are private. */
struct record_scan {
    struct reading *reading;
    struct slice stream;
    /* Used if the reading may wait for runs. */
    struct merge merge;
    struct run **runs; /* Those that may have the stream, newest first. */
    unsigned runs_count;
    unsigned center, reach; /* The merge has the runs this close to runs[center]; 0: unopened. */

    struct memtable_iter tables[1 + STORE_TABLES_MAX]; /* Used otherwise. */
    struct row_records records;
    size_t bytes; /* Read since the last seek. */
    seq_t next;   /* The seq after the last one that was read, or 0. */
};

/* On success, the caller must call record_scan_close. */
MUST_CHECK int record_scan_open(struct record_scan *scan, struct reading *reading,
                                struct slice stream);
/* Read a record that exists and is not cold. *out is borrowed until the next call. */
MUST_CHECK int record_scan_get(struct record_scan *scan, seq_t seq, const struct record_view **out);
void record_scan_close(struct record_scan *scan);

#endif /* LOG_STORE_RECORD_SCAN_H_ */
