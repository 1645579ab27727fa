/* chatd/net/transport_link.c -- the socket of one client on the loop: when it may be read or
 * written, and doing so, with TLS or without.
 *
 * Happy path: link_open, a handshake of TLS (transport_tls.c), then link_wait for what the phase of
 * the connection needs; each event goes to its requests or to its WebSocket. Without TLS that has
 * no link any more, once its first frame is there.
 * TLS hands out whole records, so some of one may wait in memory while the socket is silent. The
 * loop does not see that: it is asked for a writable socket then, which is at hand. */
#include <errno.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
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
    else if (link->tls != NULL && !SSL_is_init_finished(link->tls))
        line_join(conn);
    else if (conn->websocket != NULL)
        websocket_polled(conn, events);
    else
        http_polled(conn, events);
}

void link_wait(struct conn *conn, int events)
{
    conn->link->events = events;
    watch(conn->link);
}

/* ---- bytes ---- */

static ssize_t of_socket(ssize_t bytes)
{
    if (bytes >= 0) return bytes;
    return errno == EAGAIN || errno == EINTR ? LINK_LATER : LINK_DEAD;
}

static ssize_t of_tls(struct link *link, int bytes)
{
    if (bytes > 0) return bytes;
    int error = SSL_get_error(link->tls, bytes);
    if (error == SSL_ERROR_ZERO_RETURN) return 0;
    if (error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE) return LINK_LATER;
    SSL_set_quiet_shutdown(link->tls, 1); /* Nothing may be said after an error. */
    return LINK_DEAD;
}

/* OpenSSL keeps errors by thread, whoever made them. One that is left there, as by a token with a
 * bad signature, would pass for this client's. */
static SSL *tls_ready(struct link *link)
{
    ERR_clear_error();
    return link->tls;
}

ssize_t link_read(struct conn *conn, void *to, size_t bytes)
{
    struct link *link = conn->link;
    if (link->tls == NULL) return of_socket(recv(link->fd, to, bytes, 0));
    ssize_t got = of_tls(link, SSL_read(tls_ready(link), to, (int)bytes));
    if (SSL_pending(link->tls) > 0) watch(link);
    return got;
}

ssize_t link_peek(struct conn *conn, void *to, size_t bytes)
{
    struct link *link = conn->link;
    if (link->tls == NULL) return of_socket(recv(link->fd, to, bytes, MSG_PEEK));
    return of_tls(link, SSL_peek(tls_ready(link), to, (int)bytes));
}

/* One record of TLS. A write that was not finished is made again with the same bytes: so OpenSSL
 * wants it, and so they come, since nothing was taken from them. */
static ssize_t write_record(struct link *link, const struct iovec *parts, size_t count)
{
    uint8_t record[CONN_WRITE_BYTES];
    size_t bytes = 0;
    while (count > 0 && parts->iov_len == 0)
        parts++, count--;
    if (count == 0) return 0;
    if (count == 1 || parts->iov_len >= sizeof(record)) {
        size_t part = parts->iov_len < sizeof(record) ? parts->iov_len : sizeof(record);
        return of_tls(link, SSL_write(tls_ready(link), parts->iov_base, (int)part));
    }
    for (; count > 0 && bytes < sizeof(record); parts++, count--) {
        size_t room = sizeof(record) - bytes;
        size_t part = parts->iov_len < room ? parts->iov_len : room;
        if (part > 0) memcpy(record + bytes, parts->iov_base, part);
        bytes += part;
    }
    return of_tls(link, SSL_write(tls_ready(link), record, (int)bytes));
}

ssize_t link_write(struct conn *conn, const struct iovec *parts, size_t count)
{
    struct link *link = conn->link;
    const struct msghdr message = {.msg_iov = (struct iovec *)(uintptr_t)parts,
                                   .msg_iovlen = count};
    ssize_t sent = link->tls == NULL ? of_socket(sendmsg(link->fd, &message, MSG_NOSIGNAL))
                                     : write_record(link, parts, count);
    return sent == 0 ? LINK_DEAD : sent;
}

/* ---- begin and end ---- */

bool link_open(struct conn *conn, int fd)
{
    struct transport *t = conn->t;
    struct link *link = mem_zero(sizeof(*link));
    *link = (struct link){.conn = conn, .fd = fd};
    if (t->https != NULL) link->tls = https_accept(t->https, fd);
    /* Without a certificate, or without memory in the kernel. */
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
    if (conn->link->tls != NULL) (void)!SSL_shutdown(conn->link->tls);
    shutdown(conn->link->fd, SHUT_WR);
}

static void poll_closed(uv_handle_t *handle)
{
    free(CONTAINER_OF((uv_poll_t *)handle, struct link, poll));
}

int link_give(struct conn *conn)
{
    struct link *link = conn->link;
    CHECK(link->tls == NULL);
    conn->link = NULL;
    uv_close((uv_handle_t *)&link->poll, poll_closed);
    return link->fd;
}

void link_close(struct conn *conn)
{
    struct link *link = conn->link;
    if (link == NULL) return;
    conn->link = NULL;
    if (link->tls != NULL && SSL_is_init_finished(link->tls)) (void)!SSL_shutdown(link->tls);
    SSL_free(link->tls);
    ERR_clear_error();
    uv_close((uv_handle_t *)&link->poll, poll_closed);
    close(link->fd);
}
