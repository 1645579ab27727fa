/* chatd/net/reach.h -- which addresses may be asked when users or settings name a server.
 *
 * Those of the public internet, and the networks that an operator adds. An address that carries an
 * IPv4 address, as ::ffff:10.0.0.1 does, is judged by the one that it carries.
 * Thread: any; no state. */
#ifndef CHATD_NET_REACH_H_
#define CHATD_NET_REACH_H_

#include "log/base/base.h"

struct outbound_proxy;
struct sockaddr;

enum { REACH_NETWORKS_MAX = 64 };

/* The addresses whose first bits are those of address. */
struct network {
    uint8_t address[16]; /* IPv4 as ::ffff:a.b.c.d. */
    uint8_t bits;
};

struct reach {
    struct network networks[REACH_NETWORKS_MAX]; /* Beside the public internet. */
    size_t networks_count;
    const struct outbound_proxy *proxy; /* Requests leave through it. Borrowed; may be NULL. */
};

/* Every address, without a proxy: for servers that the operator names. */
extern const struct reach REACH_ALL;
bool reach_is_all(const struct reach *reach); /* Whether it allows every address. */

/* text: 10.0.0.0/8, fd00::/8, or one address. -1: it is none of these, or has bits behind its /. */
MUST_CHECK int network_parse(const char *text, struct network *out);
/* One address as URLs and proxies write it: 192.0.2.1, 192.0.2.1:80, 2001:db8::1, [2001:db8::1] or
 * [2001:db8::1]:80. The port is ignored. -1: it is none of these. */
MUST_CHECK int address_parse(struct slice text, struct network *out);
bool network_has(const struct network *network, const uint8_t address[16]);

/* Whether the server at address may be asked. What is said to it plainly, without TLS, stays in the
 * operator's networks. */
bool reach_allows(const struct reach *reach, const struct sockaddr *address, bool plain);

#endif /* CHATD_NET_REACH_H_ */
