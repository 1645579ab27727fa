/* tests/chatd/net/compress_test.c -- compression side channels, and permessage-deflate over real
 * sockets. Tests with third-party clients are in compression.test.mjs. */
#include "chatd/net/compress.h"

#include <criterion/criterion.h>
#include <stdio.h>

#include "log/base/bytes.h"
#include "tests/chatd/net/transport_fixture.h"
#include "tests/lib/ws.h"

#define PROTOCOL "Sec-WebSocket-Protocol: parley.v1\r\n"
#define OFFER(text) PROTOCOL "Sec-WebSocket-Extensions: " text "\r\n"
#define BYTES(text) ((struct slice){text, sizeof(text) - 1})
/* The compressed "Hello" from RFC 7692, section 7.2.3.1. */
#define HELLO "\xf2\x48\xcd\xc9\xc9\x07\x00"

enum { WS_COMPRESSED_TEXT = 0x40 | WS_TEXT };

static struct fixture f; /* Each test runs in its own process. */
static struct ws ws;
static struct compressor compressor;
static struct buf text, payload;
static void set_up(void)
{
    fixture_init(&f);
    ws.fd = -1;
}
static void tear_down(void)
{
    ws_close(&ws);
    fixture_stop(&f);
    compressor_free(&compressor);
    buf_free(&text);
    buf_free(&payload);
}
TestSuite(compress, .init = set_up, .fini = tear_down, .timeout = 120);

static struct slice letters(size_t count)
{
    text.len = 0;
    memset(buf_grow(&text, count), 'a', count);
    return buf_bytes(&text);
}

static struct slice compressed(struct slice json, enum compression how)
{
    buf_free(&payload);
    cr_assert(compress_message(&compressor, json, how, &payload));
    return buf_bytes(&payload);
}

static struct slice decompressed(struct slice bytes)
{
    struct slice result;
    cr_assert_eq(decompress_message(&compressor, bytes, &result), 0);
    return result;
}

/* ---- the compressed size must not leak secrets ---- */

/* Build a chat list, and return its compressed size. One message in the list holds a secret, and
 * another holds the attacker's `guess`. `before` and `after` are the JSON around each message's
 * text. */
static size_t inbox_bytes(const char *before, const char *guess, const char *after,
                          enum compression how)
{
    text.len = 0;
    for (int i = 0; i < 10; i++)
        buf_printf(&text, "{\"c\":\"d/ann/u%d\",\"last\":{\"k\":\"msg\",\"b\":%s%s%s}},", i, before,
                   i == 3   ? "the code is 48151623"
                   : i == 7 ? guess
                            : "hi",
                   after);
    cr_assert(slice_equal(decompressed(compressed(buf_bytes(&text), how)), buf_bytes(&text)));
    return payload.len;
}

static void expect_no_oracle(const char *before, const char *after)
{
    static const char RIGHT[] = "the code is 48151623", WRONG[] = "the code is 90726354";
    cr_assert_lt(inbox_bytes(before, RIGHT, after, COMPRESS_ALL),
                 inbox_bytes(before, WRONG, after, COMPRESS_ALL), "the attack");
    size_t bytes = inbox_bytes(before, WRONG, after, COMPRESS_EXCEPT_BODIES);
    cr_expect_eq(inbox_bytes(before, RIGHT, after, COMPRESS_EXCEPT_BODIES), bytes);
    cr_expect_eq(inbox_bytes(before, "d/ann/u3 d/ann/u8 ..", after, COMPRESS_EXCEPT_BODIES), bytes);
}

Test(compress, a_right_guess_of_a_text_does_not_shrink_a_chat_list)
{
    expect_no_oracle("{\"text\":\"", "\"}");
}

Test(compress, a_right_guess_of_a_file_name_does_not_shrink_a_chat_list)
{
    expect_no_oracle("{},\"at\":1,\"media\":[{\"name\":\"", "\"}]");
}

