/* chatd/rpc/anonymous.h -- HTTP requests that cause work before it is known whose they are.
 *
 * Logins, webhooks and the like are charged to the work budget of the address that they come from
 * (chatd/limits/budget.h), and wait while that is overdrawn.
 * Thread: the worker's. Bounds: about ANONYMOUS_BYTES_MAX wait for one address; then 429. */
#ifndef CHATD_RPC_ANONYMOUS_H_
#define CHATD_RPC_ANONYMOUS_H_

#include "chatd/worker.h"

enum { ANONYMOUS_BYTES_MAX = 8 * 1024 * 1024 };

/* Call serve, now or later. asked is copied if the request has to wait. */
void anonymous_request(struct worker *worker, struct request *request, const struct asked *asked,
                       worker_request_cb serve);

#endif /* CHATD_RPC_ANONYMOUS_H_ */
