/* tests/chatd/net/wss_test.c -- WebSockets over TLS. The test client decides where each TLS record
 * ends, and when to read. The other transport tests lack that control, because a proxy handles
 * their TLS. */
#include <criterion/criterion.h>
#include <openssl/ssl.h>
#include <stdlib.h>
#include <sys/socket.h>

#include "chatd/net/transport_impl.h"
#include "log/base/bytes.h"
#include "tests/chatd/net/transport_fixture.h"
#include "tests/lib/ws.h"

/* This many frames fit in one TLS record, but take several event loop iterations to read. */
enum { BURST = 2000 };

static struct fixture f;
static struct ws ws;
static SSL *tls;
static char payload[FLOOD_TEXT_BYTES + 1];

static void set_up(void)
{
    fixture_init(&f);
    tls_proxy_open(&f.proxy); /* This creates the certificate. The proxy is not started. */
}

static void tear_down(void)
{
    SSL_free(tls);
    ws_close(&ws);
    fixture_stop(&f);
    tls_proxy_close(&f.proxy);
}

TestSuite(wss, .init = set_up, .fini = tear_down, .timeout = 120);

static void read_all(void *to, size_t bytes)
{
    for (size_t at = 0, got = 0; at < bytes; at += got)
        CHECK(SSL_read_ex(tls, (char *)to + at, bytes - at, &got) == 1);
}

/* Read one frame into `payload`, and return its opcode. */
static int read_frame(void)
{
    uint8_t head[4];
    read_all(head, 2);
    if (head[1] == 126) read_all(head + 2, 2);
    size_t bytes = head[1] == 126 ? (size_t)head[2] << 8 | head[3] : head[1];
    read_all(payload, bytes);
    payload[bytes] = '\0';
    return head[0] & 15;
}

/* Send one TLS record that contains `prefix` followed by `count` identical frames. */
static void send_record(const char *prefix, int opcode, const char *text, unsigned count)
{
    const uint8_t head[6] = {(uint8_t)(0x80 | opcode), (uint8_t)(0x80 | strlen(text))};
    struct buf record = {0};
    buf_str(&record, prefix);
    for (unsigned i = 0; i < count; i++) {
        buf_put(&record, head, sizeof(head));
        buf_str(&record, text);
    }
    cr_assert_eq(SSL_write(tls, record.data, (int)record.len), (int)record.len);
    buf_free(&record);
}

static void start(unsigned early_frames)
{
    char head[512] = "";
    SSL_CTX *context = SSL_CTX_new(TLS_client_method());
    tls = SSL_new(context);
    SSL_CTX_free(context);
    fixture_start(&f);
    ws_connect(&ws, f.port);
    cr_assert(SSL_set_fd(tls, ws.fd) == 1 && SSL_connect(tls) == 1);
    send_record(
        "GET /ws HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
        "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Protocol: parley.v1\r\n"
        "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n",
        WS_TEXT, "ab", early_frames);
    for (size_t i = 0; i + 1 < sizeof(head) && strstr(head, "\r\n\r\n") == NULL; i++)
        read_all(&head[i], 1);
    cr_assert_not_null(strstr(head, " 101 "));
}

static void expect_echoes(unsigned count)
{
    while (count > 0 && read_frame() == WS_TEXT && strcmp(payload, "ab") == 0)
        count--;
    cr_assert_eq(count, 0);
}

Test(wss, frames_in_the_record_of_the_handshake_are_all_read)
{
    start(BURST);
    expect_echoes(BURST);
}

static void (*echo)(void *user, struct slice text);
static bool awake;
static size_t buffered;

static void pause_and_echo(void *user, struct slice text)
{
    conn_pause(f.t->conns.first, true);
    echo(user, text);
}

static void job_pause_at_next_frame(struct fixture *at)
{
    echo = at->t->handlers.frame;
    at->t->handlers.frame = pause_and_echo;
}

static void job_resume(struct fixture *at)
{
    at->t->handlers.frame = echo;
    conn_pause(at->t->conns.first, false);
}

static void job_inspect(struct fixture *at)
{
    awake = uv_is_active((uv_handle_t *)&at->t->ws.idle);
    buffered = transport_buffered(at->t);
}

Test(wss, a_pause_within_a_record_stops_reading_without_spinning_and_loses_nothing)
{
    start(0);
    fixture_run(&f, job_pause_at_next_frame);
    send_record("", WS_TEXT, "ab", BURST);
    expect_echoes(1);
    for (int turn = 0; turn < 20; turn++)
        fixture_run(&f, job_inspect);
    cr_expect_not(awake);
    cr_expect_geq(buffered, 16 * 1024, "the record counts as memory");
    cr_expect_lt(fixture_stats(&f).frames_in, BURST / 2);
    fixture_run(&f, job_resume);
    expect_echoes(BURST - 1);
    fixture_run(&f, job_inspect);
    cr_expect_eq(buffered, 0);
}

static void job_shrink_socket(struct fixture *at)
{
    int bytes = 40000, fd = websocket_fd(at->t->conns.first);
    CHECK(setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &bytes, sizeof(bytes)) == 0);
}

static void fill_socket(void)
{
    fixture_run(&f, job_shrink_socket);
    send_record("", WS_TEXT, "flood", 1);
    while (fixture_stats(&f).writes == 0)
        fixture_pause(5);
}

Test(wss, a_full_socket_delivers_everything_in_order_across_a_key_update)
{
    start(0);
    fill_socket();
    fixture_run(&f, job_inspect);
    cr_assert_gt(buffered, 0);
    cr_assert_eq(SSL_key_update(tls, SSL_KEY_UPDATE_NOT_REQUESTED), 1);
    send_record("", WS_PING, "p", 1);
    for (unsigned texts = 0, pongs = 0; texts < f.flooded || pongs == 0;) {
        if (read_frame() == WS_PONG)
            pongs++;
        else
            cr_assert_eq(strtoul(payload, NULL, 10), texts++);
    }
    cr_assert_eq(SSL_key_update(tls, SSL_KEY_UPDATE_REQUESTED), 1);
    send_record("", WS_TEXT, "ab", 1);
    expect_echoes(1);
}

Test(wss, a_client_that_stops_reading_is_disconnected)
{
    f.config.limits.stall_ms = 200;
    f.config.limits.walk_ms = 50;
    start(0);
    fill_socket();
    cr_assert(fixture_closed(&f, 1));
    cr_expect_eq(fixture_stats(&f).stalled, 1);
}

/* After an abort, libwebsockets keeps the socket, and possibly unsent frames, until a later loop
 * iteration. Check that a plaintext write to the socket fails during that time. */
static void job_abort_and_write(struct fixture *at)
{
    int fd = websocket_fd(at->t->conns.first);
    conn_abort(at->t->conns.first);
    CHECK(send(fd, "plaintext", 9, MSG_NOSIGNAL) == -1);
}

static void expect_clean_end(void)
{
    cr_expect_eq(read_frame(), WS_CLOSE);
    cr_expect_eq(SSL_get_error(tls, SSL_read(tls, payload, 1)), SSL_ERROR_ZERO_RETURN);
}

Test(wss, no_plaintext_can_follow_an_aborted_connection)
{
    start(0);
    fixture_run(&f, job_abort_and_write);
    expect_clean_end();
}

Test(wss, the_closing_handshake_ends_with_close_notify)
{
    start(0);
    send_record("", WS_CLOSE, "\x03\xe8", 1);
    expect_clean_end();
}
