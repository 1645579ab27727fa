/* admin/cold/pieces.h -- lists the pieces of cold history in a running cluster. The lists come from
 * the nodes, so the bucket is never contacted.
 *
 * A successful listing visits every piece that exists throughout the listing. A callback's
 * arguments are valid only during the call. The callback can stop the listing by returning an
 * error.
 *
 * Thread: the functions block, running the connection's event loop.
 * Errors: they return 0 or an ERR_*. ERR_CORRUPT means that a node's list has a gap. */
#ifndef ADMIN_COLD_PIECES_H_
#define ADMIN_COLD_PIECES_H_

#include "admin/cli/cli.h"
#include "log/cold/object.h"

/* A piece of cold history. The records from `first` to `last` are still in use. The piece's other
 * records have expired, or were recalled to local disks. */
struct piece_view {
    struct slice stream;
    seq_t first, last;
    struct cold_piece piece;
};
/* Build a view of the piece. The cold history fields of `head` must be filled in. */
struct piece_view piece_view_of(struct slice stream, const struct stream_head *head,
                                const struct cold_piece *piece);
static inline uint64_t piece_records(const struct piece_view *view)
{
    return view->last + 1 - view->first;
}

typedef int pieces_cb(void *arg, const struct piece_view *view);
/* Visit the pieces of one stream, in order. */
MUST_CHECK int pieces_of_stream(struct task *task, struct slice stream, pieces_cb *each, void *arg);
/* Visit the pieces of all streams, stream by stream. */
MUST_CHECK int pieces_of_cluster(struct cli_link *link, pieces_cb *each, void *arg);

struct pieces_total {
    uint64_t streams, pieces, records, bytes;
    uint64_t inherited_pieces; /* Pieces in objects written before this cluster was restored. */
    uint64_t due_pieces;       /* Pieces that must be rewritten to remove erased payloads. */
    uint64_t part_bytes[PARTITIONS_MAX];
};
/* Add up the pieces of all streams. */
MUST_CHECK int pieces_count(struct cli_link *link, struct pieces_total *out);

#endif /* ADMIN_COLD_PIECES_H_ */
