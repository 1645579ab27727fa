/* tests/chatd/net/tinyproxy.h -- a real forward proxy on 127.0.0.1, for one test at a time.
 *
 * Thread: the test's. Errors: aborts the test (CHECK). */
#ifndef TESTS_CHATD_NET_TINYPROXY_H_
#define TESTS_CHATD_NET_TINYPROXY_H_

#include <sys/types.h>

#include "log/base/codec.h"

struct tinyproxy {
    pid_t pid;
    char url[32];   /* http://127.0.0.1:PORT */
    int output;     /* A pipe with its log, which holds a few dozen requests. */
    struct buf log; /* What was read from it. */
};

/* Start it with its files in dir, and wait until it listens. more: further configuration lines. */
void tinyproxy_start(struct tinyproxy *proxy, const char *dir, const char *more);
/* How many of the request lines that it has received begin with text. */
unsigned tinyproxy_requests(struct tinyproxy *proxy, const char *text);
void tinyproxy_stop(struct tinyproxy *proxy); /* It need not have been started. */

#endif /* TESTS_CHATD_NET_TINYPROXY_H_ */
