/* raft/tls/tls.c -- see tls.h.
 *
 *     DIALING --> GREETING --> OPEN --> CLOSING --> freed, after closed()
 *        ^-----------'  ^       ^
 *     LOOKING ----------'-------'
 *
 * After the TCP connection opens, the handshake (GREETING) runs on a worker while reads are paused.
 * Output is then encrypted at the end of each loop iteration, and input is decrypted on arrival. An
 * accepted connection starts in LOOKING, until its first bytes show whether the peer uses TLS.
 *
 * A peer without TLS answers our handshake with other data, or closes. Unless TLS is required, we
 * then reconnect in plaintext.
 *
 * Either conn_end or the peer closes a connection. Only the socket's closed() callback frees it.
 * Invariant: only one thread at a time calls OpenSSL for a connection. During the handshake, that
 * thread is a worker. */
#include "raft/tls/tls.h"

#include <openssl/err.h>
#include <stdlib.h>

#include "raft/tls/tls_impl.h"
#include "raft/tls/tls_renewal.h"

enum {
    TEXT_BYTES = 320 * 1024, /* Holds the plaintext of one socket read. */
    KEEP_BYTES = 256 * 1024, /* Empty buffers larger than this are freed. */
    LOG_MS = 5000,           /* Minimum interval between logged TLS failures. */
    /* Rekey after this many records. Rekeying costs only 20 us, so we stay far below the 2^24
     * records for which one AES-GCM key is safe (RFC 8446, 5.5). */
    KEY_RECORDS = 4096,
    RECORD_BYTES = 16 * 1024,
    /* A TLS connection starts with a handshake or alert record. */
    TLS_HANDSHAKE = 0x16,
    TLS_ALERT = 0x15,
    TLS_MAJOR = 3,
};

enum conn_state { CONN_DIALING, CONN_LOOKING, CONN_GREETING, CONN_OPEN, CONN_CLOSING, CONN_STATES };

struct tls_conn {
    struct tls *tls;
    struct env_conn *wire; /* The underlying connection. */
    /* The user's callbacks. NULL on an accepted connection until tls_conn_accept sets them. */
    const struct env_conn_ops *ops;
    void *arg;
    enum conn_state state;
    int err;            /* In CONN_CLOSING, the error to pass to closed(). */
    bool plain;         /* Unencrypted, because the peer does not use TLS. */
    bool peer_uses_tls; /* The peer's first bytes were TLS. */
    SSL *ssl;           /* NULL before the handshake, and in plaintext mode. */
    struct tls_fault fault;

    bool dialed;                /* This is an outgoing connection. */
    struct env_address address; /* The destination, if outgoing. */
    struct env_timer limit;     /* The handshake timeout, if outgoing. */

    struct buf out; /* Plaintext waiting to be sent. */
    struct env_task send;
    bool owes_drained;
    unsigned records; /* Records sent with the current key. */

    struct slice in; /* What OpenSSL reads next. */
    struct greeting {
        struct env_work work;
        bool under_way;
        int rv;        /* 1 when done, 0 while waiting for the peer, or -1 on failure. */
        struct buf in; /* Bytes received during the handshake. */
        struct buf out;
    } greeting;

    struct tls_conn *next, **link; /* Links in the list tls->conns. */
};

struct tls_listener {
    struct tls *tls;
    struct env_listener *wire;
    void (*accepted)(void *arg, struct env_conn *conn);
    void *arg;
    struct tls_listener *next, **link; /* Links in the list tls->listeners. */
};

struct tls {
    struct env_uv_face face; /* Must be first: the ops cast their env to struct tls. */
    struct env_ops ops;
    struct env *env; /* The underlying env. */
    struct tls_keys *keys;
    struct diag *diag;
    BIO_METHOD *bio; /* Connects OpenSSL to a connection's buffers. */
    uint8_t *text;   /* Plaintext buffer (TEXT_BYTES), shared by all received() calls. */
    uint64_t logged_ms;
    struct tls_conn *conns;
    struct tls_listener *listeners;
};

static struct tls *tls_of(struct env *env)
{
    return (struct tls *)(void *)env;
}
static struct tls_conn *conn_of(struct env_conn *conn)
{
    return (struct tls_conn *)(void *)conn;
}
static struct env_conn *conn_handle(struct tls_conn *conn)
{
    return (struct env_conn *)(void *)conn;
}

