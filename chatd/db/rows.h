/* chatd/db/rows.h -- building queries and reading their rows, for tasks and callbacks alike.
 *
 * Borrows: a query's slices must stay valid until it is sent. A row points into its page.
 * Thread:  any; no state. */
#ifndef CHATD_DB_ROWS_H_
#define CHATD_DB_ROWS_H_

#include "log/store/store.h"

enum { DB_PAGE_BYTES = 256 * 1024 };

/* Build a query for one page of at most `limit` rows. A query for a few attributes gets a small
 * byte limit, because the whole limit counts against the user's budget until the response
 * arrives. */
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

/* Build a query for the attributes whose keys start with `prefix`, in byte order. */
static inline struct store_query query_attributes(struct slice stream, struct slice prefix,
                                                  uint32_t limit)
{
    struct store_query query = query_page(STORE_ATTRIBUTES, stream, limit);
    query.prefix = prefix;
    return query;
}

/* Build a query for the records starting at seq `from`. Pass 0 to start at the oldest retained
 * record. */
static inline struct store_query query_records(struct slice stream, seq_t from, uint32_t limit)
{
    struct store_query query = query_page(STORE_RECORDS, stream, limit);
    query.from = from;
    return query;
}

/* Decode the next row and advance *rows. At the end, these zero the row and return false.
 *
 *     struct slice rows = buf_bytes(&query.rows);
 *     for (struct item_view item; next_item(&rows, &item);) ... */
bool next_item(struct slice *rows, struct item_view *item);
bool next_record(struct slice *rows, struct record_view *record);

/* Return whether a `hot_only` query missed records because they are in cold history. `err` is the
 * query's result. */
bool query_lacks_cold(const struct store_query *query, int err);

/* Return the item in `rows` that has exactly this key, or a zeroed item if there is none. */
struct item_view find_item(struct slice rows, struct slice key);

#endif /* CHATD_DB_ROWS_H_ */
