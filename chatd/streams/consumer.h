/* chatd/streams/consumer.h -- the stored position of a consumer of one stream.
 *
 * Errors and format: see app_stream.h. */
#ifndef CHATD_STREAMS_CONSUMER_H_
#define CHATD_STREAMS_CONSUMER_H_

#include "chatd/streams/app_stream.h"

enum app_commit { APP_COMMIT_ADVANCE, APP_COMMIT_RESET, APP_COMMIT_REMOVE };
/* Store consumer->seq as the consumer's position, and update *consumer to the result.
 * APP_COMMIT_ADVANCE never moves the position back, and the others end any lease. Returns:
 * - ERR_INVAL if `seq` is after the last record;
 * - ERR_TOO_BIG if the stream already has APP_CONSUMERS_MAX other consumers;
 * - ERR_GAP, with the stored position in *consumer, if that is before `previous`. */
MUST_CHECK int app_stream_commit(struct task *task, struct app_stream stream, enum app_commit how,
                                 seq_t previous, struct app_consumer *consumer);

#endif /* CHATD_STREAMS_CONSUMER_H_ */
