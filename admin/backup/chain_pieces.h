/* admin/backup/chain_pieces.h -- finds the pieces of cold history that a partition's backup needs.
 * The caller passes in the rows of the partition's backup files, newest file first.
 *
 * Owns: a few hundred bytes for each stream that has ever had cold history. Thread: any. */
#ifndef ADMIN_BACKUP_CHAIN_PIECES_H_
#define ADMIN_BACKUP_CHAIN_PIECES_H_

#include "admin/cold/pieces.h"
#include "log/stream/row.h"

/* The caller sets the first two fields, and zeroes the rest. */
struct chain_pieces {
    pieces_cb *each;
    void *arg;
    int err;                      /* The first error; later rows are ignored. */
    struct chain_stream *streams; /* Private. */
};

/* Process the next row. `arg` points to the `struct chain_pieces`. */
void chain_pieces_row(void *arg, const struct row *row);
/* Free the per-stream state, so that `pieces` can be reused for another partition. */
void chain_pieces_reset(struct chain_pieces *pieces);

#endif /* ADMIN_BACKUP_CHAIN_PIECES_H_ */
