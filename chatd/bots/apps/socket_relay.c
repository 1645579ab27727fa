/* chatd/bots/apps/socket_relay.c -- see socket_relay.h. It also has the calling side of
 * socket_mode.h.
 */
#include "chatd/bots/apps/socket_relay.h"

#include <stdio.h>

#include "chatd/bots/app_call.h"
#include "chatd/bots/apps/socket_mode.h"
#include "log/base/bytes.h"

enum {
    PIECE_BYTES = CLIENT_SIGNAL_BYTES_MAX - 32,
    CONNECT_MS = 1000, /* How long to wait for a connection to show up. */
    PAUSE_MS_MAX = 50,
};

void socket_relay_send(struct client *client, struct slice stream, uint64_t to, uint64_t call,
                       struct slice message)
{
    struct buf piece = {0};
    for (size_t at = 0; at < message.len; at += PIECE_BYTES) {
        struct slice rest = slice_from(message, at);
        piece.len = 0;
        buf_u64(&piece, to);
        buf_u64(&piece, call);
        buf_varint(&piece, message.len);
        buf_varint(&piece, at);
        buf_put(&piece, rest.data, rest.len < PIECE_BYTES ? rest.len : PIECE_BYTES);
        client_signal(client, stream, buf_bytes(&piece));
    }
    buf_free(&piece);
}

uint64_t socket_relay_receive(struct socket_inbox *inbox, struct slice signal, struct buf *out)
{
    enum { PARTS = ARRAY_COUNT(inbox->parts) };
    struct reader r = reader_of(signal);
    uint64_t to = read_u64(&r), call = read_u64(&r);
    uint64_t total = read_bounded(&r, SOCKET_MESSAGE_BYTES_MAX), at = read_varint(&r);
    if (r.failed || to != inbox->self || call == 0) return 0;
    unsigned i = at == 0 ? inbox->next++ % PARTS : 0;
    while (at > 0 && i < PARTS && inbox->parts[i].call != call)
        i++;
    if (i == PARTS) return 0;
    auto part = &inbox->parts[i];
    if (at == 0) part->bytes.len = 0;
    if (at != part->bytes.len || at + reader_left(&r) > total) return 0; /* A piece was lost. */
    part->call = call;
    buf_append(&part->bytes, read_bytes(&r, reader_left(&r)));
    if (part->bytes.len < total) return 0;
    *out = part->bytes;
    part->bytes = (struct buf){0};
    part->call = 0;
    return call;
}

void socket_inbox_free(struct socket_inbox *inbox)
{
    for (size_t i = 0; i < ARRAY_COUNT(inbox->parts); i++)
        buf_free(&inbox->parts[i].bytes);
}

/* ---- the calling side ---- */

struct exchange {
    struct socket_inbox inbox;
    struct buf *answer;
    uint64_t newest;   /* The id of the newest connection, or 0. Ids rise with time. */
    uint64_t answered; /* Not 0 once the acknowledgment has arrived. */
};

static void session_seen(void *arg, struct slice key, struct slice payload, bool present)
{
    struct exchange *exchange = arg;
    struct reader r = reader_of(payload);
    uint64_t id = read_u64(&r);
    (void)key;
    if (present && id > exchange->newest) exchange->newest = id;
}

static void signal_seen(void *arg, struct slice signal)
{
    struct exchange *exchange = arg;
    if (exchange->answered == 0)
        exchange->answered = socket_relay_receive(&exchange->inbox, signal, exchange->answer);
}

/* This polls, because only task_sleep ends when the worker stops. */
static int await_nonzero(struct task *task, const uint64_t *value, uint64_t limit_ms)
{
    uint64_t began_ms = env_now_ms(task->env);
    for (uint64_t waited_ms = 0; *value == 0 && waited_ms < limit_ms;) {
        uint64_t pause_ms = 1 + waited_ms / 4;
        int err = task_sleep(task, pause_ms < PAUSE_MS_MAX ? pause_ms : PAUSE_MS_MAX);
        if (err != 0) return err;
        waited_ms = env_now_ms(task->env) - began_ms;
    }
    return 0;
}

bool socket_is_connected(struct task *task, struct slice bot)
{
    static const struct tail_handlers HANDLERS = {.session = session_seen};
    struct exchange exchange = {0};
    if (task->scheduler->stopped) return false;
    struct client_tail *tail =
        client_tail_open(task->client, db_name(task, SOCKET_STREAM, bot), TAIL_HEADS,
                         (struct tail_position){}, true, &HANDLERS, &exchange);
    (void)await_nonzero(task, &exchange.newest, CONNECT_MS);
    client_tail_close(tail);
    return exchange.newest != 0;
}

int socket_fetch(struct task *task, struct slice bot, struct outgoing_request *request)
{
    static const struct tail_handlers HANDLERS = {.signal = signal_seen, .session = session_seen};
    if (request->body.len > SOCKET_MESSAGE_BYTES_MAX) return ERR_TOO_BIG;
    if (task->scheduler->stopped) return ERR_CANCELED;
    uint64_t call = env_random(task->env) >> 11 | 1;
    struct slice stream = db_name(task, SOCKET_STREAM, bot);
    struct exchange exchange = {.inbox.self = call, .answer = task_buf(task)};
    struct client_tail *tail = client_tail_open(
        task->client, stream, TAIL_HEADS, (struct tail_position){}, true, &HANDLERS, &exchange);
    int err = await_nonzero(task, &exchange.newest, CONNECT_MS);
    request->unconnected = exchange.newest == 0;
    if (err == 0 && !request->unconnected) {
        socket_relay_send(task->client, stream, exchange.newest, call, request->body);
        err = await_nonzero(task, &exchange.answered, APP_ANSWER_MS);
    }
    client_tail_close(tail);
    socket_inbox_free(&exchange.inbox);
    request->status = exchange.answered != 0 ? 200 : -1;
    request->answer = *exchange.answer;
    snprintf(request->type, sizeof(request->type), "application/json");
    snprintf(request->why, sizeof(request->why), "%s",
             request->unconnected ? "the app is not connected" : "the app did not acknowledge it");
    return err;
}
