/* tests/chatd/net/transport_test.c -- WebSockets of the transport, over real sockets. L1-L23 are
 * the rules about the library that chatd/transport*.c obey. */
#include <criterion/criterion.h>
#include <dlfcn.h>
#include <libwebsockets.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include "chatd/net/transport_impl.h"
#include "tests/chatd/net/transport_fixture.h"
#include "tests/lib/ws.h"

#define PROTOCOL "Sec-WebSocket-Protocol: parley.v1\r\n"

static struct fixture f; /* Each test runs in its own process. */
static struct ws ws, other;
static void set_up(void)
{
    fixture_init(&f);
    ws.fd = other.fd = -1;
}
static void tear_down(void)
{
    ws_close(&ws);
    ws_close(&other);
    fixture_stop(&f);
}
TestSuite(transport, .init = set_up, .fini = tear_down, .timeout = 120);

static uint64_t now_ms(void)
{
    return uv_hrtime() / 1000000;
}

/* A new client is served: whatever happened before did no harm. */
static bool serves(void)
{
    ws_open(&other, f.port);
    ws_send(&other, "hello");
    bool same = slice_equal(ws_text(&other), slice_str("hello"));
    ws_close(&other);
    return same;
}

static void no_job(struct fixture *fixture)
{
    (void)fixture;
}

static int upgrade(const char *path, const char *headers)
{
    ws_close(&ws);
    ws_connect(&ws, f.port);
    return ws_upgrade(&ws, path, headers);
}

/* There is room again when the transport has seen others leave. */
static void upgrade_in_the_end(void)
{
    for (int tries = 0; upgrade("/ws", PROTOCOL) != 101; tries++) {
        cr_assert_lt(tries, 1000);
        fixture_pause(20);
    }
}

Test(transport, a_text_is_echoed_whatever_its_length)
{
    static const size_t lengths[] = {1, 125, 126, 127, 4095, 4096, 4097, 65535, 65536};
    char *text = mem_alloc(65536);
    memset(text, 'x', 65536);
    fixture_start(&f);
    ws_open(&ws, f.port);
    for (size_t i = 0; i < ARRAY_COUNT(lengths); i++) {
        struct slice sent = {text, lengths[i]};
        ws_send_frame(&ws, WS_TEXT, true, sent);
        cr_expect(slice_equal(ws_text(&ws), sent), "%zu bytes", lengths[i]);
    }
    free(text);
}

Test(transport, many_texts_in_one_segment_are_answered_in_order)
{
    char text[16];
    struct buf frames = {0};
    fixture_start(&f);
    ws_open(&ws, f.port);
    for (int i = 0; i < 2000; i++) {
        snprintf(text, sizeof(text), "n%d", i);
        buf_put(&frames, (uint8_t[6]){0x80 | WS_TEXT, (uint8_t)(0x80 | strlen(text))}, 6);
        buf_put(&frames, text, strlen(text));
    }
    ws_write(&ws, buf_bytes(&frames));
    buf_free(&frames);
    for (int i = 0; i < 2000; i++) {
        snprintf(text, sizeof(text), "n%d", i);
        cr_assert(slice_equal(ws_text(&ws), slice_str(text)));
    }
    struct transport_stats stats = fixture_stats(&f);
    cr_expect_eq(stats.frames_in, 2000);
    cr_expect_eq(stats.frames_out, 2000);
    cr_expect_lt(stats.writes, 1000, "%llu writes: frames are gathered",
                 (unsigned long long)stats.writes);
}

/* They are longer than what the library reads at once. Their mask is all zeroes. */
Test(transport, frames_that_come_together_are_read_in_one_turn)
{
    enum { COUNT = 8, TEXT_BYTES = 200 };
    uint8_t frames[COUNT][8 + TEXT_BYTES];
    for (int i = 0; i < COUNT; i++) {
        memset(frames[i], 'n', sizeof(frames[i]));
        memcpy(frames[i], (uint8_t[8]){0x81, 0x80 | 126, 0, TEXT_BYTES}, 8);
    }
    fixture_start(&f);
    ws_open(&ws, f.port);
    ws_write(&ws, (struct slice){frames, sizeof(frames)});
    for (int i = 0; i < COUNT; i++)
        cr_assert_eq(ws_text(&ws).len, TEXT_BYTES);
    cr_expect_eq(fixture_stats(&f).writes, 1, "all echoes leave together");
}

