/* chatd/streams/history.h -- decides whether a position from before a restore is still valid.
 *
 * A restore starts a new epoch, in which the seqs and commit indexes after the backup are used
 * again for other records. So it marks where each stream and each partition ended. A position
 * without such a mark shares no history with this cluster. Errors: those of chatd/db/db.h. Format:
 * log/FORMAT.md, chapter "Application streams". */
#ifndef CHATD_STREAMS_HISTORY_H_
#define CHATD_STREAMS_HISTORY_H_

#include "chatd/streams/app_stream.h"

/* Return ERR_VERSION unless the stream's records up to `seq` are the same as they were in `epoch`.
 * *common is then the last seq for which that holds. An `epoch` of 0 means the current one. */
MUST_CHECK int history_check(struct task *task, struct app_stream stream, uint64_t epoch, seq_t seq,
                             seq_t *common);
/* Whether history_check needs to read the store. Otherwise it succeeds. */
bool history_in_doubt(const struct client *client, uint64_t epoch, seq_t seq);
/* Whether a read must be refused because it starts beyond the end of a restored stream. */
bool history_beyond_end(const struct client *client, seq_t from, seq_t last);

/* Where the partitions of an earlier cluster ended when it was restored. */
struct history_ends {
    uint64_t cluster;
    /* That cluster had been rolled back to a snapshot, so its clients may have seen other records
     * even before these ends. */
    bool rolled_back;
    unsigned parts_count;
    index_t indexes[PARTITIONS_MAX];
};
/* Fill in `ends` for ends->cluster. It stays zeroed if this cluster does not descend from that one.
 */
MUST_CHECK int history_ends_read(struct task *task, struct history_ends *ends);

/* The transactions with which a restore leaves its marks. They are safe to repeat. */
struct db_txn *history_ends_txn(struct task *task, const struct history_ends *ends);
struct db_txn *history_mark_txn(struct task *task, struct slice path, uint64_t epoch, seq_t last);

#endif /* CHATD_STREAMS_HISTORY_H_ */
