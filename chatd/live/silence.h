/* chatd/live/silence.h -- who is silenced: until a time they say nothing to others.
 *
 * That is an attribute of the user's own stream (USER_SILENCE of chatd/db/schema.h), among
 * those that hello reads, and the person's tail tells each change: so all front-ends know it, and
 * it ends by itself. Thread: the worker's. */
#ifndef CHATD_LIVE_SILENCE_H_
#define CHATD_LIVE_SILENCE_H_

#include "chatd/proto/error.h"

struct item_view;
struct person;
struct session;

/* A person's. Only silence.c writes it. */
struct silence {
    uint64_t version; /* Of the attribute; 0: there is none. */
    int64_t until_ms;
};

/* An attribute of the person's stream, whichever: the latest version counts. */
void silence_item(struct silence *silence, const struct item_view *item);

/* If the person is silenced now, their devices leave the calls that they are in. */
void silence_enforce(struct person *person);

/* Whether the session's user may say something. False: *fault says until when they may not. */
MUST_CHECK bool silence_over(const struct session *session, struct fault *fault);

#endif /* CHATD_LIVE_SILENCE_H_ */