/* The library sends the pong when the socket is writable: it may come after the text. */
Test(transport, a_message_in_pieces_is_put_together_around_a_ping)
{
    struct ws_frame frame;
    bool pong = false, text = false;
    fixture_start(&f);
    ws_open(&ws, f.port);
    ws_send_frame(&ws, WS_TEXT, false, slice_str("one "));
    ws_send_frame(&ws, WS_PING, true, slice_str("p"));
    ws_send_frame(&ws, 0, false, slice_str(""));
    ws_send_frame(&ws, 0, true, slice_str("two"));
    for (int i = 0; i < 2 && ws_read(&ws, &frame); i++) {
        if (frame.opcode == WS_PONG) pong = slice_equal(frame.payload, slice_str("p"));
        if (frame.opcode == WS_TEXT) text = slice_equal(frame.payload, slice_str("one two"));
    }
    cr_expect(pong);
    cr_expect(text);
}

/* Each frame begins in one read and ends in another. */
Test(transport, frames_may_come_byte_by_byte)
{
    static const char BYTES[] =
        "\x89\x82\1\2\3\4\x69\x6b"          /* Ping "hi". */
        "\x01\x81\0\0\0\0a"                 /* Text "a", goes on. */
        "\x80\xfe\0\3\4\3\2\1\x66\x60\x66"; /* "bcd", in a long head. */
    fixture_start(&f);
    ws_open(&ws, f.port);
    for (size_t i = 0; i < sizeof(BYTES) - 1; i++) {
        ws_write(&ws, (struct slice){BYTES + i, 1});
        fixture_run(&f, no_job);
    }
    cr_expect(slice_equal(ws_text(&ws), slice_str("abcd")));
}

Test(transport, an_empty_text_is_no_frame)
{
    fixture_start(&f);
    ws_open(&ws, f.port);
    ws_send(&ws, "");
    ws_send(&ws, "x");
    cr_expect(slice_equal(ws_text(&ws), slice_str("x")));
}

Test(transport, a_binary_frame_is_closed_with_1003)
{
    fixture_start(&f);
    ws_open(&ws, f.port);
    ws_send_frame(&ws, WS_BINARY, true, slice_str("x"));
    cr_expect_eq(ws_close_code(&ws), CLOSE_UNSUPPORTED);
    cr_expect(fixture_closed(&f, 1));
}

Test(transport, more_than_64_kib_is_closed_with_1009_in_one_piece_or_many)
{
    char *text = mem_alloc(65537);
    memset(text, 'x', 65537);
    fixture_start(&f);
    ws_open(&ws, f.port);
    ws_send_frame(&ws, WS_TEXT, true, (struct slice){text, 65537});
    cr_expect_eq(ws_close_code(&ws), CLOSE_TOO_BIG);

    ws_open(&ws, f.port);
    for (int i = 0; i < 17; i++)
        ws_send_frame(&ws, i == 0 ? WS_TEXT : 0, false, (struct slice){text, 4096});
    cr_expect_eq(ws_close_code(&ws), CLOSE_TOO_BIG);

    /* A header that promises 2^62 bytes, none of which need to come. */
    ws_open(&ws, f.port);
    ws_write(&ws, (struct slice){"\x81\xff\x40\0\0\0\0\0\0\0\1\2\3\4y", 15});
    int code = ws_close_code(&ws);
    cr_expect(code == CLOSE_TOO_BIG || code == 0, "%d", code);
    cr_expect(serves());
    free(text);
}

Test(transport, a_client_that_does_not_mask_is_closed_with_1002)
{
    fixture_start(&f);
    ws_open(&ws, f.port);
    ws_write(&ws, (struct slice){"\x81\x01x", 3});
    cr_expect_eq(ws_close_code(&ws), CLOSE_PROTOCOL);
    cr_expect(fixture_closed(&f, 1));
    cr_expect(serves());
}

Test(transport, a_client_that_does_not_mask_is_closed_however_many_are_silent)
{
    struct ws silent[64];
    fixture_start(&f);
    for (size_t i = 0; i < ARRAY_COUNT(silent); i++)
        ws_open(&silent[i], f.port);
    for (size_t i = 0; i < ARRAY_COUNT(silent); i++) {
        ws_write(&silent[i], (struct slice){"\x81\x01x", 3});
        cr_expect_eq(ws_close_code(&silent[i]), CLOSE_PROTOCOL);
        ws_close(&silent[i]);
    }
}

