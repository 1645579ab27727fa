/* tests/chatd/net/transport_api_test.c -- the transport under /v1/: request bodies, connection
 * reuse, cross-origin requests and event streams. */
#include <criterion/criterion.h>
#include <stdio.h>
#include <sys/socket.h>

#include "tests/chatd/net/transport_fixture.h"
#include "tests/lib/ws.h"

static struct fixture f; /* Each test runs in its own process. */
static struct ws ws;
static struct buf received; /* Received bytes that expect() has not consumed. */

static void set_up(void)
{
    fixture_init(&f);
}
static void tear_down(void)
{
    ws_close(&ws);
    fixture_stop(&f);
    buf_free(&received);
}
TestSuite(transport_api, .init = set_up, .fini = tear_down, .timeout = 120);

/* Read until `text` arrives, and discard the input up to and including `text`. */
static void expect(const char *text)
{
    char bytes[4096];
    for (;;) {
        uint8_t *at =
            received.len == 0 ? NULL : memmem(received.data, received.len, text, strlen(text));
        if (at != NULL) {
            size_t end = (size_t)(at - received.data) + strlen(text);
            memmove(received.data, received.data + end, received.len - end);
            received.len -= end;
            return;
        }
        ssize_t got = ws_waits(&ws, WS_WAIT_MS) ? recv(ws.fd, bytes, sizeof(bytes), 0) : 0;
        cr_assert_gt(got, 0, "%s does not come after %.*s", text, (int)received.len,
                     (const char *)received.data);
        buf_put(&received, bytes, (size_t)got);
    }
}

static void ask(const char *text)
{
    ws_write(&ws, slice_str(text));
}

static int exchange(const char *text, struct buf *answer)
{
    return http_exchange(f.port, slice_str(text), answer);
}

#define POST(fields, body) "POST /v1/echo HTTP/1.1\r\nHost: x\r\n" fields "\r\n" body
#define CHUNKED "Transfer-Encoding: chunked\r\n"

Test(transport_api, requests_follow_each_other_on_one_socket)
{
    fixture_start(&f);
    ws_connect(&ws, f.port);
    ask(POST("Content-Length: 5\r\nParley-Device: d1\r\n", "hello"));
    expect("\r\n\r\npost d1||hello");
    ask("GET /v1/echo?a=b%20c HTTP/1.1\r\nHost: x\r\n\r\n"); /* Three pipelined requests. */
    ask(POST("Content-Length: 2\r\n", "{}") POST("Content-Length: 0\r\n", ""));
    expect("\r\n\r\nget |a=b%20c|");
    expect("\r\n\r\npost ||{}");
    expect("\r\n\r\npost ||");
    ask(POST("Connection: close\r\nContent-Length: 3\r\n", "end"));
    expect("\r\nconnection: close\r\n");
    expect("\r\n\r\npost ||end");
    cr_expect(ws_ended(&ws));
    cr_expect_eq(fixture_stats(&f).accepted, 1);
}

Test(transport_api, a_body_may_come_in_pieces)
{
    const char *request = POST("Content-Length: 9\r\n", "in pieces");
    fixture_start(&f);
    for (size_t cut = strlen(request) - 10; cut < strlen(request); cut++) {
        ws_connect(&ws, f.port);
        ws_write(&ws, (struct slice){request, cut});
        fixture_stats(&f);
        ask(request + cut);
        expect("\r\n\r\npost ||in pieces");
        ws_close(&ws);
    }
}

/* Wherever the input is split, the server must find the exact start of the next request, and must
 * never parse chunk data as a request. */
Test(transport_api, a_chunked_body_may_be_cut_anywhere)
{
    const char *request =
        POST(CHUNKED, "3 ;a=b\r\nGET\r\n00A\r\n /\r\n0\r\n\r\n.\r\n0\r\nHost: y\r\n\r\n")
            POST("Content-Length: 4\r\n", "next");
    fixture_start(&f);
    ws_connect(&ws, f.port);
    for (size_t cut = strlen(POST(CHUNKED, "")); cut < strlen(request); cut += 3) {
        ws_write(&ws, (struct slice){request, cut});
        fixture_stats(&f);
        ask(request + cut);
        expect("\r\n\r\npost ||GET /\r\n0\r\n\r\n.HTTP/1.1 200 ");
        expect("\r\n\r\npost ||next");
    }
}

