/* chatd/streams/tenant_jobs.h -- background tasks that a tenant's followers share: prefix watches
 * and lease monitors.
 *
 * A follower is a series of short requests, so a job stays for a few seconds after its last use.
 * Thread: the worker's. Errors: ERR_BUSY if the tenant has too many jobs. */
#ifndef CHATD_STREAMS_TENANT_JOBS_H_
#define CHATD_STREAMS_TENANT_JOBS_H_

#include "chatd/streams/follower.h"
#include "chatd/streams/tenant.h"

/* Get the watch for a prefix. It stays valid as long as the current memory of `task`. */
MUST_CHECK int tenant_watch_prefix(struct task *task, struct tenant *tenant,
                                   struct app_stream prefix, struct prefix_watch **out);
/* Have the leases of the request's consumer expire, for a little longer than a lease lasts. */
MUST_CHECK int tenant_monitor_leases(struct task *task, struct tenant *tenant,
                                     const struct lease_request *request);

#endif /* CHATD_STREAMS_TENANT_JOBS_H_ */
