/* raft/http/network.h -- IP networks in CIDR notation.
 *
 * Thread: any; no state. Tests: egress_test. */
#ifndef RAFT_HTTP_NETWORK_H_
#define RAFT_HTTP_NETWORK_H_

#include "log/base/base.h"

/* The bytes that precede a.b.c.d in an IPv4-mapped IPv6 address (::ffff:a.b.c.d). */
enum { IPV4_MAPPED_BYTES = 12 };
extern const uint8_t IPV4_MAPPED[IPV4_MAPPED_BYTES];

/* A CIDR block: a base address and a prefix length in bits. */
struct network {
    uint8_t address[16]; /* IPv4 as ::ffff:a.b.c.d. */
    uint8_t bits;
};

/* Parse a network such as 10.0.0.0/8 or fd00::/8, or a single address. Returns -1 if the text is
 * invalid or has host bits set. */
MUST_CHECK int network_parse(const char *text, struct network *out);
/* Parse an address as URLs and proxies write it: 192.0.2.1, 192.0.2.1:80, 2001:db8::1,
 * [2001:db8::1] or [2001:db8::1]:80. The port is ignored. Returns -1 for any other text. */
MUST_CHECK int address_parse(struct slice text, struct network *out);
/* Whether `host` is localhost or a loopback address, without brackets. No name is resolved. */
bool host_is_loopback(const char *host);
bool network_has(const struct network *network, const uint8_t address[16]);

#endif /* RAFT_HTTP_NETWORK_H_ */
