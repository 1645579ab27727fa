/* chatd/metrics.h -- a front-end's numbers and state on the operators' port, over all its
 * workers.
 *
 * Borrows: env and the workers, until metrics_destroy. Thread: main's, on whose loop env is; what
 * it tells is what the workers publish once a second. */
#ifndef CHATD_METRICS_H_
#define CHATD_METRICS_H_

#include "chatd/worker.h"
#include "raft/program/cert_watch.h"
#include "raft/program/report.h"

struct metrics;

/* tls: of the certificate that clients see, cluster: of that for the nodes; both borrowed. Errors
 * as ops_create's. */
MUST_CHECK int metrics_create(struct env *env, const struct env_address *address,
                              struct worker *const workers[], unsigned workers_count,
                              const struct cert_watch *tls, const struct cert_watch *cluster,
                              struct metrics **out);
void metrics_destroy(struct metrics *metrics); /* NULL is fine. */

#endif /* CHATD_METRICS_H_ */
