/* chatd/net/transport_accept.c -- who may connect: the listening socket and its limits.
 *
 * Happy path: the socket is readable, up to 64 connections are accepted and wait for their request.
 * Failures: too many sockets, or too many unfinished handshakes of one address: an answer that says
 * so. No file descriptor left: the spare one is given up to take one connection and drop it,
 * then accepting pauses; the loop never spins on a socket it cannot accept from. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "chatd/net/sock.h"
#include "chatd/net/transport_impl.h"

enum {
    ACCEPTS_PER_WAKE = 64, /* Then the open connections have their turn. */
    ACCEPT_PAUSE_MS = 100,
    LISTEN_BACKLOG = 4096, /* The kernel cuts it to net.core.somaxconn. */
};

/* ---- unfinished handshakes per address ---- */

static struct ip_count **ip_find(struct transport *t, uint64_t ip)
{
    uint64_t spread = ip * 0x9E3779B97F4A7C15u; /* Knuth's multiplier: neighbours fall apart. */
    struct ip_count **at = &t->door.ips[spread >> 56];
    while (*at != NULL && (*at)->ip != ip)
        at = &(*at)->next;
    return at;
}

/* A proxy asks for many, and sends whole heads. Any other address leaves half of all sockets to the
 * others. */
bool handshake_begin(struct conn *conn)
{
    struct transport *t = conn->t;
    if (conn->from.proxied) return true;
    struct ip_count **at = ip_find(t, conn->from.ip);
    if (*at == NULL) {
        *at = mem_zero(sizeof(**at));
        (*at)->ip = conn->from.ip;
    }
    unsigned count = (*at)->count;
    if (count >= t->limits.handshakes_per_ip ||
        2 * count * t->door.group->transports >= t->limits.conns_max)
        return false;
    (*at)->count++;
    conn->from.counted = true;
    return true;
}

void handshake_done(struct conn *conn)
{
    if (!conn->from.counted) return;
    conn->from.counted = false;
    struct ip_count **at = ip_find(conn->t, conn->from.ip);
    CHECK(*at != NULL);
    CHECK((*at)->count > 0);
    if (--(*at)->count > 0) return;
    struct ip_count *empty = *at;
    *at = empty->next;
    free(empty);
}

/* ---- accepting ---- */

/* Without waiting for the request: it may cross the answer, and the client may not see it. Who
 * expects TLS cannot read it. */
static void refuse(struct transport *t, int fd, const char *status)
{
    char answer[160];
    int len = snprintf(answer, sizeof(answer),
                       "HTTP/1.1 %s\r\ncontent-length: 0\r\nretry-after: 5\r\n"
                       "cache-control: private, no-store\r\nconnection: close\r\n\r\n",
                       status);
    t->stats.refused++;
    t->stats.failed++;
    if (t->https == NULL) (void)!send(fd, answer, (size_t)len, MSG_NOSIGNAL | MSG_DONTWAIT);
    close(fd);
}

static bool take_place(struct transport *t)
{
    unsigned count = t->door.group->sockets;
    while (count < t->limits.conns_max)
        if (atomic_compare_exchange_weak(&t->door.group->sockets, &count, count + 1)) return true;
    t->stats.over_limit++;
    return false;
}

/* The status for one more socket; 0: it may stay. */
static int judge(struct conn *conn, const char **why)
{
    *why = "too many connections";
    if (!take_place(conn->t)) return 503;
    conn->from.admitted = handshake_begin(conn);
    if (conn->from.admitted) return 0;
    conn->t->door.group->sockets--;
    *why = "too many unfinished requests from this address";
    return 429;
}

static bool is_loopback(const uint8_t address[16])
{
    struct in6_addr ip;
    memcpy(&ip, address, sizeof(ip));
    return IN6_IS_ADDR_LOOPBACK(&ip) || (IN6_IS_ADDR_V4MAPPED(&ip) && address[12] == 127);
}

static void serve(struct transport *t, int fd, const struct sockaddr_storage *from)
{
    const char *why;
    uint8_t address[16];
    struct conn *conn = conn_create(t);
    sock_address(from, address);
    conn->from.ip = conn->from.client = sock_host(address);
    conn->from.proxied = is_proxy(t, address);
    conn->from.may_be_plain =
        conn->from.proxied || t->proxies.plain_for_all || is_loopback(address);
    int status = judge(conn, &why);
    if (status != 0 && t->door.refusals == REFUSALS_MAX) {
        conn_destroy(conn);
        refuse(t, fd, "503 Service Unavailable");
        return;
    }
    conn->from.refused = status != 0;
    t->door.refusals += conn->from.refused;
    t->stats.accepted += !conn->from.refused;
    sock_nodelay(fd);
    http_open(conn, status, why);
    if (!link_open(conn, fd))
        conn_destroy(conn);
    else if (t->https == NULL)
        http_begin(conn);
}