static void conn_move(struct tls_conn *conn, enum conn_state state)
{
    static const bool allowed[CONN_STATES][CONN_STATES] = {
        [CONN_DIALING] = {[CONN_GREETING] = true, [CONN_OPEN] = true, [CONN_CLOSING] = true},
        [CONN_LOOKING] = {[CONN_GREETING] = true, [CONN_OPEN] = true, [CONN_CLOSING] = true},
        [CONN_GREETING] = {[CONN_DIALING] = true, [CONN_OPEN] = true, [CONN_CLOSING] = true},
        [CONN_OPEN] = {[CONN_CLOSING] = true},
    };
    CHECK(allowed[conn->state][state]);
    conn->state = state;
}

/* ---- the OpenSSL BIO ---- */

static int bio_read(BIO *bio, char *out, int bytes)
{
    struct tls_conn *conn = BIO_get_data(bio);
    size_t some = (size_t)bytes < conn->in.len ? (size_t)bytes : conn->in.len;
    BIO_clear_retry_flags(bio);
    if (some == 0) {
        BIO_set_retry_read(bio);
        return -1;
    }
    memcpy(out, conn->in.data, some);
    conn->in = (struct slice){(const uint8_t *)conn->in.data + some, conn->in.len - some};
    return (int)some;
}

static int bio_write(BIO *bio, const char *data, int bytes)
{
    struct tls_conn *conn = BIO_get_data(bio);
    struct buf *out =
        conn->greeting.under_way ? &conn->greeting.out : env_conn_out(conn->tls->env, conn->wire);
    BIO_clear_retry_flags(bio);
    buf_put(out, data, (size_t)bytes);
    return bytes;
}

static long bio_control(BIO *bio, int command, long number, void *pointer)
{
    (void)bio;
    (void)number;
    (void)pointer;
    return command == BIO_CTRL_FLUSH;
}

static BIO_METHOD *bio_make(void)
{
    BIO_METHOD *made = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "connection");
    CHECK(made != NULL);
    CHECK(BIO_meth_set_read(made, bio_read) == 1);
    CHECK(BIO_meth_set_write(made, bio_write) == 1);
    CHECK(BIO_meth_set_ctrl(made, bio_control) == 1);
    return made;
}

/* ---- closing ---- */

static void conn_log_fault(const struct tls_conn *conn)
{
    struct tls *tls = conn->tls;
    uint64_t now_ms = env_now_ms(tls->env);
    if (conn->fault.err == 0) return;
    if (tls->logged_ms != 0 && now_ms - tls->logged_ms < LOG_MS) return;
    tls->logged_ms = now_ms;
    diag_warn(tls->diag, "tls", "TLS connection failed %s=%s reason=\"%s\"",
              conn->dialed ? "to" : "from", env_conn_peer(tls->env, conn->wire), conn->fault.why);
}

/* Cancel the handshake work. If a worker is running, wait for it to finish its current step. */
static void greeting_stop(struct tls_conn *conn)
{
    if (conn->greeting.under_way) env_work_forget(conn->tls->env, &conn->greeting.work);
    conn->greeting.under_way = false;
}

/* Start closing the connection. Closing the socket flushes any final alert from OpenSSL. */
static void conn_end(struct tls_conn *conn, int err)
{
    struct env *env = conn->tls->env;
    if (conn->state == CONN_CLOSING) return;
    greeting_stop(conn); /* The worker may be writing conn->fault. */
    conn_log_fault(conn);
    conn_move(conn, CONN_CLOSING);
    conn->err = err;
    env_timer_stop(env, &conn->limit);
    env_conn_close(env, conn->wire);
}

static void conn_free(struct tls_conn *conn)
{
    *conn->link = conn->next;
    if (conn->next != NULL) conn->next->link = conn->link;
    SSL_free(conn->ssl);
    buf_free(&conn->out);
    buf_free(&conn->greeting.in);
    buf_free(&conn->greeting.out);
    free(conn);
}

/* ---- output ---- */

static void conn_encrypt(struct tls_conn *conn)
{
    size_t written;
    conn->records += 1 + (unsigned)(conn->out.len / RECORD_BYTES);
    if (conn->records > KEY_RECORDS) {
        conn->records = 0;
        (void)SSL_key_update(conn->ssl, SSL_KEY_UPDATE_NOT_REQUESTED);
    }
    ERR_clear_error();
    if (SSL_write_ex(conn->ssl, conn->out.data, conn->out.len, &written) == 1) return;
    tls_record_error(&conn->fault);
    conn_end(conn, conn->fault.err);
}

