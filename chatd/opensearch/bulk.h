/* chatd/opensearch/bulk.h -- writes documents with OpenSearch's bulk API.
 *
 * Actions are pairs of lines: what to do, and the document. They must be safe to repeat and to
 * reorder. Thread: the task's. Errors: as client.h. Tests: response_test, response_fuzz. */
#ifndef CHATD_OPENSEARCH_BULK_H_
#define CHATD_OPENSEARCH_BULK_H_

#include "chatd/opensearch/client.h"

/* The size of a request: half of nginx's default body limit, which is the lowest in common use. */
enum { BULK_BYTES = 512 * 1024 };

/* Send the actions, and empty the buffer. `target` is a path with a query string. If OpenSearch is
 * overloaded and rejects some actions, retry those as long as each attempt makes progress.
 * ERR_REJECTED: OpenSearch or a proxy refuses the first remaining action even on its own, possibly
 * because of its content. */
MUST_CHECK int bulk_send(const struct opensearch *client, struct task *task, const char *target,
                         struct buf *actions);

/* Check the response to a bulk request. Returns ERR_BUSY if some actions were temporarily rejected,
 * and appends those to `retry`. An `index` action whose version is outdated counts as
 * successful. Returns ERR_REJECTED if a document is invalid for the index. */
MUST_CHECK int bulk_check(struct slice actions, struct slice response, struct buf *retry,
                          char error[OPENSEARCH_ERROR_BYTES]);

#endif /* CHATD_OPENSEARCH_BULK_H_ */
