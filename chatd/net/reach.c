/* chatd/net/reach.c -- see reach.h.
 *
 * What is not public: the registries of special purpose addresses (RFC 6890) as of 2025, multicast,
 * and of IPv6 all but what is given out, 2000::/3. */
#include "chatd/net/reach.h"

#include <arpa/inet.h>
#include <stdio.h>

#include "log/base/bytes.h"

enum { MAPPED_BITS = 96, MAPPED_BYTES = MAPPED_BITS / 8 };

static const uint8_t MAPPED[MAPPED_BYTES] = {[10] = 0xff, [11] = 0xff};

static const char *const PRIVATE[] = {
    "0.0.0.0/8",       /* This network. */
    "10.0.0.0/8",      /* Private. */
    "100.64.0.0/10",   /* Behind a provider's NAT. */
    "127.0.0.0/8",     /* This machine. */
    "169.254.0.0/16",  /* This link; clouds tell secrets there. */
    "172.16.0.0/12",   /* Private. */
    "192.0.0.0/24",    /* Protocols. */
    "192.0.2.0/24",    /* Examples. */
    "192.88.99.0/24",  /* 6to4 relays. */
    "192.168.0.0/16",  /* Private. */
    "198.18.0.0/15",   /* Benchmarks. */
    "198.51.100.0/24", /* Examples. */
    "203.0.113.0/24",  /* Examples. */
    "224.0.0.0/4",     /* Multicast. */
    "240.0.0.0/4",     /* Reserved, and broadcast. */
    "2001::/23",       /* Protocols; Teredo, which carries IPv4 addresses. */
    "2001:db8::/32",   /* Examples. */
    "2002::/16",       /* 6to4, likewise. */
    "3fff::/20",       /* Examples. */
};
static const char GIVEN_OUT[] = "2000::/3";
/* The last 32 bits are an IPv4 address: NAT64 (RFC 6052), and what was "IPv4-compatible". */
static const char *const CARRIERS[] = {"64:ff9b::/96", "::/96"};

const struct reach REACH_ALL = {.networks_count = 1}; /* ::/0 */

bool reach_is_all(const struct reach *reach)
{
    for (size_t i = 0; i < reach->networks_count; i++)
        if (reach->networks[i].bits == 0) return true;
    return false;
}

bool network_has(const struct network *network, const uint8_t address[16])
{
    unsigned bytes = network->bits / 8, rest = network->bits % 8;
    if (memcmp(network->address, address, bytes) != 0) return false;
    return rest == 0 || (network->address[bytes] ^ address[bytes]) >> (8 - rest) == 0;
}

int network_parse(const char *text, struct network *out)
{
    char host[INET6_ADDRSTRLEN];
    struct network made = {0};
    size_t len = strcspn(text, "/");
    if (len >= sizeof(host)) return -1;
    snprintf(host, sizeof(host), "%.*s", (int)len, text);
    bool short_one = inet_pton(AF_INET, host, made.address + MAPPED_BYTES) == 1;
    if (short_one)
        memcpy(made.address, MAPPED, MAPPED_BYTES);
    else if (inet_pton(AF_INET6, host, made.address) != 1)
        return -1;
    uint64_t most = short_one ? 32 : 128, bits = most;
    if (text[len] == '/' && (!slice_number(slice_str(text + len + 1), &bits) || bits > most))
        return -1;
    made.bits = (uint8_t)(bits + 128 - most);
    for (unsigned bit = made.bits; bit < 128; bit++)
        if ((made.address[bit / 8] >> (7 - bit % 8) & 1) != 0) return -1;
    *out = made;
    return 0;
}

int address_parse(struct slice text, struct network *out)
{
    char host[INET6_ADDRSTRLEN] = "";
    struct slice port = {NULL, 0};
    uint64_t number;
    if (text.len == 0) return -1;
    const char *colon = memrchr(text.data, ':', text.len);
    size_t at = colon == NULL ? 0 : (size_t)(colon - (const char *)text.data);
    if (at > 0 && (colon[-1] == ']' || memchr(text.data, ':', at) == NULL)) {
        port = slice_from(text, at + 1);
        text.len = at;
    }
    if (port.data != NULL && (!slice_number(port, &number) || number > UINT16_MAX)) return -1;
    if (slice_starts(text, "[") && ((const char *)text.data)[text.len - 1] == ']')
        text = slice_range(text, 1, text.len - 1);
    if (text.len >= sizeof(host)) return -1;
    memcpy(host, text.data, text.len);
    return strcspn(host, "/") == text.len ? network_parse(host, out) : -1;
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
    return memcmp(address, MAPPED, MAPPED_BYTES) == 0 || text_has(GIVEN_OUT, address);
}

static bool is_named(const struct reach *reach, const uint8_t address[16])
{
    for (size_t i = 0; i < reach->networks_count; i++)
        if (network_has(&reach->networks[i], address)) return true;
    return false;
}

bool reach_allows(const struct reach *reach, const struct sockaddr *address, bool plain)
{
    uint8_t bytes[16];
    if (address->sa_family == AF_INET) {
        memcpy(bytes, MAPPED, MAPPED_BYTES);
        memcpy(bytes + MAPPED_BYTES, &((const struct sockaddr_in *)(const void *)address)->sin_addr,
               4);
    } else if (address->sa_family == AF_INET6) {
        memcpy(bytes, &((const struct sockaddr_in6 *)(const void *)address)->sin6_addr, 16);
    } else {
        return false;
    }
    if (is_named(reach, bytes)) return true;
    for (size_t i = 0; i < ARRAY_COUNT(CARRIERS); i++)
        if (text_has(CARRIERS[i], bytes)) memcpy(bytes, MAPPED, MAPPED_BYTES);
    return is_named(reach, bytes) || (!plain && is_public(bytes));
}
