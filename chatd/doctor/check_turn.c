/* chatd/doctor/check_turn.c -- create and delete an allocation on a TURN server. The check uses
 * credentials like those that chatd gives to browsers. */
#include <errno.h>
#include <netdb.h>
#include <poll.h>
#include <regex.h>
#include <unistd.h>

#include "chatd/calls/turn.h"
#include "chatd/doctor/report.h"
#include "chatd/doctor/stun.h"
#include "chatd/doctor/tcp_probe.h"
#include "log/base/bytes.h"

enum {
    RETRY_FIRST_MS = 500, /* Over UDP, the wait doubles after each attempt: 3.5 s in all. */
    RETRY_LAST_MS = 2000,
    DATAGRAM_BYTES_MAX = 4096,
};

static const struct problem REFUSALS[] = {
    {"credentials", "The relay rejected the credentials that chatd gives to users.",
     "The file in turn must contain the relay's static-auth-secret, and the relay needs "
     "use-auth-secret. If both are right, compare the clocks of the two machines.",
     .match = "error 401"},
    {"capacity", "The relay has reached its quota, or has no free port.",
     "Check the relay's total-quota, user-quota, min-port, max-port and relay-ip.",
     .match = "error 486|error 508"},
    {"redirect", "The relay redirects clients to another server, which was not checked.",
     "To check that server, add its address to turn.", .match = "error 300", .warning = true},
    {"rejected", "The relay refused to create an allocation.",
     "Allow UDP relaying on the relay (no no-udp-relay), and check its log.", .match = NULL},
};

struct relay {
    struct doctor *doctor;
    const char *host, *port;
    bool udp, tls;
    int fd;                  /* The UDP socket, or -1. */
    struct tcp_probe stream; /* The TCP or TLS connection, used when `fd` is -1. */
    const char *address;     /* The server's address. */
    struct stun_request request;
    struct stun_response response;
};

/* Parse a TURN URI (RFC 7065). Browsers always use TCP for "turns:", regardless of `transport`. */
static bool parse_address(struct relay *relay, const char *uri)
{
    enum { SECURE = 1, HOST, PORT = 4, TRANSPORT = 6, PARTS };
    struct task *task = relay->doctor->task;
    regex_t syntax;
    regmatch_t found[PARTS];
    const char *parts[PARTS];
    CHECK(regcomp(&syntax,
                  "^turn(s?):([[:alnum:]._-]+|\\[[[:xdigit:]:.]+])(:([0-9]{1,5}))?"
                  "(\\?transport=(udp|tcp))?$",
                  REG_EXTENDED) == 0);
    bool valid = regexec(&syntax, uri, PARTS, found, 0) == 0;
    regfree(&syntax);
    if (!valid) return false;
    for (size_t i = 0; i < PARTS; i++) {
        int from = found[i].rm_so, bytes = found[i].rm_eo - from;
        parts[i] = from < 0 ? "" : task_format(task, "%.*s", bytes, uri + from).data;
    }
    relay->tls = parts[SECURE][0] != '\0';
    relay->udp = !relay->tls && strcmp(parts[TRANSPORT], "tcp") != 0;
    relay->host = parts[HOST];
    relay->port = parts[PORT][0] != '\0' ? parts[PORT] : relay->tls ? "5349" : "3478";
    int64_t port = slice_integer(slice_str(relay->port));
    return port > 0 && port <= UINT16_MAX;
}

static const char *address_text(struct task *task, const void *address, socklen_t bytes)
{
    char *text = task_alloc(task, NI_MAXHOST);
    (void)getnameinfo(address, bytes, text, NI_MAXHOST, NULL, 0, NI_NUMERICHOST);
    return text;
}

/* ---- transports; each function returns an error, or NULL ---- */

