/* admin/cold/reader.h -- reads and decrypts many pieces with few requests.
 *
 * Pieces are collected into batches and sorted by their place in the bucket, so that one request
 * serves all neighbors. A missing or damaged piece is a result, not an error.
 *
 * Owns:   one batch, some 20 MB. Borrows: the objects.
 * Thread: runs the link's loop. Errors: those of objects.h. */
#ifndef ADMIN_COLD_READER_H_
#define ADMIN_COLD_READER_H_

#include "admin/cold/objects.h"
#include "admin/cold/pieces.h"

enum piece_state { PIECE_INTACT, PIECE_MISSING, PIECE_DAMAGED };

/* The caller sets the first four fields, and zeroes the rest. The callbacks borrow their arguments,
 * and each may be NULL. */
struct piece_reader {
    struct objects *objects;
    /* Gets the records of each intact piece as cold_piece_open returns them, in any order. */
    void (*records)(void *arg, const struct piece_view *view, struct slice records);
    /* Gets every piece, in the order in which they were added. */
    void (*done)(void *arg, const struct piece_view *view, enum piece_state state);
    void *arg;
    struct buf batch, streams, range, plain;
};

/* Copy the piece into the batch, and read the batch if it is full. */
MUST_CHECK int piece_reader_add(struct piece_reader *reader, const struct piece_view *view);
/* Read the pieces that have been added. The batch is empty afterward, also after an error. */
MUST_CHECK int piece_reader_flush(struct piece_reader *reader);
void piece_reader_close(struct piece_reader *reader);

#endif /* ADMIN_COLD_READER_H_ */
