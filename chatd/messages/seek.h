/* chatd/messages/seek.h -- find the first event at or after a time in a chat that was imported.
 *
 * The log store searches by the time when records were stored, which is wrong for imported events.
 * KEEP_TIMES narrows the search to one piece, and a binary search by original time does the rest.
 * The caller runs the queries, so that both tasks and callbacks can use this:
 *
 *     seek_begin(&seek, at_ms, &query);
 *     do err = run(&query); while (err == 0 && seek_step(&seek, &query));
 *
 * Thread: any; no I/O. Bounds: one query for each bit of the chat's length, plus one. */
#ifndef CHATD_MESSAGES_SEEK_H_
#define CHATD_MESSAGES_SEEK_H_

#include "log/store/store.h"

struct seek {
    int64_t at_ms;
    seq_t low, high; /* The result is in this range. When the search has ended, it is `low`: the
                        event, the chat's last + 1, or 0 if the chat was not imported. */
};

/* Both functions prepare the next query, and leave its stream, checks and rows alone. */
void seek_begin(struct seek *seek, int64_t at_ms, struct store_query *query);
/* Use the answer to the query. False: the search has ended. */
bool seek_step(struct seek *seek, struct store_query *query);

#endif /* CHATD_MESSAGES_SEEK_H_ */
