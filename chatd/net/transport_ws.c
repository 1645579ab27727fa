/* chatd/net/transport_ws.c -- WebSocket connections, after their handshake has been validated. Only
 * this file uses libwebsockets.
 *
 * The library gets the socket and a handshake that we generate. It answers the handshake, parses
 * incoming frames, answers pings and echoes close frames. We frame outgoing messages ourselves; the
 * library only writes them and buffers what the socket does not accept. Its I/O goes through
 * transport_ws_io.c, so it is unaware of TLS.
 *
 * Problems in version 4.1.6 (Debian 12), and our workarounds. The tests cite the L numbers.
 *   L1-L5, L19, L20  Some HTTP headers make it hang, abort or silently close the socket, so it
 *             gets only our generated handshake, never the client's.
 *   L2        Its permessage-deflate aborts the process, so we use our own (compress.h).
 *   L6        Closing outside its receive callback sends no frame, so we queue our own.
 *   L7        Timers set outside its callbacks wait for its next event, so we wake it.
 *   L8        Each handshake walks a sorted list of all sockets, so we disable validity checks.
 *   L9, L10   Its listener spins when out of descriptors and cannot share a port; we use ours.
 *   L11       With a descriptor limit it searches a table on every event, so we set none.
 *   L12       Its writable callback costs four epoll_ctl calls; we use it only for full sockets.
 *   L13       It splits writes at tx_packet_size and copies the rest, so we set that to 1 MiB.
 *   L14       Its receive flow control may spin over TLS, so we handle TLS ourselves.
 *   L15, L16  Only an asynchronous kill is reliable, and a socket may close before it opens.
 *   L17       It does not report empty pongs, so our pings have a payload.
 *   L18       Its HTTP timeouts cut off slow downloads, so we serve HTTP ourselves.
 *   L23       It logs every bad client, so we disable its log after startup.
 *   (none)    It accepts unmasked frames, so we check the first frame ourselves.
 * Version 4.3 (Debian 13) needs the same workarounds, and one more: see context_create. */
#include <libwebsockets.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/net/transport_impl.h"

enum {
    RX_BUFFER_BYTES = 256, /* Allocated for every client. Longer input arrives in pieces. */
    BINARY_RX_BUFFER_BYTES = 64 * 1024, /* Instead of that, for programs that append records. */
    /* The most extra reads from one socket per loop iteration (websockets_read_on). */
    READS_MAX = 16,
    READERS_MAX = 64, /* The most sockets that get those extra reads per iteration. */
    /* Stop reading a socket for this loop iteration after decompressing this many bytes. */
    INFLATED_BYTES_MAX = 16 * 1024,
    HANDSHAKE_BYTES = 512, /* Our generated handshake is about 300 bytes. */
};

struct websocket {
    struct lws *wsi; /* Borrowed. NULL once libwebsockets has released it. */
    struct ws_io io;
    bool wants_write; /* A writable callback has been requested. */
    bool paused;      /* Reading is paused. */
    bool mid_frame;   /* The last read ended within a frame. */
    bool mid_message; /* The last read ended within a message. */
};

/* ---- libwebsockets callbacks ---- */

/* Link the library's newly created `wsi` to the connection that is being adopted. */
static void adopted(struct lws *wsi)
{
    struct transport *t = lws_context_user(lws_get_context(wsi));
    CHECK(t->ws.adopting != NULL);
    t->ws.adopting->websocket->wsi = wsi;
    lws_set_opaque_user_data(wsi, t->ws.adopting);
    t->ws.adopting = NULL;
}

static void ended(struct conn *conn)
{
    lws_set_opaque_user_data(conn->websocket->wsi, NULL);
    conn->websocket->wsi = NULL;
    conn_destroy(conn);
}

static void established(struct conn *conn)
{
    struct ws_io *io = &conn->websocket->io;
    /* Verify that the handshake response went through our send() in transport_ws_io.c. If
     * libwebsockets bypassed that function, it would also bypass TLS. */
    CHECK(io->written);
    if (ws_io_pending(io)) ws_io_read_later(io);
    conn_opened(conn);
}

