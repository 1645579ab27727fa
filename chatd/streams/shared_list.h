/* chatd/streams/shared_list.h -- a namespace's prefix consumers, with their instances and lag.
 *
 * Errors: those of chatd/db/db.h. Results are in the task's memory. */
#ifndef CHATD_STREAMS_SHARED_LIST_H_
#define CHATD_STREAMS_SHARED_LIST_H_

#include "chatd/streams/shared.h"

/* Measuring the lag reads the records that wait, so it stops at this many. */
enum { SHARED_LAG_MAX = 10000 };

struct shared_info {
    struct slice name, prefix;
    struct slice instances[SHARED_INSTANCES_MAX];
    unsigned instances_count;
    uint64_t lag;    /* The number of records that wait, up to SHARED_LAG_MAX. */
    uint64_t lag_ms; /* The age of the oldest of those. */
    uint64_t
        gap; /* 0, unless unread records were deleted. Then it changes as the consumer advances. */
};
/* Called before each consumer is measured. It may wait, and its error ends the listing. */
struct shared_pacer {
    int (*pace)(void *arg); /* Optional. */
    void *arg;
};
MUST_CHECK int shared_list(struct task *task, struct slice namespace, struct shared_pacer pacer,
                           struct shared_info **out, size_t *count);
void shared_info_json(struct buf *out, const struct shared_info *info);

#endif /* CHATD_STREAMS_SHARED_LIST_H_ */
