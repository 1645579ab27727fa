/* tests/chatd/lib/receiver.h -- a local server that receives webhooks or emails one at a time,
 * under the test's control.
 *
 * Thread: the test's, which blocks until a request arrives. Setup errors fail the test. */
#ifndef TESTS_CHATD_LIB_RECEIVER_H_
#define TESTS_CHATD_LIB_RECEIVER_H_

#include "log/base/codec.h"

/* The flag that lets front-ends connect to the receiver. */
#define RECEIVER_REACH "--allow-network 127.0.0.1 --allow-user-network 127.0.0.1"

struct receiver {
    int listener, fd; /* fd is the connection that awaits a response. */
    uint16_t port;
    struct buf heard;   /* The request, NUL-terminated. */
    char *body;         /* Points into `heard`. */
    const char *answer; /* The response body that receiver_serve() sends. */
};
void receiver_open(struct receiver *receiver);
void receiver_close(struct receiver *receiver);
void receiver_take(struct receiver *receiver); /* Wait for the next request. */
void receiver_answer(struct receiver *receiver, int status, const char *body);
void receiver_write(struct receiver *receiver, const char *text); /* Send a raw response. */
/* Start a thread that answers all further requests with 200 and `body`. `body` must have static
 * lifetime. */
void receiver_serve(struct receiver *receiver, const char *body);
/* Wait for an SMTP client, and accept one email to one recipient. Returns `heard`, which holds the
 * client's commands and the message. */
const char *receiver_take_email(struct receiver *receiver, int wait_ms);
/* A request header, or "" if it is missing. The caller frees it. */
char *receiver_field(const struct receiver *receiver, const char *name);

#endif /* TESTS_CHATD_LIB_RECEIVER_H_ */
