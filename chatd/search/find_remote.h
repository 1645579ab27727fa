/* chatd/search/find_remote.h -- forwards `find` to another front-end if this one has no search
 * index.
 *
 * This front-end posts the user's id and the request's fields to /v1/index. The other front-end
 * runs the search as that user. The request and the response are encrypted with a key that is
 * stored in the cluster. Without that key nobody can search or eavesdrop, even over plain HTTP.
 * Format: the request holds the time (u64), the user (slice) and the fields. The response holds the
 * status (u16) and the `ok` or `err` reply. secret_seal encrypts both. The response uses the
 * encrypted request as its associated data.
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
