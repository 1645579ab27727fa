/* chatd/health/front_end.h -- what a front-end tells the cluster about itself.
 *
 * Its session disappears with the process, but its record (records.h) stays. A record that says
 * "running" and has no session therefore belongs to a front-end that has failed.
 *
 * Thread: the worker's. Errors: ignored, because each health check repeats the work.
 * Format: log/FORMAT.md, "Health". Tests: outage_test. */
#ifndef CHATD_HEALTH_FRONT_END_H_
#define CHATD_HEALTH_FRONT_END_H_

#include "chatd/health/facts.h"
#include "chatd/health/records.h"
#include "chatd/health/site.h"
#include "chatd/worker.h"
#include "raft/client/assignment.h"

struct front_end {
    struct worker *worker;
    int64_t id;                       /* The random key of the session. */
    char name[RECORD_NAME_BYTES_MAX]; /* HOST:PORT, for people. */
    struct site_probe site;           /* The session reports its result. */
    bool bucket_fails;                /* The caller sets this, and the session reports it. */

    char key[RECORD_NAME_BYTES_MAX]; /* The fields from here on are private. */
    char *published;
    uint64_t reached_ms;
    bool watching, left;
    struct assignment_watch watch;
};

void front_end_open(struct front_end *self, struct worker *worker);
/* Update the session. Call this every few seconds. */
void front_end_publish(struct front_end *self);
/* Record this front-end, its bucket, and the nodes' bucket. `facts` may be NULL. */
void front_end_register(struct task *task, struct front_end *self,
                        const struct health_facts *facts);
void front_end_stop(struct front_end *self); /* Call this before the worker's assignment closes. */

#endif /* CHATD_HEALTH_FRONT_END_H_ */
