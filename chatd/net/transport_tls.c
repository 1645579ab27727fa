/* chatd/net/transport_tls.c -- runs TLS handshakes, a few at a time.
 *
 * A handshake costs as much CPU as a hundred messages. When a front-end dies, thousands of clients
 * reconnect at once, and they must not delay established connections.
 * Sockets that are ready for their next handshake step join a queue, and each loop iteration serves
 * the first few. While the queue is long, new connections stay in the kernel's backlog.
 * A client that sends plain HTTP is pointed to HTTPS (transport_http.c). Other input ends the
 * connection. */
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/socket.h>

#include "chatd/net/http_impl.h"

enum {
    /* Handshake steps per loop iteration. Together they take 1 to 5 ms, depending on the key
     * type. */
    STEPS_PER_TURN = 8,
    /* Stop accepting connections at this queue length, which is about 100 ms of work. */
    HANDSHAKE_QUEUE_MAX = 256,
    TLS_HANDSHAKE = 22, /* The first byte that a TLS client sends. */
};

void line_join(struct conn *conn)
{
    struct transport_line *line = &conn->t->line;
    link_wait(conn, 0);
    if (line->first == NULL) uv_idle_start(&line->idle, transport_stay_awake);
    conn->link->in_line = true;
    conn->link->before = line->last;
    if (line->last != NULL)
        line->last->link->behind = conn;
    else
        line->first = conn;
    line->last = conn;
    line->count++;
}

void line_leave(struct conn *conn)
{
    struct transport_line *line = &conn->t->line;
    struct link *link = conn->link;
    if (link == NULL || !link->in_line) return;
    if (link->before != NULL)
        link->before->link->behind = link->behind;
    else
        line->first = link->behind;
    if (link->behind != NULL)
        link->behind->link->before = link->before;
    else
        line->last = link->before;
    link->in_line = false;
    link->before = link->behind = NULL;
    line->count--;
    if (line->first == NULL) uv_idle_stop(&line->idle);
}

bool line_long(const struct transport *t)
{
    return t->line.count >= HANDSHAKE_QUEUE_MAX;
}

/* Detect plain HTTP before the handshake starts: users often type http instead of https. */
static bool is_plain_http(const struct link *link)
{
    uint8_t first;
    return SSL_in_before(link->tls) && recv(link->fd, &first, 1, MSG_PEEK) == 1 &&
           first != TLS_HANDSHAKE;
}

static void step(struct conn *conn)
{
    struct link *link = conn->link;
    if (is_plain_http(link)) {
        SSL_free(link->tls);
        link->tls = NULL;
        link->handshaking = false;
        http_begin(conn);
        return;
    }
    int rv = SSL_do_handshake(link->tls);
    int error = SSL_get_error(link->tls, rv);
    bool waits = error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE;
    ERR_clear_error();
    /* Do not count a close without data as a failure: load balancer health checks do that. */
    if (rv != 1 && !waits && BIO_number_read(SSL_get_rbio(link->tls)) > 0) conn->t->stats.failed++;
    link->handshaking = rv != 1;
    if (rv == 1)
        http_begin(conn);
    else if (waits)
        link_wait(conn, error == SSL_ERROR_WANT_READ ? UV_READABLE : UV_WRITABLE);
    else
        conn_destroy(conn);
}

void line_turn(struct transport *t)
{
    for (int steps = 0; steps < STEPS_PER_TURN && t->line.first != NULL; steps++) {
        struct conn *conn = t->line.first;
        line_leave(conn);
        step(conn);
    }
}