/* Each is a violation of RFC 6455: the connection ends, the server goes on. */
Test(transport, malformed_frames_end_their_connection_alone)
{
    static const struct slice wrong[] = {
        {"\x81\x01x", 3},              /* Not masked. */
        {"\x83\x80\0\0\0\0", 6},       /* Opcode 3. */
        {"\x8b\x80\0\0\0\0", 6},       /* Opcode 11. */
        {"\xc1\x81\0\0\0\0x", 7},      /* RSV1, though nothing was agreed upon (L2). */
        {"\x91\x81\0\0\0\0x", 7},      /* RSV3. */
        {"\x09\x80\0\0\0\0", 6},       /* A ping in pieces. */
        {"\x89\xfe\0\x7e\0\0\0\0", 8}, /* A ping of 126 bytes. */
        {"\x80\x81\0\0\0\0x", 7},      /* A continuation of nothing. */
    };
    fixture_start(&f);
    for (size_t i = 0; i < ARRAY_COUNT(wrong); i++) {
        ws_open(&ws, f.port);
        ws_write(&ws, wrong[i]);
        shutdown(ws.fd, SHUT_WR);
        cr_expect(ws_ended(&ws), "case %zu", i);
        ws_close(&ws);
        cr_expect(fixture_closed(&f, (unsigned)i + 1), "case %zu", i);
        f.closed = f.opened = (unsigned)i + 1;
    }
    cr_expect(serves());
}

Test(transport, closes_carry_their_code_and_end_at_once_when_answered)
{
    fixture_start(&f);
    ws_open(&ws, f.port);
    ws_send(&ws, "before");
    ws_send(&ws, "close");
    ws_send(&ws, "never seen");
    cr_expect(slice_equal(ws_text(&ws), slice_str("before")));
    ws_close(&ws);

    ws_open(&ws, f.port);
    ws_send(&ws, "close");
    cr_expect_eq(ws_close_code(&ws), CLOSE_REPLACED);
    cr_expect(fixture_closed(&f, 2));
}

/* L6, L7, L15: our frame is sent, and a peer that never answers it is ended by the deadline. */
Test(transport, a_close_that_nobody_answers_ends_by_its_deadline)
{
    struct ws_frame frame;
    f.config.limits.close_ms = 500;
    f.config.limits.walk_ms = 50;
    fixture_start(&f);
    ws_open(&ws, f.port);
    uint64_t start_ms = now_ms();
    ws_send(&ws, "close");
    cr_assert(ws_read(&ws, &frame));
    cr_expect_eq(frame.opcode, WS_CLOSE);
    cr_expect_eq(frame.close_code, CLOSE_REPLACED);
    cr_expect(ws_ended(&ws));
    cr_expect_gt(now_ms() - start_ms, 400, "it has 500 ms");
    cr_expect(fixture_closed(&f, 1));
}

Test(transport, a_close_of_the_peer_is_echoed)
{
    struct ws_frame frame;
    fixture_start(&f);
    ws_open(&ws, f.port);
    ws_send_frame(&ws, WS_CLOSE, true, (struct slice){"\x03\xe8", 2});
    cr_assert(ws_read(&ws, &frame));
    cr_expect_eq(frame.opcode, WS_CLOSE);
    cr_expect_eq(frame.close_code, 1000);
    cr_expect(ws_ended(&ws));
    cr_expect(fixture_closed(&f, 1));
}

Test(transport, a_peer_that_vanishes_is_told_to_the_handlers)
{
    struct linger reset = {.l_onoff = 1, .l_linger = 0};
    fixture_start(&f);
    ws_open(&ws, f.port);
    setsockopt(ws.fd, SOL_SOCKET, SO_LINGER, &reset, sizeof(reset));
    ws_close(&ws);
    cr_expect(fixture_closed(&f, 1));
}

/* ---- the upgrade ---- */

Test(transport, only_parley_v1_at_ws_upgrades)
{
    fixture_start(&f);
    cr_expect_eq(upgrade("/ws", ""), 400, "L5: no subprotocol");
    cr_expect_eq(upgrade("/ws", "Sec-WebSocket-Protocol: chat\r\n"), 400);
    cr_expect_eq(upgrade("/ws", "Sec-WebSocket-Protocol: -\r\n"), 400, "L5: the library's own");
    cr_expect_eq(upgrade("/ws", "Sec-WebSocket-Protocol: -, parley.v1\r\n"), 101);
    cr_expect_eq(upgrade("/ws", "Sec-WebSocket-Protocol: x\r\n" PROTOCOL), 101, "two lists");
    cr_expect_eq(upgrade("/", PROTOCOL), 404);
    cr_expect_eq(upgrade("/ws/", PROTOCOL), 404);
    cr_expect_eq(upgrade("/ws", "Sec-WebSocket-Protocol: x, parley.v1\r\n"), 101);
    cr_expect_eq(upgrade("/ws?a=b", PROTOCOL), 101);
    cr_expect(serves());
}