Test(transport_api, a_chunked_body_has_the_same_limit)
{
    static char data[CLIENT_FRAME_BYTES_MAX + 1];
    memset(data, 'x', CLIENT_FRAME_BYTES_MAX);
    fixture_start(&f);
    ws_connect(&ws, f.port);
    ask(POST(CHUNKED, "10000\r\n"));
    ask(data);
    ask("\r\n0\r\n\r\n" POST(CHUNKED, "1\r\nx\r\nffffffff\r\n"));
    expect("HTTP/1.1 200 ");
    ask(data);
    expect("HTTP/1.1 413 ");
    expect("must not exceed 64 KiB");
}

static void expect_client(const char *host, const char *fields, const char *client)
{
    char text[512];
    snprintf(text, sizeof(text), "GET /v1/client HTTP/1.1\r\nHost: %s\r\n%s\r\n\r\n", host, fields);
    ask(text);
    snprintf(text, sizeof(text), "\r\n\r\n%s", client);
    expect(text);
}

Test(transport_api, the_client_is_the_last_address_that_is_no_trusted_proxy)
{
    static const char *const PROXIES[] = {"127.0.0.0/8", "10.0.0.0/16", "2001:db8:a::1", "::1"};
    static const char *const CASES[][2] = {
        {"192.0.2.1:4711", "192.0.2.1 "},
        {"[2001:db8:b::1]:4711", "2001:db8:b::/64 "},
        {"[2001:db8:b::1]", "2001:db8:b::/64 "},
        {"::ffff:192.0.2.1", "192.0.2.1 "},
        {"192.0.2.9, 192.0.2.1:1, 10.0.7.7:2\r\nX-Forwarded-For: [2001:db8:a::1]:3,::1",
         "192.0.2.1 "},
        {"192.0.2.9, 2001:db8:a::2", "2001:db8:a::/64 "}, /* A neighbor of a proxy. */
        {"192.0.2.9, 10.1.0.1, 10.0.0.1", "10.1.0.1 "},
        {"192.0.2.9, unknown, 10.0.0.1", "10.0.0.1 "},
        {"192.0.2.0/24", "127.0.0.1 "},
        {"192.0.2.1:port", "127.0.0.1 "},
    };
    char field[256];
    f.config.proxies = PROXIES;
    f.config.proxies_count = ARRAY_COUNT(PROXIES);
    fixture_start(&f);
    ws_connect(&ws, f.port);
    for (size_t i = 0; i < ARRAY_COUNT(CASES); i++) {
        snprintf(field, sizeof(field), "X-Forwarded-For: %s", CASES[i][0]);
        expect_client("x", field, CASES[i][1]);
    }
}

Test(transport_api, the_origins_give_the_scheme_behind_a_proxy_that_is_not_trusted)
{
    static const char *const ORIGINS[] = {"https://a.example", "https://b.example",
                                          "http://b.example"};
    static const char FORWARDED[] = "X-Forwarded-For: 192.0.2.1\r\nX-Forwarded-Proto: https";
    f.config.origins = ORIGINS;
    f.config.origins_count = ARRAY_COUNT(ORIGINS);
    fixture_start(&f);
    /* Skip this test over TLS, where every request counts as HTTPS whatever its headers say. */
    if (f.config.https != NULL) return;
    ws_connect(&ws, f.port);
    expect_client("A.example:443", FORWARDED, "127.0.0.1 https.");
    expect_client("a.example:8001", FORWARDED, "127.0.0.1 http.");
    expect_client("b.example", FORWARDED, "127.0.0.1 http.");
    ask("GET /v1/client HTTP/1.1\r\nHost: a.example\r\n\r\n");
    /* The cookie has the same name as in version 0.2, so that users stay logged in after an
     * upgrade. */
    expect("set-cookie: parley=c;");
    expect("; Secure\r\n");
}

