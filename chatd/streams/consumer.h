/* chatd/streams/consumer.h -- the stored position of a consumer of one stream.
 *
 * Errors and format: see app_stream.h. */
#ifndef CHATD_STREAMS_CONSUMER_H_
#define CHATD_STREAMS_CONSUMER_H_

#include "chatd/streams/lease.h"
#include "chatd/streams/prefix_read.h"

struct app_commit {
    enum { APP_COMMIT_ADVANCE, APP_COMMIT_RESET, APP_COMMIT_REMOVE } how;
    seq_t previous;
    struct consumer_caller caller;
};
/* Store consumer->seq as the consumer's position, and update *consumer to the result.
 * APP_COMMIT_ADVANCE never moves the position back, and the others end any lease. Returns:
 * - ERR_INVAL if `seq` is after the last record;
 * - ERR_TOO_BIG if the stream already has APP_CONSUMERS_MAX other consumers;
 * - ERR_NOT_OWNER if a read-only token may not move it;
 * - ERR_GAP, with the stored position in *consumer, if that is before `previous`. */
MUST_CHECK int app_stream_commit(struct task *task, struct app_stream stream,
                                 struct app_commit commit, struct app_consumer *consumer);

/* One attempt at follower_sync, and follower_read, for a request with `one_stream`. An instance
 * that must stand by gets the lease 0, and an empty position. */
MUST_CHECK int consumer_try_sync(struct task *task, struct lease_request *request);
MUST_CHECK int consumer_read(struct task *task, const struct lease_request *request,
                             struct prefix_page *page);

#endif /* CHATD_STREAMS_CONSUMER_H_ */