/* Connect over UDP. Prefer the host's IPv4 address, because every browser can use IPv4. */
static const char *connect_udp(struct relay *relay)
{
    struct doctor *doctor = relay->doctor;
    const char *host = relay->host;
    struct addrinfo hints = {.ai_socktype = SOCK_DGRAM}, *all;
    if (host[0] == '[') host = TEXT(doctor, "%.*s", (int)strlen(host) - 2, host + 1);
    if (getaddrinfo(host, relay->port, &hints, &all) != 0)
        return TEXT(doctor, "Could not resolve host: %s", host);
    const struct addrinfo *at = all;
    while (at->ai_family != AF_INET && at->ai_next != NULL)
        at = at->ai_next;
    relay->address = address_text(doctor->task, at->ai_addr, at->ai_addrlen);
    relay->fd = socket(at->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    bool connected = relay->fd >= 0 && connect(relay->fd, at->ai_addr, at->ai_addrlen) == 0;
    const char *error = connected ? NULL : strerror(errno);
    freeaddrinfo(all);
    return error;
}

static const char *connect_stream(struct relay *relay)
{
    struct tcp_probe *stream = &relay->stream;
    const char *url =
        TEXT(relay->doctor, "http%s://%s:%s", relay->tls ? "s" : "", relay->host, relay->port);
    if (!tcp_probe_connect(relay->doctor->task, stream, url)) return stream->error;
    relay->address = stream->address;
    return NULL;
}

/* Send a request and wait for its response, with retries. Other datagrams, such as a second
 * response to the previous request, are skipped. */
static const char *exchange_udp(struct relay *relay, struct slice request)
{
    struct task *task = relay->doctor->task;
    struct pollfd readable = {.fd = relay->fd, .events = POLLIN};
    uint8_t *datagram = task_alloc(task, DATAGRAM_BYTES_MAX);
    for (int wait_ms = RETRY_FIRST_MS; wait_ms <= RETRY_LAST_MS; wait_ms *= 2) {
        if (send(relay->fd, request.data, request.len, 0) < 0) return strerror(errno);
        while (poll(&readable, 1, wait_ms) > 0) {
            ssize_t got = recv(relay->fd, datagram, DATAGRAM_BYTES_MAX, 0);
            if (got < 0) return strerror(errno);
            struct slice message = {datagram, (size_t)got};
            if (stun_read(message, relay->request.id, &relay->response)) return NULL;
        }
    }
    return "timed out waiting for a response over UDP";
}

static const char *exchange_stream(struct relay *relay, struct slice request)
{
    static const char OTHER[] = "the response is not STUN";
    struct tcp_probe *stream = &relay->stream;
    struct buf *message = task_buf(relay->doctor->task);
    if (!tcp_probe_write(stream, request) || !tcp_probe_read(stream, STUN_HEADER_BYTES, message))
        return stream->error;
    int bytes = stun_body_bytes(message->data);
    if (bytes < 0) return OTHER;
    if (!tcp_probe_read(stream, (size_t)bytes, message)) return stream->error;
    return stun_read(buf_bytes(message), relay->request.id, &relay->response) ? NULL : OTHER;
}

static const char *exchange(struct relay *relay)
{
    struct task *task = relay->doctor->task;
    struct buf *request = task_buf(task);
    put_u64(relay->request.id, env_random(task->env));
    stun_write(&relay->request, request);
    return (relay->udp ? exchange_udp : exchange_stream)(relay, buf_bytes(request));
}

/* ---- the allocation ---- */

/* Request an allocation. The first request has no credentials; the server's 401 response provides
 * the realm and the nonce for the second request. */
static const char *allocate(struct relay *relay)
{
    struct doctor *doctor = relay->doctor;
    const char *error = relay->udp ? connect_udp(relay) : connect_stream(relay);
    if (error == NULL) error = exchange(relay);
    if (error != NULL || relay->response.error != 401) return error;
    struct turn_login login =
        turn_login(doctor->task, doctor->config->turn_secret, "parley-doctor");
    relay->request.username = login.username;
    relay->request.password = login.password;
    relay->request.realm = relay->response.realm;
    relay->request.nonce = relay->response.nonce;
    return exchange(relay);
}

static void report_allocation(struct relay *relay)
{
    static const struct egress PUBLIC = {0};
    struct doctor *doctor = relay->doctor;
    const struct sockaddr_storage *relayed = &relay->response.relayed;
    const char *address = address_text(doctor->task, relayed, sizeof(*relayed));
    const char *transport = relay->udp ? "UDP" : "TCP";
    report_summary(doctor, "allocated a relay address on %s over %s", address,
                   relay->tls ? "TLS" : transport);
    if (relay->request.nonce.len == 0)
        REPORT(doctor, NULL, "open-relay", "The relay needs no credentials, so anyone can use it.",
               "Set use-auth-secret and static-auth-secret on the relay, and remove no-auth.",
               .warning = true);
    if (strcmp(address, relay->address) != 0 &&
        !egress_allows(&PUBLIC, (const struct sockaddr *)relayed, false))
        REPORT(doctor, NULL, "private-address",
               TEXT(doctor, "The relay is reached at %s, but it offers the private address %s.",
                    relay->address, address),
               "If the relay is behind NAT, set its external-ip to its public address.",
               .warning = true);
}

void check_turn(struct doctor *doctor)
{
    struct relay relay = {.doctor = doctor, .fd = -1};
    if (!parse_address(&relay, doctor->target)) {
        REPORT(doctor, NULL, "syntax", "Browsers reject this address, so calls cannot start.",
               "In turn, write turn:HOST:PORT, turn:HOST:PORT?transport=tcp or turns:HOST:PORT, "
               "without slashes.");
        return;
    }
    const char *error = allocate(&relay);
    const struct stun_response *response = &relay.response;
    if (error != NULL) {
        report_unreachable(doctor, error);
    } else if (response->error != 0) {
        const char *reason = task_copy(doctor->task, response->reason).data;
        (void)report_matching(doctor, REFUSALS,
                              TEXT(doctor, "error %d %s", response->error, reason));
    } else {
        report_allocation(&relay);
        relay.request.release = true;
        (void)exchange(&relay); /* On failure, the allocation will expire anyway. */
    }
    if (relay.fd >= 0) close(relay.fd);
}