Test(transport_api, expect_100_continue_is_answered)
{
    fixture_start(&f);
    ws_connect(&ws, f.port);
    ask("POST /v1/echo HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n");
    expect("HTTP/1.1 100 Continue\r\n\r\n");
    ask("hi");
    expect("\r\n\r\npost ||hi");
}

Test(transport_api, invalid_requests_are_refused_early)
{
    static const struct {
        const char *request;
        int status;
    } cases[] = {
        {POST("", ""), 200}, /* No length means no body. */
        {POST("Content-Length: 65537\r\n", ""), 413},
        {POST("Content-Length: 99999999999999999999999\r\n", ""), 413},
        {POST("Content-Length: 5\r\n", "hell"), 400},
        {POST(CHUNKED, "0\r\n\r\n"), 200},
        {POST(CHUNKED, "5\r\nhello\r\n"), 400},
        {POST(CHUNKED, "5\nhello\r\n0\r\n\r\n"), 400},
        {POST(CHUNKED, "5;a\nb\r\nhello\r\n0\r\n\r\n"), 400},
        {POST(CHUNKED, "4\r\nhello\r\n0\r\n\r\n"), 400},
        {POST(CHUNKED, "0x5\r\nhello\r\n0\r\n\r\n"), 400},
        {POST(CHUNKED, "10000000000000005\r\nhello\r\n0\r\n\r\n"), 400},
        {POST(CHUNKED, "\r\n\r\n"), 400},
        {POST(CHUNKED, "0\r\nA: b\n\r\n"), 400},
        {POST(CHUNKED "Content-Length: 5\r\n", "0\r\n\r\n"), 400},
        {POST(CHUNKED CHUNKED, "0\r\n\r\n"), 501},
        {POST("Transfer-Encoding: gzip, chunked\r\n", "0\r\n\r\n"), 501},
        {POST("Transfer-Encoding: chunked, identity\r\n", "0\r\n\r\n"), 501},
        {"POST /v1/echo HTTP/1.0\r\n" CHUNKED "\r\n0\r\n\r\n", 501},
        {"DELETE /v1/files/a HTTP/1.1\r\nHost: x\r\n" CHUNKED "\r\n1\r\nx\r\n0\r\n\r\n", 413},
        /* The method override applies only to /v1/files, so it is ignored here. */
        {POST("X-HTTP-Method-Override: PUT\r\n", ""), 200},
        {"POST /v1/files/a HTTP/1.1\r\nHost: x\r\nX-HTTP-Method-Override: HEAD\r\n\r\n", 405},
        {POST("Origin: https://evil.example\r\nContent-Length: 0\r\n", ""), 403},
        {"OPTIONS /v1/echo HTTP/1.1\r\nHost: x\r\nOrigin: https://evil.example\r\n\r\n", 403},
        {"POST /v2/echo HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n\r\n", 405},
        {"PUT /v1/echo HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n\r\n", 405},
        {"GET /v1/echo HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\nx", 413},
    };
    fixture_start(&f);
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        ws_connect(&ws, f.port);
        ask(cases[i].request);
        shutdown(ws.fd, SHUT_WR);
        cr_expect_eq(http_answer(&ws, NULL), cases[i].status, "%s", cases[i].request);
    }
}

Test(transport_api, a_body_that_never_ends_is_cut)
{
    f.config.limits.body_ms = 300;
    f.config.limits.walk_ms = 50;
    fixture_start(&f);
    ws_connect(&ws, f.port);
    ask(POST("Content-Length: 60000\r\n", ""));
    while (!ws_waits(&ws, 20)) /* Keep sending, so the connection is never idle. */
        ask("x");
    expect("HTTP/1.1 408 ");
    expect("timed out");
}

Test(transport_api, an_idle_connection_is_closed)
{
    f.config.limits.idle_ms = 100;
    f.config.limits.walk_ms = 50;
    fixture_start(&f);
    ws_connect(&ws, f.port);
    ask(POST("Content-Length: 0\r\n", ""));
    expect("post ||");
    cr_expect(ws_ended(&ws));
}