/* Pass pending output to the underlying connection, which sends it in the same loop iteration. */
static void conn_flush(struct tls_conn *conn)
{
    if (conn->state != CONN_OPEN || conn->out.len == 0) return;
    conn->owes_drained = true;
    if (conn->plain)
        buf_put(env_conn_out(conn->tls->env, conn->wire), conn->out.data, conn->out.len);
    else
        conn_encrypt(conn);
    conn->out.len = 0;
    if (conn->out.capacity > KEEP_BYTES) buf_free(&conn->out);
}

static void conn_send(struct env_task *task)
{
    conn_flush(CONTAINER_OF(task, struct tls_conn, send));
}

static struct buf *tls_conn_out(struct env *env, struct env_conn *face)
{
    struct tls_conn *conn = conn_of(face);
    if (conn->state == CONN_OPEN) env_defer(env, &conn->send);
    return &conn->out;
}

static size_t tls_conn_backlog(struct env *env, struct env_conn *face)
{
    const struct tls_conn *conn = conn_of(face);
    return conn->out.len + env_conn_backlog(tls_of(env)->env, conn->wire);
}

static void wire_drained(struct env_conn *wire, void *arg)
{
    struct tls_conn *conn = arg;
    (void)wire;
    if (conn->state != CONN_OPEN || !conn->owes_drained || conn->out.len > 0) return;
    conn->owes_drained = false;
    conn->ops->drained(conn_handle(conn), conn->arg);
}

/* ---- input ---- */

static void conn_decrypt(struct tls_conn *conn)
{
    uint8_t *text = conn->tls->text;
    size_t bytes = 0, some;
    ERR_clear_error();
    int why = SSL_ERROR_WANT_READ;
    /* Call SSL_read_ex only while there is input, because a call that finds nothing costs almost as
     * much as decrypting a small record. */
    while (conn->in.len > 0 || SSL_has_pending(conn->ssl)) {
        if (SSL_read_ex(conn->ssl, text + bytes, TEXT_BYTES - bytes, &some) != 1) {
            why = SSL_get_error(conn->ssl, 0);
            break;
        }
        bytes += some;
    }
    if (why == SSL_ERROR_SSL) tls_record_error(&conn->fault);
    CHECK(conn->in.len == 0 || why != SSL_ERROR_WANT_READ);
    if (bytes > 0) conn->ops->received(conn_handle(conn), conn->arg, (struct slice){text, bytes});
    if (why != SSL_ERROR_WANT_READ)
        conn_end(conn, conn->fault.err != 0 ? conn->fault.err : ERR_CLOSED);
}

static void conn_take(struct tls_conn *conn, struct slice bytes)
{
    conn->in = bytes;
    if (!conn->plain)
        conn_decrypt(conn);
    else if (bytes.len > 0)
        conn->ops->received(conn_handle(conn), conn->arg, bytes);
}

/* ---- handshake ---- */

static void conn_open(struct tls_conn *conn)
{
    struct env *env = conn->tls->env;
    conn_move(conn, CONN_OPEN);
    env_timer_stop(env, &conn->limit);
    if (conn->out.len > 0) env_defer(env, &conn->send);
    if (conn->dialed) conn->ops->opened(conn_handle(conn), conn->arg);
    /* Deliver any data that arrived together with the end of the handshake. */
    if (conn->state == CONN_OPEN) conn_take(conn, conn->in);
    buf_free(&conn->greeting.in);
    buf_free(&conn->greeting.out);
}

/* Create the TLS session. This runs on a worker, because even the setup takes about 50 us. */
static void greeting_begin(struct tls_conn *conn)
{
    BIO *bio = BIO_new(conn->tls->bio);
    CHECK(bio != NULL);
    BIO_set_data(bio, conn);
    BIO_set_init(bio, 1);
    (void)tls_load_renewal(conn->tls->keys, env_wall_ms(conn->tls->env));
    conn->ssl = tls_session(conn->tls->keys, conn->dialed ? conn->address.host : NULL);
    SSL_set_bio(conn->ssl, bio, bio);
    tls_set_fault(conn->ssl, &conn->fault);
    if (conn->dialed)
        SSL_set_connect_state(conn->ssl);
    else
        SSL_set_accept_state(conn->ssl);
}

