/* raft/wire/cut.h -- the messages with which a backup takes a consistent cut of all partitions.
 *
 * A cut is one log index for each partition, such that at some instant every log ended there. All
 * writes in the cut were submitted before that instant, and all writes that had been acknowledged
 * or read by then are in it. So it never contains an effect without its cause.
 *
 * HOLD: the node stops proposing entries in the partitions that it leads, for at most hold_ms, and
 * responds with the term and the last index of each. Transactions queue meanwhile.
 * PIN, which the client sends once all leaders have responded: the node resumes proposing. It
 * checks that each listed log still ends at that term and index, pins the rows after `from`, and
 * responds once a majority has confirmed that it still leads. A PIN releases the client's earlier
 * pins, so one without rows only cleans up. INSTALL_OPEN_PINNED fetches a pin.
 *
 * The check proves that no log grew between the last HOLD and the first PIN, and the confirmation
 * that no other leader existed then. A hold only makes the check likely to pass, so correctness
 * depends on no clock, and a node need not remember who asked for one.
 *
 * Thread: any. Errors: ERR_CORRUPT for invalid bytes.
 * Format: u8 step, varint hold_ms, and then rows of varint part, term, index and from, in ascending
 *         order of part. This is the text of a WIRE_CUT, and of the response to a HOLD. */
#ifndef RAFT_WIRE_CUT_H_
#define RAFT_WIRE_CUT_H_

#include "log/base/codec.h"
#include "log/base/limits.h"

enum {
    CUT_HOLD_MS_MAX = 500, /* More than a round trip between continents. */
    CUT_PIN_MS = 60000,    /* A node releases a pin after this time, even while it is being read. */
};

enum cut_step { CUT_HOLD = 1, CUT_PIN };

struct cut_row {
    part_t part;
    term_t term;
    index_t index, from;
};

struct cut_message {
    enum cut_step step;
    unsigned hold_ms; /* If it is 0, a HOLD only reports. */
    unsigned count;
    struct cut_row rows[PARTITIONS_MAX];
};

void cut_message_encode(const struct cut_message *m, struct buf *out);
/* parts_count: the cluster's, which limits the rows. */
MUST_CHECK int cut_message_decode(struct slice text, unsigned parts_count, struct cut_message *m);

#endif /* RAFT_WIRE_CUT_H_ */
