/* chatd/bots/apps/socket_mode.c -- the connections of socket_mode.h.
 *
 *     opened -> redeem the ticket -> claim a session -> see that session -> say hello
 *
 * The bot's access is checked again before each envelope. */
#include "chatd/bots/apps/socket_mode.h"

#include <stdlib.h>

#include "chatd/bots/apps/socket_relay.h"
#include "chatd/bots/click.h"
#include "chatd/db/integrations.h"
#include "chatd/proto/scan.h"
#include "chatd/rpc/rpc.h"
#include "log/base/bytes.h"

enum {
    TICKET_MS = 60 * 1000,
    OPEN_CALLS_MAX = 128, /* An acknowledgment of an older envelope is ignored. */
    RANDOM_ID_BITS = 20,
};

struct app_socket {
    struct worker *worker;
    struct conn *conn; /* NULL once it has closed. */
    unsigned refs;     /* The connection and its tasks. */
    struct budget *budget;
    struct client_tail *tail;
    struct credential credential;
    char bot[ID_BYTES_MAX + 1];
    struct buf key; /* Of its session. */
    bool greeted;
    struct socket_inbox inbox;
    uint64_t open_calls[OPEN_CALLS_MAX];
    unsigned calls_count;
};

/* The input of a task. */
struct socket_job {
    struct app_socket *socket;
    uint64_t call;
    struct slice text;
};

#define STREAM_OF(socket) KEY(SOCKET_STREAM, slice_str((socket)->bot))

static void release(void *arg)
{
    struct app_socket *socket = arg;
    if (--socket->refs > 0) return;
    socket_inbox_free(&socket->inbox);
    buf_free(&socket->key);
    free(socket);
}

static void start_job(struct app_socket *socket, void (*run)(struct task *task, void *job),
                      uint64_t call, struct slice text)
{
    struct task *task = task_create(&socket->worker->scheduler);
    struct socket_job *job = task_alloc(task, sizeof(*job));
    *job = (struct socket_job){socket, call, task_copy(task, text)};
    socket->refs++;
    task_defer(task, release, socket);
    task_start(task, run, job);
}

static void say(struct app_socket *socket, const struct slice parts[], size_t count)
{
    struct message *message = message_parts(parts, count);
    if (conn_send(socket->conn, message) != 0)
        conn_close(socket->conn, CLOSE_FULL, "the app does not read its messages");
    message_unref(message);
}

/* Returns false if the connection has closed, or must close. */
static bool is_permitted(struct task *task, struct app_socket *socket)
{
    struct permit permit = {.credential = socket->credential};
    int err = permit_await(task, &permit, socket->worker, slice_str(socket->bot));
    if (socket->conn != NULL && err != 0)
        conn_close(socket->conn, err == ERR_PERM ? CLOSE_TOKEN : CLOSE_AWAY,
                   err == ERR_PERM ? refusal_text_for(permit.refusal, slice_str(socket->bot))
                                   : err_text(err));
    return socket->conn != NULL && conn_is_open(socket->conn);
}

/* ---- envelopes and acknowledgments ---- */

static void deliver(struct task *task, void *arg)
{
    const struct socket_job *job = arg;
    struct app_socket *socket = job->socket;
    if (!is_permitted(task, socket)) return;
    socket->open_calls[socket->calls_count++ % OPEN_CALLS_MAX] = job->call;
    struct slice type, id = task_format(task, "%llu", (unsigned long long)job->call);
    const struct slice parts[] = {slice_str("{\"envelope_id\":\""), id, slice_str("\","),
                                  slice_from(job->text, 1)};
    say(socket, parts, ARRAY_COUNT(parts));
    /* Bolt for Python does not acknowledge an event that matches none of its listeners. */
    bool is_event = scan_member(job->text, "type", &type) && slice_is(type, "\"events_api\"");
    if (is_event && socket->conn != NULL) conn_ping(socket->conn, id);
}

static void signal_seen(void *arg, struct slice signal)
{
    struct app_socket *socket = arg;
    struct buf envelope = {0};
    uint64_t call = socket_relay_receive(&socket->inbox, signal, &envelope);
    if (call != 0 && envelope.len > 0) start_job(socket, deliver, call, buf_bytes(&envelope));
    buf_free(&envelope);
}

static void acknowledge(struct app_socket *socket, struct slice id, struct slice payload)
{
    uint64_t call;
    if (!slice_number(id, &call) || call == 0) return;
    for (unsigned i = 0; i < OPEN_CALLS_MAX; i++) {
        if (socket->open_calls[i] != call) continue;
        socket->open_calls[i] = 0;
        socket_relay_send(socket->worker->client, STREAM_OF(socket), call, call, payload);
    }
}

static void frame(void *socket, struct slice text)
{
    struct slice id, payload;
    if (!scan_member(text, "envelope_id", &id) || id.len < 2) return;
    if (!scan_member(text, "payload", &payload) || !slice_starts(payload, "{"))
        payload = slice_str("{}");
    acknowledge(socket, (struct slice){(const char *)id.data + 1, id.len - 2}, payload);
}

static void pong(void *socket, struct slice id)
{
    acknowledge(socket, id, slice_str("{}"));
}

/* ---- opening and closing ---- */