static void greeting_work(struct env_work *work)
{
    struct tls_conn *conn = CONTAINER_OF(work, struct tls_conn, greeting.work);
    if (conn->ssl == NULL) greeting_begin(conn);
    ERR_clear_error();
    int rv = SSL_do_handshake(conn->ssl);
    bool waits = rv != 1 && SSL_get_error(conn->ssl, rv) == SSL_ERROR_WANT_READ;
    if (rv != 1 && !waits) tls_record_error(&conn->fault);
    conn->greeting.rv = rv == 1 ? 1 : waits ? 0 : -1;
}

static void greeting_done(struct env_work *work)
{
    struct tls_conn *conn = CONTAINER_OF(work, struct tls_conn, greeting.work);
    struct env *env = conn->tls->env;
    struct greeting *greeting = &conn->greeting;
    greeting->under_way = false;
    buf_put(env_conn_out(env, conn->wire), greeting->out.data, greeting->out.len);
    greeting->out.len = 0;
    if (greeting->rv < 0) {
        conn_end(conn, conn->fault.err);
        return;
    }
    env_conn_hold(env, conn->wire, false);
    if (greeting->rv > 0)
        conn_open(conn);
    else
        greeting->in.len = 0; /* OpenSSL has consumed all the input. */
}

/* Continue the handshake with the bytes received so far. */
static void greeting_continue(struct tls_conn *conn)
{
    struct greeting *greeting = &conn->greeting;
    greeting->under_way = true;
    greeting->work =
        (struct env_work){.work = greeting_work, .done = greeting_done, .class = ENV_CLASS_READ};
    conn->in = buf_bytes(&greeting->in);
    env_conn_hold(conn->tls->env, conn->wire, true);
    env_work_submit(conn->tls->env, NULL, &greeting->work);
}

static void conn_greet(struct tls_conn *conn)
{
    conn_move(conn, CONN_GREETING);
    greeting_continue(conn);
}

/* ---- protocol detection ---- */

/* The server does not use TLS. Fall back to plaintext if that is allowed. */
static void conn_dial_plain(struct tls_conn *conn)
{
    if (tls_required(conn->tls->keys)) {
        conn_end(conn, ERR_TLS_OFF);
        return;
    }
    greeting_stop(conn);
    env_conn_close(conn->tls->env, conn->wire); /* wire_closed then reconnects in plaintext. */
}

static void limit_fired(struct env_timer *timer)
{
    struct tls_conn *conn = CONTAINER_OF(timer, struct tls_conn, limit);
    if (conn->peer_uses_tls || tls_required(conn->tls->keys))
        conn_end(conn, ERR_TIMEOUT);
    else
        /* Try plaintext. A peer without TLS may have mistaken our ClientHello for the start of a
         * frame. It would then still be waiting for the rest. */
        conn_dial_plain(conn);
}

/* Detect TLS from the first bytes received. */
static void conn_detect_tls(struct tls_conn *conn)
{
    const struct buf *in = &conn->greeting.in;
    bool begins = in->data[0] == TLS_HANDSHAKE || (conn->dialed && in->data[0] == TLS_ALERT);
    if (begins && in->len < 2) return;
    conn->peer_uses_tls = begins && in->data[1] == TLS_MAJOR;
    if (conn->dialed && conn->peer_uses_tls) {
        greeting_continue(conn);
    } else if (conn->dialed) {
        conn_dial_plain(conn);
    } else if (conn->peer_uses_tls) {
        conn_greet(conn);
    } else {
        conn->plain = true;
        conn->in = buf_bytes(in);
        conn_open(conn);
    }
}

/* ---- the underlying connection ---- */

static void wire_opened(struct env_conn *wire, void *arg)
{
    struct tls_conn *conn = arg;
    (void)wire;
    if (conn->plain) {
        conn_open(conn);
        return;
    }
    env_timer_start_us(conn->tls->env, &conn->limit, TLS_GREET_US);
    conn_greet(conn);
}

static void wire_received(struct env_conn *wire, void *arg, struct slice bytes)
{
    struct tls_conn *conn = arg;
    (void)wire;
    if (conn->state == CONN_OPEN) {
        conn_take(conn, bytes);
        return;
    }
    buf_put(&conn->greeting.in, bytes.data, bytes.len);
    if (conn->peer_uses_tls)
        greeting_continue(conn);
    else
        conn_detect_tls(conn);
}

