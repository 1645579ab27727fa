/* chatd/net/http_impl.h -- one HTTP request of a socket: what the files of the transport that
 * read, answer and stream share. */
#ifndef CHATD_NET_HTTP_IMPL_H_
#define CHATD_NET_HTTP_IMPL_H_

#include "chatd/net/http_chunks.h"
#include "chatd/net/http_head.h"
#include "chatd/net/transport_impl.h"

struct request {
    struct conn *conn; /* NULL: the client went away. */
    char path[HTTP_PATH_BYTES];
    const struct request_calls *calls; /* transport_pieces.c's; NULL: it comes and goes whole. */
    void *arg;
};

/* From accept until the socket ends or is a WebSocket. */
struct http {
    int status; /* To refuse it with, whatever it asks for; 0: it may ask. */
    const char *why;
    size_t head_bytes;       /* Of the request, once its head is whole and its body awaited. */
    size_t body_bytes_max;   /* The limit for that body. */
    struct request *request; /* Owned by the handler until its reply. */

    bool head_only; /* The request was HEAD. */
    bool accepts_gzip;
    bool keeps;          /* Another request may follow the answer. */
    bool again;          /* One was answered before. */
    const char *cache;   /* How long the answer is good; NULL: ask each time. */
    bool wants_write;    /* The stream's socket was full. */
    bool streams;        /* An event stream, and its head was written. */
    bool refused;        /* It has an error in place of events. */
    struct buf fields;   /* For the answer's head: whom a browser may show it to. */
    struct buf head;     /* Of the answer; of an event stream all that is to be written. */
    struct slice frames; /* Origins that may show it in a frame; empty: none. Borrowed of t. */
    struct slice csp;    /* Its Content Security Policy; empty: CSP_SELF. Borrowed of t. */
    struct slice body;   /* Borrowed of the files in memory, or of copy. */
    struct buf copy;
    size_t sent;
    uint64_t left; /* Unread bytes of the request's body, if it has a length. */
    bool chunked;  /* It is chunked, and its end has not been read. */
    struct http_chunks chunks;
    bool expects; /* The client sends it when it is told to. */
};

/* Whether some of the request's body has not been read. */
static inline bool body_pending(const struct http *http)
{
    return http->left > 0 || http->chunked;
}

/* ---- transport_http.c ---- */
/* The answer is out, and the socket may bring another request. */
void http_next(struct conn *conn);

/* ---- transport_answer.c ---- */
/* Append the head of an answer. type, etag: NULL for none. bytes: of its body; HTTP_ENDLESS: until
 * the socket ends. retry_ms: when to come back, for Retry-After; 0: the status says. */
#define HTTP_ENDLESS SIZE_MAX
#define TYPE_JSON "application/json" /* Of what operations answer. */
void answer_head(struct http *http, int code, const char *type, const char *etag, size_t bytes,
                 uint32_t retry_ms);
/* Answer with body, which lives as long as http unless it is empty. conn may be gone when these
 * return. */
void answer_body(struct conn *conn, int code, const char *type, const char *etag,
                 struct slice body);
void answer_copy(struct conn *conn, int code, const char *type, uint32_t retry_ms,
                 struct slice body);
void answer_write(struct conn *conn); /* Go on: what the socket takes now. */
/* Write what there is: 0, or LINK_LATER, LINK_DEAD. */
MUST_CHECK ssize_t answer_some(struct conn *conn);

/* ---- transport_http.c ---- */
/* Its connection, or NULL; the request is gone. */
struct conn *request_end(struct request *request);

/* ---- transport_pieces.c ---- */
enum { BODY_CUT = -3, BODY_MALFORMED = -4 };
#define WHY_MALFORMED "the chunked request body is malformed"
/* Read from a pending body, and leave what follows it in the socket. Returns how many bytes of data
 * are in `to`, which may be 0; or LINK_LATER, LINK_DEAD or one of the above. */
MUST_CHECK ssize_t body_read(struct conn *conn, uint8_t *to, size_t room);
/* The socket of a request that has calls can be read or written; conn may be gone afterwards. */
void pieces_polled(struct conn *conn, int events);

/* ---- transport_cookie.c ---- */
/* Keep what the request says, if its page may. */
void cookie_take(struct conn *conn, const struct http_head *head);
/* What the browser brings back from another site; borrowed from head. */
struct slice cookie_trip(const struct conn *conn, const struct http_head *head);

/* ---- transport_csp.c ---- */
#define CSP_SELF "default-src 'self'; base-uri 'none'; object-src 'none'; form-action 'self'"
/* Choose the policy for answering with file. Returns whether it depends on the settings. */
bool csp_choose(struct conn *conn, const struct webfile *file);

/* ---- transport_stream.c ---- */
/* Write what waits for an event stream. ERR_CLOSED: the socket is dead. */
MUST_CHECK int stream_flush(struct conn *conn);
/* The socket may take more, or the client ended it; conn may be gone when it returns. */
void stream_polled(struct conn *conn, int events);
bool stream_backlog(const struct conn *conn);
/* Its last event, in place of a close frame; the caller owns one reference. */
struct message *stream_close(enum close_code code, const char *reason);

#endif /* CHATD_NET_HTTP_IMPL_H_ */
