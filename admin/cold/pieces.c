/* admin/cold/pieces.c -- see pieces.h. */
#include "admin/cold/pieces.h"

#include "admin/cli/sync.h"

enum { PAGE_PIECES = 1000 };

struct piece_view piece_view_of(struct slice stream, const struct stream_head *head,
                                const struct cold_piece *piece)
{
    seq_t first = cold_piece_first(piece->last);
    return (struct piece_view){.stream = stream,
                               .first = first > head->first ? first : head->first,
                               .last = piece->last < head->cold ? piece->last : head->cold,
                               .piece = *piece};
}

/* Call `each` for one page of pieces, and advance query->from past the page. Returns ERR_CORRUPT if
 * the pieces leave a gap in the stream's cold history. If a piece were missed, `parley cold sweep`
 * could delete its object as unused. */
static int visit_page(struct store_query *query, pieces_cb *each, void *arg)
{
    struct stream_head head = query->head;
    struct reader r = reader_of(buf_bytes(&query->rows));
    head.cold = query->number;
    if (query->from < head.first) query->from = head.first;
    while (reader_left(&r) > 0) {
        struct cold_piece piece;
        cold_piece_decode(&r, &piece);
        if (r.failed || piece.last != cold_piece_last(query->from)) return ERR_CORRUPT;
        if (!cold_piece_live(&head, piece.last)) return ERR_CORRUPT;
        struct piece_view view = piece_view_of(query->stream, &head, &piece);
        int err = each(arg, &view);
        if (err != 0) return err;
        query->from = piece.last + 1;
    }
    if (query->from > head.cold) query->more = false;
    bool stuck = query->rows.len == 0 || !query->more;
    return stuck && query->from <= head.cold ? ERR_CORRUPT : 0;
}

int pieces_of_stream(struct task *task, struct slice stream, pieces_cb *each, void *arg)
{
    const struct task_block *mark = task_mark(task);
    struct store_query query = query_page(STORE_PIECES, stream, PAGE_PIECES);
    int err = 0;
    for (bool more = true; more && err == 0;) {
        err = db_query(task, &query);
        /* Retention removed records during the listing, so skip past them. */
        if (err == ERR_RESET && query.from < query.head.first) {
            query.from = query.head.first;
            err = 0;
        } else if (err == 0) {
            err = visit_page(&query, each, arg);
            more = query.more;
        }
        task_free_since(task, mark);
    }
    return err;
}

struct walk {
    struct task *task;
    pieces_cb *each;
    void *arg;
};

static int visit_stream(void *arg, struct slice stream, const struct stream_head *head)
{
    const struct walk *walk = arg;
    if (head->last < COLD_PIECE_RECORDS) return 0;
    return pieces_of_stream(walk->task, stream, walk->each, walk->arg);
}

int pieces_of_cluster(struct cli_link *link, pieces_cb *each, void *arg)
{
    int err = 0;
    for (unsigned part = 0; part < client_partitions(link->client) && err == 0; part++)
        err = db_changed(link->task, &(struct client_changed){.part = (part_t)part}, visit_stream,
                         &(struct walk){link->task, each, arg});
    return err;
}

/* ---- totals ---- */

struct counter {
    struct client *client;
    struct pieces_total *total;
    struct buf stream; /* The stream of the previous piece. */
};

static int count_piece(void *arg, const struct piece_view *view)
{
    struct counter *counter = arg;
    struct pieces_total *total = counter->total;
    total->streams += !slice_equal(view->stream, buf_bytes(&counter->stream));
    buf_keep(&counter->stream, view->stream);
    total->pieces++;
    total->records += piece_records(view);
    total->bytes += view->piece.bytes;
    total->inherited_pieces += view->piece.object.cluster != client_cluster(counter->client);
    total->due_pieces += view->piece.due_ms != 0;
    total->part_bytes[client_partition_of(counter->client, view->stream)] += view->piece.bytes;
    return 0;
}

int pieces_count(struct cli_link *link, struct pieces_total *out)
{
    struct counter counter = {.client = link->client, .total = out};
    *out = (struct pieces_total){0};
    int err = pieces_of_cluster(link, count_piece, &counter);
    buf_free(&counter.stream);
    return err;
}
