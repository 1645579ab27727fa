/* chatd/net/transport_ws_io.c -- intercepts the socket I/O of libwebsockets, to run it over our
 * TLS.
 *
 * A client's TLS session begins before we know that it wants a WebSocket. The library can neither
 * adopt a TLS session nor take I/O callbacks, and relaying through a socket pair would cost two
 * more descriptors per client. So the library gets the client's socket as if it were unencrypted.
 * The library calls recv() and send(), and this file defines both. These definitions override
 * libc's functions in the whole process, but behave differently only for the calling thread's
 * WebSockets.
 *
 * Invariant: the library never writes plaintext to a TLS client. A socket is removed from the
 * `sockets` table only when the library is done with it, or after ws_io_shutdown. */
#include <errno.h>
#include <openssl/ssl.h>
#include <stdlib.h>
#include <sys/socket.h>

#include "chatd/net/transport_impl.h"

enum {
    MASKED = 0x80,                /* The MASK bit, in the second byte of a frame. */
    TLS_BUFFER_BYTES = 17 * 1024, /* The size of OpenSSL's buffer for an unfinished record. */
};

/* This thread's WebSockets, indexed by descriptor. The table cannot be part of `struct transport`,
 * because recv() and send() get only a descriptor. */
static _Thread_local struct {
    struct ws_io **by_fd;
    size_t slots, count;
} sockets;

static struct ws_io *find(int fd)
{
    struct ws_io *io = (size_t)fd < sockets.slots ? sockets.by_fd[fd] : NULL;
    return io == NULL || io->in_tls ? NULL : io;
}

static void set_tls_bytes(struct conn *conn, size_t bytes)
{
    conn->t->conns.tls_bytes += bytes - conn->tls_bytes;
    conn->tls_bytes = bytes;
}

/* End a call to OpenSSL, and convert its result to that of a system call. */
static ssize_t leave_tls(struct ws_io *io, ssize_t result)
{
    io->in_tls = false;
    set_tls_bytes(io->conn, (size_t)(SSL_has_pending(io->tls) + io->blocked) * TLS_BUFFER_BYTES);
    if (result >= 0) return result;
    errno = result == LINK_LATER ? EAGAIN : ECONNRESET;
    return -1;
}

/* Close the connection if the client's first frame is not masked. RFC 6455, section 5.1 requires
 * that, but libwebsockets does not check it. One frame is enough, because a client masks either all
 * of its frames or none. */
static void check_first_frame(struct ws_io *io, const uint8_t *bytes, size_t count)
{
    for (size_t i = 0; i < count && io->head_bytes < 2; i++)
        if (++io->head_bytes == 2 && (bytes[i] & MASKED) == 0)
            conn_close(io->conn, CLOSE_PROTOCOL, "client frames must be masked");
}

ssize_t recv(int fd, void *buf, size_t n, int flags)
{
    struct ws_io *io = find(fd);
    ssize_t got = -1;
    if (io == NULL) return recvfrom(fd, buf, n, flags, NULL, NULL);
    if (!io->conn->opened) {
        errno = EAGAIN; /* Do not read frames until the library has answered the handshake. */
    } else if (io->tls == NULL) {
        got = recvfrom(fd, buf, n, flags, NULL, NULL);
    } else {
        io->in_tls = true;
        got = leave_tls(io, link_tls_read(io->tls, buf, n));
    }
    if (got <= 0) return got;
    check_first_frame(io, buf, (size_t)got);
    if (ws_io_pending(io)) ws_io_read_later(io);
    return got;
}

/* OpenSSL requires that a partial write is retried with the same bytes. That holds here, because
 * libwebsockets always sends its unsent bytes first. */
ssize_t send(int fd, const void *buf, size_t n, int flags)
{
    struct ws_io *io = find(fd);
    size_t taken = 0;
    ssize_t sent = 0;
    if (io != NULL) io->written = true;
    if (io == NULL || io->tls == NULL) return sendto(fd, buf, n, flags, NULL, 0);
    io->in_tls = true;
    while (taken < n && (sent = link_tls_write(io->tls, (const char *)buf + taken, n - taken)) > 0)
        taken += (size_t)sent;
    io->blocked = sent == LINK_LATER;
    return leave_tls(io, taken > 0 && sent != LINK_DEAD ? (ssize_t)taken : sent);
}

bool ws_io_pending(const struct ws_io *io)
{
    return io->tls != NULL && SSL_pending(io->tls) > 0;
}

void ws_io_read_later(struct ws_io *io)
{
    struct transport_ws *ws = &io->conn->t->ws;
    if (list_empty(&io->unread)) list_append(&ws->unread, &io->unread);
    uv_idle_start(&ws->idle, transport_stay_awake);
}

void ws_io_open(struct ws_io *io, struct conn *conn)
{
    *io = (struct ws_io){.conn = conn};
    io->fd = link_give(conn, &io->tls);
    list_init(&io->unread);
    if ((size_t)io->fd >= sockets.slots) {
        size_t slots = 2 * (size_t)io->fd + 1;
        struct ws_io **by_fd = mem_zero(slots * sizeof(struct ws_io *));
        for (size_t fd = 0; fd < sockets.slots; fd++)
            by_fd[fd] = sockets.by_fd[fd];
        free(sockets.by_fd);
        sockets.by_fd = by_fd;
        sockets.slots = slots;
    }
    CHECK(sockets.by_fd[io->fd] == NULL);
    sockets.by_fd[io->fd] = io;
    sockets.count++;
}

void ws_io_shutdown(struct ws_io *io)
{
    if (io->tls == NULL) return;
    io->in_tls = true;
    link_tls_shutdown(io->tls);
    io->in_tls = false;
    shutdown(io->fd, SHUT_WR);
}

void ws_io_close(struct ws_io *io)
{
    CHECK(find(io->fd) == io);
    list_remove(&io->unread);
    set_tls_bytes(io->conn, 0);
    SSL_free(io->tls);
    sockets.by_fd[io->fd] = NULL;
    if (--sockets.count > 0) return;
    free(sockets.by_fd);
    sockets.by_fd = NULL;
    sockets.slots = 0;
}