static void conn_dial(struct tls_conn *conn);

static void wire_closed(struct env_conn *wire, void *arg, int err)
{
    struct tls_conn *conn = arg;
    struct tls *tls = conn->tls;
    bool peer_lacks_tls = conn->state == CONN_GREETING && conn->dialed && !conn->peer_uses_tls;
    (void)wire;
    env_timer_stop(tls->env, &conn->limit);
    greeting_stop(conn);
    if (peer_lacks_tls && !tls_required(tls->keys)) {
        SSL_free(conn->ssl);
        conn->ssl = NULL;
        conn->plain = true;
        conn->greeting.in.len = 0;
        conn->in = (struct slice){NULL, 0};
        conn_move(conn, CONN_DIALING);
        conn_dial(conn);
        return;
    }
    if (conn->state == CONN_CLOSING) err = conn->err;
    if (conn->ops != NULL) conn->ops->closed(conn_handle(conn), conn->arg, err);
    env_undefer(tls->env, &conn->send);
    conn_free(conn);
}

/* A drained() callback costs a loop iteration per write, so register it only if needed. */
static const struct env_conn_ops *wire_ops(const struct tls_conn *conn)
{
    static const struct env_conn_ops without_drained = {
        .opened = wire_opened, .received = wire_received, .closed = wire_closed};
    static const struct env_conn_ops with_drained = {.opened = wire_opened,
                                                     .received = wire_received,
                                                     .drained = wire_drained,
                                                     .closed = wire_closed};
    return conn->ops != NULL && conn->ops->drained != NULL ? &with_drained : &without_drained;
}

static void conn_dial(struct tls_conn *conn)
{
    conn->wire = env_connect(conn->tls->env, &conn->address, wire_ops(conn), conn);
}

/* ---- env connection operations ---- */

static struct tls_conn *conn_new(struct tls *tls, enum conn_state state)
{
    struct tls_conn *conn = mem_zero(sizeof *conn);
    *conn = (struct tls_conn){
        .tls = tls, .state = state, .fault.env = tls->env, .next = tls->conns, .link = &tls->conns};
    env_timer_init(&conn->limit, limit_fired);
    env_task_init(&conn->send, ENV_PHASE_SEND, conn_send);
    if (conn->next != NULL) conn->next->link = &conn->next;
    tls->conns = conn;
    return conn;
}

static struct env_conn *tls_connect(struct env *env, const struct env_address *address,
                                    const struct env_conn_ops *ops, void *arg)
{
    struct tls_conn *conn = conn_new(tls_of(env), CONN_DIALING);
    conn->ops = ops;
    conn->arg = arg;
    conn->dialed = true;
    conn->address = *address;
    conn_dial(conn);
    return conn_handle(conn);
}

static void tls_conn_accept(struct env *env, struct env_conn *face, const struct env_conn_ops *ops,
                            void *arg)
{
    struct tls_conn *conn = conn_of(face);
    CHECK(conn->state == (conn->ops == NULL ? CONN_LOOKING : CONN_OPEN));
    conn->ops = ops;
    conn->arg = arg;
    env_conn_accept(tls_of(env)->env, conn->wire, wire_ops(conn), conn);
}

static void tls_conn_close(struct env *env, struct env_conn *face)
{
    struct tls_conn *conn = conn_of(face);
    if (conn->ops == NULL && conn->state == CONN_LOOKING)
        /* Register our callbacks first, so that wire_closed runs and frees the connection. */
        env_conn_accept(tls_of(env)->env, conn->wire, wire_ops(conn), conn);
    conn_flush(conn);
    if (conn->state == CONN_OPEN && !conn->plain) (void)SSL_shutdown(conn->ssl);
    conn_end(conn, 0);
}

static const char *tls_conn_peer(struct env *env, struct env_conn *face)
{
    return env_conn_peer(tls_of(env)->env, conn_of(face)->wire);
}

static bool tls_conn_looks_up(struct env *env, struct env_conn *face)
{
    return env_conn_looks_up(tls_of(env)->env, conn_of(face)->wire);
}

