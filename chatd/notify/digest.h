/* chatd/notify/digest.h -- who has been away for a while, and wants it, gets one mail with what
 * they have not read.
 *
 *     alarm -> read their attributes -> claim -> an excerpt of each chat -> send -> write that
 *
 * Every front-end has the alarm (digest_queue.h); the one whose claim is written sends. If that one
 * dies, or the mail server does not take it, the claim runs out and it is tried again,
 * SUMMARY_TRIES times. A mail that was taken just before a death comes twice, with the same
 * Message-ID. Owns:   its requests. Borrows: the worker and hearers. Thread: the worker's. Bounds:
 * one at a time. */
#ifndef CHATD_NOTIFY_DIGEST_H_
#define CHATD_NOTIFY_DIGEST_H_

#include "chatd/notify/recipient.h"

enum { SUMMARY_TRIES = 6 };

/* Private. */
struct summaries {
    struct worker *worker;
    struct hearers *hearers;
    struct waiters waiters;
    struct summary *busy;
    bool stopped;
};

/* hearers lists people in summaries->waiters from now on. */
void summaries_open(struct summaries *summaries, struct worker *worker, struct hearers *hearers);
/* Before client_destroy, which ends the one under way. No mail is on its way. */
void summaries_stop(struct summaries *summaries);

#endif /* CHATD_NOTIFY_DIGEST_H_ */
