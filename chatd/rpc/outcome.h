/* chatd/rpc/outcome.h -- gives all attempts of a request one outcome.
 *
 * An attempt first claims its request's id in the log store, until its deadline. It then runs the
 * handler, and replaces the claim with the response. Another attempt that finds a response returns
 * it, and one that finds a claim must try again later. So handlers need not recognize retries.
 *
 * If a front-end dies in between, its claim expires with its deadline, after which no leader
 * accepts its writes. The next attempt runs the handler again, and the log store recognizes the
 * transaction that decided the request (`decisive` in chatd/db/db.h).
 *
 * A response may hold secrets, so it is encrypted with the id, which only the caller knows.
 * Thread: the worker's. Format: log/FORMAT.md, "Requests". Tests: retry_test. */
#ifndef CHATD_RPC_OUTCOME_H_
#define CHATD_RPC_OUTCOME_H_

#include "chatd/rpc/rpc.h"

enum {
    REQUEST_DEADLINE_MS = 15 * 1000, /* For a request that has no deadline of its own. */
    REQUEST_DEADLINE_MS_MIN = 1000,  /* With less time left, a request is not started. */
    REQUEST_DEADLINE_MS_MAX = 60 * 1000,
};

/* Hash a request's id, so that the ids of different callers never meet. */
void outcome_hash_id(const struct session *session, struct slice id, uint8_t out[SHA_BYTES]);

/* Return the result of run(rpc), or that of an earlier attempt with the same id. */
MUST_CHECK int outcome_run(struct rpc *rpc, int (*run)(struct rpc *rpc));

#endif /* CHATD_RPC_OUTCOME_H_ */
