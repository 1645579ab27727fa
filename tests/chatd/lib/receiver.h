/* tests/chatd/lib/receiver.h -- a server on this machine that takes webhooks, one at a time, as the
 * test says.
 *
 * Thread: the test's: it waits until somebody asks. What a test cannot go on without fails it. */
#ifndef TESTS_CHATD_LIB_RECEIVER_H_
#define TESTS_CHATD_LIB_RECEIVER_H_

#include "log/base/codec.h"

/* What front-ends are started with to ask it. */
#define RECEIVER_REACH "--reach 127.0.0.1"

struct receiver {
    int listener, fd; /* fd: of who waits for the answer. */
    uint16_t port;
    struct buf heard;   /* Their request, with an end mark. */
    char *body;         /* In it. */
    const char *answer; /* Of receiver_serve. */
};
void receiver_open(struct receiver *receiver);
void receiver_close(struct receiver *receiver);
void receiver_take(struct receiver *receiver); /* The next request. */
void receiver_answer(struct receiver *receiver, int status, const char *body);
void receiver_write(struct receiver *receiver, const char *text); /* An answer as it stands. */
/* From now on each request has this answer, at once; body: static storage. */
void receiver_serve(struct receiver *receiver, const char *body);
/* A field of the request's head; "" when it is not there. The caller frees it. */
char *receiver_field(const struct receiver *receiver, const char *name);

#endif /* TESTS_CHATD_LIB_RECEIVER_H_ */
