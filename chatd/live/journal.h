/* chatd/live/journal.h -- what operators learn of a request that is answered.
 *
 * A refusal is counted, and stands in the log with who asked for what. Each request of the user
 * whom `parley trace` follows is told to that command, as a signal on TRACE_STREAM. Neither has
 * anything that people wrote.
 * Thread: the worker's. Bounds: JOURNAL_LINES_MAX refusals a second are logged; the next line tells
 * how many were not. Tests: trace_test. */
#ifndef CHATD_LIVE_JOURNAL_H_
#define CHATD_LIVE_JOURNAL_H_

#include "chatd/proto/frame.h"

struct session;

enum { JOURNAL_LINES_MAX = 5 };

/* A worker's. Only journal.c writes it. */
struct journal {
    uint64_t second;
    unsigned lines_count; /* In that second. */
    uint64_t skipped_count;
};

struct answered {
    struct op_id id;
    struct slice chat;         /* Empty: it is about none, or that is not known. */
    const struct fault *fault; /* NULL: it is done. */
    uint64_t begun_us;         /* 0: it is answered at once. */
    uint64_t proposed_us;      /* When a send went to its partition's leader; 0: it did not. */
};
void journal_answered(struct session *session, const struct answered *answered);

#endif /* CHATD_LIVE_JOURNAL_H_ */
