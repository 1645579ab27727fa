/* chatd/live/request_log.h -- logs failed requests, and traces requests for `parley trace`.
 *
 * A failed request is counted, and logged with its user and operation. While `parley trace` follows
 * a user, the worker publishes a summary of each of that user's requests as a signal on
 * TRACE_STREAM. Neither logs nor traces include message content.
 * Thread: the worker's. Bounds: at most REQUEST_LOG_LINES_MAX failures are logged per second, and
 * the next line reports how many were skipped. Tests: trace_test. */
#ifndef CHATD_LIVE_REQUEST_LOG_H_
#define CHATD_LIVE_REQUEST_LOG_H_

#include "chatd/proto/frame.h"

struct session;

enum { REQUEST_LOG_LINES_MAX = 5 };

/* Per-worker state. Only request_log.c writes it. */
struct request_log {
    uint64_t second;
    unsigned lines_count; /* The number of refusals during `second`. */
    uint64_t skipped_count;
};

struct request_result {
    struct op_id id;
    struct slice chat;         /* Empty if the request has no chat, or the chat is unknown. */
    const struct fault *fault; /* NULL on success. */
    uint64_t begun_us;         /* When the request began, or 0 if it was answered immediately. */
    uint64_t proposed_us;      /* When a send was proposed to the partition leader, or 0. */
};
void request_log_record(struct session *session, const struct request_result *answered);

#endif /* CHATD_LIVE_REQUEST_LOG_H_ */
