/* chatd/net/reach.h -- which addresses may be asked when users or settings name a server.
 *
 * Those of the public internet, and the networks that an operator adds. An address that carries an
 * IPv4 address, as ::ffff:10.0.0.1 does, is judged by the one that it carries.
 * Thread: any; no state. */
#ifndef CHATD_NET_REACH_H_
#define CHATD_NET_REACH_H_

#include "log/base/base.h"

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
};

/* Every address: for servers that the operator names. */
extern const struct reach REACH_ALL;

/* text: 10.0.0.0/8, fd00::/8, or one address. -1: it is none of these, or has bits behind its /. */
MUST_CHECK int network_parse(const char *text, struct network *out);

/* Whether the server at address may be asked. What is said to it plainly, without TLS, stays in the
 * operator's networks. */
bool reach_allows(const struct reach *reach, const struct sockaddr *address, bool plain);

#endif /* CHATD_NET_REACH_H_ */
