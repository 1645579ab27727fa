/* chatd/notify/digest.h -- email digests: one email with the unread messages of a user who has been
 * away for a while, and has asked for it.
 *
 * Two front-ends have a timer for each user in the queue (digest_queue.h): the user's primary and
 * standby (raft/client/assignment.h). The one that writes its claim first sends the email. It
 * renews the claim for as long as the mail server takes. If it dies, or the mail server refuses,
 * the claim expires and the digest is retried. An email that was accepted just before a crash is
 * sent twice, with the same Message-ID.
 * Borrows: the worker and the recipients. Thread: the worker's. Bounds: two tasks at a time. */
#ifndef CHATD_NOTIFY_DIGEST_H_
#define CHATD_NOTIFY_DIGEST_H_

#include "chatd/notify/recipient.h"
#include "raft/client/assignment.h"

/* Private. */
struct digests {
    struct worker *worker;
    struct recipients *recipients;
    struct digest_queue queue;
    struct assignment_watch watch;
    unsigned tasks_count;
};

/* From now on, recipients adds users to digests->queue. */
void digests_open(struct digests *digests, struct worker *worker, struct recipients *recipients);
/* Call it before client_destroy, which ends the tasks. No email may be on its way. */
void digests_stop(struct digests *digests);

#endif /* CHATD_NOTIFY_DIGEST_H_ */
