/* raft/part/election_log.h -- a rate limit for a node's log lines about elections and leader
 * changes. All partitions of the node share it, because they tend to have elections together.
 *
 * Borrows: env and diag. Thread: the loop's. */
#ifndef RAFT_PART_ELECTION_LOG_H_
#define RAFT_PART_ELECTION_LOG_H_

#include "log/env/diag.h"

enum {
    ELECTION_LOG_WINDOW_MS = 60 * 1000,
    /* Lines per window, enough for several failovers of 16 partitions. */
    ELECTION_LOG_LINES_MAX = 200,
};

struct election_log {
    struct env *env;
    struct diag *diag;
    uint64_t window_ms;   /* Private: when the current window began. */
    uint64_t lines_count; /* Private: lines in the current window, including suppressed ones. */
};

/* Count one line. Returns the diag to write it to, or NULL if it is suppressed. */
struct diag *election_log_take(struct election_log *log);
/* End the window when it is over, and log how many lines it suppressed. */
void election_log_tick(struct election_log *log);

#endif /* RAFT_PART_ELECTION_LOG_H_ */