static void received(struct conn *conn, struct slice piece)
{
    struct lws *wsi = conn->websocket->wsi;
    conn->framing.rx_binary = lws_frame_is_binary(wsi);
    if (conn->framing.rx_binary && !conn->framing.binary)
        conn_close(conn, CLOSE_UNSUPPORTED, "binary frames need the subprotocol " PROTOCOL_BINARY);
    struct websocket *ws = conn->websocket;
    ws->mid_frame = lws_remaining_packet_payload(wsi) > 0;
    if (ws->mid_frame) ws_io_read_later(&ws->io);
    if (!ws->mid_message)
        conn->framing.rx_compressed = lws_get_reserved_bits(wsi) & FRAME_COMPRESSED;
    ws->mid_message = !lws_is_final_fragment(wsi);
    conn_heard(conn);
    conn_received(conn, piece, !ws->mid_message, lws_remaining_packet_payload(wsi));
}

/* Handle a close frame. If the peer initiated the close, let the library echo the frame. If the
 * frame answers our own close, disconnect. */
static int peer_closed(struct conn *conn)
{
    if (conn->phase == CONN_OPEN) {
        conn_move(conn, CONN_CLOSING);
        conn_drop_queue(conn);
        return 0;
    }
    (void)!conn_flush(conn); /* In a simultaneous close, our frame may still be queued. */
    return -1;
}

static int ws_callback(struct lws *wsi, enum lws_callback_reasons reason, void *user, void *in,
                       size_t len)
{
    struct conn *conn = lws_get_opaque_user_data(wsi);
    (void)user;
    if (conn == NULL) return 0; /* The connection has ended, or closed before it opened. */
    switch (reason) {
        case LWS_CALLBACK_ESTABLISHED:
            established(conn);
            return 0;
        case LWS_CALLBACK_RECEIVE:
            received(conn, (struct slice){in, len});
            return 0;
        case LWS_CALLBACK_RECEIVE_PONG:
            conn_heard(conn);
            if (conn->framing.slack && conn_is_open(conn))
                conn->t->socket_handlers->pong(conn->user, (struct slice){in, len});
            return 0;
        case LWS_CALLBACK_SERVER_WRITEABLE:
            conn->websocket->wants_write = false;
            return conn_flush(conn) != 0 ? -1 : 0;
        case LWS_CALLBACK_WS_PEER_INITIATED_CLOSE:
            return peer_closed(conn);
        case LWS_CALLBACK_WS_SERVER_DROP_PROTOCOL: /* The library shuts the socket down next. */
            if (conn->opened) ws_io_shutdown(&conn->websocket->io);
            return 0;
        case LWS_CALLBACK_CLOSED:
            ended(conn);
            return 0;
        default:
            return 0;
    }
}

/* Handles all callbacks before the WebSocket is open. One without a subprotocol stays here. */
static int http_callback(struct lws *wsi, enum lws_callback_reasons reason, void *user, void *in,
                         size_t len)
{
    if (reason == LWS_CALLBACK_SERVER_NEW_CLIENT_INSTANTIATED) adopted(wsi);
    struct conn *conn = lws_get_opaque_user_data(wsi);
    if (conn == NULL) return 0;
    /* WSI_DESTROY is a socket's last callback, whether or not it was upgraded. */
    if (reason != LWS_CALLBACK_CLOSED_HTTP && reason != LWS_CALLBACK_WSI_DESTROY)
        return conn->framing.slack ? ws_callback(wsi, reason, user, in, len) : 0;
    ended(conn);
    return 0;
}

