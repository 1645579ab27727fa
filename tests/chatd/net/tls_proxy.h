/* tests/chatd/net/tls_proxy.h -- TLS in front of tests that speak plainly: HAProxy takes their
 * bytes and is our client, so that every answer is asked for once more.
 *
 * Thread: the test's. Errors: aborts the test (CHECK). */
#ifndef TESTS_CHATD_NET_TLS_PROXY_H_
#define TESTS_CHATD_NET_TLS_PROXY_H_

#include <sys/types.h>

#include "chatd/net/https.h"

struct tls_proxy {
    struct https *https; /* For the transport: a certificate of its own. */
    pid_t pid;
    char dir[32];
};

void tls_proxy_open(struct tls_proxy *proxy);
/* Pass what comes on to 127.0.0.1:port; the port to come to. */
uint16_t tls_proxy_start(struct tls_proxy *proxy, uint16_t port);
void tls_proxy_close(struct tls_proxy *proxy);

#endif /* TESTS_CHATD_NET_TLS_PROXY_H_ */