Test(compress, a_message_does_not_depend_on_the_previous_one)
{
    size_t bytes = compressed(letters(2000), COMPRESS_ALL).len;
    cr_expect_eq(compressed(letters(2000), COMPRESS_ALL).len, bytes);
}

/* Test bodies that are both longer and shorter than zlib's window. */
Test(compress, bodies_of_any_size_arrive_whole)
{
    static const int sizes[] = {0, 1022, 1023, 33000, 5, 20000};
    for (size_t i = 0; i < ARRAY_COUNT(sizes); i++)
        buf_printf(&text, "{\"padding\":\"%200s\",\"b\":\"%*s\"},", "x", sizes[i], "");
    struct slice json = buf_bytes(&text);
    cr_expect(slice_equal(decompressed(compressed(json, COMPRESS_EXCEPT_BODIES)), json));
}

/* ---- the handshake ---- */

static bool agreed(const char *headers)
{
    static const char ANSWER[] =
        "Sec-WebSocket-Extensions: permessage-deflate; server_no_context_takeover; "
        "client_no_context_takeover\r\n";
    if (f.t == NULL) fixture_start(&f);
    ws_close(&ws);
    ws_connect(&ws, f.port);
    cr_assert_eq(ws_upgrade(&ws, "/ws", headers), 101);
    ws.deflate = memmem(ws.in.data, ws.in.len, ANSWER, strlen(ANSWER)) != NULL;
    cr_assert(ws.deflate || memmem(ws.in.data, ws.in.len, "xtensions", 9) == NULL);
    return ws.deflate;
}

static void open_deflate(void)
{
    cr_assert(agreed(OFFER("permessage-deflate")));
}

Test(compress, only_offers_that_can_be_honored_are_accepted)
{
    cr_expect(agreed(OFFER("permessage-deflate; client_max_window_bits")));
    cr_expect(
        agreed(OFFER("permessage-deflate;client_max_window_bits=9;server_no_context_takeover")));
    cr_expect(agreed(OFFER("permessage-deflate; server_max_window_bits=10, permessage-deflate")));
    cr_expect_not(agreed(OFFER("permessage-deflate; server_max_window_bits=10")));
    cr_expect_not(agreed(OFFER("permessage-deflate; unknown")));
    cr_expect_not(agreed(OFFER("x-webkit-deflate-frame")));
    cr_expect_not(agreed(PROTOCOL));
    ws_send_frame(&ws, WS_COMPRESSED_TEXT, true, BYTES(HELLO));
    cr_expect_null(ws_text(&ws).data);
}

static void job_turn_off(struct fixture *fixture)
{
    transport_compression(fixture->t, false);
}

Test(compress, turning_it_off_applies_to_open_connections)
{
    open_deflate();
    fixture_run(&f, job_turn_off);
    ws_send_frame(&ws, WS_COMPRESSED_TEXT, true, compressed(letters(5000), COMPRESS_ALL));
    cr_expect(slice_equal(ws_text(&ws), buf_bytes(&text)));
    cr_expect_not(agreed(OFFER("permessage-deflate")));
}

/* ---- messages ---- */

/* libwebsockets' own permessage-deflate aborts or hangs on large messages like these (see L2 in
 * chatd/net/transport_ws.c). */
Test(compress, large_messages_are_compressed_both_ways)
{
    static const size_t lengths[] = {100, 2000, 10000, 60000, CLIENT_FRAME_BYTES_MAX};
    struct ws_frame frame;
    open_deflate();
    for (size_t i = 0; i < ARRAY_COUNT(lengths); i++) {
        struct slice sent = letters(lengths[i]);
        ws_send_frame(&ws, WS_COMPRESSED_TEXT, true, compressed(sent, COMPRESS_ALL));
        cr_assert(ws_read(&ws, &frame));
        cr_assert_eq(frame.compressed, lengths[i] >= COMPRESS_BYTES_MIN);
        cr_expect(
            slice_equal(frame.compressed ? decompressed(frame.payload) : frame.payload, sent));
    }
    cr_expect_eq(fixture_stats(&f).compressed_bytes, 72000 + CLIENT_FRAME_BYTES_MAX);
}

