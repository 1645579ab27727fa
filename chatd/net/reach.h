/* chatd/net/reach.h -- which addresses may be asked when users or settings name a server.
 *
 * Those of the public internet, and the networks that an operator adds. An address that carries an
 * IPv4 address, as ::ffff:10.0.0.1 does, is judged by the one that it carries.
 * Thread: any; no state. */
#ifndef CHATD_NET_REACH_H_
#define CHATD_NET_REACH_H_

#include "raft/http/network.h"

struct outbound_proxy;
struct sockaddr;

enum { REACH_NETWORKS_MAX = 64 };

struct reach {
    struct network networks[REACH_NETWORKS_MAX]; /* Beside the public internet. */
    size_t networks_count;
    const struct outbound_proxy *proxy; /* Requests leave through it. Borrowed; may be NULL. */
};

/* Every address, without a proxy: for servers that the operator names. */
extern const struct reach REACH_ALL;
bool reach_is_all(const struct reach *reach); /* Whether it allows every address. */

/* Whether the server at address may be asked. What is said to it plainly, without TLS, stays in the
 * operator's networks. */
bool reach_allows(const struct reach *reach, const struct sockaddr *address, bool plain);

#endif /* CHATD_NET_REACH_H_ */
