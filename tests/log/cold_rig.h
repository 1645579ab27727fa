/* tests/log/cold_rig.h -- does a leader's part in moving a rig's records to its bucket and back.
 *
 * The transactions are only prepared, so that a test can let other things happen before them. */
#ifndef TESTS_LOG_COLD_RIG_H_
#define TESTS_LOG_COLD_RIG_H_

#include "log/cold/object.h"
#include "tests/log/store_rig.h"

/* Each of these appends encoded transactions to txns, as slices, and returns how many. */

/* Upload up to `count` pieces as one object, starting with the piece of record `from`. */
unsigned cold_rig_upload(struct rig *rig, struct slice stream, seq_t from, unsigned count,
                         struct buf *txns);
/* Upload the next pieces that may move. */
unsigned cold_rig_move(struct rig *rig, struct slice stream, unsigned count, struct buf *txns);
/* Upload each piece that is due again. */
unsigned cold_rig_rewrite(struct rig *rig, struct slice stream, struct buf *txns);
/* Read up to `count` of the last cold records. */
unsigned cold_rig_recall(struct rig *rig, struct slice stream, unsigned count, struct buf *txns);

/* Apply the transactions, each as an entry. Returns how many of them were rejected. */
unsigned cold_rig_apply(struct rig *rig, struct slice txns, int64_t time_ms);

/* The stream's head; zeros if it does not exist. */
struct stream_head cold_rig_head(struct rig *rig, struct slice stream);

#endif /* TESTS_LOG_COLD_RIG_H_ */
