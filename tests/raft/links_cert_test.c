/* tests/raft/links_cert_test.c -- a node's identity must match its certificate.
 *
 * Method: node 1's peer links run on real sockets. The test connects to them as node 2, with
 * various certificates. */
#include <criterion/criterion.h>
#include <stdlib.h>

#include "log/base/level.h"
#include "raft/node/links.h"
#include "raft/node/seen.h"
#include "tests/lib/dir.h"
#include "tests/lib/mentions.h"
#include "tests/raft/tls_rig.h"

enum { CLUSTER = 7 };

static struct env_uv *uv;
static struct env *ours, *theirs; /* `ours` is node 1; `theirs` claims to be node 2. */
static struct dir dir;
static struct links *links;
static struct seen *seen;
static struct frame_parser parser;
static struct env_conn *caller;
static char reason[LINK_REASON_BYTES_MAX + 1]; /* Why node 1 refused the connection. */
static bool welcome;

static void none_received(void *arg, uint64_t from, enum link_class class, uint8_t kind,
                          struct slice bytes)
{
    (void)arg;
    (void)from;
    (void)class;
    (void)kind;
    (void)bytes;
}
static void none_up(void *arg, uint64_t to, enum link_class class, bool up)
{
    (void)arg;
    (void)to;
    (void)class;
    (void)up;
}

static int take(void *arg, uint8_t kind, struct slice body)
{
    struct link_refused said;
    (void)arg;
    welcome = welcome || kind == LINK_WELCOME;
    if (kind != LINK_REFUSED) return 0;
    cr_assert_eq(link_refused_decode(body, &said), 0);
    memcpy(reason, said.reason.data, said.reason.len);
    return 0;
}

static void say_hello(struct env_conn *conn, void *arg)
{
    struct link_hello hello = {.cluster = CLUSTER, .from = 2, .to = 1, .boot = 1, .start = 9};
    struct buf *out = env_conn_out(theirs, conn);
    (void)arg;
    size_t at = frame_begin(out, LINK_HELLO);
    hello.level = hello.level_max = LEVEL_MAX;
    link_hello_encode(&hello, out);
    frame_end(out, at);
}
static void caller_received(struct env_conn *conn, void *arg, struct slice bytes)
{
    (void)conn;
    (void)!frame_feed(&parser, bytes, FRAME_BYTES_MAX, take, arg);
    if (welcome) env_uv_stop(uv);
}
static void caller_closed(struct env_conn *conn, void *arg, int err)
{
    (void)conn;
    (void)arg;
    (void)err;
    env_uv_stop(uv);
}
static const struct env_conn_ops caller_ops = {
    .opened = say_hello, .received = caller_received, .closed = caller_closed};

/* Connect as node 2, with a certificate whose subjectAltName is `alt`, and record the result. */
static void call(const char *alt)
{
    const struct tls_settings files = rig_files("a", alt, 0);
    theirs = rig_env(uv, &files, TLS_REQUIRE, 0);
    struct env_address to = {"127.0.0.1", links_port(links)};
    reason[0] = '\0';
    caller = env_connect(theirs, &to, &caller_ops, NULL);
    env_uv_run(uv);
}

static void set_up(void)
{
    cr_assert_eq(env_uv_create(NULL, &uv), 0);
    ours = rig_open(uv);
    dir_set_up(&dir);
    cr_assert_eq(seen_open(ours, dir.path, NULL, &seen), 0);
    static const unsigned level = LEVEL_MAX;
    struct links_peer peer = {.id = 2, .address = {"127.0.0.1", 1}}; /* Nothing listens there. */
    struct links_config config = {.cluster = CLUSTER,
                                  .self = 1,
                                  .boot = 1,
                                  .level = &level,
                                  .listen = {"127.0.0.1", 0},
                                  .peers = &peer,
                                  .peers_count = 1,
                                  .seen = seen,
                                  .handlers = {.received = none_received, .up = none_up}};
    cr_assert_eq(links_create(ours, &config, &links), 0);
}
static void on_closed(void *arg)
{
    (void)arg;
    env_uv_stop(uv);
}
static void tear_down(void)
{
    links_close(links, on_closed, NULL);
    env_uv_run(uv);
    seen_close(seen);
    env_uv_destroy(uv);
    frame_parser_free(&parser);
    rig_close();
    dir_tear_down(&dir);
}
TestSuite(links_cert, .init = set_up, .fini = tear_down, .timeout = 60);

Test(links_cert, another_nodes_certificate_is_refused)
{
    call("URI:parley:node/3");
    cr_expect(mentions(reason, "node 2*certificate*node 3"), "%s", reason);
    call("URI:parley:operator");
    cr_expect(strstr(reason, "certificate of operator") != NULL, "%s", reason);
    cr_expect_not(welcome);
}

Test(links_cert, a_plaintext_peer_is_refused_with_a_reason)
{
    struct env_address to = {"127.0.0.1", links_port(links)};
    theirs = env_uv_env(uv);
    caller = env_connect(theirs, &to, &caller_ops, NULL);
    env_uv_run(uv);
    cr_expect(strstr(reason, "cluster-tls") != NULL, "%s", reason);
}

Test(links_cert, a_matching_certificate_is_accepted)
{
    call("URI:parley:node/2");
    cr_expect_str_eq(reason, "");
    cr_expect(welcome);
}