Test(transport, an_origin_must_be_the_pages_own)
{
    fixture_start(&f); /* The test client's host is 127.0.0.1. */
    cr_expect_eq(upgrade("/ws", PROTOCOL "Origin: http://127.0.0.1\r\n"), 101);
    cr_expect_eq(upgrade("/ws", PROTOCOL "Origin: https://127.0.0.1\r\n"), 101);
    cr_expect_eq(upgrade("/ws", PROTOCOL "Origin: http://127.0.0.1.evil.example\r\n"), 403);
    cr_expect_eq(upgrade("/ws", PROTOCOL "Origin: http://127.0.0.1:81\r\n"), 403);
    cr_expect_eq(upgrade("/ws", PROTOCOL "Origin: null\r\n"), 403);
}

static void job_origins(struct fixture *fixture)
{
    const char *origin = "https://new.example";
    transport_origins(fixture->t, &origin, 1);
}

Test(transport, or_one_of_those_configured)
{
    const char *origins[] = {"https://chat.example", "https://other.example:8443"};
    f.config.origins = origins;
    f.config.origins_count = 2;
    fixture_start(&f);
    cr_expect_eq(upgrade("/ws", PROTOCOL "Origin: https://other.example:8443\r\n"), 101);
    cr_expect_eq(upgrade("/ws", PROTOCOL "Origin: http://127.0.0.1\r\n"), 403);
    cr_expect_eq(upgrade("/ws", PROTOCOL), 101, "programs have no origin");
    fixture_run(&f, job_origins);
    cr_expect_eq(upgrade("/ws", PROTOCOL "Origin: https://new.example\r\n"), 101);
    cr_expect_eq(upgrade("/ws", PROTOCOL "Origin: https://other.example:8443\r\n"), 403);
}

/* ---- keepalive ---- */

Test(transport, silence_gets_a_ping)
{
    struct ws_frame frame;
    f.config.limits.ping_ms = 100;
    f.config.limits.walk_ms = 50;
    fixture_start(&f);
    ws_open(&ws, f.port);
    cr_assert(ws_read(&ws, &frame));
    cr_expect_eq(frame.opcode, WS_PING);
    cr_expect_gt(frame.payload.len, 0, "L17");
    cr_assert(ws_read(&ws, &frame));
    cr_expect_eq(frame.opcode, WS_TEXT);
    cr_expect(slice_equal(frame.payload, slice_str("{}")));
}

Test(transport, whom_others_rely_on_is_asked_sooner)
{
    struct ws_frame frame;
    f.config.limits.needed_ms = 100;
    f.config.limits.ping_ms = 10 * WS_WAIT_MS;
    f.config.limits.walk_ms = 50;
    fixture_start(&f);
    ws_open(&ws, f.port);
    ws_send(&ws, "need");
    cr_assert(ws_read(&ws, &frame));
    cr_expect_eq(frame.opcode, WS_PING);
}

Test(transport, silence_that_goes_on_is_closed_with_4009)
{
    f.config.limits.ping_ms = 100;
    f.config.limits.silent_ms = 300;
    f.config.limits.walk_ms = 50;
    fixture_start(&f);
    ws_open(&ws, f.port);
    cr_expect_eq(ws_close_code(&ws), CLOSE_SILENT);
    cr_expect_eq(fixture_stats(&f).silent, 1);
}

/* A machine that others use stands still for seconds: who is to be spared has as long. */
Test(transport, a_pong_is_a_sign_of_life)
{
    struct ws_frame frame;
    f.config.limits.ping_ms = 50;
    f.config.limits.silent_ms = 4000;
    f.config.limits.walk_ms = 50;
    fixture_start(&f);
    ws_open(&ws, f.port);
    for (int pings = 0; pings < 100;) {
        cr_assert(ws_read(&ws, &frame));
        cr_assert_neq(frame.opcode, WS_CLOSE);
        if (frame.opcode != WS_PING) continue;
        ws_send_frame(&ws, WS_PONG, true, frame.payload);
        pings++;
    }
    cr_expect_eq(fixture_conns(&f), 1);
}