static void session_seen(void *arg, struct slice key, struct slice payload, bool present)
{
    struct app_socket *socket = arg;
    (void)payload;
    if (socket->greeted || !present || !slice_equal(key, buf_bytes(&socket->key))) return;
    socket->greeted = true;
    const struct slice parts[] = {
        slice_str("{\"type\":\"hello\",\"num_connections\":1,\"connection_info\":{\"app_id\":\""),
        slice_str(socket->bot), slice_str("\"}}")};
    say(socket, parts, ARRAY_COUNT(parts));
}

static void tail_ended(void *arg, int err)
{
    const struct app_socket *socket = arg;
    conn_close(socket->conn, CLOSE_AWAY, err_text(err));
}

static void subscribe(struct app_socket *socket)
{
    static const struct tail_handlers HANDLERS = {
        .signal = signal_seen, .session = session_seen, .ended = tail_ended};
    struct worker *worker = socket->worker;
    uint8_t id[sizeof(uint64_t)];
    socket->inbox.self = (uint64_t)client_time_ms(worker->client) << RANDOM_ID_BITS |
                         env_random(worker->env) >> (64 - RANDOM_ID_BITS);
    put_u64(id, socket->inbox.self);
    buf_printf(&socket->key, "%llx", (unsigned long long)socket->inbox.self);
    socket->tail = client_tail_open(worker->client, STREAM_OF(socket), TAIL_HEADS,
                                    (struct tail_position){}, true, &HANDLERS, socket);
    client_claim(worker->client, STREAM_OF(socket), buf_bytes(&socket->key),
                 (struct slice){id, sizeof(id)});
}

/* A ticket is stored like a click that waits to be taken. Its id is longer than that of any click.
 */
static struct click ticket_of(struct task *task, struct slice secret)
{
    char hash[SECRET_HASH_BYTES + 1];
    secret_hash(secret, hash);
    return (struct click){.id = db_name(task, SOCKET_TICKET, slice_str(hash))};
}

int socket_ticket(struct task *task, struct slice bot, const char *mark, struct slice *path)
{
    char secret[SECRET_BYTES + 1];
    secret_make(secret);
    struct click ticket = ticket_of(task, slice_str(secret));
    ticket.time_ms = client_time_ms(task->client);
    ticket.bot = bot;
    ticket.taker = slice_str(mark);
    *path = db_name(task, "/ws?" SLACK_QUERY, slice_str(secret));
    return click_write(task, &ticket);
}

static int redeem(struct task *task, struct slice secret, struct app_socket *socket)
{
    struct click ticket = ticket_of(task, secret);
    int err = click_read(task, &ticket);
    if (err != 0) return err;
    if (ticket.version == 0 || ticket.state != CLICK_WAITING ||
        ticket.taker.len > AUTH_MARK_BYTES ||
        client_time_ms(task->client) > ticket.time_ms + TICKET_MS)
        return ERR_REJECTED;
    memcpy(socket->bot, ticket.bot.data, ticket.bot.len);
    memcpy(socket->credential.mark, ticket.taker.data, ticket.taker.len);
    ticket.state = CLICK_DELIVERED;
    return click_write(task, &ticket);
}

static void admit(struct task *task, void *arg)
{
    const struct socket_job *job = arg;
    struct app_socket *socket = job->socket;
    struct slice rest = job->text;
    struct fault fault = {0};
    int err = redeem(task, slice_split(&rest, '&'), socket); /* An app may add parameters. */
    if (err != 0 && socket->conn != NULL)
        conn_close(socket->conn, err == ERR_REJECTED ? CLOSE_TOKEN : CLOSE_AWAY,
                   err == ERR_REJECTED ? "this URL has been used, or has expired" : err_text(err));
    if (err != 0 || !is_permitted(task, socket)) return;
    struct budget *budget = budget_open(socket->worker, slice_str(socket->bot));
    if (budget_connect(budget, &fault)) {
        socket->budget = budget_retain(budget);
        subscribe(socket);
    } else {
        conn_close(socket->conn, CLOSE_FULL, fault.msg);
    }
    budget_release(budget);
}

static void *opened(void *worker, struct conn *conn, struct slice ticket)
{
    struct app_socket *socket = mem_zero(sizeof(*socket));
    struct fault fault = {0};
    socket->worker = worker;
    socket->conn = conn;
    socket->refs = 1;
    socket->credential.kind = CREDENTIAL_BROWSER;
    if (rate_address(worker, conn_address(conn), &fault))
        start_job(socket, admit, 0, ticket);
    else
        conn_close(conn, CLOSE_FULL, fault.msg);
    return socket;
}

/* After only a close frame, Bolt for Python would wait up to 10 s before it reconnects. */
static void draining(void *socket)
{
    const struct slice text =
        slice_str("{\"type\":\"disconnect\",\"reason\":\"refresh_requested\"}");
    say(socket, &text, 1);
}

static void closed(void *user)
{
    struct app_socket *socket = user;
    if (socket->tail != NULL) {
        client_tail_close(socket->tail);
        client_release(socket->worker->client, STREAM_OF(socket), buf_bytes(&socket->key));
    }
    budget_disconnect(socket->budget);
    budget_release(socket->budget);
    socket->conn = NULL;
    release(socket);
}

const struct socket_handlers SOCKET_MODE_HANDLERS = {opened, frame, closed, pong, draining};
