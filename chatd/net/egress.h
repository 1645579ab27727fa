/* chatd/net/egress.h -- the egress allowlist for URLs from users or settings.
 *
 * It allows the public internet and the networks that an operator adds. For an IPv6 address that
 * embeds an IPv4 address, such as ::ffff:10.0.0.1, the embedded address is checked.
 * Thread: any; no state. */
#ifndef CHATD_NET_EGRESS_H_
#define CHATD_NET_EGRESS_H_

#include "raft/http/network.h"

struct outbound_proxy;
struct sockaddr;

enum { EGRESS_NETWORKS_MAX = 64 };

struct egress {
    struct network networks[EGRESS_NETWORKS_MAX]; /* Allowed in addition to the public internet. */
    size_t networks_count;
    const struct outbound_proxy *proxy; /* The proxy for requests. Borrowed; may be NULL. */
};

/* An allowlist of all addresses, with no proxy. Use it for servers that the operator configures. */
extern const struct egress EGRESS_ALL;
bool egress_allows_all(const struct egress *egress); /* Whether `egress` allows every address. */

/* Whether a connection to `address` is allowed. If `plain` is set (no TLS), only the operator's
 * networks are allowed. */
bool egress_allows(const struct egress *egress, const struct sockaddr *address, bool plain);

#endif /* CHATD_NET_EGRESS_H_ */