Test(transport_api, pages_of_allowed_origins_may_read_answers)
{
    static const char *const ORIGINS[] = {"https://chat.example"};
    struct buf answer = {.data = NULL};
    f.config.origins = ORIGINS;
    f.config.origins_count = 1;
    fixture_start(&f);
    cr_expect_eq(exchange("OPTIONS /v1/send HTTP/1.1\r\nHost: x\r\nConnection: close\r\nOrigin: "
                          "https://chat.example\r\nAccess-Control-Request-Method: POST\r\n\r\n",
                          &answer),
                 204);
    buf_u8(&answer, 0);
    const char *text = (const char *)answer.data;
    cr_expect_not_null(strstr(text, "\r\naccess-control-allow-origin: https://chat.example\r\n"));
    cr_expect_not_null(strstr(text, "access-control-allow-headers: authorization,"));
    cr_expect_not_null(strstr(text, "\r\nvary: origin\r\n"));
    buf_free(&answer);
}

/* ---- event streams ---- */

#define STREAM(says) "GET /v1/stream?" says " HTTP/1.1\r\nHost: x\r\n\r\n"

Test(transport_api, a_stream_delivers_server_sent_events)
{
    fixture_start(&f);
    ws_connect(&ws, f.port);
    ask(STREAM("hello"));
    expect("\r\ncontent-type: text/event-stream\r\n");
    expect("\r\n\r\ndata: hello\n\nid: 1.2\n\n");
    cr_expect_eq(fixture_conns(&f), 1);
    ask("whatever it sends is thrown away");
    fixture_stats(&f);
    ws_close(&ws);
    cr_expect(fixture_closed(&f, 1));
}

Test(transport_api, a_stream_ends_with_a_close_event)
{
    fixture_start(&f);
    ws_connect(&ws, f.port);
    ask(STREAM("close"));
    expect("event: close\ndata: {\"code\":4510,\"reason\":\"as asked\"}\n\n");
    cr_expect(ws_ended(&ws));
    cr_expect(fixture_closed(&f, 1));
}

Test(transport_api, an_idle_stream_sends_keepalives)
{
    f.config.limits.ping_ms = 50;
    f.config.limits.silent_ms = 150;
    f.config.limits.walk_ms = 10;
    fixture_start(&f);
    ws_connect(&ws, f.port);
    ask(STREAM("hello"));
    /* Receive keepalives for longer than `silent_ms`, after which a silent WebSocket would be
     * closed. */
    for (int i = 0; i < 8; i++)
        expect("data: {}\n\n");
    cr_expect_eq(fixture_stats(&f).silent, 0);
}

/* The server writes until the connection is blocked. The client must receive all of that data. When
 * the connection becomes writable again, the server must get exactly one notification. */
Test(transport_api, a_slow_reader_of_a_stream_gets_all_of_it)
{
    char text[32];
    fixture_start(&f);
    ws_connect_small(&ws, f.port);
    ask(STREAM("flood"));
    while (fixture_conns(&f) == 0)
        fixture_pause(5);
    /* Wait for the server's loop, because it counts the connection before it has queued all the
     * data. */
    fixture_stats(&f);
    cr_expect(f.blocked);
    for (unsigned i = 0; i < f.flooded; i++) {
        snprintf(text, sizeof(text), "data: %u", i);
        expect(text);
    }
    expect("id: 1.2\n\n");
    fixture_stats(&f);
    cr_expect_eq(f.unblocked, 1);
}

Test(transport_api, a_stream_that_stalls_is_closed)
{
    f.config.limits.stall_ms = 300;
    f.config.limits.walk_ms = 50;
    fixture_start(&f);
    ws_connect_small(&ws, f.port);
    ask(STREAM("flood"));
    cr_expect(fixture_closed(&f, 1));
    cr_expect_eq(fixture_stats(&f).stalled, 1);
}

Test(transport_api, streams_end_with_the_transport)
{
    fixture_start(&f);
    ws_connect(&ws, f.port);
    ask(STREAM("hello"));
    expect("data: hello");
    fixture_stop(&f);
    cr_expect_eq(f.closed, 1);
}
