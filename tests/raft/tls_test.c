/* tests/raft/tls_test.c -- which peers can connect over TLS, and the errors that each side gets.
 *
 * Method: a server and its clients share one event loop, but each has its own `struct env` and
 * certificate files. A client sends one byte, the server echoes it, and the client closes the
 * connection. */
#include <criterion/criterion.h>
#include <stdlib.h>
#include <unistd.h>

#include "tests/raft/tls_rig.h"

enum { CLIENTS = 50, DAY = 1 };

static struct env_uv *uv;
static struct env *server_env; /* The server's env. */
static struct env_listener *listener;

/* One end of a connection. */
struct end {
    struct env *env;
    struct env_conn *conn;
    bool opened, cert_checked; /* `cert_checked` is the result of env_conn_certificate(). */
    enum cert_role peer;       /* The role in the peer's certificate. */
    size_t got;
    int err;
};
static struct end client = {.err = 1}, server = {.err = 1};
static unsigned open_count;
static unsigned round_trips = 1; /* Round trips before the client closes. */

static void inspect_peer(struct end *end)
{
    const X509 *x509 = NULL;
    unsigned node;
    end->cert_checked = env_conn_certificate(end->env, end->conn, &x509);
    end->peer = x509 == NULL ? CERT_NONE : cert_role(x509, &node);
}

static void say(const struct end *end, size_t bytes)
{
    memset(buf_grow(env_conn_out(end->env, end->conn), bytes), 'w', bytes);
}

static void client_opened(struct env_conn *conn, void *arg)
{
    struct end *end = arg;
    end->conn = conn;
    end->opened = true;
    inspect_peer(end);
    say(end, 1);
}
static void client_received(struct env_conn *conn, void *arg, struct slice bytes)
{
    struct end *end = arg;
    end->got += bytes.len;
    if (end->got >= round_trips)
        env_conn_close(end->env, conn);
    else
        say(end, bytes.len);
}
static void server_received(struct env_conn *conn, void *arg, struct slice bytes)
{
    struct end *end = arg;
    end->conn = conn;
    end->got += bytes.len;
    inspect_peer(end);
    say(end, bytes.len);
}
static void end_closed(struct env_conn *conn, void *arg, int err)
{
    (void)conn;
    ((struct end *)arg)->err = err;
    if (--open_count == 0) env_uv_stop(uv);
}

static const struct env_conn_ops client_ops = {
    .opened = client_opened, .received = client_received, .closed = end_closed};
static const struct env_conn_ops server_ops = {.received = server_received, .closed = end_closed};

static void accepted(void *arg, struct env_conn *conn)
{
    open_count++;
    env_conn_accept(server_env, conn, &server_ops, arg);
}

static void set_up(void)
{
    cr_assert_eq(env_uv_create(NULL, &uv), 0);
}
static void tear_down(void)
{
    env_uv_destroy(uv);
    rig_close();
}
TestSuite(tls, .init = set_up, .fini = tear_down, .timeout = 120);

static void listen_by(struct env *env)
{
    struct env_address any = {"127.0.0.1", 0};
    server_env = server.env = env;
    cr_assert_eq(env_listen(env, &any, accepted, &server, &listener), 0);
}

static void dial(struct end *end)
{
    struct env_address to = {"127.0.0.1", env_listener_port(server_env, listener)};
    open_count++;
    end->conn = env_connect(end->env, &to, &client_ops, end);
}

static void connect_and_echo(struct env *env)
{
    client = (struct end){.env = env, .err = 1};
    server = (struct end){.env = server_env, .err = 1};
    dial(&client);
    env_uv_run(uv);
}

static struct env *env_of(const char *authority, const char *alt, enum tls_mode mode)
{
    const struct tls_settings files = rig_files(authority, alt, 0);
    return rig_env(uv, &files, mode, 0);
}

Test(tls, each_side_knows_who_the_other_is)
{
    listen_by(env_of("a", "URI:parley:node/1", TLS_REQUIRE));
    connect_and_echo(env_of("a", "URI:parley:front-end", TLS_REQUIRE));
    cr_expect_eq(client.got, 1);
    cr_expect(client.cert_checked && server.cert_checked);
    cr_expect_eq(client.peer, CERT_NODE);
    cr_expect_eq(server.peer, CERT_FRONT_END);
}