/* Split each example from RFC 7692 into two fragments, at every offset. Only the first fragment has
 * the RSV1 bit, even if that fragment is empty. */
Test(compress, every_form_of_the_rfc_is_read)
{
    const struct slice forms[] = {BYTES(HELLO), BYTES("\x00\x05\x00\xfa\xffHello\x00"),
                                  BYTES("\xf3\x48\xcd\xc9\xc9\x07\x00\x00"),
                                  BYTES("\xf2\x48\x05\x00\x00\x00\xff\xff\xca\xc9\xc9\x07\x00")};
    open_deflate();
    for (size_t i = 0; i < ARRAY_COUNT(forms); i++) {
        for (size_t cut = 0; cut <= forms[i].len; cut++) {
            ws_send_frame(&ws, WS_COMPRESSED_TEXT, false, slice_range(forms[i], 0, cut));
            ws_send_frame(&ws, WS_PONG, true, slice_str("p"));
            ws_send_frame(&ws, 0, true, slice_from(forms[i], cut));
            cr_assert(slice_is(ws_text(&ws), "Hello"), "form %zu, cut at %zu", i, cut);
        }
        ws_send_frame(&ws, WS_COMPRESSED_TEXT, true, BYTES("\x00")); /* An empty message. */
        ws_send(&ws, "plain");
        cr_assert(slice_is(ws_text(&ws), "plain"));
    }
}

Test(compress, a_message_that_expands_beyond_the_limit_closes_with_1009)
{
    static const size_t lengths[] = {CLIENT_FRAME_BYTES_MAX + 1, 4 << 20};
    for (size_t i = 0; i < ARRAY_COUNT(lengths); i++) {
        open_deflate();
        ws_send_frame(&ws, WS_COMPRESSED_TEXT, true, compressed(letters(lengths[i]), COMPRESS_ALL));
        cr_expect_eq(ws_close_code(&ws), CLOSE_TOO_BIG);
    }
}

/* The first case uses a DEFLATE back-reference to try to read another connection's message. */
Test(compress, invalid_data_closes_with_1002)
{
    const struct slice invalid[] = {BYTES("\xf2\x00\x11\x00\x00"), BYTES("\xf2\x48\xcd"),
                                    BYTES("\xff\xff"), BYTES("\xf3\x48\xcd\xc9\xc9\x07\x00" HELLO)};
    for (size_t i = 0; i < ARRAY_COUNT(invalid); i++) {
        open_deflate();
        ws_send_frame(&ws, WS_COMPRESSED_TEXT, true, BYTES(HELLO));
        cr_assert(slice_is(ws_text(&ws), "Hello"));
        open_deflate();
        ws_send_frame(&ws, WS_COMPRESSED_TEXT, true, invalid[i]);
        cr_expect_eq(ws_close_code(&ws), CLOSE_PROTOCOL, "case %zu", i);
    }
}

/* The server must spread decompression over several event loop iterations. The compressed messages
 * all fit in one read, so a server that handled them at once would echo them in a single write. The
 * test therefore expects several writes. */
Test(compress, messages_that_expand_a_lot_do_not_hold_up_the_loop)
{
    enum { COUNT = 16 };
    struct buf frames = {0};
    struct slice bytes = compressed(letters(20000), COMPRESS_ALL);
    cr_assert_lt(bytes.len, 126);
    for (int i = 0; i < COUNT; i++) {
        buf_put(&frames, (uint8_t[6]){0x80 | WS_COMPRESSED_TEXT, (uint8_t)(0x80 | bytes.len)}, 6);
        buf_append(&frames, bytes);
    }
    open_deflate();
    ws_write(&ws, buf_bytes(&frames));
    buf_free(&frames);
    for (int i = 0; i < COUNT; i++)
        cr_assert_eq(decompressed(ws_text(&ws)).len, 20000);
    cr_expect_geq(fixture_stats(&f).writes, 3);
}