/* A client that heard nothing for 60 s has to reconnect, however much it says itself. */
Test(transport, a_client_that_talks_and_gets_no_answers_hears_something)
{
    struct ws_frame frame;
    f.config.limits.ping_ms = 1000;
    f.config.limits.walk_ms = 50;
    fixture_start(&f);
    ws_open(&ws, f.port);
    for (int i = 0; !ws_waits(&ws, 10); i++) {
        cr_assert_lt(i, 1000, "it said nothing");
        ws_send(&ws, "no answer");
    }
    cr_assert(ws_read(&ws, &frame));
    cr_expect_eq(frame.opcode, WS_PING);
    cr_assert(ws_read(&ws, &frame));
    cr_expect(slice_equal(frame.payload, slice_str("{}")), "for those who see no pings");
}

/* ---- slow readers ---- */

/* Make the server fill the connection; how many texts it queued. */
static unsigned flooded; /* Read between two callbacks: a flood may be under way. */
static void job_flooded(struct fixture *at)
{
    flooded = at->flooded;
}

static unsigned flood(void)
{
    ws_connect_small(&ws, f.port);
    cr_assert_eq(ws_upgrade(&ws, "/ws", PROTOCOL), 101);
    ws_send(&ws, "flood");
    flooded = 0;
    for (int i = 0; i < 1000 && flooded == 0; i++) {
        fixture_pause(5);
        fixture_run(&f, job_flooded);
    }
    return flooded;
}

Test(transport, a_full_queue_refuses_and_what_it_took_arrives_in_order)
{
    char number[16];
    fixture_start(&f);
    unsigned count = flood();
    cr_assert_gt(count, 16);
    cr_expect(f.blocked);
    for (unsigned i = 0; i < count; i++) {
        struct slice text = ws_text(&ws);
        cr_assert_eq(text.len, FLOOD_TEXT_BYTES);
        snprintf(number, sizeof(number), "%u", i);
        cr_assert_str_eq(text.data, number);
    }
    ws_send(&ws, "more");
    cr_expect(slice_equal(ws_text(&ws), slice_str("more")));
    fixture_run(&f, no_job);
    cr_expect_eq(f.unblocked, 1);
    cr_expect_eq(fixture_conns(&f), 1);
}

/* The kernel may have taken all of it from us: what counts is whether the peer's host does. */
Test(transport, a_socket_that_takes_no_byte_is_killed)
{
    f.config.limits.ping_ms = 100;
    f.config.limits.stall_ms = 300;
    f.config.limits.walk_ms = 50;
    fixture_start(&f);
    flood();
    cr_expect(fixture_closed(&f, 1));
    cr_expect_eq(fixture_stats(&f).stalled, 1);
    cr_expect(serves());
}

/* It reads for longer than stall_ms and silent_ms, some bytes every 20 ms, and is not done then. */
Test(transport, a_slow_reader_is_never_cut)
{
    char bytes[3000];
    f.config.limits.stall_ms = 4000;
    f.config.limits.ping_ms = 100;
    f.config.limits.silent_ms = 4000;
    f.config.limits.walk_ms = 50;
    fixture_start(&f);
    size_t left = flood() * (size_t)(FLOOD_TEXT_BYTES + 4);
    for (int i = 0; i < 250; i++) {
        ssize_t got = recv(ws.fd, bytes, sizeof(bytes), 0);
        cr_assert_gt(got, 0);
        left -= (size_t)got;
        fixture_pause(20);
    }
    cr_expect_gt(left, 0, "it was slow to the end");
    cr_expect_eq(fixture_conns(&f), 1);
    cr_expect_eq(fixture_stats(&f).stalled + fixture_stats(&f).silent, 0);
}

/* ---- limits on who may connect ---- */

Test(transport, unfinished_handshakes_of_one_address_are_limited)
{
    struct ws half[2];
    f.config.limits.handshakes_per_ip = 2;
    fixture_start(&f);
    for (int i = 0; i < 2; i++) {
        ws_connect(&half[i], f.port);
        ws_write(&half[i], slice_str("GET /ws HTTP/1.1\r\nHost:"));
    }
    ws_connect(&ws, f.port);
    cr_expect_eq(ws_upgrade(&ws, "/ws", PROTOCOL), 429);
    ws_close(&half[0]);
    ws_close(&half[1]);
    cr_assert_neq(fixture_stats(&f).refused, 0);
    upgrade_in_the_end();
    ws_open(&other, f.port); /* An open connection counts no more. */
    struct ws third;
    ws_open(&third, f.port);
    ws_close(&third);
}

