/* tests/chatd/net/egress_test.c -- which addresses the egress allowlist permits. No connections are
 * made.
 */
#include "chatd/net/egress.h"

#include <arpa/inet.h>
#include <criterion/criterion.h>

static bool allows(const struct egress *allowlist, const char *text, bool plain)
{
    struct sockaddr_in four = {.sin_family = AF_INET};
    struct sockaddr_in6 six = {.sin6_family = AF_INET6};
    if (inet_pton(AF_INET, text, &four.sin_addr) == 1)
        return egress_allows(allowlist, (struct sockaddr *)&four, plain);
    cr_assert_eq(inet_pton(AF_INET6, text, &six.sin6_addr), 1, "%s", text);
    return egress_allows(allowlist, (struct sockaddr *)&six, plain);
}

Test(allowlist, only_public_addresses_are_allowed_by_default)
{
    static const struct egress none;
    static const char *const PUBLIC[] = {"1.1.1.1",         "9.255.255.255",  "11.0.0.0",
                                         "100.128.0.0",     "172.15.255.255", "172.32.0.0",
                                         "223.255.255.255", "::ffff:1.1.1.1", "64:ff9b::1.1.1.1",
                                         "2606:4700::1111", "2a00:1450::1"},
                             *const NON_PUBLIC[] = {"0.0.0.0",
                                                    "10.1.2.3",
                                                    "100.64.0.1",
                                                    "100.127.255.255",
                                                    "127.0.0.1",
                                                    "127.9.9.9",
                                                    "169.254.169.254",
                                                    "172.16.0.1",
                                                    "172.31.255.255",
                                                    "192.168.1.1",
                                                    "198.19.0.1",
                                                    "224.0.0.1",
                                                    "255.255.255.255",
                                                    "::",
                                                    "::1",
                                                    "::127.0.0.1",
                                                    "::ffff:10.0.0.1",
                                                    "::ffff:169.254.169.254",
                                                    "fe80::1",
                                                    "fec0::1",
                                                    "fd00::1",
                                                    "ff02::1",
                                                    "64:ff9b::10.0.0.1",
                                                    "64:ff9b::7f00:1",
                                                    "64:ff9b:1::1.1.1.1",
                                                    "2002:7f00:1::",
                                                    "2001::1",
                                                    "2001:db8::1",
                                                    "3fff::1",
                                                    "4000::1"};
    for (size_t i = 0; i < ARRAY_COUNT(PUBLIC); i++)
        cr_expect(allows(&none, PUBLIC[i], false), "%s", PUBLIC[i]);
    for (size_t i = 0; i < ARRAY_COUNT(PUBLIC); i++)
        cr_expect_not(allows(&none, PUBLIC[i], true), "%s without TLS", PUBLIC[i]);
    for (size_t i = 0; i < ARRAY_COUNT(NON_PUBLIC); i++)
        cr_expect_not(allows(&none, NON_PUBLIC[i], false), "%s", NON_PUBLIC[i]);
}

Test(allowlist, listed_networks_are_allowed_in_any_notation)
{
    struct egress allowlist = {.networks_count = 3};
    cr_assert_eq(network_parse("127.0.0.1", &allowlist.networks[1]), 0);
    cr_assert_eq(network_parse("fd12:3400::/21", &allowlist.networks[2]), -1, "it has more bits");
    cr_assert_eq(network_parse("fd12:3400::/24", &allowlist.networks[2]), 0);
    static const char *const IN[] = {"10.0.0.1",          "10.1.255.255", "::ffff:10.1.0.1",
                                     "64:ff9b::10.1.0.1", "127.0.0.1",    "fd12:34ff::1"},
                             *const OUT[] = {"10.2.0.0", "127.0.0.2", "::1", "fd12:3500::1"};
    cr_assert_eq(network_parse("10.0.0.0/15", &allowlist.networks[0]), 0);
    for (size_t i = 0; i < ARRAY_COUNT(IN); i++)
        cr_expect(allows(&allowlist, IN[i], true), "%s", IN[i]);
    for (size_t i = 0; i < ARRAY_COUNT(OUT); i++)
        cr_expect_not(allows(&allowlist, OUT[i], false), "%s", OUT[i]);
}

Test(allowlist, invalid_networks_are_rejected)
{
    static const char *const BAD[] = {"",          "10.0.0.0/33", "10.0.0.1/8",
                                      "10.0.0.0/", "10.0.0.0/+8", "10.0.0/8",
                                      "::/129",    "example.org", "fd00::/8x"};
    struct network network;
    for (size_t i = 0; i < ARRAY_COUNT(BAD); i++)
        cr_expect_eq(network_parse(BAD[i], &network), -1, "%s", BAD[i]);
}
