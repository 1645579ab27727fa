/* admin/cli/sync.c -- see sync.h. */
#include "admin/cli/sync.h"

#include <stdio.h>

#include "chatd/proto/ids.h"

enum {
    WAIT_MS = 3600 * 1000, /* Each request has a deadline of seconds; a call may make thousands. */
    TRIES_MAX = 4,
    PAGE_ROWS = 1000,
    PAGE_STREAMS = 200,
    PAGE_BYTES = 512 * 1024,
};

void sync_done(void *sync, int err)
{
    *(struct sync *)sync = (struct sync){.done = true, .err = err};
}

int sync_wait(struct cli_link *link, struct sync *sync)
{
    CHECK(cli_run(link, &sync->done, WAIT_MS));
    int err = sync->err;
    *sync = (struct sync){0};
    return err;
}

/* ---- writing ---- */

void sync_written(struct client_txn *request, int err, const struct outcome *outcome,
                  uint32_t after_ms)
{
    (void)after_ms;
    task_wake(CONTAINER_OF(request, struct sync_write, request)->task,
              err != 0 ? err : outcome->status);
}

int sync_commit(struct db_txn *txn)
{
    int err = ERR_UNKNOWN;
    for (unsigned i = 0; i < TRIES_MAX && err == ERR_UNKNOWN; i++)
        err = db_commit(txn);
    return err;
}

int sync_txn(struct cli_link *link, const struct txn *txn)
{
    int err = ERR_UNKNOWN;
    for (unsigned i = 0; i < TRIES_MAX && err == ERR_UNKNOWN; i++) {
        struct sync_write write = {{.txn = txn, .done = sync_written}, link->task};
        client_txn(link->client, &write.request);
        err = task_wait(link->task);
    }
    return err;
}

/* ---- reading ---- */

int sync_head(struct cli_link *link, struct slice stream, struct stream_head *out)
{
    struct client_query answer;
    int err = cli_ask(link, &(struct store_query){.kind = STORE_HEAD, .stream = stream}, &answer);
    buf_free(&answer.query.rows);
    *out = err == 0 ? answer.query.head : (struct stream_head){.first = 1};
    return err == ERR_NO_STREAM ? 0 : err;
}

int sync_attribute(struct cli_link *link, struct slice stream, struct slice key, struct buf *value)
{
    const struct store_query query = {
        .kind = STORE_ATTRIBUTES, .stream = stream, .prefix = key, .limit_count = 1};
    struct client_query answer;
    struct item_view item = {.version = 0};
    int err = cli_ask(link, &query, &answer);
    struct reader r = reader_of(buf_bytes(&answer.query.rows));
    if (err == 0 && reader_left(&r) > 0) item_decode(&r, &item);
    if (err == ERR_NO_STREAM || (err == 0 && !slice_equal(item.key, key))) err = ERR_NOT_FOUND;
    if (err == 0 && value != NULL) buf_keep(value, item.value);
    buf_free(&answer.query.rows);
    return err;
}

int sync_attributes(struct cli_link *link, struct slice stream, const char *prefix,
                    int (*each)(void *arg, const struct item_view *item), void *arg)
{
    struct store_query query = {.kind = STORE_ATTRIBUTES,
                                .stream = stream,
                                .prefix = slice_str(prefix),
                                .limit_count = PAGE_ROWS,
                                .limit_bytes = PAGE_BYTES};
    struct buf after = {0};
    int err = 0;
    for (bool more = true; more;) {
        struct client_query answer;
        query.after = buf_bytes(&after);
        err = cli_ask(link, &query, &answer);
        struct reader r = reader_of(buf_bytes(&answer.query.rows));
        more = err == 0 && answer.query.more;
        if (err == ERR_NO_STREAM) err = 0;
        while (err == 0 && reader_left(&r) > 0) {
            struct item_view item;
            item_decode(&r, &item);
            err = r.failed ? ERR_CORRUPT : each(arg, &item);
            if (err == 0 && reader_left(&r) == 0) buf_keep(&after, item.key);
        }
        more = more && err == 0;
        buf_free(&answer.query.rows);
    }
    buf_free(&after);
    return err;
}

