/* raft/http/network.c -- see network.h. */
#include "raft/http/network.h"

#include <arpa/inet.h>
#include <stdio.h>

#include "log/base/bytes.h"

const uint8_t IPV4_MAPPED[IPV4_MAPPED_BYTES] = {[10] = 0xff, [11] = 0xff};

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
    bool is_ipv4 = inet_pton(AF_INET, host, made.address + IPV4_MAPPED_BYTES) == 1;
    if (is_ipv4)
        memcpy(made.address, IPV4_MAPPED, IPV4_MAPPED_BYTES);
    else if (inet_pton(AF_INET6, host, made.address) != 1)
        return -1;
    uint64_t most = is_ipv4 ? 32 : 128, bits = most;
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

bool host_is_loopback(const char *host)
{
    struct network address, ipv4, ipv6;
    CHECK(network_parse("127.0.0.0/8", &ipv4) == 0 && network_parse("::1", &ipv6) == 0);
    if (address_parse(slice_str(host), &address) != 0)
        return slice_is_nocase(slice_str(host), "localhost");
    return network_has(&ipv4, address.address) || network_has(&ipv6, address.address);
}