static void read_more(struct conn *conn, unsigned reads)
{
    struct transport *t = conn->t;
    struct websocket *ws = conn->websocket;
    uint64_t inflated_end = t->inflated_bytes + INFLATED_BYTES_MAX;
    t->ws.reading = conn;
    for (; reads > 0 && !ws->paused && (ws->mid_frame || ws_io_pending(&ws->io)); reads--) {
        struct lws_pollfd ready = {ws->io.fd, POLLIN, POLLIN};
        ws->mid_frame = false;
        (void)lws_service_fd(t->ws.context, &ready);
        if (t->ws.reading == NULL) return;
        if (t->inflated_bytes >= inflated_end || conn->paused) break;
    }
    t->ws.reading = NULL;
    if (!ws_io_pending(&ws->io)) list_remove(&ws->io.unread);
}

/* libwebsockets reads only RX_BUFFER_BYTES per socket in each loop iteration. That is too little to
 * batch pipelined requests, or the events that they cause. This function therefore gives extra
 * reads to the first READERS_MAX sockets that have unread input. The others wait for the next poll,
 * unless OpenSSL has already buffered their input. Only a successful read queues a socket again, so
 * this cannot spin. */
void websockets_read_on(struct transport *t)
{
    struct list unread;
    list_init(&unread);
    list_splice(&unread, &t->ws.unread);
    for (unsigned i = 0; !list_empty(&unread); i++) {
        struct ws_io *io = CONTAINER_OF(unread.next, struct ws_io, unread);
        list_remove(&io->unread);
        if (i < READERS_MAX)
            read_more(io->conn, READS_MAX);
        else if (ws_io_pending(io))
            read_more(io->conn, 1);
    }
    if (list_empty(&t->ws.unread)) uv_idle_stop(&t->ws.idle);
}

/* ---- output ---- */

/* Request a writable callback. Do this only for a full socket, because it costs four epoll_ctl
 * calls. */
static void want_write(struct websocket *ws)
{
    ws->wants_write = true;
    lws_callback_on_writable(ws->wsi);
}

/* Combine queued frames into one write. Frames are never split, because the library may send its
 * own frames between writes. A single large frame is not copied. */
static struct slice gather(const struct conn *conn)
{
    const struct message *m = conn_queued(conn, 0);
    uint8_t *out = conn->t->scratch;
    size_t bytes = 0;
    if (conn->queue.count == 1 || m->len + conn_queued(conn, 1)->len > CONN_WRITE_BYTES)
        return (struct slice){m->bytes, m->len};
    for (uint32_t i = 0; i < conn->queue.count; i++) {
        m = conn_queued(conn, i);
        if (bytes + m->len > CONN_WRITE_BYTES) break;
        memcpy(out + bytes, m->bytes, m->len);
        bytes += m->len;
    }
    return (struct slice){out, bytes};
}

/* Pause or resume reading. Never call this while libwebsockets is delivering a frame, because the
 * rest of its buffered input would then stall until some later event. */
static void flow_control(struct conn *conn)
{
    struct websocket *ws = conn->websocket;
    bool paused = conn->paused && conn->phase == CONN_OPEN;
    if (paused == ws->paused) return;
    ws->paused = paused;
    (void)!lws_rx_flow_control(ws->wsi, !paused);
    if (!paused && ws_io_pending(&ws->io)) ws_io_read_later(&ws->io);
}

int websocket_flush(struct conn *conn)
{
    struct websocket *ws = conn->websocket;
    flow_control(conn);
    if (conn->partial_bytes > 0 && !lws_partial_buffered(ws->wsi)) conn_set_partial(conn, 0);
    while (conn->queue.count > 0 && !ws->wants_write) {
        /* Avoid lws_send_pipe_choked, which calls poll() every time. */
        if (lws_partial_buffered(ws->wsi)) {
            want_write(ws);
            break;
        }
        struct slice bytes = gather(conn);
        /* Write raw bytes, because the frames are prebuilt and shared. The library copies only
         * unsent bytes. */
        if (lws_write(ws->wsi, (uint8_t *)(uintptr_t)bytes.data, bytes.len, LWS_WRITE_RAW) < 0)
            return ERR_CLOSED;
        conn->times.said_ms = transport_now_ms(conn->t);
        conn->t->stats.writes++;
        conn_written(conn, bytes.len);
        if (!lws_partial_buffered(ws->wsi)) continue;
        conn_set_partial(conn, bytes.len);
        want_write(ws);
    }
    return 0;
}

