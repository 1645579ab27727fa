/* chatd/net/sock.h -- the few calls on TCP sockets that the transport makes itself.
 *
 * Apart from the transport because <linux/tcp.h>, which knows more than libc's header, and the
 * library's header cannot be included together. Thread: any. Errors: 0 or ERR_*. */
#ifndef CHATD_NET_SOCK_H_
#define CHATD_NET_SOCK_H_

#include <sys/socket.h>

#include "log/base/base.h"

/* A socket bound to host (numeric, IPv4 or IPv6) and port, REUSEADDR set, not listening; the caller
 * owns *fd. shared: other sockets that say so too may listen on the same port. ERR_ADDR_IN_USE,
 * ERR_PERM, ERR_INVAL (host), ERR_IO. */
MUST_CHECK int sock_bind(const char *host, uint16_t port, bool shared, int *fd);

uint16_t sock_port(int fd); /* That fd is bound to. */
/* The address of from; IPv4 as ::ffff:a.b.c.d. */
void sock_address(const struct sockaddr_storage *from, uint8_t out[16]);
/* Whom to count a connection for: its IPv4 address, or the /64 network of its IPv6 address, which
 * one customer has. */
uint64_t sock_host(const uint8_t address[16]);
/* For people: "192.0.2.7", "2001:db8::/64"; empty: host is 0. */
enum { SOCK_HOST_BYTES = 64 };
void sock_host_text(uint64_t host, char out[SOCK_HOST_BYTES]);
void sock_nodelay(int fd); /* Small writes are sent at once. */

/* How far the peer's host has got. All zeroes when that cannot be known. */
struct sock_progress {
    uint64_t acked_bytes; /* Acknowledged since the connection began. */
    bool pending;         /* Some of what the kernel took from us is not acknowledged. */
};
struct sock_progress sock_progress(int fd);

#endif /* CHATD_NET_SOCK_H_ */
