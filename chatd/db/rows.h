/* chatd/db/rows.h -- building queries and reading their rows, for tasks and callbacks alike.
 *
 * Borrows: every slice, in a query until it is sent, and in a row for as long as its page.
 * Thread:  any; no state. */
#ifndef CHATD_DB_ROWS_H_
#define CHATD_DB_ROWS_H_

#include "log/store/store.h"

enum { DB_PAGE_BYTES = 256 * 1024 };

/* A query for one page of at most limit rows. A read is charged for its largest possible answer
 * until that arrives, so a page of few rows also asks for few bytes. */
static inline struct store_query query_page(enum store_query_kind kind, struct slice stream,
                                            uint32_t limit)
{
    bool few = limit < DB_PAGE_BYTES / VALUE_BYTES_MAX && kind == STORE_ATTRIBUTES;
    uint32_t few_bytes = limit * (VALUE_BYTES_MAX + 2 * KEY_BYTES_MAX);
    return (struct store_query){.kind = kind,
                                .stream = stream,
                                .limit_count = limit,
                                .limit_bytes = few ? few_bytes : DB_PAGE_BYTES};
}

/* The attributes whose keys start with prefix, in byte order. */
static inline struct store_query query_attributes(struct slice stream, struct slice prefix,
                                                  uint32_t limit)
{
    struct store_query query = query_page(STORE_ATTRIBUTES, stream, limit);
    query.prefix = prefix;
    return query;
}

/* The records from seq `from` on; 0 is the first that is still kept. */
static inline struct store_query query_records(struct slice stream, seq_t from, uint32_t limit)
{
    struct store_query query = query_page(STORE_RECORDS, stream, limit);
    query.from = from;
    return query;
}

/* Take the next row off the front of *rows. False: none is left, and the row is zeroed.
 *
 *     struct slice rows = buf_bytes(&query.rows);
 *     for (struct item_view item; next_item(&rows, &item);) ... */
bool next_item(struct slice *rows, struct item_view *item);
bool next_record(struct slice *rows, struct record_view *record);

/* Whether a query with hot_only, which ended with err, lacks records that are in cold history. */
bool query_lacks_cold(const struct store_query *query, int err);

/* The item of rows that has exactly this key, or zeroes. */
struct item_view find_item(struct slice rows, struct slice key);

#endif /* CHATD_DB_ROWS_H_ */
