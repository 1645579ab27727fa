/* raft/cold/scrub.c -- see scrub.h. Each tick takes one step. A step that fails is skipped. */
#include "raft/cold/scrub.h"

#include <stdlib.h>

#include "log/stream/row.h"

enum { PAGE_STREAMS = 256, PAGE_PIECES = 256, PAGE_BYTES = 64 * 1024 };

struct cold_scrub {
    struct env *env;
    struct cold_monitor *monitor;
    uint64_t next_ms; /* Nothing happens before this time. */
    bool waiting;     /* A store request is in progress. */
    unsigned part;
    struct store_changed page;
    struct reader streams; /* The streams in `page` that have not been processed yet. */
    struct buf stream;     /* The name of the stream last read from `streams`. */
    struct store_query query;
    struct reader pieces; /* The rows of `query` that have not been processed yet. */
    seq_t next; /* Where the stream's next page of pieces starts, or 0 if there are no more. */
    struct cold_name checked; /* The object of the stream's previous piece. */
};

static void pieces_read(struct store_query *query, int err)
{
    struct cold_scrub *scrub = CONTAINER_OF(query, struct cold_scrub, query);
    scrub->waiting = false;
    scrub->next = 0;
    if (err == 0) scrub->pieces = reader_of(buf_bytes(&query->rows));
}

static void read_pieces(struct cold_scrub *scrub, struct store *store)
{
    buf_free(&scrub->query.rows);
    scrub->query = (struct store_query){.kind = STORE_PIECES,
                                        .stream = buf_bytes(&scrub->stream),
                                        .from = scrub->next,
                                        .limit_count = PAGE_PIECES,
                                        .limit_bytes = PAGE_BYTES,
                                        .done = pieces_read};
    scrub->waiting = true;
    store_query(store, &scrub->query);
}

static void streams_read(struct store_changed *page, int err)
{
    struct cold_scrub *scrub = CONTAINER_OF(page, struct cold_scrub, page);
    scrub->waiting = false;
    if (err == 0) scrub->streams = reader_of(buf_bytes(&page->out));
    if (err != 0) page->more = false;
}

static void read_streams(struct cold_scrub *scrub, struct store *store)
{
    buf_free(&scrub->page.out);
    scrub->page = (struct store_changed){.after = buf_bytes(&scrub->stream),
                                         .limit_count = PAGE_STREAMS,
                                         .whole = true,
                                         .done = streams_read};
    scrub->waiting = true;
    store_changed(store, &scrub->page);
}

static void check_next_object(struct cold_scrub *scrub)
{
    struct cold_piece piece;
    if (!monitor_can_check(scrub->monitor)) return;
    while (reader_left(&scrub->pieces) > 0) {
        cold_piece_decode(&scrub->pieces, &piece);
        CHECK(!scrub->pieces.failed);
        if (scrub->query.more) scrub->next = piece.last + 1;
        if (memcmp(&piece.object, &scrub->checked, sizeof(piece.object)) == 0) continue;
        scrub->checked = piece.object;
        scrub->next_ms = env_now_ms(scrub->env) + SCRUB_READ_MS;
        monitor_check(scrub->monitor, buf_bytes(&scrub->stream), &piece);
        return;
    }
}

static void find_cold_stream(struct cold_scrub *scrub)
{
    struct stream_head head;
    while (reader_left(&scrub->streams) > 0 && scrub->next == 0) {
        buf_keep(&scrub->stream, read_slice(&scrub->streams, STREAM_NAME_BYTES_MAX));
        CHECK(head_row_get(read_slice(&scrub->streams, ROW_VALUE_BYTES_MAX), &head));
        if (cold_has(&head, head.cold)) scrub->next = head.first;
    }
    scrub->checked = (struct cold_name){0};
}

static void next_partition(struct cold_scrub *scrub, unsigned parts_count)
{
    scrub->streams = scrub->pieces = (struct reader){0};
    scrub->stream.len = scrub->next = 0;
    scrub->page.more = true;
    scrub->part = (scrub->part + 1) % parts_count;
    if (scrub->part == 0) scrub->next_ms = env_now_ms(scrub->env) + SCRUB_PAUSE_MS;
}

void cold_scrub_tick(struct cold_scrub *scrub, struct part *const parts[], unsigned parts_count)
{
    if (scrub->waiting || env_now_ms(scrub->env) < scrub->next_ms) return;
    struct part *part = parts[scrub->part];
    bool leads = part != NULL && part_leads(part);
    if (leads && reader_left(&scrub->pieces) > 0)
        check_next_object(scrub);
    else if (leads && scrub->next != 0)
        read_pieces(scrub, part_store(part));
    else if (leads && reader_left(&scrub->streams) > 0)
        find_cold_stream(scrub);
    else if (leads && scrub->page.more)
        read_streams(scrub, part_store(part));
    else
        next_partition(scrub, parts_count);
}

struct cold_scrub *cold_scrub_create(struct env *env, struct cold_monitor *monitor)
{
    struct cold_scrub *scrub = mem_alloc(sizeof(*scrub));
    *scrub = (struct cold_scrub){.env = env,
                                 .monitor = monitor,
                                 .next_ms = env_now_ms(env) + SCRUB_FIRST_MS,
                                 .page.more = true};
    return scrub;
}

void cold_scrub_destroy(struct cold_scrub *scrub)
{
    if (scrub == NULL) return;
    buf_free(&scrub->page.out);
    buf_free(&scrub->stream);
    buf_free(&scrub->query.rows);
    free(scrub);
}
