/* tests/chatd/net/http_head_test.c -- the head of a request: where it ends, what is read from it.
 * What gets which status is told by transport_http_test. */
#include "chatd/net/http_head.h"

#include <criterion/criterion.h>
#include <stdio.h>

#include "log/base/codec.h"

static struct http_head head;
static const char *why;

static int read_text(const char *text)
{
    return http_head_read(slice_str(text), &head, &why);
}

Test(http_head, its_end_is_found_in_pieces_of_any_length)
{
    static const char *texts[] = {"GET / HTTP/1.1\r\nA: b\r\n\r\n", "GET /\nA: b\n\n",
                                  "GET /\nA: b\n\r\n", "GET /\r\n\r\n"};
    for (size_t i = 0; i < ARRAY_COUNT(texts); i++) {
        struct slice text = slice_str(texts[i]);
        for (size_t first = 0; first < text.len; first++) {
            struct slice piece = {text.data, first};
            cr_expect_eq(http_head_end(piece, 0), 0, "%s, %zu", texts[i], first);
            cr_expect_eq(http_head_end(text, first), text.len, "%s, %zu", texts[i], first);
        }
    }
    cr_expect_eq(http_head_end(slice_str("a\r\n\r\nGET /\r\n\r\n"), 0), 5, "the first one counts");
}

Test(http_head, fields_are_found_whatever_stands_around_them)
{
    cr_assert_eq(
        read_text("GET /a%20b?c HTTP/1.1\r\nhOST: \t x:80 \t\r\nHos: y\r\nUPGRADE: a ,b\r\n"
                  "Upgrade:,,c\r\nReferer: d\r\n\r\n"),
        0, "%s", why);
    cr_expect_eq(head.method, HTTP_GET);
    cr_expect_str_eq(head.path, "/a b");
    cr_expect(slice_equal(head.host, slice_str("x:80")));
    cr_expect_eq(head.fields_count, 3);
    cr_expect(http_head_lists(&head, HTTP_UPGRADE, "A"));
    cr_expect(http_head_lists(&head, HTTP_UPGRADE, "b"));
    cr_expect(http_head_lists(&head, HTTP_UPGRADE, "c"));
    cr_expect_not(http_head_lists(&head, HTTP_UPGRADE, "a ,b"));
    cr_expect_null(http_head_field(&head, HTTP_ORIGIN).data);
}

Test(http_head, the_host_of_a_whole_url_counts)
{
    cr_assert_eq(read_text("GET http://y/z HTTP/1.1\r\nHost: x\r\n\r\n"), 0, "%s", why);
    cr_expect(slice_equal(head.host, slice_str("y")));
    cr_expect_str_eq(head.path, "/z");
}

Test(http_head, a_host_is_a_name_or_an_address_and_a_port)
{
    static const struct {
        const char *host;
        int status;
    } hosts[] = {
        {"", 0},           {"chat.example", 0}, {"x:80", 0},      {"x:", 0},       {"[::1]", 0},
        {"[::1]:8001", 0}, {"::1:8001", 400},   {"[::1", 400},    {"[::1]x", 400}, {"x:y", 400},
        {"x/y", 400},      {"a b", 400},        {"x:80:80", 400}, {"[", 400},      {"u@x", 400},
    };
    for (size_t i = 0; i < ARRAY_COUNT(hosts); i++) {
        char text[128];
        snprintf(text, sizeof(text), "GET / HTTP/1.1\r\nHost: %s\r\n\r\n", hosts[i].host);
        cr_expect_eq(read_text(text), hosts[i].status, "%s", hosts[i].host);
    }
}

Test(http_head, a_long_path_is_none_of_ours)
{
    char text[2000];
    memset(text, 'a', sizeof(text));
    memcpy(text, "GET /", 5);
    memcpy(text + 1000, " HTTP/1.0\r\n\r\n", 14);
    cr_assert_eq(read_text(text), 0, "%s", why);
    cr_expect_str_eq(head.path, "");
}

Test(http_head, fields_beyond_a_number_are_refused)
{
    struct buf text = {.data = NULL};
    buf_put(&text, "GET / HTTP/1.0\r\n", 16);
    for (int i = 0; i < HTTP_FIELDS_MAX; i++)
        buf_put(&text, "Upgrade: x\r\n", 12);
    cr_expect_eq(http_head_read(buf_bytes(&text), &head, &why), 0);
    buf_put(&text, "Upgrade: x\r\n", 12);
    cr_expect_eq(http_head_read(buf_bytes(&text), &head, &why), 431);
    buf_free(&text);
}
