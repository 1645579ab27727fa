/* chatd/net/egress.c -- see egress.h.
 *
 * An address is public unless it is in the special-purpose registries (RFC 6890, as of 2025), is
 * multicast, or is an IPv6 address outside the global unicast range 2000::/3. */
#include "chatd/net/egress.h"

#include <arpa/inet.h>

#include "log/base/bytes.h"

static const char *const PRIVATE[] = {
    "0.0.0.0/8",       /* "This network" (RFC 791). */
    "10.0.0.0/8",      /* Private. */
    "100.64.0.0/10",   /* Carrier-grade NAT. */
    "127.0.0.0/8",     /* Loopback. */
    "169.254.0.0/16",  /* Link-local, including cloud metadata services. */
    "172.16.0.0/12",   /* Private. */
    "192.0.0.0/24",    /* IETF protocol assignments. */
    "192.0.2.0/24",    /* Documentation. */
    "192.88.99.0/24",  /* 6to4 relays. */
    "192.168.0.0/16",  /* Private. */
    "198.18.0.0/15",   /* Benchmarks. */
    "198.51.100.0/24", /* Documentation. */
    "203.0.113.0/24",  /* Documentation. */
    "224.0.0.0/4",     /* Multicast. */
    "240.0.0.0/4",     /* Reserved, and broadcast. */
    "2001::/23",       /* IETF protocol assignments, including Teredo, which embeds IPv4. */
    "2001:db8::/32",   /* Documentation. */
    "2002::/16",       /* 6to4, which embeds IPv4 addresses. */
    "3fff::/20",       /* Documentation. */
};
static const char GLOBAL_UNICAST[] = "2000::/3";
/* Prefixes with an IPv4 address in the last 32 bits: NAT64 (RFC 6052) and "IPv4-compatible". */
static const char *const IPV4_EMBEDDING[] = {"64:ff9b::/96", "::/96"};

const struct egress EGRESS_ALL = {.networks_count = 1}; /* A zeroed network is ::/0. */

bool egress_allows_all(const struct egress *egress)
{
    for (size_t i = 0; i < egress->networks_count; i++)
        if (egress->networks[i].bits == 0) return true;
    return false;
}

static bool text_has(const char *text, const uint8_t address[16])
{
    struct network network;
    CHECK(network_parse(text, &network) == 0);
    return network_has(&network, address);
}

static bool is_public(const uint8_t address[16])
{
    for (size_t i = 0; i < ARRAY_COUNT(PRIVATE); i++)
        if (text_has(PRIVATE[i], address)) return false;
    return memcmp(address, IPV4_MAPPED, IPV4_MAPPED_BYTES) == 0 ||
           text_has(GLOBAL_UNICAST, address);
}

static bool is_listed(const struct egress *egress, const uint8_t address[16])
{
    for (size_t i = 0; i < egress->networks_count; i++)
        if (network_has(&egress->networks[i], address)) return true;
    return false;
}

bool egress_allows(const struct egress *egress, const struct sockaddr *address, bool plain)
{
    uint8_t bytes[16];
    if (address->sa_family == AF_INET) {
        memcpy(bytes, IPV4_MAPPED, IPV4_MAPPED_BYTES);
        memcpy(bytes + IPV4_MAPPED_BYTES,
               &((const struct sockaddr_in *)(const void *)address)->sin_addr, 4);
    } else if (address->sa_family == AF_INET6) {
        memcpy(bytes, &((const struct sockaddr_in6 *)(const void *)address)->sin6_addr, 16);
    } else {
        return false;
    }
    if (is_listed(egress, bytes)) return true;
    for (size_t i = 0; i < ARRAY_COUNT(IPV4_EMBEDDING); i++)
        if (text_has(IPV4_EMBEDDING[i], bytes)) memcpy(bytes, IPV4_MAPPED, IPV4_MAPPED_BYTES);
    return is_listed(egress, bytes) || (!plain && is_public(bytes));
}
