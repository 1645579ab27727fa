/* admin/bench/raw_sockets.c -- see raw_sockets.h.
 *
 * The writer reads a byte from a pipe for each message; the pipe's end ends it. Messages that wait
 * go out in one write for each socket, as any good server does it. */
#include "admin/bench/raw_sockets.h"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "log/base/codec.h"

enum { ORDERS_MAX = 16 }; /* Messages in one write. */

struct bare {
    pthread_t thread;
    int listener, orders[2]; /* The pipe. */
    int *sockets;
    unsigned count;
    struct buf text; /* ORDERS_MAX times. */
};

static bool accept_all(struct bare *bare)
{
    const int on = 1;
    for (unsigned i = 0; i < bare->count; i++) {
        bare->sockets[i] = accept4(bare->listener, NULL, NULL, SOCK_CLOEXEC);
        if (bare->sockets[i] < 0) return false;
        (void)setsockopt(bare->sockets[i], IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
    }
    return true;
}

static void *writer_run(void *arg)
{
    struct bare *bare = arg;
    char orders[ORDERS_MAX];
    ssize_t got = 0;
    bool fine = accept_all(bare);
    while (fine && (got = read(bare->orders[0], orders, sizeof(orders))) > 0) {
        size_t bytes = bare->text.len / ORDERS_MAX * (size_t)got;
        for (unsigned i = 0; i < bare->count && fine; i++)
            fine = send(bare->sockets[i], bare->text.data, bytes, MSG_NOSIGNAL) == (ssize_t)bytes;
    }
    for (unsigned i = 0; i < bare->count; i++)
        if (bare->sockets[i] >= 0) close(bare->sockets[i]);
    return NULL;
}

static bool begin(struct bare *bare, uint16_t *port)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t bytes = sizeof(address);
    bare->listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (bare->listener < 0 ||
        bind(bare->listener, (const struct sockaddr *)&address, sizeof(address)) != 0 ||
        listen(bare->listener, SOMAXCONN) != 0 ||
        getsockname(bare->listener, (struct sockaddr *)&address, &bytes) != 0 ||
        pipe(bare->orders) != 0)
        return false;
    *port = ntohs(address.sin_port);
    return pthread_create(&bare->thread, NULL, writer_run, bare) == 0;
}

static void bare_free(struct bare *bare)
{
    if (bare->listener >= 0) close(bare->listener);
    if (bare->orders[0] >= 0) close(bare->orders[0]);
    buf_free(&bare->text);
    free(bare->sockets);
    free(bare);
}

struct bare *bare_open(unsigned count, struct slice text, uint16_t *port)
{
    struct bare *bare = mem_zero(sizeof(*bare));
    bare->count = count;
    bare->listener = bare->orders[0] = bare->orders[1] = -1;
    bare->sockets = mem_alloc(count * sizeof(bare->sockets[0]));
    for (unsigned i = 0; i < count; i++)
        bare->sockets[i] = -1;
    for (unsigned i = 0; i < ORDERS_MAX; i++)
        buf_put(&bare->text, text.data, text.len);
    if (begin(bare, port)) return bare;
    if (bare->orders[1] >= 0) close(bare->orders[1]);
    bare_free(bare);
    return NULL;
}

void bare_say(struct bare *bare)
{
    const char order = 1;
    CHECK(write(bare->orders[1], &order, 1) == 1);
}

void bare_close(struct bare *bare)
{
    (void)shutdown(bare->listener, SHUT_RDWR); /* It may still wait for connections. */
    close(bare->orders[1]);
    CHECK(pthread_join(bare->thread, NULL) == 0);
    bare_free(bare);
}
