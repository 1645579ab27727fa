/* chatd/db/access_rows.c -- see access_rows.h. Calls the log client. */
#include "chatd/db/access_rows.h"

#include <stdlib.h>

enum {
    PAGE_ROWS = 2048,
    /* The page size. A node limits the response bytes in flight to a front-end, and each read waits
     * until there is room for a whole page. Small pages shorten that wait when thousands of clients
     * reconnect at once. */
    PAGE_BYTES = 96 * 1024,
};

bool access_row_find(struct slice rows, const char *prefix, struct slice name,
                     struct item_view *out)
{
    struct slice found;
    for (struct item_view item; next_item(&rows, &item);) {
        if (!key_strip(item.key, prefix, &found) || !slice_equal(found, name)) continue;
        *out = item;
        return true;
    }
    return false;
}

int64_t access_row_ms(const struct item_view *item)
{
    struct reader r = reader_of(item->value);
    return (int64_t)read_u64(&r);
}

/* ---- reading ---- */

struct pager {
    struct client_query page;
    struct client_query *whole;
    struct client *client;
    char stream[USER_STREAM_BYTES];
    uint8_t stream_len;
    bool later_page;
};

static void page_done(struct client_query *page, int err);

static void page_read(struct pager *pager, struct store_query query)
{
    query.kind = STORE_ATTRIBUTES;
    query.stream = (struct slice){pager->stream, pager->stream_len};
    query.prefix = slice_str(USER_ACCESS);
    query.limit_count = PAGE_ROWS;
    query.limit_bytes = PAGE_BYTES;
    pager->page = (struct client_query){
        .query = query, .deadline_ms = pager->whole->deadline_ms, .done = page_done};
    client_query(pager->client, &pager->page);
}

static void page_done(struct client_query *page, int err)
{
    struct pager *pager = CONTAINER_OF(page, struct pager, page);
    struct client_query *whole = pager->whole;
    struct store_query *answer = &whole->query;
    if (pager->later_page) {
        buf_put(&answer->rows, page->query.rows.data, page->query.rows.len);
        buf_free(&page->query.rows);
    } else {
        answer->head = page->query.head;
        answer->failed = page->query.failed;
        answer->rows = page->query.rows;
    }
    answer->rows_count += page->query.rows_count;
    if (err != 0 || !page->query.more) {
        free(pager);
        whole->done(whole, err);
        return;
    }
    struct slice rows = buf_bytes(&answer->rows), last = {NULL, 0};
    for (struct item_view item; next_item(&rows, &item);)
        last = item.key;
    pager->later_page = true;
    page_read(pager, (struct store_query){.after = last});
}

void access_rows_read(struct client *client, struct client_query *query)
{
    struct pager *pager = mem_zero(sizeof(*pager));
    CHECK(query->query.stream.len <= sizeof(pager->stream));
    pager->whole = query;
    pager->client = client;
    pager->stream_len = (uint8_t)query->query.stream.len;
    memcpy(pager->stream, query->query.stream.data, pager->stream_len);
    page_read(pager, query->query);
}

struct waiting_read {
    struct client_query query;
    struct task *task;
};

static void wake_reader(struct client_query *query, int err)
{
    task_wake(CONTAINER_OF(query, struct waiting_read, query)->task, err);
}

int access_rows_get(struct task *task, struct slice stream, struct slice *rows,
                    struct stream_head *head)
{
    struct waiting_read read = {
        {.query.stream = stream, .deadline_ms = task->deadline_ms, .done = wake_reader}, task};
    if (task->scheduler->stopped) return ERR_CANCELED;
    access_rows_read(task->client, &read.query);
    int err = task_wait(task);
    *task_buf(task) = read.query.query.rows;
    *rows = buf_bytes(&read.query.query.rows);
    if (head != NULL) *head = read.query.query.head;
    return err;
}

/* ---- pruning ---- */

static bool prunable(const struct item_view *item, const char *prefix)
{
    struct slice name;
    return key_strip(item->key, prefix, &name) &&
           (strcmp(prefix, USER_REVOKED_TOKEN) != 0 || item->value.len < DROPPED_TOKEN_BYTES);
}

/* Compare rows by time, then by key. */
static int row_order(const void *a, const void *b)
{
    const struct item_view *one = a, *other = b;
    int64_t one_ms = access_row_ms(one), other_ms = access_row_ms(other);
    if (one_ms != other_ms) return one_ms < other_ms ? -1 : 1;
    return slice_compare(one->key, other->key);
}

unsigned access_prune(struct slice rows, const char *prefix, unsigned more, unsigned max,
                      struct txn_set sets[ACCESS_PRUNE_MAX])
{
    struct item_view item;
    unsigned existing = 0, count = 0;
    for (struct slice left = rows; next_item(&left, &item);)
        existing += prunable(&item, prefix);
    if (existing + more <= max) return 0;
    struct item_view *sorted = mem_alloc((existing + 1) * sizeof(*sorted));
    while (next_item(&rows, &item))
        if (prunable(&item, prefix)) sorted[count++] = item;
    qsort(sorted, existing, sizeof(*sorted), row_order);
    for (count = 0; count < existing + more - max && count < existing && count < ACCESS_PRUNE_MAX;
         count++)
        sets[count] = (struct txn_set){.key = sorted[count].key, .flags = TXN_SET_DROP};
    free(sorted);
    return count;
}
