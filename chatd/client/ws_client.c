/* chatd/client/ws_client.c -- see ws_client.h. */
#include "chatd/client/ws_client.h"

#include <stdio.h>
#include <stdlib.h>

enum {
    OP_TEXT = 1,
    OP_CLOSE = 8,
    OP_PING = 9,
    OP_PONG = 10,
    HEAD_BYTES_MAX = 4096,
    FINAL = 0x80,
    MASKED = 0x80,
};

struct ws_client {
    struct env *env;
    struct env_conn *conn;
    const struct ws_client_handlers *handlers;
    void *arg;
    struct env_address address;
    struct buf in;
    bool upgraded;
    int err, code;
    struct env_timer silence; /* Never later than WS_SILENT_MS after heard_ms. */
    struct env_timer keepalive;
    uint64_t heard_ms, wrote_ms;
    bool held; /* The caller does not listen: silence means nothing. */
};

static void ws_fail(struct ws_client *ws, int err)
{
    if (ws->err == 0) ws->err = err;
    env_conn_close(ws->env, ws->conn);
}

/* The timer is not moved for every message: it looks when it fires. */
static void silence_fired(struct env_timer *timer)
{
    struct ws_client *ws = CONTAINER_OF(timer, struct ws_client, silence);
    uint64_t now_ms = env_now_ms(ws->env);
    if (ws->held) ws->heard_ms = now_ms;
    if (now_ms - ws->heard_ms >= WS_SILENT_MS)
        ws_fail(ws, ERR_TIMEOUT);
    else
        env_timer_start(ws->env, timer, WS_SILENT_MS - (now_ms - ws->heard_ms));
}

static void keepalive_fired(struct env_timer *timer)
{
    struct ws_client *ws = CONTAINER_OF(timer, struct ws_client, keepalive);
    uint64_t active_ms = ws->heard_ms > ws->wrote_ms ? ws->heard_ms : ws->wrote_ms;
    uint64_t idle_ms = env_now_ms(ws->env) - active_ms;
    bool due = idle_ms >= WS_KEEPALIVE_MS;
    if (due) ws_client_send(ws, slice_str("{}"));
    env_timer_start(ws->env, timer, WS_KEEPALIVE_MS - (due ? 0 : idle_ms));
}

/* Client frames are masked (section 5.3); a mask of zeroes changes nothing and is allowed: what it
 * protects against are proxies, and there is none. */
static void frame_write(struct ws_client *ws, uint8_t op, struct slice body)
{
    struct buf *out = env_conn_out(ws->env, ws->conn);
    buf_u8(out, FINAL | op);
    if (body.len < 126) {
        buf_u8(out, (uint8_t)(MASKED | body.len));
    } else if (body.len < 65536) {
        buf_u8(out, MASKED | 126);
        buf_u8(out, (uint8_t)(body.len >> 8));
        buf_u8(out, (uint8_t)body.len);
    } else {
        buf_u8(out, MASKED | 127);
        for (int i = 7; i >= 0; i--)
            buf_u8(out, (uint8_t)((uint64_t)body.len >> (8 * i)));
    }
    buf_u32(out, 0);
    buf_put(out, body.data, body.len);
}

static void frame_read(struct ws_client *ws, uint8_t op, struct slice body)
{
    const uint8_t *bytes = body.data;
    if (op == OP_TEXT)
        ws->handlers->text(ws->arg, body);
    else if (op == OP_PING)
        frame_write(ws, OP_PONG, body);
    else if (op == OP_CLOSE) {
        if (body.len >= 2) ws->code = bytes[0] << 8 | bytes[1];
        ws_fail(ws, ERR_CLOSED);
    } else if (op != OP_PONG) {
        ws_fail(ws, ERR_CORRUPT);
    }
}

/* Take one frame from the front of in; bytes used, 0 when it is not whole yet. */
static size_t frame_take(struct ws_client *ws, const uint8_t *at, size_t left)
{
    if (left < 2) return 0;
    size_t head = 2;
    uint64_t bytes = at[1] & 0x7f;
    if (bytes == 126) {
        if (left < 4) return 0;
        head = 4;
        bytes = (uint64_t)at[2] << 8 | at[3];
    } else if (bytes == 127) {
        if (left < 10) return 0;
        head = 10;
        bytes = 0;
        for (int i = 0; i < 8; i++)
            bytes = bytes << 8 | at[2 + i];
    }
    if (!(at[0] & FINAL) || (at[1] & MASKED) || bytes > WS_MESSAGE_BYTES_MAX) {
        ws_fail(ws, ERR_CORRUPT);
        return 0;
    }
    if (left < head + bytes) return 0;
    frame_read(ws, at[0] & 0x0f, (struct slice){at + head, (size_t)bytes});
    return head + (size_t)bytes;
}

