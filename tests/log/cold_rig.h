/* tests/log/cold_rig.h -- moves a test store's records to its cold history bucket and back, as a
 * partition leader would.
 *
 * Preparing the transactions is separate from applying them, so that a test can make other changes
 * in between. */
#ifndef TESTS_LOG_COLD_RIG_H_
#define TESTS_LOG_COLD_RIG_H_

#include "log/cold/object.h"
#include "tests/log/store_rig.h"

/* The next four functions append length-prefixed, encoded transactions to `txns`, and return the
 * number appended. A piece is a block of COLD_PIECE_RECORDS consecutive records. */

/* Upload up to `count` pieces as one object, starting with the piece that contains record
 * `from`. */
unsigned cold_rig_upload(struct rig *rig, struct slice stream, seq_t from, unsigned count,
                         struct buf *txns);
/* Upload up to `count` of the oldest local pieces that are eligible for cold history. */
unsigned cold_rig_move(struct rig *rig, struct slice stream, unsigned count, struct buf *txns);
/* Deleting a record marks its piece for a rewrite. Upload a new copy of each marked piece. */
unsigned cold_rig_rewrite(struct rig *rig, struct slice stream, struct buf *txns);
/* Prepare to bring up to `count` of the newest cold records back to the local disk. */
unsigned cold_rig_recall(struct rig *rig, struct slice stream, unsigned count, struct buf *txns);

/* Apply each transaction as its own log entry. Returns the number that were rejected. */
unsigned cold_rig_apply(struct rig *rig, struct slice txns, int64_t time_ms);

/* Return the stream's head, or a zeroed struct if the stream does not exist. */
struct stream_head cold_rig_head(struct rig *rig, struct slice stream);

#endif /* TESTS_LOG_COLD_RIG_H_ */