bool websocket_backlog(const struct conn *conn)
{
    return lws_partial_buffered(conn->websocket->wsi);
}

int websocket_fd(const struct conn *conn)
{
    return conn->websocket->io.fd;
}

/* ---- permessage-deflate ---- */

#define DEFLATE_OFFER                                                            \
    "Sec-WebSocket-Extensions: permessage-deflate; server_no_context_takeover; " \
    "client_no_context_takeover\r\n"

/* A stub extension, because we compress messages ourselves. Registering it makes libwebsockets echo
 * DEFLATE_OFFER in its response, and pass compressed frames to us instead of rejecting their RSV1
 * bit. */
static int extension_callback(struct lws_context *context, const struct lws_extension *extension,
                              struct lws *wsi, enum lws_extension_callback_reasons reason,
                              void *user, void *in, size_t len)
{
    static const struct lws_ext_options options[] = {{"server_no_context_takeover", EXTARG_NONE},
                                                     {"client_no_context_takeover", EXTARG_NONE},
                                                     {NULL, EXTARG_NONE}};
    (void)context;
    (void)extension;
    (void)wsi;
    (void)user;
    (void)len;
    if (reason == LWS_EXT_CB_CONSTRUCT) *(const struct lws_ext_options **)in = options;
    return 0;
}

static const struct lws_extension extensions[] = {
    {"permessage-deflate", extension_callback, NULL},
    {NULL, NULL, NULL},
};

/* ---- opening and closing ---- */

/* Hand the socket to libwebsockets with a handshake that we generate. The library parses it and
 * triggers conn_opened before this returns. The library never sees the client's real request,
 * because its parser is unreliable. It mistakes unknown headers for prefixes of known ones, and
 * often closes the socket silently. */
void websocket_open(struct conn *conn, struct slice key)
{
    struct transport *t = conn->t;
    char text[HANDSHAKE_BYTES];
    const char *protocol = conn->framing.binary  ? "Sec-WebSocket-Protocol: " PROTOCOL_BINARY "\r\n"
                           : conn->framing.slack ? ""
                                                 : "Sec-WebSocket-Protocol: " PROTOCOL_TEXT "\r\n";
    int len = snprintf(text, sizeof(text),
                       "GET /ws HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\n"
                       "Connection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"
                       "%sSec-WebSocket-Key: %.*s\r\n%s\r\n",
                       protocol, (int)key.len, (const char *)key.data,
                       conn->framing.deflate ? DEFLATE_OFFER : "");
    CHECK(len > 0 && (size_t)len < sizeof(text));
    conn->websocket = mem_zero(sizeof(*conn->websocket));
    ws_io_open(&conn->websocket->io, conn);
    t->ws.adopting = conn;
    (void)lws_adopt_socket_vhost_readbuf(t->ws.vhost, websocket_fd(conn), text, (size_t)len);
    if (t->ws.adopting != NULL) { /* The library failed before adopted(), and closed the fd. */
        t->ws.adopting = NULL;
        conn_destroy(conn);
    }
}

/* Make libwebsockets release the socket later. Only LWS_TO_KILL_ASYNC is reliable; it skips the
 * flush and the close frame. The library arms timers only during its own events, so wake it with
 * lws_cancel_service. */
static void release_wsi(struct lws *wsi)
{
    lws_set_opaque_user_data(wsi, NULL);
    lws_set_timeout(wsi, PENDING_TIMEOUT_USER_REASON_BASE, LWS_TO_KILL_ASYNC);
    lws_cancel_service(lws_get_context(wsi));
}