static void tls_conn_hold(struct env *env, struct env_conn *face, bool hold)
{
    CHECK(conn_of(face)->state >= CONN_OPEN);
    env_conn_hold(tls_of(env)->env, conn_of(face)->wire, hold);
}

/* Whether this plaintext connection is exempt from needing a certificate. */
static bool conn_cert_exempt(const struct tls_conn *conn)
{
    const struct tls_keys *keys = conn->tls->keys;
    return !tls_required(keys) || (tls_exempts_local(keys) && env_uv_conn_own(conn->wire));
}

static bool tls_conn_certificate(struct env *env, struct env_conn *face, const X509 **out)
{
    const struct tls_conn *conn = conn_of(face);
    (void)env;
    if (conn->plain && conn_cert_exempt(conn)) return false;
    *out = conn->ssl == NULL ? NULL : SSL_get0_peer_certificate(conn->ssl);
    return true;
}

/* ---- listeners ---- */

static void wire_accepted(void *arg, struct env_conn *wire)
{
    struct tls_listener *listener = arg;
    struct tls_conn *conn = conn_new(listener->tls, CONN_LOOKING);
    conn->wire = wire;
    /* This callback may close the listener, so do not use `listener` afterward. */
    listener->accepted(listener->arg, conn_handle(conn));
    CHECK(conn->ops != NULL || conn->state == CONN_CLOSING);
}

static void listener_free(struct tls_listener *listener)
{
    *listener->link = listener->next;
    if (listener->next != NULL) listener->next->link = listener->link;
    free(listener);
}

static int tls_listen(struct env *env, const struct env_address *address,
                      void (*accepted)(void *arg, struct env_conn *conn), void *arg,
                      struct env_listener **out)
{
    struct tls *tls = tls_of(env);
    struct tls_listener *listener = mem_zero(sizeof *listener);
    *listener = (struct tls_listener){.tls = tls,
                                      .accepted = accepted,
                                      .arg = arg,
                                      .next = tls->listeners,
                                      .link = &tls->listeners};
    if (listener->next != NULL) listener->next->link = &listener->next;
    tls->listeners = listener;
    int err = env_listen(tls->env, address, wire_accepted, listener, &listener->wire);
    if (err != 0)
        listener_free(listener);
    else
        *out = (struct env_listener *)(void *)listener;
    return err;
}

static uint16_t tls_listener_port(struct env *env, struct env_listener *face)
{
    return env_listener_port(tls_of(env)->env, ((struct tls_listener *)(void *)face)->wire);
}

static void tls_listener_close(struct env *env, struct env_listener *face)
{
    struct tls_listener *listener = (struct tls_listener *)(void *)face;
    env_listener_close(tls_of(env)->env, listener->wire);
    listener_free(listener);
}

/* ---- lifecycle ---- */

struct tls *tls_create(struct env_uv *uv, struct tls_keys *keys, struct diag *diag)
{
    if (keys == NULL) return NULL;
    struct tls *tls = mem_zero(sizeof *tls);
    env_uv_face_init(&tls->face, uv, &tls->ops);
    tls->env = env_uv_env(uv);
    tls->keys = keys;
    tls->diag = diag;
    tls->bio = bio_make();
    tls->text = mem_alloc(TEXT_BYTES);
    tls->ops.listen = tls_listen;
    tls->ops.listener_port = tls_listener_port;
    tls->ops.listener_close = tls_listener_close;
    tls->ops.connect = tls_connect;
    tls->ops.conn_accept = tls_conn_accept;
    tls->ops.conn_out = tls_conn_out;
    tls->ops.conn_backlog = tls_conn_backlog;
    tls->ops.conn_peer = tls_conn_peer;
    tls->ops.conn_looks_up = tls_conn_looks_up;
    tls->ops.conn_hold = tls_conn_hold;
    tls->ops.conn_close = tls_conn_close;
    tls->ops.conn_certificate = tls_conn_certificate;
    return tls;
}

struct env *tls_env(struct tls *tls, struct env_uv *uv)
{
    return tls == NULL ? env_uv_env(uv) : &tls->face.env;
}

void tls_destroy(struct tls *tls)
{
    if (tls == NULL) return;
    while (tls->conns != NULL)
        conn_free(tls->conns);
    while (tls->listeners != NULL)
        listener_free(tls->listeners);
    BIO_meth_free(tls->bio);
    free(tls->text);
    free(tls);
}
