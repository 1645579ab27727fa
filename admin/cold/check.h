/* admin/cold/check.h -- checks that pieces of cold history can be read from the bucket. Each range
 * of lost records is printed as soon as it is found, as one line of text or one JSON object.
 *
 * Owns: `reader`. Borrows: `objects`. Thread and errors: see reader.h. */
#ifndef ADMIN_COLD_CHECK_H_
#define ADMIN_COLD_CHECK_H_

#include "admin/cold/reader.h"

struct cold_check {
    uint64_t pieces, records, bytes, lost_records, lost_streams;
    struct piece_reader reader; /* This and the following fields are private. */
    struct buf stream;          /* The last stream in which lost records were found. */
    struct cold_loss {          /* The range of lost records in `stream` that is not printed yet. */
        enum piece_state state;
        char object[COLD_NAME_TEXT_BYTES];
        seq_t first, last;
    } loss;
};

void cold_check_init(struct cold_check *check, struct objects *objects);
/* Queue a piece for checking. This is a pieces_cb, and `arg` is the struct cold_check. Add the
 * pieces of each stream in order. */
MUST_CHECK int cold_check_add(void *arg, const struct piece_view *view);
/* Check the remaining pieces unless `err` is nonzero, and free the memory. Returns the first
 * error. */
MUST_CHECK int cold_check_finish(struct cold_check *check, int err);

#endif /* ADMIN_COLD_CHECK_H_ */
