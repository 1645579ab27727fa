/* chatd/proto/position.h -- how far a client knows its inbox: what the protocol calls iv.
 *
 * For the user's list the version of u/<user>, for the chats the commit index of each partition: a
 * chat changed since when its stream's last change has a larger one. All zeroes is "knows nothing".
 * Owns:   its indexes, until position_free. Thread: any, one at a time.
 * Format: text, opaque to clients: "2.", then the numbers in hex, with points between. */
#ifndef CHATD_PROTO_POSITION_H_
#define CHATD_PROTO_POSITION_H_

#include "log/base/base.h"
#include "log/base/codec.h"

enum { POSITION_BYTES_MAX = 20 * 1024 }; /* The protocol's: PARTITIONS_MAX numbers fit. */

struct position {
    uint64_t listed; /* Of the list. */
    index_t *indexes;
    unsigned parts_count; /* Of the others nothing is known. */
};

index_t position_of(const struct position *position, part_t part);
void position_set(struct position *position, part_t part, index_t index);
void position_copy(struct position *to, const struct position *from); /* to is freed first. */
void position_free(struct position *position);

/* Append it as a JSON string. */
void position_write(const struct position *position, struct buf *out);
/* ERR_INVAL: it is none; *out is untouched. One of another form, of an earlier server, is read as
 * "knows nothing". */
MUST_CHECK int position_read(struct slice text, struct position *out);

#endif /* CHATD_PROTO_POSITION_H_ */
