/* chatd/net/transport_impl.h -- what the files of the transport share; nobody else includes it.
 *
 *   transport_accept.c  the listening socket, limits on who may connect
 *   transport_link.c    the socket of one client on the loop, with TLS or without
 *   transport_tls.c     handshakes of TLS
 *   transport_http.c    the requests of a socket: files in memory, bodies, upgrades
 *   transport_forwarded.c  the address and scheme of their clients, behind proxies
 *   transport_response.c  their answers
 *   transport_pieces.c  long bodies of requests and answers, piece by piece
 *   transport_cookie.c  the cookie of a browser that is signed in
 *   transport_stream.c  event streams: connections that only hear
 *   transport_ws.c      WebSockets, by libwebsockets
 *   transport_ws_io.c   the reads and writes of that library, with TLS or without
 *   transport_queue.c   messages, and those that wait for a socket
 *   transport_conn.c    connections of each kind: flush, close, end
 *   transport.c         limits, keepalive, drain, end */
#ifndef CHATD_NET_TRANSPORT_IMPL_H_
#define CHATD_NET_TRANSPORT_IMPL_H_

#include <sys/uio.h>

#include "chatd/net/egress.h"
#include "chatd/net/transport.h"
#include "chatd/net/transport_csp.h"
#include "chatd/net/transport_socket.h"
#include "raft/program/list.h"

struct http;
struct lws_context;
struct lws_vhost;
struct ssl_st;
struct websocket;

enum { WS_KEY_BYTES = 24 };       /* 16 bytes in base64. */
enum { FRAME_COMPRESSED = 0x40 }; /* RSV1, in the first byte of a message. */

struct message {
    unsigned refs;
    unsigned queued;     /* How many of the references belong to send queues. */
    uint8_t text_at;     /* Where its text begins; 0: it has none. */
    uint8_t compression; /* An enum compression; COMPRESS_NONE unless it is worth trying. */
    size_t len;
    struct message *twin; /* Its compressed copy or its original, while both exist. */
    uint8_t bytes[];      /* Whole frames. Never changed: LWS_WRITE_RAW only reads them. */
};
static inline struct slice message_body(const struct message *m)
{
    return (struct slice){m->bytes + m->text_at, m->len - m->text_at};
}

/* The life of a socket; see the table of moves in transport_conn.c. */
enum conn_phase {
    CONN_HANDSHAKE, /* Accepted, or answered; its next request is not whole. */
    CONN_HTTP,      /* A request is being answered. */
    CONN_ANSWERED,  /* The answer is out; the client's end is awaited, whatever it sends. */
    CONN_OPEN,      /* A WebSocket, an event stream, or one without a socket. */
    CONN_CLOSING,   /* The same with our close queued or sent, or the peer's received. */
    CONN_GONE,      /* The socket is closed; the handlers are being told. */
};

/* transport_link.c: the socket, until its handle is closed. */
struct link {
    uv_poll_t poll;
    struct conn *conn;  /* Borrowed, until link_close. */
    struct ssl_st *tls; /* Owned; NULL: none. */
    int fd;
    int events;       /* What link_wait asked for. */
    bool more;        /* TLS holds bytes that were not read. */
    bool handshaking; /* TLS is not established yet. */
    bool in_line;     /* For its handshake: transport_tls.c's, as the next. */
    struct conn *before, *behind;
};

/* transport_ws_io.c: the socket of a WebSocket. */
struct ws_io {
    struct conn *conn;  /* Borrowed. */
    struct ssl_st *tls; /* Owned; NULL: none. */
    struct list unread; /* In t->ws.unread, or in no list. */
    int fd;             /* The library closes it. */
    uint8_t head_bytes; /* How much of the first frame's header has been read. */
    bool in_tls;        /* OpenSSL is running, so recv() and send() are its own calls. */
    bool blocked;       /* OpenSSL holds a record that the socket did not take. */
    bool written;       /* The library has called our send(). */
};

/* transport_accept.c: who connected. */
struct conn_from {
    uint64_t ip;       /* Its host or network: sock_host. */
    uint64_t client;   /* The same of whom a proxy asks for; else of itself. */
    bool proxied;      /* It is a trusted proxy. */
    bool may_be_plain; /* It needs no TLS. */
    bool tls;          /* Its request came over TLS, to us or to that proxy. */
    bool secure;       /* The same, or the origins allow the host of its request only with https. */
    bool counted;      /* In its address's count of handshakes. */
    bool admitted;     /* It counts toward conns_max. */
    bool refused;      /* Beyond a limit: in t->door.refusals. */
};

