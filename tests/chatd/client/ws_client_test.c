/* tests/chatd/client/ws_client_test.c -- the client's side of a WebSocket, against a real
 * transport; and in virtual time against one that falls silent. */
#include "chatd/client/ws_client.h"

#include <criterion/criterion.h>
#include <stdio.h>

#include "jepsen/sim/world.h"
#include "log/env/env_uv.h"
#include "tests/chatd/net/transport_fixture.h"

static struct fixture f; /* Each test runs in its own process. */
static struct env_uv *uv;
static struct ws_client *ws;
static bool echoed;
static int closed_code;

static void opened(void *arg)
{
    (void)arg;
    ws_client_send(ws, slice_str("hello"));
}

static void text_came(void *arg, struct slice text)
{
    (void)arg;
    echoed = slice_equal(text, slice_str("hello"));
    ws_client_send(ws, slice_str("close"));
}

static void closed(void *arg, int err, int code)
{
    (void)arg;
    (void)err;
    closed_code = code;
    env_uv_stop(uv);
}

static const struct ws_client_handlers HANDLERS = {opened, text_came, closed};

static void tear_down(void)
{
    if (uv != NULL) env_uv_destroy(uv);
    fixture_stop(&f);
}
TestSuite(ws_client, .fini = tear_down, .timeout = 60);

static void talk_to(const char *host)
{
    struct env_address address = {.port = 0};
    fixture_init(&f);
    f.config.host = host;
    fixture_start(&f);
    cr_assert_eq(env_uv_create(NULL, &uv), 0);
    snprintf(address.host, sizeof(address.host), "%s", host);
    address.port = f.port;
    ws = ws_client_open(env_uv_env(uv), &address, &HANDLERS, NULL);
    env_uv_run(uv);
    cr_expect(echoed);
    cr_expect_eq(closed_code, CLOSE_REPLACED);
}

Test(ws_client, talks_over_ipv4)
{
    talk_to("127.0.0.1");
}

/* Its address stands in brackets where a port follows, in Host as well. */
Test(ws_client, talks_over_ipv6)
{
    talk_to("::1");
}

/* ---- silence ---- */

static struct env *server;
static struct env_conn *client; /* As the server sees it. */
static int silent_err;

static void server_received(struct env_conn *conn, void *arg, struct slice bytes)
{
    static const char YES[] = "HTTP/1.1 101 \r\n\r\n";
    (void)arg;
    (void)bytes;
    if (client == NULL) buf_put(env_conn_out(server, conn), YES, strlen(YES));
    client = conn;
}

static void server_closed(struct env_conn *conn, void *arg, int err)
{
    (void)conn;
    (void)arg;
    (void)err;
}

static void server_accepted(void *arg, struct env_conn *conn)
{
    static const struct env_conn_ops OPS = {.received = server_received, .closed = server_closed};
    env_conn_accept(server, conn, &OPS, arg);
}

static void server_boot(void *arg, struct env *env)
{
    struct env_address at = {"server", 80};
    struct env_listener *listener;
    server = env;
    cr_assert_eq(env_listen(env, &at, server_accepted, arg, &listener), 0);
}

static void silent_opened(void *arg)
{
    (void)arg;
}

static void silent_closed(void *arg, int err, int code)
{
    (void)arg;
    (void)code;
    silent_err = err;
}

Test(ws_client, leaves_a_server_of_which_it_heard_nothing_for_60_s)
{
    static const struct sim_program PROGRAM = {.boot = server_boot};
    static const struct ws_client_handlers SILENT = {silent_opened, text_came, silent_closed};
    static const uint64_t SECOND_US = 1000000;
    struct world *world = world_create(1);
    struct sim_node *node = sim_node_create(world, "server", &PROGRAM, NULL);
    struct env *env = sim_node_env(sim_node_create(world, "client", NULL, NULL));
    struct env_address to = {"server", 80};
    sim_node_start(node);
    world_run_for(world, SECOND_US);
    ws = ws_client_open(env, &to, &SILENT, NULL);
    for (int i = 0; i < 8; i++) { /* A ping every 25 s is enough. */
        world_run_for(world, 25 * SECOND_US);
        buf_put(env_conn_out(server, client), "\x89\0", 2);
    }
    ws_client_hold(ws, true); /* Who does not listen cannot tell. */
    world_run_for(world, 100 * SECOND_US);
    cr_expect_eq(silent_err, 0);
    ws_client_hold(ws, false);
    world_run_for(world, 59 * SECOND_US);
    cr_expect_eq(silent_err, 0);
    world_run_for(world, 3 * SECOND_US);
    cr_expect_eq(silent_err, ERR_TIMEOUT);
    world_destroy(world);
}
