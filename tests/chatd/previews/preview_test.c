/* tests/chatd/previews/preview_test.c -- what a page says of itself, and whom a front-end asks for
 * it. */
#include <criterion/criterion.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/previews/page.h"
#include "tests/chatd/lib/people.h"
#include "tests/chatd/lib/receiver.h"

Test(page, is_read_as_sites_write_it)
{
    static const struct {
        const char *html, *type, *title, *text;
    } PAGES[] = {
        {"<!DOCTYPE html><HTML><HEAD><TITLE lang=en>\n  Fish &amp;\tchips </TITLE>", "",
         "Fish & chips", ""},
        {"<title>Site</title><meta name='description' content='plain'>"
         "<meta content=\"a > b &#x2764;\" property=\"og:title\"/>"
         "<meta property=og:description content=open>",
         "", "a > b \u2764", "open"},
        {"<!-- <title>old</title> --><script>'<title>no</title>'</script><title>Yes</title>"
         "<svg><title>icon</title></svg>",
         "", "Yes", ""},
        {"\xEF\xBB\xBF<title>Gr\u00fc\u00dfe</title>", "text/html; charset=ISO-8859-1",
         "Gr\u00fc\u00dfe", ""},
        {"<title>Gr\xFC\xDF"
         "e \x80</title>",
         "text/html", "Gr\u00fc\u00dfe \u20ac", ""},
        {"<title>\x93\xFA\x96\x7B</title><meta charset=\"Shift_JIS\">", "", "\u65e5\u672c", ""},
        {"<title>\xE4\xE0</title>", "text/html;charset=windows-1251", "\u0434\u0430", ""},
        {"", "", "", ""},
    };
    for (size_t i = 0; i < ARRAY_COUNT(PAGES); i++) {
        struct page page;
        page_read(slice_str(PAGES[i].html), PAGES[i].type, &page);
        char *title = mem_string(buf_bytes(&page.fields[PAGE_TITLE]));
        char *text = mem_string(buf_bytes(&page.fields[PAGE_TEXT]));
        cr_expect_str_eq(title, PAGES[i].title, "%zu: %s", i, title);
        cr_expect_str_eq(text, PAGES[i].text, "%zu: %s", i, text);
        free(title);
        free(text);
        page_free(&page);
    }
}

static struct cluster cluster; /* Its front-end may ask this machine. */
static struct talker alice;
static struct receiver site;

static void set_up(void)
{
    cluster_set_up(&cluster, 1, 1);
    connect_as(&alice, &cluster, "alice", "phone", 1);
    receiver_open(&site);
}
static void tear_down(void)
{
    receiver_close(&site);
    ws_close(&alice.ws);
    cluster_tear_down(&cluster);
}
TestSuite(preview, .init = set_up, .fini = tear_down, .timeout = 120);

static void ask(void)
{
    say(&alice, "{\"i\":2,\"link.get\":{\"url\":\"http://127.0.0.1:%u/a\"}}", site.port);
}

/* The site is asked for path. */
static void serve(const char *path, const char *answer)
{
    char line[128];
    receiver_take(&site);
    snprintf(line, sizeof(line), "GET %s HTTP", path);
    cr_expect_eq(strncmp((char *)site.heard.data, line, strlen(line)), 0, "%s", site.heard.data);
    receiver_write(&site, answer);
}

static void expect_answer(const char *wanted)
{
    json_t *tree = answer(&alice, 2);
    char *text = json_dumps(json_object_get(tree, "ok"), JSON_COMPACT);
    cr_expect_str_eq(text == NULL ? "" : text, wanted);
    free(text);
    json_decref(tree);
}

#define OK "HTTP/1.0 200 OK\r\n"
#define MOVED(to) "HTTP/1.0 302 Found\r\nLocation: " to "\r\n\r\n"
#define PAGE OK "\r\n<title>Ferry</title><meta property=og:image content='../p q'>"

Test(preview, follows_redirects_and_passes_on_pictures_alone)
{
    ask();
    serve("/a", MOVED("/b/c/d"));
    serve("/b/c/d", PAGE);
    serve("/b/p%20q", OK "\r\nGIF89a");
    expect_answer("{\"title\":\"Ferry\",\"image\":\"data:image/gif;base64,R0lGODlh\"}");
    ask();
    serve("/a", PAGE);
    serve("/p%20q", OK "Content-Type: image/png\r\n\r\n<svg onload=x>");
    expect_answer("{\"title\":\"Ferry\"}");
    ask();
    serve("/a", OK "Content-Type: application/json\r\n\r\n<title>no page</title>");
    expect_answer("{}");
    ask();
    serve("/a", MOVED("file:///dev/null"));
    expect_answer("{}");
    ask();
    for (int i = 0; i < 8; i++)
        serve("/a", MOVED("/a"));
    expect_answer("{}");
}

static void restart(const char *options)
{
    ws_close(&alice.ws);
    restart_front(&cluster, 1, options);
    connect_as(&alice, &cluster, "alice", "phone", 1);
}

Test(preview, asks_nobody_that_the_settings_do_not_allow)
{
    restart("");
    ask();
    expect_answer("{}");
    restart(RECEIVER_REACH " --previews off");
    ask();
    expect_err(&alice, 2, 405, "OP");
    cr_expect_eq(poll(&(struct pollfd){.fd = site.listener, .events = POLLIN}, 1, 0), 0);
}
