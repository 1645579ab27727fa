/* admin/cold/reader.h -- reads and decrypts many pieces of cold history with few S3 requests.
 *
 * Pieces are collected into batches and sorted by object and offset, so that one request fetches
 * several adjacent pieces. A missing or damaged piece is reported to the `done` callback, and does
 * not cause an error.
 *
 * Owns: one batch, about 20 MB. Borrows: `objects`.
 * Thread: the functions block, running the connection's event loop. Errors: see objects.h. */
#ifndef ADMIN_COLD_READER_H_
#define ADMIN_COLD_READER_H_

#include "admin/cold/objects.h"
#include "admin/cold/pieces.h"

enum piece_state { PIECE_INTACT, PIECE_MISSING, PIECE_DAMAGED };

/* The caller sets the first four fields, and zeroes the rest. The callbacks borrow their arguments,
 * and each may be NULL. */
struct piece_reader {
    struct objects *objects;
    /* Called with the records of each intact piece, in the format that cold_piece_open returns. The
     * pieces arrive in no particular order. */
    void (*records)(void *arg, const struct piece_view *view, struct slice records);
    /* Called with the result for every piece, in the order in which the pieces were added. */
    void (*done)(void *arg, const struct piece_view *view, enum piece_state state);
    void *arg;
    struct buf batch, streams, range, plain;
};

/* Copy the piece into the batch, and read the batch if it is full. */
MUST_CHECK int piece_reader_add(struct piece_reader *reader, const struct piece_view *view);
/* Read the pieces that have been added. The batch is empty afterward, even after an error. */
MUST_CHECK int piece_reader_flush(struct piece_reader *reader);
void piece_reader_close(struct piece_reader *reader);

#endif /* ADMIN_COLD_READER_H_ */
