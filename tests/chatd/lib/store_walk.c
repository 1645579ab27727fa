/* tests/chatd/lib/store_walk.c -- see store_walk.h. */
#include "tests/chatd/lib/store_walk.h"

#include <criterion/criterion.h>

#include "chatd/db/cluster.h"
#include "chatd/db/life_cycle/life_cycle.h"
#include "log/base/bytes.h"

static void expect_row(struct slice stream, struct slice key)
{
    if (life_cycle_of(stream_kind_of(stream), key) == NULL)
        cr_expect_fail("%.*s in %.*s needs a row in chatd/db/life_cycle/table.c", (int)key.len,
                       (const char *)key.data, (int)stream.len, (const char *)stream.data);
}

static int check_stream(void *task, struct slice stream, const struct stream_head *head)
{
    struct buf *after = task_buf(task);
    if (head->last > 0) expect_row(stream, slice_str(STREAM_RECORDS));
    for (;;) {
        struct store_query query = query_page(STORE_CHANGES, stream, 1000);
        query.after = buf_bytes(after);
        int err = db_query(task, &query);
        struct slice rows = buf_bytes(&query.rows);
        for (struct item_view item; next_item(&rows, &item);) {
            expect_row(stream, item.key);
            after->len = 0;
            buf_u8(after, item.cursor);
            buf_append(after, item.key);
        }
        if (err != 0 || !query.more) return err;
    }
}

void expect_life_cycles(struct task *task)
{
    for (unsigned part = 0; part < client_partitions(task->client); part++) {
        struct client_changed walk = {.part = (part_t)part};
        cr_assert_eq(db_changed(task, &walk, check_stream, task), 0);
    }
}
