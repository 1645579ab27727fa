/* chatd/net/transport_link.c -- polls, reads and writes a client's socket, with or without TLS.
 *
 * After link_open and any TLS handshake (transport_tls.c), link_wait selects the poll events to
 * wait for, and http_polled handles them. A connection that is upgraded to a WebSocket gives up its
 * `struct link`.
 *
 * TLS decrypts whole records, so OpenSSL may have buffered input while the socket is not readable.
 * The event loop cannot see that input, so in that case we also poll for writability, just to get
 * an immediate callback. */
#include <errno.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "chatd/net/http_impl.h"
#include "chatd/net/https.h"

/* ---- events ---- */

static void polled(uv_poll_t *poll, int status, int events);

static void watch(struct link *link)
{
    link->more = link->tls != NULL && (link->events & UV_READABLE) && SSL_pending(link->tls) > 0;
    int events = link->events | (link->more ? UV_WRITABLE : 0);
    if (events == 0)
        uv_poll_stop(&link->poll);
    else
        CHECK(uv_poll_start(&link->poll, events, polled) == 0);
}

static void polled(uv_poll_t *poll, int status, int events)
{
    struct link *link = CONTAINER_OF(poll, struct link, poll);
    struct conn *conn = link->conn;
    if (link->more) {
        events = (events & link->events) | UV_READABLE;
        link->more = false;
        CHECK(uv_poll_start(&link->poll, link->events, polled) == 0);
    }
    if (status < 0)
        conn_destroy(conn);
    else if (link->handshaking)
        line_join(conn);
    else
        http_polled(conn, events);
}

void link_wait(struct conn *conn, int events)
{
    conn->link->events = events;
    watch(conn->link);
}

/* ---- reading and writing ---- */

static ssize_t socket_result(ssize_t bytes)
{
    if (bytes >= 0) return bytes;
    return errno == EAGAIN || errno == EINTR ? LINK_LATER : LINK_DEAD;
}

/* Convert the result of a TLS read or write. Only the SSL error `awaited` means "try later".
 * WANT_WRITE from a read, or WANT_READ from a write, is treated as fatal. That happens only if a
 * client stalls during a key update, and retrying would spin. */
static ssize_t tls_result(SSL *tls, int bytes, int awaited)
{
    if (bytes > 0) return bytes;
    int error = SSL_get_error(tls, bytes);
    if (error == SSL_ERROR_ZERO_RETURN) return 0;
    if (error == awaited) return LINK_LATER;
    SSL_set_quiet_shutdown(tls, 1); /* OpenSSL must not send anything after an error. */
    return LINK_DEAD;
}

/* Clear OpenSSL's per-thread error queue. A stale error, such as one from a token with a bad
 * signature, would be attributed to this connection. */
static SSL *tls_ready(SSL *tls)
{
    ERR_clear_error();
    return tls;
}

ssize_t link_tls_read(SSL *tls, void *to, size_t bytes)
{
    return tls_result(tls, SSL_read(tls_ready(tls), to, (int)bytes), SSL_ERROR_WANT_READ);
}

ssize_t link_tls_write(SSL *tls, const void *from, size_t bytes)
{
    int part = bytes < CONN_WRITE_BYTES ? (int)bytes : CONN_WRITE_BYTES;
    ssize_t sent = tls_result(tls, SSL_write(tls_ready(tls), from, part), SSL_ERROR_WANT_WRITE);
    return sent == 0 ? LINK_DEAD : sent;
}

void link_tls_shutdown(SSL *tls)
{
    if (SSL_is_init_finished(tls)) (void)!SSL_shutdown(tls);
    ERR_clear_error();
}

ssize_t link_read(struct conn *conn, void *to, size_t bytes)
{
    struct link *link = conn->link;
    if (link->tls == NULL) return socket_result(recv(link->fd, to, bytes, 0));
    ssize_t got = link_tls_read(link->tls, to, bytes);
    if (SSL_pending(link->tls) > 0) watch(link);
    return got;
}

ssize_t link_peek(struct conn *conn, void *to, size_t bytes)
{
    struct link *link = conn->link;
    if (link->tls == NULL) return socket_result(recv(link->fd, to, bytes, MSG_PEEK));
    return tls_result(link->tls, SSL_peek(tls_ready(link->tls), to, (int)bytes),
                      SSL_ERROR_WANT_READ);
}

/* Write one TLS record. OpenSSL requires that an unfinished write is retried with the same bytes.
 * That holds here, because the caller has not consumed any of them. */
static ssize_t write_record(struct link *link, const struct iovec *parts, size_t count)
{
    uint8_t record[CONN_WRITE_BYTES];
    size_t bytes = 0;
    while (count > 0 && parts->iov_len == 0)
        parts++, count--;
    if (count == 0) return 0;
    if (count == 1 || parts->iov_len >= sizeof(record))
        return link_tls_write(link->tls, parts->iov_base, parts->iov_len);
    for (; count > 0 && bytes < sizeof(record); parts++, count--) {
        size_t room = sizeof(record) - bytes;
        size_t part = parts->iov_len < room ? parts->iov_len : room;
        if (part > 0) memcpy(record + bytes, parts->iov_base, part);
        bytes += part;
    }
    return link_tls_write(link->tls, record, bytes);
}

ssize_t link_write(struct conn *conn, const struct iovec *parts, size_t count)
{
    struct link *link = conn->link;
    const struct msghdr message = {.msg_iov = (struct iovec *)(uintptr_t)parts,
                                   .msg_iovlen = count};
    ssize_t sent = link->tls == NULL ? socket_result(sendmsg(link->fd, &message, MSG_NOSIGNAL))
                                     : write_record(link, parts, count);
    return sent == 0 ? LINK_DEAD : sent;
}

/* ---- opening and closing ---- */

bool link_open(struct conn *conn, int fd)
{
    struct transport *t = conn->t;
    struct link *link = mem_zero(sizeof(*link));
    *link = (struct link){.conn = conn, .fd = fd, .handshaking = t->https != NULL};
    if (t->https != NULL) link->tls = https_accept(t->https, fd);
    /* This fails if no certificate is loaded, or the kernel is out of memory. */
    if ((t->https != NULL && link->tls == NULL) || uv_poll_init(t->loop, &link->poll, fd) != 0) {
        SSL_free(link->tls);
        close(fd);
        free(link);
        return false;
    }
    conn->link = link;
    link_wait(conn, UV_READABLE);
    return true;
}

void link_end(struct conn *conn)
{
    if (conn->link->tls != NULL) link_tls_shutdown(conn->link->tls);
    shutdown(conn->link->fd, SHUT_WR);
}

bool link_peer_closed(const struct conn *conn)
{
    struct pollfd socket = {.fd = conn->link->fd, .events = POLLRDHUP};
    return poll(&socket, 1, 0) == 1;
}

static void poll_closed(uv_handle_t *handle)
{
    free(CONTAINER_OF((uv_poll_t *)handle, struct link, poll));
}

int link_give(struct conn *conn, SSL **tls)
{
    struct link *link = conn->link;
    *tls = link->tls;
    conn->link = NULL;
    uv_close((uv_handle_t *)&link->poll, poll_closed);
    return link->fd;
}

void link_close(struct conn *conn)
{
    struct link *link = conn->link;
    if (link == NULL) return;
    conn->link = NULL;
    if (link->tls != NULL) link_tls_shutdown(link->tls);
    SSL_free(link->tls);
    uv_close((uv_handle_t *)&link->poll, poll_closed);
    close(link->fd);
}