/* Its place in t->conns.dirty. */
struct conn_dirty {
    struct list link;
    size_t bytes; /* Its part of t->conns.dirty.bytes. */
};

/* What waits to be written: a ring of slots (a power of 2, or 0). */
struct conn_queue {
    struct message **ring;  /* few, or owned. */
    struct message *few[2]; /* An event, or an answer and its event, takes no allocation. */
    uint32_t slots, head, count;
    size_t bytes;
};

struct conn_times {
    uint64_t since_ms;    /* Entered its phase; a request after others: its first byte came. */
    uint64_t heard_ms;    /* Anything came. */
    uint64_t said_ms;     /* Anything was written. */
    uint64_t ping_ms;     /* When a socket for Socket Mode was last pinged. */
    bool pinged;          /* Since heard_ms. */
    bool needed;          /* Pings come sooner. */
    uint64_t stall_ms;    /* Since when its socket took no byte; 0: nothing waits. */
    uint64_t acked_bytes; /* What the peer's host had acknowledged then. */
};

/* One socket, from accept to its end. */
#define PROTOCOL_TEXT "parley.v1"
#define PROTOCOL_BINARY "parley.v1.binary" /* It also allows binary messages from the client. */

/* What a WebSocket has negotiated, and the kind of message that it is receiving. */
struct conn_framing {
    bool deflate; /* It has permessage-deflate. */
    bool binary;  /* Its subprotocol is PROTOCOL_BINARY. */
    bool slack;   /* It is for Socket Mode, and has no subprotocol. */
    bool rx_binary, rx_compressed;
};

struct conn {
    struct transport *t;            /* Borrowed. */
    struct link *link;              /* Owned; NULL: libwebsockets has the socket alone. */
    struct http *http;              /* Owned, until it is a WebSocket: transport_http.c's. */
    struct websocket *websocket;    /* Owned, from then on: transport_ws.c's. */
    const struct conn_inner *inner; /* Borrowed, of one without a socket; it is in no list. */
    enum conn_phase phase;
    bool opened; /* The handlers know it: closed is due. */
    void *user;  /* The handlers'. */
    struct conn_from from;
    struct conn *prev; /* In t->conns.first .. last, oldest first. */
    struct conn *next;
    struct conn_dirty dirty;
    bool blocked;
    bool behind; /* The last flush left messages in the queue. */
    bool paused;
    struct conn_framing framing;
    size_t partial_bytes; /* The last write's size, if it was only partly sent. */
    size_t tls_bytes;     /* The buffers that OpenSSL holds for a WebSocket. */
    struct conn_queue queue;
    struct buf rx;     /* The head of a request, or a message of several pieces. */
    struct buf cookie; /* Of its request. transport_cookie.c writes all three. */
    struct buf host;
    struct buf origin;
    struct buf ticket; /* Socket Mode's, until the connection is open. */
    struct conn_times times;
};

/* Sockets of one address that have not finished their handshake. */
struct ip_count {
    uint64_t ip;
    unsigned count;
    struct ip_count *next; /* In its bucket. */
};

enum {
    IP_BUCKETS = 256,
    REFUSALS_MAX = 64,         /* Sockets beyond a limit that are told so; more are just closed. */
    HTTP_REPLY_MS = 60 * 1000, /* A slow client may take this long to read an answer. */
};

/* transport_accept.c: where connections come in. */
struct transport_door {
    int listen_fd; /* -1 when it does not listen. */
    int spare_fd;  /* Given up to be able to refuse when there are no descriptors left. */
    uint16_t port;
    struct ip_count *ips[IP_BUCKETS];
    uv_poll_t poll;
    uv_timer_t retry;
    unsigned refusals;             /* Sockets that are refused for a limit. */
    struct transport_group *group; /* Borrowed, or own_group. */
    struct transport_group own_group;
};

/* transport_conn.c: the connections that wait for a flush. */
struct transport_dirty {
    struct list fresh;     /* Added since the last flush. */
    struct list broadcast; /* Added together with many others. Each flush takes `slice` of them. */
    unsigned fresh_count, slice;
    bool urgent;  /* The next flush takes all. */
    size_t bytes; /* The memory of their new messages. */
    uint64_t flushed_ms;
};

/* transport_conn.c: those that are there. */
struct transport_conns {
    struct transport_dirty dirty;
    struct conn *first;
    struct conn *last;
    struct conn *cursor;  /* Where the walk goes on; NULL: at first. */
    unsigned sockets;     /* In the list. */
    unsigned open;        /* WebSockets among them, until closed. */
    size_t queue_bytes;   /* The memory of all send queues. */
    size_t rx_bytes;      /* Their unfinished messages and request heads. */
    size_t partial_bytes; /* Likewise. */
    size_t tls_bytes;     /* Sum over the connections. */
};

