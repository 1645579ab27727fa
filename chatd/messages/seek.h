/* chatd/messages/seek.h -- find the first event at or after a time in a chat that was imported.
 *
 * The log store can search only by the time at which it stored a record. For an imported event,
 * that is the time of the import. The attribute KEEP_TIMES narrows the search to one range of seqs,
 * and a binary search by original time does the rest.
 *
 * The caller runs the queries, so that both tasks and callbacks can use this:
 *
 *     seek_begin(&seek, at_ms, &query);
 *     do err = run(&query); while (err == 0 && seek_step(&seek, &query));
 *
 * Thread: any; no I/O. Bounds: about log2(events) + 1 queries. */
#ifndef CHATD_MESSAGES_SEEK_H_
#define CHATD_MESSAGES_SEEK_H_

#include "log/store/store.h"

struct seek {
    int64_t at_ms;
    /* The range that contains the result. When the search has ended, `low` is the seq of the event.
     * If no event is that recent, `low` is the chat's last seq + 1. If the chat was not imported,
     * `low` is 0. */
    seq_t low, high;
};

/* Start a search, and prepare the first query. Neither this function nor seek_step changes the
 * query's stream, checks or rows. */
void seek_begin(struct seek *seek, int64_t at_ms, struct store_query *query);
/* Process the query's result, and prepare the next query. Returns false when the search has
 * ended. */
bool seek_step(struct seek *seek, struct store_query *query);

#endif /* CHATD_MESSAGES_SEEK_H_ */