/* An office behind one address comes back at once, and none of them has said anything yet. */
Test(transport, one_address_may_begin_handshakes_on_half_of_all_sockets)
{
    enum { HALF = 600 };
    static struct ws silent[HALF];
    struct rlimit files;
    cr_assert_eq(getrlimit(RLIMIT_NOFILE, &files), 0);
    if (files.rlim_cur < 4 * HALF) files.rlim_cur = 4 * HALF;
    cr_assert_eq(setrlimit(RLIMIT_NOFILE, &files), 0);
    f.config.limits.conns_max = 2 * HALF;
    fixture_start(&f);
    for (int i = 1; i < HALF; i++)
        ws_connect(&silent[i], f.port);
    ws_open(&other, f.port);
    ws_connect(&silent[0], f.port);
    cr_expect_eq(upgrade("/ws", PROTOCOL), 429);
    for (int i = 0; i < HALF; i++)
        ws_close(&silent[i]);
}

Test(transport, beyond_the_limit_of_connections_is_503)
{
    f.config.limits.conns_max = 1;
    fixture_start(&f);
    ws_open(&other, f.port);
    cr_expect_eq(upgrade("/ws", PROTOCOL), 503);
    ws_close(&other);
    cr_expect(fixture_closed(&f, 1));
    upgrade_in_the_end();
    ws_send(&ws, "x");
    cr_expect(slice_equal(ws_text(&ws), slice_str("x")));
}

Test(transport, a_handshake_that_does_not_end_is_ended)
{
    f.config.limits.handshake_ms = 500;
    f.config.limits.walk_ms = 50;
    fixture_start(&f);
    ws_connect(&ws, f.port);
    ws_write(&ws, slice_str("GET /ws HTTP/1.1\r\nHost:"));
    ws_connect(&other, f.port); /* This one says nothing at all, as browsers do. */
    cr_expect_eq(http_answer(&ws, NULL), 408);
    cr_expect_eq(http_answer(&other, NULL), 0);
}

