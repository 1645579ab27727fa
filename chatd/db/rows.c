/* chatd/db/rows.c -- see rows.h. */
#include "chatd/db/rows.h"

/* Advance *rows past the bytes that `reader` has consumed. If the row was corrupt, discard the rest
 * of the page and return false. */
static bool advance(struct slice *rows, const struct reader *reader)
{
    size_t left = reader->failed ? 0 : reader_left(reader);
    if (left > 0) rows->data = (const char *)rows->data + (rows->len - left);
    rows->len = left;
    return !reader->failed;
}

bool next_item(struct slice *rows, struct item_view *item)
{
    if (rows->len > 0) {
        struct reader reader = reader_of(*rows);
        item_decode(&reader, item);
        if (advance(rows, &reader)) return true;
    }
    *item = (struct item_view){0};
    return false;
}

bool next_record(struct slice *rows, struct record_view *record)
{
    if (rows->len > 0) {
        struct reader reader = reader_of(*rows);
        record_decode(&reader, record);
        if (advance(rows, &reader)) return true;
    }
    *record = (struct record_view){0};
    return false;
}

struct item_view find_item(struct slice rows, struct slice key)
{
    struct item_view item;
    while (next_item(&rows, &item))
        if (slice_equal(item.key, key)) break;
    return item;
}

bool query_lacks_cold(const struct store_query *query, int err)
{
    if (err != 0 || query->kind != STORE_PICKED) return err == ERR_COLD;
    struct slice rows = buf_bytes(&query->rows);
    struct record_view oldest;
    return next_record(&rows, &oldest) && (oldest.flags & RECORD_COLD) != 0;
}