/* The end of the answer's head; 0 when it is not whole yet. */
static size_t upgrade_take(struct ws_client *ws)
{
    static const char YES[] = "HTTP/1.1 101 ";
    uint8_t *end = memmem(ws->in.data, ws->in.len, "\r\n\r\n", 4);
    if (end == NULL) {
        if (ws->in.len > HEAD_BYTES_MAX) ws_fail(ws, ERR_CORRUPT);
        return 0;
    }
    if (ws->in.len < sizeof(YES) || memcmp(ws->in.data, YES, sizeof(YES) - 1) != 0) {
        ws_fail(ws, ERR_CONNECT);
        return 0;
    }
    ws->upgraded = true;
    ws->handlers->opened(ws->arg);
    return (size_t)(end + 4 - ws->in.data);
}

static void ws_received(struct env_conn *conn, void *arg, struct slice bytes)
{
    struct ws_client *ws = arg;
    size_t used = 0;
    (void)conn;
    ws->heard_ms = env_now_ms(ws->env);
    buf_put(&ws->in, bytes.data, bytes.len);
    if (!ws->upgraded) used = upgrade_take(ws);
    while (ws->upgraded && ws->err == 0) {
        size_t taken = frame_take(ws, ws->in.data + used, ws->in.len - used);
        if (taken == 0) break;
        used += taken;
    }
    memmove(ws->in.data, ws->in.data + used, ws->in.len - used);
    ws->in.len -= used;
}

static void ws_opened(struct env_conn *conn, void *arg)
{
    struct ws_client *ws = arg;
    char request[512];
    bool ipv6 = strchr(ws->address.host, ':') != NULL;
    int bytes = snprintf(request, sizeof(request),
                         "GET /ws HTTP/1.1\r\nHost: %s%s%s:%u\r\nUpgrade: websocket\r\n"
                         "Connection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"
                         "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n"
                         "Sec-WebSocket-Protocol: parley.v1\r\n\r\n",
                         ipv6 ? "[" : "", ws->address.host, ipv6 ? "]" : "", ws->address.port);
    buf_put(env_conn_out(ws->env, conn), request, (size_t)bytes);
}

static void ws_closed(struct env_conn *conn, void *arg, int err)
{
    struct ws_client *ws = arg;
    (void)conn;
    env_timer_stop(ws->env, &ws->silence);
    env_timer_stop(ws->env, &ws->keepalive);
    ws->handlers->closed(ws->arg, ws->err != 0 ? ws->err : err, ws->code);
    buf_free(&ws->in);
    free(ws);
}

static const struct env_conn_ops OPS = {
    .opened = ws_opened, .received = ws_received, .closed = ws_closed};

struct ws_client *ws_client_open(struct env *env, const struct env_address *address,
                                 const struct ws_client_handlers *handlers, void *arg)
{
    struct ws_client *ws = mem_zero(sizeof(*ws));
    ws->env = env;
    ws->address = *address;
    ws->handlers = handlers;
    ws->arg = arg;
    ws->conn = env_connect(env, address, &OPS, ws);
    ws->heard_ms = env_now_ms(env);
    env_timer_init(&ws->keepalive, keepalive_fired);
    env_timer_init(&ws->silence, silence_fired);
    env_timer_start(env, &ws->silence, WS_SILENT_MS);
    return ws;
}

void ws_client_send(struct ws_client *ws, struct slice text)
{
    ws->wrote_ms = env_now_ms(ws->env);
    frame_write(ws, OP_TEXT, text);
}

void ws_client_keep_alive(struct ws_client *ws)
{
    env_timer_start(ws->env, &ws->keepalive, WS_KEEPALIVE_MS);
}

void ws_client_hold(struct ws_client *ws, bool hold)
{
    ws->heard_ms = env_now_ms(ws->env);
    ws->held = hold;
    env_conn_hold(ws->env, ws->conn, hold);
}

void ws_client_close(struct ws_client *ws)
{
    env_conn_close(ws->env, ws->conn);
}