static double cpu_s(void)
{
    struct rusage usage;
    getrusage(RUSAGE_SELF, &usage);
    return (double)(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
           (double)(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6;
}

/* L9: the library's own listener takes a whole core and writes half a million lines a second. */
Test(transport, without_file_descriptors_the_loop_does_not_spin)
{
    struct rlimit limit = {48, 48};
    int fds[64], count = 0;
    fixture_start(&f);
    struct sockaddr_in address = {.sin_family = AF_INET,
                                  .sin_port = htons(f.port),
                                  .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    cr_assert_eq(setrlimit(RLIMIT_NOFILE, &limit), 0);
    /* Both ends are in this process: first take all that is left, then come. */
    while (count < 64 && (fds[count] = socket(AF_INET, SOCK_STREAM, 0)) >= 0)
        count++;
    cr_assert_gt(count, 0);
    for (int i = 0; i < count; i++)
        cr_assert_eq(connect(fds[i], (struct sockaddr *)&address, sizeof(address)), 0);
    while (fixture_stats(&f).no_files == 0)
        fixture_pause(5);
    double before = cpu_s();
    fixture_pause(400);
    cr_expect_lt(cpu_s() - before, 0.2);
    while (count > 0)
        close(fds[--count]);
    upgrade_in_the_end();
    cr_expect(serves());
}

/* L13: the library chops what it is given into pieces of 4 KiB, and copies the rest each time. */
static void job_send_large(struct fixture *at)
{
    struct buf text = {.data = NULL};
    memset(buf_grow(&text, FLOOD_TEXT_BYTES), 'x', FLOOD_TEXT_BYTES);
    struct message *m = message_text(buf_bytes(&text));
    struct conn *conn = at->t->conns.first;
    CHECK(conn_send(conn, m) == 0);
    transport_flush(at->t);
    at->blocked = conn_backlog(conn);
    message_unref(m);
    buf_free(&text);
}

Test(transport, a_large_message_is_one_write)
{
    struct ws_frame frame;
    fixture_start(&f);
    ws_open(&ws, f.port);
    ws_send(&ws, "so that it is open");
    cr_assert(ws_read(&ws, &frame));
    fixture_run(&f, job_send_large);
    cr_expect_not(f.blocked, "the socket took it whole");
    cr_expect(ws_read(&ws, &frame));
    cr_expect_eq(frame.payload.len, FLOOD_TEXT_BYTES);
}

static void open_all(struct ws readers[], size_t count)
{
    struct ws_frame frame;
    for (size_t i = 0; i < count; i++) {
        ws_open(&readers[i], f.port);
        ws_send(&readers[i], "so that it is open");
        cr_assert(ws_read(&readers[i], &frame));
    }
}

/* Send every connection the same two frames while other queues hold all of the worker's memory. */
static void job_send_shared(struct fixture *at)
{
    static const char text[FLOOD_TEXT_BYTES];
    struct message *m = message_text((struct slice){text, sizeof(text)});
    at->t->conns.queue_bytes += TRANSPORT_QUEUE_BYTES_MAX;
    for (struct conn *conn = at->t->conns.first; conn != NULL; conn = conn->next)
        for (int i = 0; i < 2; i++)
            at->flooded += conn_send(conn, m) == 0;
    at->t->conns.queue_bytes -= TRANSPORT_QUEUE_BYTES_MAX;
    at->blocked = at->t->conns.queue_bytes > 2 * sizeof(text);
    message_unref(m);
}

Test(transport, shared_frames_count_once_and_readers_who_keep_up_are_not_refused)
{
    struct ws readers[3];
    fixture_start(&f);
    open_all(readers, ARRAY_COUNT(readers));
    fixture_run(&f, job_send_shared);
    cr_expect_eq(f.flooded, 2 * ARRAY_COUNT(readers));
    cr_expect_not(f.blocked, "the frame was counted once per reader");
    for (size_t i = 0; i < ARRAY_COUNT(readers); i++)
        ws_close(&readers[i]);
}

/* Queue a frame of its own for each connection, and count those that one flush writes. */
static void job_broadcast(struct fixture *at)
{
    static const char text[8 * 1024];
    uint64_t before = at->t->stats.frames_out;
    for (struct conn *conn = at->t->conns.first; conn != NULL; conn = conn->next) {
        struct message *m = message_text((struct slice){text, sizeof(text)});
        CHECK(conn_send(conn, m) == 0);
        message_unref(m);
    }
    at->blocked = conn_congested(at->t->conns.first);
    transport_flush(at->t);
    at->flooded = (unsigned)(at->t->stats.frames_out - before);
}

static void job_check_congestion(struct fixture *at)
{
    at->blocked = conn_congested(at->t->conns.first);
}

Test(transport, a_broadcast_is_written_over_several_turns)
{
    static struct ws readers[260];
    struct ws_frame frame;
    fixture_start(&f);
    open_all(readers, ARRAY_COUNT(readers));
    fixture_run(&f, job_broadcast);
    cr_expect(f.blocked, "over 2 MiB waited for the flush");
    cr_expect_lt(f.flooded, ARRAY_COUNT(readers) / 2);
    for (size_t i = 0; i < ARRAY_COUNT(readers); i++)
        cr_assert(ws_read(&readers[i], &frame));
    fixture_run(&f, job_check_congestion);
    cr_expect_not(f.blocked);
    for (size_t i = 0; i < ARRAY_COUNT(readers); i++)
        ws_close(&readers[i]);
}

/* Fill the socket, and flush once more while other queues hold half of the worker's memory. */
static void job_fall_behind(struct fixture *at)
{
    static const char text[FLOOD_TEXT_BYTES];
    struct message *m = message_text((struct slice){text, sizeof(text)});
    struct conn *conn = at->t->conns.first;
    while (conn->queue.count == 0)
        CHECK(conn_send(conn, m) == 0 && conn_flush(conn) == 0);
    CHECK(!conn_blocked(conn));
    at->t->conns.queue_bytes += TRANSPORT_QUEUE_BYTES_MAX / 2;
    CHECK(conn_send(conn, m) == 0 && conn_flush(conn) == 0);
    at->t->conns.queue_bytes -= TRANSPORT_QUEUE_BYTES_MAX / 2;
    at->blocked = conn_blocked(conn);
    message_unref(m);
}

Test(transport, a_slow_reader_is_blocked_before_the_worker_runs_out_of_queue_memory)
{
    struct ws_frame frame;
    fixture_start(&f);
    ws_open(&ws, f.port);
    ws_send(&ws, "so that it is open");
    cr_assert(ws_read(&ws, &frame));
    fixture_run(&f, job_fall_behind);
    cr_expect(f.blocked);
}

/* What the library is made with: this stands before its own function, and calls it. */
static struct lws_context_creation_info made_with;
static lws_retry_bo_t made_with_retry;
struct lws_context *lws_create_context(const struct lws_context_creation_info *info)
{
    struct lws_context *(*real)(const struct lws_context_creation_info *) = NULL;
    *(void **)&real = dlsym(RTLD_NEXT, "lws_create_context");
    made_with = *info;
    if (info->retry_and_idle_policy != NULL) made_with_retry = *info->retry_and_idle_policy;
    return real(info);
}

/* L8: by default every handshake walks a sorted list of all sockets (180 us with 10,000 of them).
 * L11: with a limit of its own the library searches its table of sockets from the start for every
 * event. Both only show with more clients than a test has. */
Test(transport, the_library_keeps_no_list_of_all_sockets)
{
    fixture_start(&f);
    cr_expect_not_null(made_with.retry_and_idle_policy);
    cr_expect_eq(made_with_retry.secs_since_valid_ping, 0);
    cr_expect_eq(made_with_retry.secs_since_valid_hangup, 0);
    cr_expect_eq(made_with.fd_limit_per_thread, 0);
}

#if LWS_LIBRARY_VERSION_NUMBER >= 4003000
/* The library counts each socket in its log context without a lock, and aborts if the count is
 * off. That race is too rare for a test, so this one checks that workers share no counter. */
Test(transport, each_transport_counts_its_sockets_in_its_own_log_context)
{
    struct fixture second;
    fixture_start(&f);
    const lws_log_cx_t *own = made_with.log_cx;
    fixture_init(&second);
    fixture_start(&second);
    const lws_log_cx_t *idle = made_with.log_cx;
    cr_assert(own != NULL && idle != NULL && own != idle);

    ws_open(&ws, f.port);
    fixture_run(&f, no_job);
    fixture_run(&second, no_job);
    cr_expect_eq(own->refcount, idle->refcount + 1);
    cr_expect_eq(own->lll_flags, 0, "bad clients cannot fill the log");
    fixture_stop(&second);
}
#endif

/* L10, and why a taken port has to be asked for. */
Test(transport, transports_share_a_port_and_others_see_it_taken)
{
    struct fixture second;
    fixture_start(&f);
    cr_expect_eq(transport_probe("127.0.0.1", f.port), ERR_ADDR_IN_USE);
    cr_expect_eq(transport_probe("not a host", f.port), ERR_INVAL);
    fixture_init(&second);
    second.config.port = f.port;
    fixture_start(&second);
    for (int i = 0; i < 40; i++)
        cr_expect(serves());
    fixture_run(&f, no_job);
    fixture_run(&second, no_job);
    cr_expect_eq(f.opened + second.opened, 40);
    cr_expect_gt(f.opened, 0);
    cr_expect_gt(second.opened, 0);
    fixture_stop(&second);
    fixture_stop(&f);
    cr_expect_eq(transport_probe("127.0.0.1", second.port), 0);
}

/* Clients of both kinds reach a socket on [::]; those of one IPv4 address are counted together. */
Test(transport, an_ipv6_address_serves_everybody)
{
    struct ws half;
    fixture_init(&f);
    f.config.host = "::";
    f.config.limits.handshakes_per_ip = 1;
    fixture_start(&f);
    cr_expect(serves());
    cr_expect_eq(transport_probe("::", f.port), ERR_ADDR_IN_USE);
    ws_connect(&half, f.port);
    cr_expect_eq(upgrade("/ws", ""), 429);
    ws_close(&half);
    fixture_stop(&f);
}

/* ---- the end ---- */

static void job_drain(struct fixture *fixture)
{
    transport_drain(fixture->t, 10);
}

Test(transport, a_drain_closes_everybody_with_4001_at_its_rate)
{
    struct ws all[10];
    fixture_start(&f);
    for (int i = 0; i < 10; i++)
        ws_open(&all[i], f.port);
    uint64_t start_ms = now_ms();
    fixture_run(&f, job_drain);
    for (int i = 0; i < 10; i++)
        cr_expect_eq(ws_close_code(&all[i]), CLOSE_DRAIN);
    cr_expect_gt(now_ms() - start_ms, 800, "10 a second");
    cr_expect(fixture_closed(&f, 10));
    cr_expect_eq(transport_probe("127.0.0.1", transport_port(f.t)), 0, "nobody listens");
}

/* fixture_stop checks that closed came for each, and that nothing is left on the loop. */
Test(transport, the_end_takes_connections_of_every_kind_with_it)
{
    struct ws half;
    fixture_start(&f);
    flood();
    ws_open(&other, f.port);
    ws_connect(&half, f.port);
    ws_write(&half, slice_str("GET / HTTP/1.1\r\n"));
    fixture_stop(&f);
    ws_close(&half);
}