Test(tls, both_sides_refuse_another_clusters_certificate)
{
    listen_by(env_of("a", "URI:parley:node/1", TLS_REQUIRE));
    connect_and_echo(env_of("b", "URI:parley:front-end", TLS_REQUIRE));
    cr_expect_eq(client.err, ERR_CERT);
    cr_expect_eq(server.err, ERR_CERT);
    cr_expect_not(client.opened);

    rig_trust("b", "a"); /* The client trusts the server, but not vice versa. */
    connect_and_echo(env_of("b", "URI:parley:front-end", TLS_REQUIRE));
    cr_expect_eq(client.err, ERR_CERT);
    cr_expect_eq(server.err, ERR_CERT);
    cr_expect_eq(server.got, 0);
}

/* This also covers a wrong clock, which causes the same errors as an expired certificate. */
Test(tls, an_expired_certificate_is_reported_on_both_sides)
{
    const struct tls_settings old = rig_files("a", "URI:parley:node/2", 10 * DAY);
    struct env *late = rig_env(uv, &old, TLS_REQUIRE, 10 * DAY);
    listen_by(env_of("a", "URI:parley:node/1", TLS_REQUIRE));
    connect_and_echo(late);
    cr_expect_eq(client.err, ERR_CERT_TIME);
    cr_expect_eq(server.err, ERR_CERT_TIME);
    cr_expect_eq(server.got, 0);
    env_listener_close(server_env, listener);
    listen_by(late);
    connect_and_echo(env_of("a", "URI:parley:operator", TLS_REQUIRE));
    cr_expect_eq(client.err, ERR_CERT_TIME);
    cr_expect_eq(server.err, ERR_CERT_TIME);
}

Test(tls, the_server_must_have_a_node_certificate)
{
    listen_by(env_of("a", "URI:parley:front-end", TLS_REQUIRE));
    connect_and_echo(env_of("a", "URI:parley:node/1", TLS_REQUIRE));
    cr_expect_eq(client.err, ERR_CERT);
    cr_expect_eq(server.err, ERR_CERT);
}

/* Even if TLS is required, the TLS layer accepts a plaintext connection, but gives it no role. The
 * application can then refuse the client with an explanation. */
Test(tls, a_plaintext_client_has_no_role_if_tls_is_required)
{
    listen_by(env_of("a", "URI:parley:node/1", TLS_REQUIRE));
    connect_and_echo(env_uv_env(uv));
    cr_expect(server.cert_checked);
    cr_expect_eq(server.peer, CERT_NONE);
    cr_expect_eq(client.got, 1);
}

Test(tls, a_client_that_requires_tls_refuses_a_plaintext_server)
{
    listen_by(env_uv_env(uv));
    connect_and_echo(env_of("a", "URI:parley:front-end", TLS_REQUIRE));
    cr_expect_eq(client.err, ERR_TLS_OFF);
    cr_expect_not(client.opened);
}

Test(tls, accept_mode_interoperates_with_all_modes)
{
    struct env *plain = env_uv_env(uv), *either = env_of("a", "URI:parley:node/1", TLS_ACCEPT),
               *strict = env_of("a", "URI:parley:node/2", TLS_REQUIRE);
    const struct {
        struct env *from, *to;
        bool encrypted;
    } PAIRS[] = {{plain, either, false},
                 {either, plain, false},
                 {either, either, true},
                 {either, strict, true},
                 {strict, either, true}};
    for (size_t i = 0; i < ARRAY_COUNT(PAIRS); i++) {
        listen_by(PAIRS[i].to);
        connect_and_echo(PAIRS[i].from);
        cr_expect_eq(client.got, 1, "pair %zu: %s", i, err_text(client.err));
        cr_expect_eq(client.cert_checked, PAIRS[i].encrypted, "pair %zu", i);
        cr_expect_eq(server.cert_checked, PAIRS[i].encrypted, "pair %zu", i);
        env_listener_close(server_env, listener);
    }
}

Test(tls, the_same_local_user_needs_no_certificate)
{
    listen_by(env_of("a", "URI:parley:node/1", TLS_OWN));
    connect_and_echo(env_uv_env(uv));
    cr_expect_eq(client.got, 1);
    cr_expect_not(server.cert_checked);
    connect_and_echo(env_of("a", "URI:parley:front-end", TLS_OWN));
    cr_expect_eq(server.peer, CERT_FRONT_END);
}

/* The test switches users only while it connects, because the kernel records a socket's owner when
 * the socket is created. */
