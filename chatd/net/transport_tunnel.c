/* chatd/net/transport_tunnel.c -- what a WebSocket over TLS says: carried between the client's
 * link, which is encrypted, and the socket that the library has, which is not.
 *
 * Happy path: whatever one side brings, the other takes at once. What it does not take is kept, and
 * no more is read until it did: so each way holds one read, and the kernel the rest.
 * The end: of the client's side the library hears by the end of its socket. When the library has
 * ended, what it said last is still carried to the client, as far as that takes it at once. */
#include <errno.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "chatd/net/transport_impl.h"

enum { NEAR_BYTES = 64 * 1024 }; /* What the kernel holds for a client that reads slowly. */

struct tunnel {
    uv_poll_t poll;
    struct conn *conn; /* Borrowed, until tunnel_close. */
    int fd;            /* The library has the other end. */
    struct buf in;     /* From the client; the library has yet to take it. */
    struct buf out;    /* The other way. */
    bool ended;        /* The client sends no more. */
};

static void polled(uv_poll_t *poll, int status, int events);

static void watch(struct tunnel *tunnel)
{
    int near = (tunnel->out.len == 0 ? UV_READABLE : 0) | (tunnel->in.len > 0 ? UV_WRITABLE : 0);
    int far = (tunnel->in.len == 0 && !tunnel->ended ? UV_READABLE : 0) |
              (tunnel->out.len > 0 ? UV_WRITABLE : 0);
    if (near == 0)
        uv_poll_stop(&tunnel->poll);
    else
        CHECK(uv_poll_start(&tunnel->poll, near, polled) == 0);
    link_wait(tunnel->conn, far);
}

/* Keep what follows the first `taken` bytes. */
static void keep_rest(struct buf *kept, struct slice bytes, size_t taken)
{
    struct buf rest = {.data = NULL};
    if (taken < bytes.len) buf_put(&rest, (const uint8_t *)bytes.data + taken, bytes.len - taken);
    buf_free(kept); /* bytes may lie there. */
    *kept = rest;
}

/* False: the socket is dead. */
static bool to_library(struct tunnel *tunnel, struct slice bytes)
{
    ssize_t sent = send(tunnel->fd, bytes.data, bytes.len, MSG_NOSIGNAL);
    if (sent < 0 && errno != EAGAIN && errno != EINTR) return false;
    keep_rest(&tunnel->in, bytes, sent < 0 ? 0 : (size_t)sent);
    return true;
}

static bool to_client(struct tunnel *tunnel, struct slice bytes)
{
    size_t taken = 0;
    ssize_t sent = 0;
    while (taken < bytes.len && sent >= 0) {
        const struct iovec part = {(uint8_t *)(uintptr_t)bytes.data + taken, bytes.len - taken};
        sent = link_write(tunnel->conn, &part, 1);
        if (sent > 0) taken += (size_t)sent;
    }
    keep_rest(&tunnel->out, bytes, taken);
    return sent != LINK_DEAD;
}

static bool from_client(struct tunnel *tunnel)
{
    uint8_t *bytes = tunnel->conn->t->scratch;
    if (tunnel->in.len > 0 || tunnel->ended) return true;
    ssize_t got = link_read(tunnel->conn, bytes, sizeof(tunnel->conn->t->scratch));
    if (got > 0) return to_library(tunnel, (struct slice){bytes, (size_t)got});
    tunnel->ended = got == 0;
    if (tunnel->ended) shutdown(tunnel->fd, SHUT_WR);
    return got != LINK_DEAD;
}

/* *more: something came, and the client took all of it. */
static bool from_library(struct tunnel *tunnel, bool *more)
{
    uint8_t *bytes = tunnel->conn->t->scratch;
    *more = false;
    if (tunnel->out.len > 0) return true;
    ssize_t got = recv(tunnel->fd, bytes, sizeof(tunnel->conn->t->scratch), 0);
    if (got <= 0) return true; /* Of its end the library tells by its callbacks. */
    bool good = to_client(tunnel, (struct slice){bytes, (size_t)got});
    *more = good && tunnel->out.len == 0;
    return good;
}

static void polled(uv_poll_t *poll, int status, int events)
{
    struct tunnel *tunnel = CONTAINER_OF(poll, struct tunnel, poll);
    bool good = status == 0, more;
    if (good && (events & UV_WRITABLE) && tunnel->in.len > 0)
        good = to_library(tunnel, buf_bytes(&tunnel->in));
    if (good && (events & UV_READABLE)) good = from_library(tunnel, &more);
    if (good)
        watch(tunnel);
    else
        conn_destroy(tunnel->conn);
}

void tunnel_polled(struct tunnel *tunnel, int events)
{
    bool good = true;
    if ((events & UV_WRITABLE) && tunnel->out.len > 0)
        good = to_client(tunnel, buf_bytes(&tunnel->out));
    if (good && (events & UV_READABLE)) good = from_client(tunnel);
    if (good)
        watch(tunnel);
    else
        conn_destroy(tunnel->conn);
}

bool tunnel_backlog(const struct tunnel *tunnel)
{
    return tunnel->out.len > 0;
}

/* ---- begin and end ---- */

struct tunnel *tunnel_open(struct conn *conn, int *fd)
{
    int ends[2], bytes = NEAR_BYTES;
    struct tunnel *tunnel = mem_zero(sizeof(*tunnel));
    *fd = -1;
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends) != 0) {
        free(tunnel);
        return NULL;
    }
    setsockopt(ends[1], SOL_SOCKET, SO_SNDBUF, &bytes, sizeof(bytes));
    *tunnel = (struct tunnel){.conn = conn, .fd = ends[0]};
    CHECK(uv_poll_init(conn->t->loop, &tunnel->poll, tunnel->fd) == 0);
    CHECK(uv_poll_start(&tunnel->poll, UV_READABLE, polled) == 0);
    *fd = ends[1];
    return tunnel;
}

static void poll_closed(uv_handle_t *handle)
{
    free(CONTAINER_OF((uv_poll_t *)handle, struct tunnel, poll));
}

void tunnel_close(struct tunnel *tunnel)
{
    bool more;
    while (from_library(tunnel, &more) && more)
        continue;
    buf_free(&tunnel->in);
    buf_free(&tunnel->out);
    close(tunnel->fd);
    uv_close((uv_handle_t *)&tunnel->poll, poll_closed);
}
