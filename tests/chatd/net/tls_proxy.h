/* tests/chatd/net/tls_proxy.h -- reruns plaintext tests over TLS, with HAProxy as the TLS client.
 *
 * Thread: the test's. Errors: aborts the test (CHECK). */
#ifndef TESTS_CHATD_NET_TLS_PROXY_H_
#define TESTS_CHATD_NET_TLS_PROXY_H_

#include <sys/types.h>

#include "chatd/net/https.h"

struct tls_proxy {
    struct https *https; /* The certificate for the server under test. */
    pid_t pid;
    char dir[32];
};

void tls_proxy_open(struct tls_proxy *proxy);
/* Forward connections to 127.0.0.1:port. Returns the port that the proxy listens on. */
uint16_t tls_proxy_start(struct tls_proxy *proxy, uint16_t port);
void tls_proxy_close(struct tls_proxy *proxy);

#endif /* TESTS_CHATD_NET_TLS_PROXY_H_ */
