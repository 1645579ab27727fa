/* tests/jepsen/net_test.c -- links of a rig's network: delayed, cut one way, lossy, healed.
 *
 * Method: a server at one place answers each byte it gets; a client at another place measures. */
#include <arpa/inet.h>
#include <criterion/criterion.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "jepsen/rig/net.h"
#include "log/env/env_uv.h"

enum { PLACES = 3, PORT = 9000, SOON_MS = 200, LATE_MS = 20000 };

static struct net *net;
static char why[RIG_WHY_BYTES];
static int server = -1, client = -1; /* Places 0 and 1; one connection between them. */

static void address_to(const char *host, struct sockaddr_in *out)
{
    *out = (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons(PORT)};
    cr_assert_eq(inet_pton(AF_INET, host, &out->sin_addr), 1);
}

/* Makes the network that PARLEY_NET names (default proxy), with a connection in it. */
static void net_open(void)
{
    const char *kind = getenv("PARLEY_NET");
    struct rig_config chosen;
    struct sockaddr_in address;
    char host[64];
    if (rig_choose(&chosen, kind != NULL ? kind : "proxy", "dir", why) != 0)
        cr_skip_test("%s", why);
    struct net_config config = {
        .kind = chosen.net, .places = PLACES, .seed = 1, .ports = {PORT, PORT + 1}};
    cr_assert_eq(net_create(&config, &net, why), 0, "%s", why);
    int listener = net_socket(net, 0);
    net_address(net, 0, 0, host);
    address_to(host, &address);
    cr_assert_eq(bind(listener, (struct sockaddr *)&address, sizeof(address)), 0);
    cr_assert_eq(listen(listener, 1), 0);
    client = net_socket(net, 1);
    net_address(net, 1, 0, host);
    address_to(host, &address);
    cr_assert_eq(connect(client, (struct sockaddr *)&address, sizeof(address)), 0);
    server = accept(listener, NULL, NULL);
    cr_assert(server >= 0);
    close(listener);
}

static void net_close(void)
{
    if (net == NULL) return;
    close(server);
    close(client);
    net_destroy(net);
}

TestSuite(net, .init = net_open, .fini = net_close, .timeout = 120);

/* A byte sent on one socket comes out of the other within ms. */
static bool passes(int from, int to, int ms)
{
    char byte = 'x';
    struct pollfd fd = {.fd = to, .events = POLLIN};
    cr_assert_eq(write(from, &byte, 1), 1);
    if (poll(&fd, 1, ms) <= 0) return false;
    return read(to, &byte, 1) == 1;
}

static uint64_t now_ms(void)
{
    return uv_hrtime() / 1000000;
}

Test(net, a_delay_is_kept_and_each_way_has_its_own)
{
    cr_assert(passes(client, server, LATE_MS));
    net_set(net, 1, 0, (struct net_link){.delay_us = 150000});
    uint64_t start_ms = now_ms();
    cr_assert(passes(client, server, LATE_MS));
    cr_expect_geq(now_ms() - start_ms, 150);
    net_heal(net);
    cr_expect(passes(server, client, LATE_MS));
}

/* What was sent meanwhile comes after healing: TCP sends it again. */
Test(net, a_cut_holds_one_way_until_it_is_healed)
{
    char byte;
    net_set(net, 1, 0, (struct net_link){.cut = true});
    cr_assert(!passes(client, server, SOON_MS));
    cr_expect(passes(server, client, LATE_MS), "the other way is open");
    cr_expect(net_get(net, 1, 0).cut && !net_get(net, 0, 1).cut);
    net_heal(net);
    cr_expect_eq(read(server, &byte, 1), 1);
    cr_expect(passes(client, server, LATE_MS));
}

/* An unplugged place is as one without power: not even the end of a connection gets out. */
Test(net, an_unplugged_place_says_nothing)
{
    struct pollfd fd = {.fd = server, .events = POLLIN};
    net_plug(net, 1, false);
    cr_assert_eq(shutdown(client, SHUT_RDWR), 0);
    cr_expect_eq(poll(&fd, 1, SOON_MS), 0);
    net_plug(net, 1, true);
    cr_expect_eq(poll(&fd, 1, LATE_MS), 1);
}

Test(net, a_lossy_link_is_slow_but_delivers_all)
{
    net_set(net, 1, 0, (struct net_link){.loss_permille = 200, .jitter_us = 2000});
    for (int k = 0; k < 20; k++)
        cr_assert(passes(client, server, LATE_MS));
}
