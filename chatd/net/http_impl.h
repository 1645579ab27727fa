/* chatd/net/http_impl.h -- the state of a socket's current HTTP request, shared by the transport's
 * files. */
#ifndef CHATD_NET_HTTP_IMPL_H_
#define CHATD_NET_HTTP_IMPL_H_

#include "chatd/net/http_chunks.h"
#include "chatd/net/http_head.h"
#include "chatd/net/transport_impl.h"

struct request {
    struct conn *conn; /* NULL if the client has disconnected. */
    char path[HTTP_PATH_BYTES];
    /* The callbacks for a streamed body (transport_pieces.c), or NULL. */
    const struct request_calls *calls;
    void *arg;
};

/* A socket's HTTP state. It exists from accept until the socket closes or is upgraded to a
 * WebSocket. */
struct http {
    int status; /* If not 0, any request is refused with this status. */
    const char *why;
    size_t head_bytes;       /* The size of the request head; set while waiting for the body. */
    size_t body_bytes_max;   /* The size limit for the request body. */
    struct request *request; /* Owned by the handler until the handler replies. */

    bool head_only; /* The request was HEAD. */
    bool accepts_gzip;
    bool keep_alive;   /* Keep the connection alive after the response. */
    bool again;        /* The connection has already served a request. */
    const char *cache; /* The Cache-Control value, or NULL for the default. */
    bool wants_write;  /* An event stream is waiting for its socket to become writable. */
    bool streams;      /* The head of an event stream has been written. */
    bool refused;      /* An event stream was rejected, and gets an error response. */
    struct buf fields; /* Extra response headers, such as those for CORS. */
    struct buf head;   /* The response head. For an event stream, all pending output. */
    /* The origins that may embed the response in a frame, if any. Owned by the transport. */
    struct slice frames;
    struct slice csp;  /* Content Security Policy, or empty for CSP_SELF. Owned by the transport. */
    struct slice body; /* Points into a cached file, or into `copy`. */
    struct buf copy;
    size_t sent;
    uint64_t left; /* Unread bytes of the request body, if it has a Content-Length. */
    bool chunked;  /* The body is chunked, and its end has not been read. */
    struct http_chunks chunks;
    bool expects_continue; /* The client is waiting for 100 Continue. */
};

/* Whether some of the request's body has not been read. */
static inline bool body_pending(const struct http *http)
{
    return http->left > 0 || http->chunked;
}

/* ---- transport_http.c ---- */
/* Prepare for the next request after a response has been sent. */
void http_next(struct conn *conn);

/* ---- transport_response.c ---- */
/* Append a response head. `type` and `etag` may be NULL. `bytes` is the body's length, or
 * HTTP_ENDLESS if the body lasts until the socket closes. `retry_ms` sets Retry-After; 0 uses the
 * status's default. */
#define HTTP_ENDLESS SIZE_MAX
#define TYPE_JSON "application/json"
void response_head(struct http *http, int code, const char *type, const char *etag, size_t bytes,
                   uint32_t retry_ms);
/* Send a response. response_send_copy copies the body. response_send borrows it, so a nonempty body
 * must live as long as conn->http. These functions may free `conn`. */
void response_send(struct conn *conn, int code, const char *type, const char *etag,
                   struct slice body);
void response_send_copy(struct conn *conn, int code, const char *type, uint32_t retry_ms,
                        struct slice body);
void response_flush(struct conn *conn); /* Write as much as the socket accepts. */
/* Write the pending output. Returns 0, LINK_LATER or LINK_DEAD. */
MUST_CHECK ssize_t response_write_some(struct conn *conn);

/* ---- transport_http.c ---- */
/* Free the request, and return its connection or NULL. */
struct conn *request_end(struct request *request);

/* ---- transport_pieces.c ---- */
enum { BODY_CUT = -3, BODY_MALFORMED = -4 };
#define WHY_MALFORMED "the chunked request body is malformed"
/* Read request body data into `to`, without reading past the body's end. Returns the number of
 * bytes, which may be 0, or else LINK_LATER, LINK_DEAD, BODY_CUT or BODY_MALFORMED. */
MUST_CHECK ssize_t body_read(struct conn *conn, uint8_t *to, size_t room);
/* Handle poll events for a request with a streamed body. This may free conn. */
void pieces_polled(struct conn *conn, int events);

/* ---- transport_cookie.c ---- */
/* Save the request's login cookie in `conn`, if the request's origin may use it. */
void cookie_save(struct conn *conn, const struct http_head *head);
/* Return the temporary cookie that single sign-on uses across the redirect to the identity
 * provider. The result points into `head`. */
struct slice cookie_find_sso(const struct conn *conn, const struct http_head *head);

/* ---- transport_csp.c ---- */
#define CSP_SELF "default-src 'self'; base-uri 'none'; object-src 'none'; form-action 'self'"
/* Choose the Content Security Policy for `file`. Returns whether it depends on the settings. */
bool csp_choose(struct conn *conn, const struct webfile *file);

/* ---- transport_stream.c ---- */
/* Write an event stream's queued output. Returns ERR_CLOSED if the socket is dead. */
MUST_CHECK int stream_flush(struct conn *conn);
/* Handle a writable or closed socket. This may free conn. */
void stream_polled(struct conn *conn, int events);
bool stream_backlog(const struct conn *conn);
/* Build an event stream's last event, the equivalent of a WebSocket close frame. The caller owns
 * one reference. */
struct message *stream_close(enum close_code code, const char *reason);

#endif /* CHATD_NET_HTTP_IMPL_H_ */