int sync_records(struct cli_link *link, struct slice stream,
                 int (*each)(void *arg, const struct record_view *record), void *arg)
{
    struct store_query query = {.kind = STORE_RECORDS,
                                .stream = stream,
                                .limit_count = PAGE_ROWS,
                                .limit_bytes = PAGE_BYTES};
    int err = 0;
    for (bool more = true; more;) {
        struct client_query answer;
        err = cli_ask(link, &query, &answer);
        struct reader r = reader_of(buf_bytes(&answer.query.rows));
        bool trimmed = err == ERR_RESET && answer.query.head.first > query.from; /* Meanwhile. */
        if (trimmed) query.from = answer.query.head.first;
        if (query.to == 0) query.to = answer.query.head.last;
        more = trimmed || (err == 0 && answer.query.more);
        if (trimmed || err == ERR_NO_STREAM) err = 0;
        while (err == 0 && reader_left(&r) > 0) {
            struct record_view record;
            record_decode(&r, &record);
            err = r.failed ? ERR_CORRUPT : each(arg, &record);
            query.from = record.seq + 1;
        }
        more = more && err == 0 && query.from <= query.to;
        buf_free(&answer.query.rows);
    }
    return err;
}

/* ---- all streams ---- */

SYNC_FUNCTION(ask_changed, client_changed)

int sync_changed(struct task *task, struct client_changed *walk,
                 int (*each)(void *arg, struct slice stream, const struct stream_head *head),
                 void *arg)
{
    const struct task_block *mark = task_mark(task);
    struct buf after = {0};
    int err = 0;
    buf_keep(&after, walk->after);
    for (bool more = true; more;) {
        struct client_changed page = {.part = walk->part,
                                      .since = walk->since,
                                      .after = buf_bytes(&after),
                                      .limit_count = PAGE_STREAMS};
        err = ask_changed(task, client_changed, &page);
        if (after.len == 0) {
            walk->index = page.index;
            walk->time_ms = page.time_ms;
        }
        struct reader r = reader_of(buf_bytes(&page.streams));
        while (err == 0 && reader_left(&r) > 0) {
            struct stream_head head;
            struct slice stream = read_slice(&r, STREAM_NAME_BYTES_MAX);
            stream_head_decode(&r, &head);
            buf_keep(&after, stream);
            if (r.failed) err = ERR_CORRUPT;
            if (err == 0 && each != NULL) err = each(arg, stream, &head);
            task_free_since(task, mark);
        }
        more = err == 0 && page.more;
        buf_free(&page.streams);
    }
    buf_free(&after);
    return err;
}

struct chats_walk {
    int (*each)(void *arg, struct slice chat);
    void *arg;
};

/* Shorter names come first, so chats lie among all other streams. */
static int chat_take(void *arg, struct slice stream, const struct stream_head *head)
{
    const struct chats_walk *chats = arg;
    (void)head;
    return chat_parse(stream, NULL, NULL) == CHAT_INVALID ? 0 : chats->each(chats->arg, stream);
}

int sync_chats_after(struct cli_link *link, struct slice after,
                     int (*each)(void *arg, struct slice chat), void *arg)
{
    unsigned first = after.len > 0 ? client_partition_of(link->client, after) : 0;
    int err = 0;
    for (unsigned part = first; part < client_partitions(link->client) && err == 0; part++) {
        struct client_changed walk = {.part = (part_t)part,
                                      .after = part == first ? after : slice_str("")};
        err = sync_changed(link->task, &walk, chat_take, &(struct chats_walk){each, arg});
    }
    return err;
}

int sync_chats(struct cli_link *link, int (*each)(void *arg, struct slice chat), void *arg)
{
    return sync_chats_after(link, slice_str(""), each, arg);
}

struct slice sync_stream_in(struct cli_link *link, part_t part, const char *prefix,
                            char out[SYNC_STREAM_BYTES])
{
    CHECK(part < client_partitions(link->client));
    for (unsigned number = 0;; number++) {
        snprintf(out, SYNC_STREAM_BYTES, "%s%u", prefix, number);
        if (client_partition_of(link->client, slice_str(out)) == part) return slice_str(out);
    }
}
