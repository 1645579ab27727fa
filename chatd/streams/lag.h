/* chatd/streams/lag.h -- finds the consumers of a namespace that are furthest behind.
 *
 * A namespace can have too many streams to read at once. Each call therefore reads the next few
 * pages of the catalog, and rereads the streams that were worst in the previous call. A result is
 * never outdated, but a consumer that falls behind is found only when its page is reached.
 *
 * The scan also remeasures the streams that retention has shortened (usage.h), because nothing else
 * does so while the application is idle.
 * Errors: those of catalog.h. Tests: namespaces_test. */
#ifndef CHATD_STREAMS_LAG_H_
#define CHATD_STREAMS_LAG_H_

#include "chatd/streams/app_stream.h"

enum { LAG_PAGE_STREAMS = DB_PARALLEL_MAX };

enum lag_kind {
    LAG_MS,      /* The age of the oldest record that a consumer has not processed. */
    LAG_RECORDS, /* The number of retained records that it has not processed. */
    LAG_MISSED,  /* Not 0 if it has stopped before records that are now deleted. */
    LAG_KINDS
};

/* The state of one namespace's scan. To initialize, zero it. */
struct lag_scan {
    struct lag_worst {
        uint64_t value;
        char consumer[APP_NAME_BYTES_MAX + 1];
        char stream[APP_NAME_BYTES_MAX + 1]; /* Empty for a consumer of a prefix. */
    } worst[LAG_KINDS];
    bool large;                         /* The catalog has more than one page. */
    struct lag_worst gap;               /* Private: the candidate for LAG_MISSED. */
    char after[APP_NAME_BYTES_MAX + 1]; /* Private: the last stream that was read. */
};

/* Read up to `pages` pages, and update scan->worst. On error, scan->worst is unchanged, but the
 * next call still continues with the following page. */
MUST_CHECK int lag_scan_continue(struct task *task, struct slice namespace, size_t pages,
                                 struct lag_scan *scan);

#endif /* CHATD_STREAMS_LAG_H_ */