Test(tls, another_local_user_is_asked_for_a_certificate)
{
    enum { NOBODY = 65534 };
    if (geteuid() != 0) cr_skip_test("only root can switch to another user");
    listen_by(env_of("a", "URI:parley:node/1", TLS_OWN));
    client = (struct end){.env = env_uv_env(uv), .err = 1};
    server = (struct end){.env = server_env, .err = 1};
    cr_assert_eq(seteuid(NOBODY), 0);
    dial(&client);
    cr_assert_eq(seteuid(0), 0);
    env_uv_run(uv);
    cr_expect(server.cert_checked);
    cr_expect_eq(server.peer, CERT_NONE);
}

/* Bytes that start like a TLS record, sent one per packet. */
static const uint8_t noise[] = {0x16, 3, 1, 0, 5, 'n', 'o', 'i', 's', 'e'};
static size_t noise_at;
static struct env_timer noise_timer;
static void noise_fired(struct env_timer *timer)
{
    if (client.err != 1) return;
    buf_u8(env_conn_out(client.env, client.conn), noise[noise_at++]);
    if (noise_at < sizeof noise) env_timer_start(client.env, timer, 1);
}
static void noise_opened(struct env_conn *conn, void *arg)
{
    (void)conn;
    (void)arg;
    env_timer_init(&noise_timer, noise_fired);
    env_timer_start(client.env, &noise_timer, 1);
}

Test(tls, invalid_tls_data_closes_only_its_connection)
{
    static const struct env_conn_ops ops = {
        .opened = noise_opened, .received = client_received, .closed = end_closed};
    listen_by(env_of("a", "URI:parley:node/1", TLS_ACCEPT));
    struct env_address to = {"127.0.0.1", env_listener_port(server_env, listener)};
    client.env = env_uv_env(uv);
    open_count++;
    client.conn = env_connect(client.env, &to, &ops, &client);
    env_uv_run(uv);
    cr_expect_eq(server.err, ERR_TLS);
    cr_expect_eq(server.got, 0);
    connect_and_echo(env_of("a", "URI:parley:front-end", TLS_REQUIRE));
    cr_expect_eq(client.got, 1);
}

/* ---- renewing certificates while connections are open ---- */

static struct tls_settings others;
static void renew_opened(struct env_conn *conn, void *arg)
{
    char why[CERT_WHY_BYTES];
    struct tls_settings wrong = others;
    wrong.cert[0] = '\0';
    cr_expect_eq(tls_keys_renew(rig_keys(), &wrong, env_wall_ms(server_env), why), -1);
    cr_assert_eq(tls_keys_renew(rig_keys(), &others, env_wall_ms(server_env), why), 0, "%s", why);
    client_opened(conn, arg);
}

Test(tls, renewal_affects_only_new_connections)
{
    static const struct env_conn_ops ops = {
        .opened = renew_opened, .received = client_received, .closed = end_closed};
    others = rig_files("b", "URI:parley:node/1", 0);
    others.mode = TLS_REQUIRE;
    struct env *old = env_of("a", "URI:parley:front-end", TLS_REQUIRE);
    listen_by(env_of("a", "URI:parley:node/1", TLS_REQUIRE));
    struct env_address to = {"127.0.0.1", env_listener_port(server_env, listener)};
    client.env = old;
    open_count++;
    client.conn = env_connect(old, &to, &ops, &client);
    env_uv_run(uv);
    cr_expect_eq(client.got, 1, "it was open: %s", err_text(client.err));
    connect_and_echo(old);
    cr_expect_eq(client.err, ERR_CERT);
    connect_and_echo(env_of("b", "URI:parley:front-end", TLS_REQUIRE));
    cr_expect_eq(client.got, 1);
}

/* ---- load ---- */

/* Send more TLS records than one key may encrypt, to force a key update. */
Test(tls, keys_are_updated_on_a_long_connection)
{
    round_trips = 6000;
    listen_by(env_of("a", "URI:parley:node/1", TLS_REQUIRE));
    connect_and_echo(env_of("a", "URI:parley:front-end", TLS_REQUIRE));
    cr_expect_eq(client.got, round_trips);
    cr_expect_eq(client.err, 0);
}

Test(tls, many_connect_at_once)
{
    static struct end ends[CLIENTS];
    listen_by(env_of("a", "URI:parley:node/1", TLS_REQUIRE));
    struct env *front = env_of("a", "URI:parley:front-end", TLS_REQUIRE);
    for (unsigned i = 0; i < CLIENTS; i++) {
        ends[i].env = front;
        dial(&ends[i]);
    }
    env_uv_run(uv);
    for (unsigned i = 0; i < CLIENTS; i++)
        cr_expect_eq(ends[i].got, 1, "%u: %s", i, err_text(ends[i].err));
}