static void accept_ready(uv_poll_t *poll, int status, int events);

static void retry_fired(uv_timer_t *timer)
{
    struct transport *t = timer->data;
    if (t->door.listen_fd < 0) return;
    CHECK(uv_poll_start(&t->door.poll, UV_READABLE, accept_ready) == 0);
}

static void accept_pause(struct transport *t)
{
    uv_poll_stop(&t->door.poll);
    CHECK(uv_timer_start(&t->door.retry, retry_fired, ACCEPT_PAUSE_MS, 0) == 0);
}

/* Without a descriptor the waiting client would wait for ever, and the poll would spin. */
static void out_of_files(struct transport *t)
{
    t->stats.no_files++;
    if (t->door.spare_fd >= 0) close(t->door.spare_fd);
    int fd = accept4(t->door.listen_fd, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);
    t->stats.over_limit += fd >= 0;
    if (fd >= 0) refuse(t, fd, "503 Service Unavailable");
    t->door.spare_fd = open("/dev/null", O_RDONLY | O_CLOEXEC);
    accept_pause(t);
}

/* Accept at most max; true: there may be more. */
static bool accept_some(struct transport *t, int max)
{
    struct sockaddr_storage from;
    for (int i = 0; i < max; i++) {
        socklen_t bytes = sizeof(from);
        int fd = accept4(t->door.listen_fd, (struct sockaddr *)&from, &bytes,
                         SOCK_NONBLOCK | SOCK_CLOEXEC);
        if (fd >= 0) {
            serve(t, fd, &from);
            continue;
        }
        if (errno == EINTR || errno == ECONNABORTED) continue;
        if (errno == EMFILE || errno == ENFILE || errno == ENOMEM || errno == ENOBUFS)
            out_of_files(t);
        return false;
    }
    return true;
}

static void accept_ready(uv_poll_t *poll, int status, int events)
{
    (void)events;
    if (status < 0) return;
    if (line_long(poll->data))
        accept_pause(poll->data);
    else
        (void)accept_some(poll->data, ACCEPTS_PER_WAKE); /* The poll tells again of what is left. */
}

/* ---- start and end ---- */

/* Not shared: another socket that listens there is in the way. */
int transport_probe(const char *host, uint16_t port)
{
    int fd;
    int rv = sock_bind(host, port, false, &fd);
    if (rv == 0) close(fd);
    return rv;
}

/* Shared: each worker, and each process, has a socket of its own on the port. */
int accept_open(struct transport *t, const char *host, uint16_t port)
{
    t->door.listen_fd = t->door.spare_fd = -1;
    int rv = sock_bind(host, port, true, &t->door.listen_fd);
    if (rv != 0) return rv;
    if (listen(t->door.listen_fd, LISTEN_BACKLOG) != 0) return err_from_errno(errno);
    t->door.spare_fd = open("/dev/null", O_RDONLY | O_CLOEXEC);
    if (t->door.spare_fd < 0) return err_from_errno(errno);
    t->door.port = sock_port(t->door.listen_fd);
    return 0; /* After an error accept_free closes what is open. */
}

void accept_start(struct transport *t)
{
    CHECK(uv_poll_init(t->loop, &t->door.poll, t->door.listen_fd) == 0);
    CHECK(uv_timer_init(t->loop, &t->door.retry) == 0);
    t->door.poll.data = t->door.retry.data = t;
    CHECK(uv_poll_start(&t->door.poll, UV_READABLE, accept_ready) == 0);
}

/* The kernel resets who waits in the backlog of a socket that closes: they are taken first. */
void accept_stop(struct transport *t)
{
    if (t->door.listen_fd < 0) return;
    while (!t->ended && accept_some(t, ACCEPTS_PER_WAKE))
        continue;
    uv_close((uv_handle_t *)&t->door.poll, NULL);
    uv_close((uv_handle_t *)&t->door.retry, NULL);
    close(t->door.listen_fd);
    t->door.listen_fd = -1;
}

void accept_free(struct transport *t)
{
    if (t->door.listen_fd >= 0) close(t->door.listen_fd);
    if (t->door.spare_fd >= 0) close(t->door.spare_fd);
    for (size_t i = 0; i < IP_BUCKETS; i++)
        CHECK(t->door.ips[i] == NULL);
}