struct transport_turn {
    uv_timer_t tick;
    uv_check_t check;
    uv_prepare_t prepare;
    uv_idle_t idle; /* Active while something is dirty: the loop must not wait. */
};

/* transport_tls.c: who can go on with a handshake, the first one first. */
struct transport_line {
    struct conn *first, *last;
    unsigned count;
    uv_idle_t idle; /* Active while there is somebody. */
};

/* transport_ws.c's. */
struct transport_ws {
    struct lws_context *context;
    struct lws_vhost *vhost;
    struct lws_log_cx *log; /* Owned; NULL before libwebsockets 4.3. */
    struct conn *adopting;  /* Whose socket the library is being given. */
    struct list unread;     /* Of struct ws_io: to be read without waiting for the socket. */
    struct conn *reading;   /* The one that websockets_read_on is reading; NULL once it ends. */
    uv_idle_t idle;         /* Active while that list is not empty. */
};

struct transport_drain {
    bool on;
    unsigned per_second;
    uint64_t credit; /* Thousandths of a connection. */
};

struct transport {
    uv_loop_t *loop; /* Borrowed. */
    struct transport_handlers handlers;
    const struct socket_handlers *socket_handlers; /* May be NULL. */
    void *arg;
    struct transport_limits limits;
    struct {
        char **all; /* Owned copies. */
        size_t count;
    } origins;
    struct buf frames; /* Who may show /frame.html: origins, a blank before each. */
    struct buf csp;    /* The Content Security Policy that names the listed hosts. */
    enum csp_scope csp_scope;
    struct {
        struct network all[TRANSPORT_PROXIES_MAX];
        size_t count;
        bool plain_for_all;
    } proxies;
    const struct webroot *files; /* Borrowed. */
    struct https *https;         /* Borrowed; NULL: clients speak HTTP. */
    struct transport_line line;
    struct transport_ws ws;
    bool compresses;
    struct compressor compressor;
    uint64_t inflated_bytes; /* Of all messages that were decompressed. */
    struct transport_stats stats;
    struct transport_door door;
    struct transport_turn turn;
    struct transport_conns conns;
    struct transport_drain drain;
    bool ended; /* transport_close was called. */
    struct {
        struct message *ping;      /* Ping and {} in one, */
        struct message *alive;     /* and {} alone, for event streams. */
        struct message *bare_ping; /* For Socket Mode, without the {}. */
    } probes;
    uint8_t scratch[CONN_WRITE_BYTES]; /* For one read, or one write of many frames. */
};

/* ---- transport_conn.c ---- */
uint64_t transport_now_ms(const struct transport *t);
void transport_stay_awake(uv_idle_t *idle);    /* An idle callback that does nothing. */
struct conn *conn_create(struct transport *t); /* In CONN_HANDSHAKE, in the list. */
void conn_destroy(struct conn *conn); /* Tells the handlers closed, if that is still due. */
void conn_move(struct conn *conn, enum conn_phase to);
void conn_opened(struct conn *conn);          /* The upgrade is done: tells the handlers. */
MUST_CHECK int conn_flush(struct conn *conn); /* ERR_CLOSED: the socket is dead. */
void conn_heard(struct conn *conn);
/* A piece of a message came. last: it ends it; remaining: what its frame has yet to bring. */
void conn_received(struct conn *conn, struct slice piece, bool last, uint64_t remaining);
void conn_set_partial(struct conn *conn, size_t bytes);
void conn_rx_drop(struct conn *conn);       /* Forgets what rx holds. */
bool conn_backlog(const struct conn *conn); /* Something waits to be taken by the socket. */
void transport_flush(struct transport *t);

/* ---- transport_queue.c ---- */
struct message *message_raw(struct slice bytes); /* Frames ready as they are. */
/* A reference to m's compressed copy, or to m if compression does not make it smaller. */
struct message *message_compressed(struct transport *t, struct message *m);
void conn_queue(struct conn *conn, struct message *m); /* Takes a reference of its own. */
struct message *conn_queued(const struct conn *conn, uint32_t place); /* 0: what comes next. */
void conn_written(struct conn *conn, size_t bytes); /* The next ones, of so many bytes, are out. */
void conn_drop_queue(struct conn *conn);
/* Move the first message of the queue to the end of out, as an event of a stream. */
void conn_take_event(struct conn *conn, struct buf *out);

