/* chatd/search/find_remote.h -- a front-end without a search index passes `find` on to another one.
 *
 * It posts the user and the request's fields to /v1/index, and the other front-end runs the search
 * as that user. The request and the answer are encrypted with a key that is stored in the cluster.
 * Without that key nobody can search or listen in, even if the front-ends speak plain HTTP.
 * Format: the request is secret_seal of u64 time, slice user and the fields. The answer is
 *         secret_seal of u16 status and the ok or err, bound to the request.
 * Thread: the worker's. Tests: search_test. */
#ifndef CHATD_SEARCH_FIND_REMOTE_H_
#define CHATD_SEARCH_FIND_REMOTE_H_

#include "chatd/rpc/rpc.h"

/* The maximum size of a forwarded request's fields. The defined fields need at most 8 KiB. */
enum { FIND_REMOTE_BYTES_MAX = 16 * 1024 };

/* Answer a `find` by trying the configured front-ends in turn. */
MUST_CHECK int find_remote(struct rpc *rpc);
/* Serve a search that another front-end forwarded. Returns false if the request is not for
 * /v1/index. */
bool find_serve(struct worker *worker, struct request *request, const struct asked *asked);

#endif /* CHATD_SEARCH_FIND_REMOTE_H_ */