void websocket_close(struct conn *conn)
{
    struct websocket *ws = conn->websocket;
    if (ws == NULL) return;
    conn->websocket = NULL;
    if (conn->t->ws.reading == conn) conn->t->ws.reading = NULL;
    if (ws->wsi != NULL) {
        ws_io_shutdown(&ws->io);
        release_wsi(ws->wsi);
    }
    ws_io_close(&ws->io);
    free(ws);
}

/* tx_packet_size is 1 MiB, because libwebsockets splits and copies any write that is larger.
 * Our protocols request one byte of per-session data, because the library otherwise skips
 * LWS_CALLBACK_WS_SERVER_DROP_PROTOCOL. */
static const struct lws_protocols protocols[] = {
    {"-", http_callback, 1, RX_BUFFER_BYTES, 0, NULL, 1 << 20},
    {PROTOCOL_TEXT, ws_callback, 1, RX_BUFFER_BYTES, 0, NULL, 1 << 20},
    {PROTOCOL_BINARY, ws_callback, 1, BINARY_RX_BUFFER_BYTES, 0, NULL, 1 << 20},
    {NULL, NULL, 0, 0, 0, NULL, 0},
};

/* Create the libwebsockets context. Errors are logged only during startup, because later the
 * library would write a line for every bad request.
 *
 * Each transport needs its own log context. Version 4.3 counts sockets in the log context without a
 * lock. If all threads shared the default context, the count would go wrong, and an assertion would
 * abort the process. */
static void context_create(struct transport *t, struct lws_context_creation_info *info)
{
#if LWS_LIBRARY_VERSION_NUMBER >= 4003000
    t->ws.log = info->log_cx = mem_alloc(sizeof(*t->ws.log));
    *t->ws.log = (lws_log_cx_t){.u.emit = lwsl_emit_stderr, .lll_flags = LLL_ERR};
#endif
    lws_set_log_level(LLL_ERR, NULL);
    t->ws.context = lws_create_context(info);
    lws_set_log_level(0, NULL);
#if LWS_LIBRARY_VERSION_NUMBER >= 4003000
    t->ws.log->lll_flags = 0;
#endif
}

int websockets_open(struct transport *t)
{
    /* Disable the library's keepalive ("validity") checks. They keep a sorted list of all sockets,
     * which makes each handshake O(n). */
    static const lws_retry_bo_t no_validity = {.secs_since_valid_ping = 0};
    void *loops[1] = {t->loop};
    struct lws_context_creation_info info = {
        .options = LWS_SERVER_OPTION_LIBUV | LWS_SERVER_OPTION_DISABLE_IPV6 |
                   LWS_SERVER_OPTION_UV_NO_SIGSEGV_SIGFPE_SPIN,
        .port = CONTEXT_PORT_NO_LISTEN_SERVER, /* We use our own listener. */
        .foreign_loops = loops,
        .protocols = protocols,
        /* The library sets t->ws.context to NULL when it frees the context. */
        .pcontext = &t->ws.context,
        .user = t,
        .gid = (__typeof__(info.gid))-1, /* gid and uid are signed in 4.1, unsigned in 4.3. */
        .uid = (__typeof__(info.uid))-1,
        .vhost_name = "default",
        .extensions = extensions,
        .retry_and_idle_policy = &no_validity,
        .pt_serv_buf_size = BINARY_RX_BUFFER_BYTES,
        .max_http_header_data = HANDSHAKE_BYTES,
        .fd_limit_per_thread = 0, /* A limit would cause a linear search on every event. */
    };
    list_init(&t->ws.unread);
    context_create(t, &info);
    if (t->ws.context == NULL) return ERR_IO;
    t->ws.vhost = lws_get_vhost_by_name(t->ws.context, "default");
    CHECK(t->ws.vhost != NULL);
    return 0;
}

void websockets_close(struct transport *t)
{
    lws_context_destroy(t->ws.context);
}

void websockets_free(struct transport *t)
{
    /* On an external event loop, the context is freed only by a second lws_context_destroy. The
     * first is in websockets_close. */
    if (t->ws.context != NULL) lws_context_destroy(t->ws.context);
    CHECK(t->ws.context == NULL);
}