/* ---- transport_link.c ---- */
/* Watch fd for conn. fd: taken. False: there is no certificate, or the kernel has no memory. */
MUST_CHECK bool link_open(struct conn *conn, int fd);
void link_wait(struct conn *conn, int events); /* For UV_READABLE, UV_WRITABLE, or 0: nothing. */
enum { LINK_LATER = -1, LINK_DEAD = -2 };      /* Nothing now; the socket has failed. */
/* How many bytes came; 0: the client sends no more; or one of these. */
ssize_t link_read(struct conn *conn, void *to, size_t bytes);
ssize_t link_peek(struct conn *conn, void *to, size_t bytes); /* They are still to be read. */
/* How many bytes the socket took, or one of these. After LINK_LATER the same bytes come first. */
ssize_t link_write(struct conn *conn, const struct iovec *parts, size_t count);
void link_end(struct conn *conn);               /* We send no more. */
bool link_peer_closed(const struct conn *conn); /* Even if some of its bytes are unread. */
void link_close(struct conn *conn);             /* None is fine. */
/* End the link, and pass its descriptor and its TLS session, if any, to the caller. */
MUST_CHECK int link_give(struct conn *conn, struct ssl_st **tls);
/* As link_read and link_write, for such a session. They handle at most one record. */
ssize_t link_tls_read(struct ssl_st *tls, void *to, size_t bytes);
ssize_t link_tls_write(struct ssl_st *tls, const void *from, size_t bytes);
void link_tls_shutdown(struct ssl_st *tls); /* Sends close_notify, if the socket takes it now. */

/* ---- transport_tls.c ---- */
void line_join(struct conn *conn);  /* Its handshake can go on. */
void line_leave(struct conn *conn); /* It waits for that no more. Twice is fine. */
void line_turn(struct transport *t);
bool line_long(const struct transport *t); /* Those who are there are enough for now. */

/* ---- transport_ws.c ---- */
/* Make a WebSocket of conn, whose handshake was judged. conn may be gone when it returns. */
void websocket_open(struct conn *conn, struct slice key);
/* Write what waits. ERR_CLOSED: the socket is dead, or both sides have closed. */
MUST_CHECK int websocket_flush(struct conn *conn);
bool websocket_backlog(const struct conn *conn); /* The socket has yet to take what was written. */
int websocket_fd(const struct conn *conn);       /* The client's socket; borrowed. */
void websocket_close(struct conn *conn);         /* Without a word. None is fine. */
MUST_CHECK int websockets_open(struct transport *t);
void websockets_read_on(struct transport *t); /* After the loop has polled. */
void websockets_close(struct transport *t);   /* Begins; the loop ends it. */
void websockets_free(struct transport *t);    /* Once the loop has ended. Not opened is fine. */

/* ---- transport_ws_io.c ---- */
void ws_io_open(struct ws_io *io, struct conn *conn); /* Takes over conn's link. */
bool ws_io_pending(const struct ws_io *io); /* TLS holds input, which the loop cannot see. */
void ws_io_read_later(struct ws_io *io);    /* Queue it for websockets_read_on. */
void ws_io_shutdown(struct ws_io *io);      /* End TLS. The descriptor must still be open. */
void ws_io_close(struct ws_io *io);         /* Does not touch the descriptor. */

/* ---- transport_http.c ---- */
/* Wait for conn's request. status, unless it is 0: what it is refused with, and why. */
void http_open(struct conn *conn, int status, const char *why);
/* The socket can carry HTTP: go on. conn may be gone when these return. */
void http_begin(struct conn *conn);
void http_polled(struct conn *conn, int events);
/* Answer with status and why, whatever comes. */
void http_refuse(struct conn *conn, int status, const char *why);
void http_late(struct conn *conn);               /* The time for its request is up. */
unsigned http_limit_ms(const struct conn *conn); /* That time. */
void http_close(struct conn *conn); /* Ends what conn->http holds; a request goes on to nobody. */

/* ---- transport_forwarded.c ---- */
bool is_proxy(const struct transport *t, const uint8_t address[16]); /* A trusted one. */
/* Set the client's address and scheme in conn->from for this request. */
void forwarded_read(struct conn *conn, const struct http_head *head);

/* ---- transport_accept.c ---- */
MUST_CHECK int accept_open(struct transport *t, const char *host, uint16_t port);
void accept_start(struct transport *t);
void accept_stop(struct transport *t); /* Takes what is waiting, then listens no more. */
void accept_free(struct transport *t); /* What is left after the loop has ended. */
/* One more unfinished request of its address; false: there are too many. */
MUST_CHECK bool handshake_begin(struct conn *conn);
void handshake_done(struct conn *conn); /* It counts no more for its address. Twice is fine. */

#endif /* CHATD_NET_TRANSPORT_IMPL_H_ */
