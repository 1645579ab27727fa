/* admin/cold/check.h -- checks pieces against the bucket, and prints each range of records that is
 * lost as soon as it is known: one line of text, or one JSON object.
 *
 * Owns: its reader. Borrows: the objects. Thread, errors: as in reader.h. */
#ifndef ADMIN_COLD_CHECK_H_
#define ADMIN_COLD_CHECK_H_

#include "admin/cold/reader.h"

struct cold_check {
    uint64_t pieces, records, bytes, lost_records, lost_streams;
    struct piece_reader reader; /* Private, as is the rest. */
    struct buf stream;          /* The latest stream with a loss. */
    struct cold_loss {          /* Its latest range, until that is printed. */
        enum piece_state state;
        char object[COLD_NAME_TEXT_BYTES];
        seq_t first, last;
    } loss;
};

void cold_check_init(struct cold_check *check, struct objects *objects);
/* A pieces_cb whose arg is the check. The pieces of a stream should be added in order. */
MUST_CHECK int cold_check_add(void *arg, const struct piece_view *view);
/* Check the remaining pieces unless err is set, and free the memory. Returns the first error. */
MUST_CHECK int cold_check_finish(struct cold_check *check, int err);

#endif /* ADMIN_COLD_CHECK_H_ */
