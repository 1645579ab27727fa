/* chatd/messages/seek.c -- see seek.h. */
#include "chatd/messages/seek.h"

#include "chatd/db/chat_codec.h"
#include "chatd/db/rows.h"
#include "log/stream/times.h"

enum {
    /* The number of events read at each step of the binary search. An erased event has lost its
     * original time, so the search uses the first event that is not erased. If all are erased, the
     * result may be too early, but is never too late. */
    PROBE_EVENTS = 16,
    PROBE_BYTES = 64 * 1024,
};

void seek_begin(struct seek *seek, int64_t at_ms, struct store_query *query)
{
    *seek = (struct seek){.at_ms = at_ms};
    query->kind = STORE_ATTRIBUTES;
    query->prefix = slice_str(KEEP_TIMES);
    query->from = query->to = 0;
    query->limit_count = 1;
    query->limit_bytes = PROBE_BYTES;
}

/* Set the initial search range. The KEEP_TIMES attribute divides the imported events into ranges.
 * Choose the first range that ends at or after `at_ms`. If there is none, search the events after
 * the last range. */
static void take_pieces(struct seek *seek, const struct store_query *query)
{
    struct item_view times = find_item(buf_bytes(&query->rows), slice_str(KEEP_TIMES));
    struct reader r = reader_of(times.value);
    struct keep_time piece = {0};
    if (times.version == 0) return;
    seek->low = 1;
    seek->high = query->head.last + 1;
    while (piece.time_ms < (uint64_t)seek->at_ms && keep_time_next(&r, &piece)) {
        if (piece.time_ms < (uint64_t)seek->at_ms)
            seek->low = piece.last + 1;
        else if (piece.last < seek->high)
            seek->high = piece.last;
    }
}

static void take_probe(struct seek *seek, const struct store_query *query)
{
    struct slice rows = buf_bytes(&query->rows);
    for (struct record_view record; next_record(&rows, &record);) {
        if (record.flags & RECORD_ERASED) continue;
        if (event_written_ms(&record) >= seek->at_ms) break;
        seek->low = record.seq + 1;
        return;
    }
    seek->high = query->from;
}

bool seek_step(struct seek *seek, struct store_query *query)
{
    (query->kind == STORE_ATTRIBUTES ? take_pieces : take_probe)(seek, query);
    if (seek->low != 0 && seek->low < query->head.first) seek->low = query->head.first;
    if (seek->low >= seek->high) return false;
    query->kind = STORE_RECORDS;
    query->prefix = (struct slice){NULL, 0};
    query->from = seek->low + (seek->high - seek->low) / 2;
    query->to = seek->high - 1;
    query->limit_count = PROBE_EVENTS;
    return true;
}
