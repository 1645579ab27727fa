/* tests/log/env_uv_peer_uid_test.c -- which peers count as local processes of our own user. */
#include <criterion/criterion.h>
#include <netinet/in.h>
#include <sched.h>

#include "log/env/env_uv_impl.h"

static int listen_at(struct sockaddr_in *address)
{
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    cr_assert_eq(bind(fd, (struct sockaddr *)address, sizeof(*address)), 0);
    cr_assert_eq(listen(fd, 1), 0);
    cr_assert_eq(getsockname(fd, (struct sockaddr *)address, &(socklen_t){sizeof(*address)}), 0);
    return fd;
}

/* Method: connect over loopback, and then move to an empty network namespace. From there, the
 * peer's socket is as invisible as one on another machine. */
Test(env_uv_peer_uid, a_listener_on_its_source_port_does_not_make_a_peer_local, .timeout = 20)
{
    struct sockaddr_in here = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}}, peer;
    int listener = listen_at(&here), client = socket(AF_INET, SOCK_STREAM, 0);
    cr_assert_eq(connect(client, (struct sockaddr *)&here, sizeof(here)), 0);
    int accepted = accept(listener, (struct sockaddr *)&peer, &(socklen_t){sizeof(peer)});
    cr_expect(env_uv_own(accepted));

    if (unshare(CLONE_NEWNET) != 0) cr_skip_test("only root can create a network namespace");
    cr_expect_not(env_uv_own(accepted));
    peer.sin_addr.s_addr = htonl(INADDR_ANY);
    (void)listen_at(&peer);
    cr_expect_not(env_uv_own(accepted), "the listener was mistaken for the peer");
}
