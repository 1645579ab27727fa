/* chatd/search/find_remote.h -- a front-end without a search index has another one answer `find`.
 *
 * It posts the user and the request's fields to /v1/index there, and that one asks as the user
 * would. Request and answer are encrypted by a key that lies in the cluster: whoever cannot read
 * that can neither ask nor listen, also where the front-ends speak plain HTTP.
 * Format: secret_seal of u64 time, slice user, the fields; and of u16 status, the ok or the err,
 *         bound to the request.
 * Thread: the worker's. Tests: search_test. */
#ifndef CHATD_SEARCH_FIND_REMOTE_H_
#define CHATD_SEARCH_FIND_REMOTE_H_

#include "chatd/live/session.h"

/* Answers op, by the front-ends that the settings name, one after the other. */
void find_remote(struct session *session, const struct op *op);
/* False: it is no such request of another front-end. */
bool find_serve(struct worker *worker, struct request *request, const struct asked *asked);

#endif /* CHATD_SEARCH_FIND_REMOTE_H_ */
