/* admin/backup/chain_pieces.h -- finds the pieces of cold history that a restore of one partition
 * would have, from the rows of its files. Those must be read newest file first.
 *
 * Owns: a few hundred bytes for each stream that has had pieces. Thread: any. */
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

/* Take the next row. arg: the chain_pieces. */
void chain_pieces_row(void *arg, const struct row *row);
/* Free the memory, and start on another partition. */
void chain_pieces_reset(struct chain_pieces *pieces);

#endif /* ADMIN_BACKUP_CHAIN_PIECES_H_ */
