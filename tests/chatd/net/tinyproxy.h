/* tests/chatd/net/tinyproxy.h -- a real forward proxy on 127.0.0.1, for one test at a time.
 *
 * Thread: the test's. Errors: aborts the test (CHECK). */
#ifndef TESTS_CHATD_NET_TINYPROXY_H_
#define TESTS_CHATD_NET_TINYPROXY_H_

#include <sys/types.h>

#include "log/base/codec.h"

struct tinyproxy {
    pid_t pid;
    char url[32]; /* http://127.0.0.1:PORT */
    /* A pipe that carries the proxy's log. Its buffer has space for a few dozen requests. */
    int output;
    struct buf log; /* Everything read from `output` so far. */
};

/* Start the proxy with its files in `dir`, and wait until it listens. `more` holds extra
 * configuration lines. */
void tinyproxy_start(struct tinyproxy *proxy, const char *dir, const char *more);
/* Return how many of the received request lines start with `text`. */
unsigned tinyproxy_requests(struct tinyproxy *proxy, const char *text);
/* Stop the proxy. Does nothing if it is not running. */
void tinyproxy_stop(struct tinyproxy *proxy);

#endif /* TESTS_CHATD_NET_TINYPROXY_H_ */
