/* log/store/query.h -- answering a query from whatever a reading reaches. Private to the store.
 *
 * Thread: the loop's with a reading of memory, which may not suffice; a worker's with one that
 * waits for runs. */
#ifndef LOG_STORE_QUERY_H_
#define LOG_STORE_QUERY_H_

#include "log/store/view.h"

/* Fill in ask's answers (not its done). ERR_BUSY: memory does not tell, nothing is answered;
 * otherwise what store_query's done is given. */
MUST_CHECK int query_answer(struct reading *reading, struct store_query *ask);

/* STORE_RECORDS_AT: the first seq whose time is at least ask->from, the last + 1 when there is
 * none. Records that the reading misses lie in a memtable it cannot see: those from `unseen` on are
 * of that time or later, those before are earlier; unseen 0: all are earlier. */
MUST_CHECK int query_search(struct reading *reading, const struct store_query *ask, seq_t unseen,
                            seq_t *out);

/* Of the stream; 0 or an error. version 0 when it is absent. */
MUST_CHECK int query_head(struct reading *reading, struct slice stream, struct stream_head *out);

/* The attribute or cursor of a row; ERR_CORRUPT when it is neither. */
MUST_CHECK int query_item_of(const struct row *row, struct item_view *out);

/* Copy from the growing memtable into copy what query_answer would look at there. False: more than
 * `pace` rows would have to be passed for it. */
MUST_CHECK bool query_copy(const struct memtable *active, const struct store_query *ask,
                           unsigned pace, struct memtable *copy);

/* ---- private to query*.c ---- */

/* True when one more row of this size may be given; otherwise a limit was met, and it is noted. */
bool query_fits(struct store_query *ask, size_t bytes);
/* Add a row, or an item, to the answer; false: it does not fit. */
bool query_add(struct store_query *ask, struct slice row);
bool query_add_item(struct store_query *ask, const struct item_view *item);

/* Where the table's first row with a record from seq on begins; UINT64_MAX: none. So whoever reads
 * old ones need not look for each of them there. */
seq_t query_first_in(const struct memtable *table, struct slice stream, seq_t seq);

/* query_about.c: as query_answer, once ask->head is there and the checks hold. */
MUST_CHECK int query_about(struct reading *reading, struct store_query *ask);
MUST_CHECK int query_listed(struct reading *reading, struct store_query *ask);
MUST_CHECK int query_picked(struct reading *reading, struct store_query *ask);
/* As query_copy, for these three. */
MUST_CHECK bool query_about_copy(const struct memtable *active, const struct store_query *ask,
                                 const struct stream_head *head, unsigned pace,
                                 struct memtable *copy);

/* Whether the query's skip_listed leaves the record out. */
bool query_skips_listed(const struct store_query *ask, const struct record_view *record);

#endif /* LOG_STORE_QUERY_H_ */
