/* chatd/net/outgoing.h -- chatd's HTTP client, for push services, webhooks, S3, OpenSearch,
 * identity providers and all other URLs from users or settings.
 *
 * Plain HTTP is allowed only in the operator's networks (chatd/net/egress.h). Addresses are checked
 * at connect time, regardless of earlier DNS results. The same rules apply through reach->proxy.
 * The client follows no redirects, and ignores proxy environment variables by default.
 * raft/http/authorities.h defines the trusted certificates.
 * Requests run concurrently, and share one connection per host with HTTP/2. Hosts are served
 * round-robin, so a host that hangs delays only its own requests.
 * Owns: a thread, started by the first request. The caller keeps each request alive until `done`
 * runs.
 * Thread: the env's loop. `done` runs once, in a later iteration or in outgoing_destroy.
 * Bounds: see below. A full queue gives ERR_BUSY. */
#ifndef CHATD_NET_OUTGOING_H_
#define CHATD_NET_OUTGOING_H_

#include <netinet/in.h>

#include "chatd/net/egress.h"
#include "chatd/task/task.h"

enum {
    OUTGOING_MS = 10000,                   /* Request timeout, excluding time in the queue. */
    OUTGOING_IN_FLIGHT_MAX = 256,          /* Requests in flight; each may use a file descriptor. */
    OUTGOING_HOST_IN_FLIGHT_MAX = 32,      /* Requests in flight per host. */
    OUTGOING_HOST_MAX = 512,               /* Requests queued or in flight per host. */
    OUTGOING_MAX = 4096,                   /* Requests queued or in flight in total. */
    OUTGOING_BYTES_MAX = 64 * 1024,        /* The maximum size of a request body. */
    OUTGOING_ANSWER_BYTES_MAX = 64 * 1024, /* Longer responses are truncated. */
    OUTGOING_TYPE_BYTES = 128,
    OUTGOING_WHY_BYTES = 256,
};

struct outgoing;
struct outgoing *outgoing_create(struct env *env);
/* Cancel pending requests, and run their `done` callbacks before returning. Accepts NULL. */
void outgoing_destroy(struct outgoing *outgoing);

/* Details of a response and its connection, for diagnostics. */
struct outgoing_trace {
    struct buf *headers; /* The caller's buffer, which receives the raw response headers. */
    char local_address[INET6_ADDRSTRLEN];
    uint16_t remote_port;
};

struct outgoing_request {
    /* The inputs, which are borrowed until `done` is called. */
    const struct egress *reach; /* The addresses that may be contacted, and the proxy. */
    const char *url;            /* Must not contain credentials. */
    const char *const *headers; /* Optional NULL-terminated array of "Name: value". */
    struct slice body;          /* The POST body. A NULL slice means GET. */
    const char *method;         /* If set, overrides GET or POST. */
    uint32_t limit_ms;          /* The timeout; 0 uses OUTGOING_MS. */
    uint32_t connect_ms;        /* The connection timeout; 0 uses 5 seconds. */
    /* The size limit for the request and response bodies, or 0 for the defaults above. */
    size_t bytes_max;
    const char *ca_file; /* If set, only the CAs in this file are trusted. */
    /* Skip certificate verification, because the caller encrypts both request and response. */
    bool sealed;
    /* Obey the variables https_proxy and no_proxy. `reach` must allow all addresses. */
    bool environment_proxy;
    /* Give this request its own connection. A reused connection may have been dropped silently
     * while idle, and the request would then time out. */
    bool own_connection;
    /* Optional. A traced request uses HTTP/1.1, and treats a 1xx response as final. */
    struct outgoing_trace *trace;
    /* Optional: receives the body of a 2xx response piece by piece, on another thread. The body is
     * then not stored in `answer`. Return false to stop the transfer. */
    bool (*on_body)(struct outgoing_request *request, struct slice bytes);
    void (*done)(struct outgoing_request *request);

    /* Results. */
    int status;                     /* The HTTP status, or -1 with the reason in `why`. */
    uint64_t retry_after_ms;        /* From Retry-After; 0 if absent. */
    struct buf answer;              /* The start of the response body. The caller frees it. */
    bool truncated;                 /* The response was not read to its end. */
    bool unconnected;               /* No connection could be made. */
    uint32_t elapsed_ms;            /* The duration of the transfer, excluding time in the queue. */
    char type[OUTGOING_TYPE_BYTES]; /* The Content-Type; set before `on_body` is called. */
    struct buf *redirect_url;       /* If set, receives a redirect's URL, NUL-terminated. */
    char why[OUTGOING_WHY_BYTES];
    void *impl; /* `impl` and `task` are private. */
    struct task *task;
};
/* Queue a request. Errors: ERR_INVAL if url is not an HTTP(S) URL, ERR_TOO_BIG for the body,
 * ERR_BUSY if the queue is full, ERR_CANCELED if `outgoing` is NULL or being destroyed. */
MUST_CHECK int outgoing_submit(struct outgoing *outgoing, struct outgoing_request *request);
/* Like outgoing_submit, but the task waits for the response and owns `answer`. `done` is not used.
 */
MUST_CHECK int outgoing_fetch(struct task *task, struct outgoing *outgoing,
                              struct outgoing_request *request);
/* Send a request on a new connection, blocking the calling thread. `done` is not used. Every
 * failure is reported in `status` and `why`. */
void outgoing_perform(struct outgoing_request *request);

#endif /* CHATD_NET_OUTGOING_H_ */
