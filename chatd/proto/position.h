/* chatd/proto/position.h -- how far a client knows its inbox: what the protocol calls iv.
 *
 * It has the version of u/<user> for the user's list, and a commit index for each partition that
 * holds one of the user's chats. A chat has changed since the position if its stream's last change
 * has a larger index. All zeroes is "knows nothing".
 * Owns:   its parts, until position_free. Thread: any, one at a time.
 * Format: text, opaque to clients: the format version, the list's version and the indexes, in hex,
 *         with points between them. Version 3 may skip partitions, by naming the one at which it
 *         continues: "3.5.2-14.9". Version 2, which clients may have stored, has an index for each
 *         partition from 0 on: "2.5.0.0.14.9". */
#ifndef CHATD_PROTO_POSITION_H_
#define CHATD_PROTO_POSITION_H_

#include "log/base/base.h"
#include "log/base/codec.h"

enum { POSITION_BYTES_MAX = 20 * 1024 }; /* The protocol's: PARTITIONS_MAX numbers fit. */

struct position {
    uint64_t listed; /* Of the list. */
    struct position_part {
        part_t part;
        index_t index;
    } * parts; /* In ascending order. Other partitions have the index 0. */
    unsigned parts_count;
};

index_t position_of(const struct position *position, part_t part);
void position_set(struct position *position, part_t part, index_t index);
void position_copy(struct position *to, const struct position *from); /* to is freed first. */
void position_free(struct position *position);

/* Append it as a JSON string. */
void position_write(const struct position *position, struct buf *out);
/* ERR_INVAL: it is malformed; *out is untouched. Any other format version is read as "knows
 * nothing". */
MUST_CHECK int position_read(struct slice text, struct position *out);

#endif /* CHATD_PROTO_POSITION_H_ */
