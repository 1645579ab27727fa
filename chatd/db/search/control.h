/* chatd/db/search/control.h -- the operator's request to rebuild the search index.
 *
 * Thread: the task's. Errors: those of chatd/db/db.h. Format: log/FORMAT.md, "Search". */
#ifndef CHATD_DB_SEARCH_CONTROL_H_
#define CHATD_DB_SEARCH_CONTROL_H_

#include "chatd/db/cluster.h"

/* The latest rebuild request. It is zeroed if there has never been one. */
struct rebuild_request {
    int number; /* Incremented with each request. */
    /* Use OpenSearch instead of SQLite. This affects only front-ends that are configured for both
     * engines. */
    bool opensearch;
    bool cancel; /* Abandon any running rebuild, instead of starting one. */
    uint64_t version;
};

static inline const char *search_engine_name(bool opensearch)
{
    return opensearch ? "opensearch" : "sqlite";
}

MUST_CHECK int rebuild_request_read(struct task *task, struct rebuild_request *out);
/* Store a request. Returns ERR_REJECTED if another one was stored since request->version was
 * read. */
MUST_CHECK int rebuild_request_write(struct task *task, const struct rebuild_request *request);

#endif /* CHATD_DB_SEARCH_CONTROL_H_ */
