/* chatd/notify/email/digest.h -- email digests. A user who has opted in and has been away for a
 * while gets one email that summarizes their unread messages.
 *
 * Each user in the queue (digest_queue.h) has a timer on two front-ends, a primary and a standby
 * (raft/client/assignment.h). Both try to store a lease (a "claim" in the code). The winner sends
 * the email, and renews the lease until the mail server has replied. If that front-end dies, or the
 * mail server rejects the email, the lease expires and the digest is retried. An email that was
 * accepted just before a crash is sent twice, with the same Message-ID.
 * Borrows: the worker and the recipients. Thread: the worker's. Bounds: two tasks at a time. */
#ifndef CHATD_NOTIFY_EMAIL_DIGEST_H_
#define CHATD_NOTIFY_EMAIL_DIGEST_H_

#include "chatd/notify/recipient.h"
#include "raft/client/assignment.h"

/* The fields are private. */
struct digests {
    struct worker *worker;
    struct recipients *recipients;
    struct digest_queue queue;
    struct assignment_watch watch;
    unsigned tasks_count;
};

/* Start sending digests. After this call, `recipients` adds users to digests->queue. */
void digests_open(struct digests *digests, struct worker *worker, struct recipients *recipients);
/* Stop scheduling digests. Call this once no email is being sent, and before client_destroy, which
 * ends the remaining tasks. */
void digests_stop(struct digests *digests);

#endif /* CHATD_NOTIFY_EMAIL_DIGEST_H_ */
