/* tests/chatd/net/outgoing_test.c -- requests to different servers do not block each other.
 *
 * Method: a local server with two addresses, whose behavior depends on the path. No other host is
 * contacted; egress_test covers forbidden addresses. */
#include "chatd/net/outgoing.h"

#include <arpa/inet.h>
#include <criterion/criterion.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "log/env/env_uv.h"

enum { HANGING = 2 * OUTGOING_HOST_IN_FLIGHT_MAX };

/* The per-host limits treat these two loopback addresses as separate hosts. */
static const char *const HOSTS[] = {"127.0.0.1", "127.0.0.2"};
enum { HERE, THERE };

static struct {
    int fds[ARRAY_COUNT(HOSTS)];
    uint16_t ports[ARRAY_COUNT(HOSTS)];
    atomic_uint asked, hung;
} server;

static struct env_uv *uv;
static struct outgoing *outgoing;
static struct egress reach;
static unsigned wanted; /* The loop stops after this many responses. */

/* ---- the server ---- */

/* Respond according to the request's path. The default response echoes the request's headers and
 * body. */
static void reply(int fd, const char *received)
{
    char text[8192];
    if (strstr(received, "/hang ") != NULL) {
        server.hung++;
        (void)read(fd, text, 1); /* Block until the client closes the connection. */
        return;
    }
    const char *head = strstr(received, "/busy ") != NULL    ? "503 Busy\r\nRetry-After: 7"
                       : strstr(received, "/moved ") != NULL ? "302 Found\r\nLocation: /echo"
                                                             : "200 OK";
    size_t more = strstr(received, "/long ") != NULL ? 10000000 : 0;
    int len = snprintf(text, sizeof(text),
                       "HTTP/1.1 %s\r\nContent-Length: %zu\r\nConnection: close\r\n\r\n%s", head,
                       strlen(received) + more, received);
    (void)write(fd, text, (size_t)len);
    for (memset(text, '.', sizeof(text)); more >= sizeof(text); more -= sizeof(text))
        if (write(fd, text, sizeof(text)) < 0) break;
}

static void *handle_connection(void *arg)
{
    char received[4096] = "";
    size_t len = 0, whole = sizeof(received);
    int fd = (int)(intptr_t)arg;
    while (len < whole) {
        ssize_t got = read(fd, received + len, sizeof(received) - 1 - len);
        if (got <= 0) break;
        len += (size_t)got;
        const char *end = strstr(received, "\r\n\r\n"),
                   *bytes = strstr(received, "Content-Length: ");
        if (end == NULL) continue;
        whole = (size_t)(end + 4 - received) + (bytes == NULL ? 0 : strtoul(bytes + 16, NULL, 10));
    }
    reply(fd, received);
    close(fd);
    return NULL;
}

static void *serve(void *arg)
{
    int fd;
    while ((fd = accept(*(int *)arg, NULL, NULL)) >= 0) {
        pthread_t thread;
        server.asked++;
        cr_assert_eq(pthread_create(&thread, NULL, handle_connection, (void *)(intptr_t)fd), 0);
        pthread_detach(thread);
    }
    return arg;
}

/* ---- requests ---- */

static void listen_at(size_t at)
{
    struct sockaddr_in address = {.sin_family = AF_INET};
    socklen_t len = sizeof(address);
    pthread_t thread;
    cr_assert_eq(inet_pton(AF_INET, HOSTS[at], &address.sin_addr), 1);
    server.fds[at] = socket(AF_INET, SOCK_STREAM, 0);
    cr_assert_eq(bind(server.fds[at], (struct sockaddr *)&address, len), 0);
    cr_assert_eq(listen(server.fds[at], 512), 0);
    cr_assert_eq(getsockname(server.fds[at], (struct sockaddr *)&address, &len), 0);
    server.ports[at] = ntohs(address.sin_port);
    cr_assert_eq(pthread_create(&thread, NULL, serve, &server.fds[at]), 0);
    pthread_detach(thread);
}

static void set_up(void)
{
    listen_at(HERE);
    listen_at(THERE);
    cr_assert_eq(network_parse("127.0.0.0/8", &reach.networks[reach.networks_count++]), 0);
    cr_assert_eq(env_uv_create(NULL, &uv), 0);
    outgoing = outgoing_create(env_uv_env(uv));
}
static void tear_down(void)
{
    outgoing_destroy(outgoing);
    env_uv_destroy(uv);
}
TestSuite(outgoing, .init = set_up, .fini = tear_down, .timeout = 60);

struct test_request {
    struct outgoing_request request;
    char url[64];
    bool done;
};

static void request_done(struct outgoing_request *request)
{
    struct test_request *test_request = CONTAINER_OF(request, struct test_request, request);
    cr_assert_not(test_request->done);
    test_request->done = true;
    if (--wanted == 0) env_uv_stop(uv);
}

static int ask(struct test_request *test_request, size_t host, const char *path)
{
    snprintf(test_request->url, sizeof(test_request->url), "http://%s:%u%s", HOSTS[host],
             server.ports[host], path);
    test_request->request.reach = &reach;
    test_request->request.url = test_request->url;
    test_request->request.limit_ms = 50000;
    test_request->request.done = request_done;
    return outgoing_submit(outgoing, &test_request->request);
}

static const char *answer(struct test_request *test_request)
{
    buf_u8(&test_request->request.answer, 0);
    return (const char *)test_request->request.answer.data;
}

Test(outgoing, requests_and_responses_arrive_intact)
{
    static const char *const HEADERS[] = {"TTL: 60", "Content-Type: text/plain", NULL};
    struct test_request post = {.request = {.headers = HEADERS, .body = slice_str("a=1")}},
                        get = {0};
    wanted = 2;
    cr_assert_eq(ask(&post, HERE, "/echo"), 0);
    cr_assert_eq(ask(&get, HERE, "/busy"), 0);
    cr_expect_not(post.done, "not before it returned");
    env_uv_run(uv);
    cr_expect_eq(post.request.status, 200, "%s", post.request.why);
    const char *received = answer(&post);
    cr_expect_eq(strncmp(received, "POST /echo HTTP/1.1\r\n", 21), 0, "%s", received);
    cr_expect_not_null(strstr(received, "\r\nTTL: 60\r\nContent-Type: text/plain\r\n"), "%s",
                       received);
    cr_expect_not_null(strstr(received, "\r\n\r\na=1"), "%s", received);
    cr_expect_eq(get.request.status, 503);
    cr_expect_eq(get.request.retry_after_ms, 7000);
    cr_expect_eq(strncmp(answer(&get), "GET /busy ", 10), 0);
    buf_free(&post.request.answer);
    buf_free(&get.request.answer);
}

Test(outgoing, no_redirect_is_followed_and_a_long_answer_is_cut)
{
    struct test_request moved = {0}, long_one = {0};
    wanted = 2;
    cr_assert_eq(ask(&moved, HERE, "/moved"), 0);
    cr_assert_eq(ask(&long_one, HERE, "/long"), 0);
    env_uv_run(uv);
    cr_expect_eq(moved.request.status, 302);
    cr_expect_eq(long_one.request.status, 200, "%s", long_one.request.why);
    cr_expect_eq(long_one.request.answer.len, OUTGOING_ANSWER_BYTES_MAX);
    cr_expect_eq(server.asked, 2);
    buf_free(&moved.request.answer);
    buf_free(&long_one.request.answer);
}

Test(outgoing, a_request_that_hangs_does_not_hold_up_the_next_to_its_host)
{
    static struct test_request hanging;
    struct test_request next = {0};
    wanted = 1;
    cr_assert_eq(ask(&hanging, HERE, "/hang"), 0);
    cr_assert_eq(ask(&next, HERE, "/echo"), 0);
    env_uv_run(uv);
    cr_expect_eq(next.request.status, 200, "%s", next.request.why);
    cr_expect_not(hanging.done);
    buf_free(&next.request.answer);
}

/* Exceed one host's limit with requests that hang, then send one to another host. outgoing_destroy
 * must complete the hanging requests. */
Test(outgoing, a_host_that_hangs_holds_up_nobody_else)
{
    static struct test_request hanging[HANGING];
    struct test_request other = {0};
    wanted = 1;
    for (size_t i = 0; i < HANGING; i++)
        cr_assert_eq(ask(&hanging[i], THERE, "/hang"), 0);
    cr_assert_eq(ask(&other, HERE, "/echo"), 0);
    env_uv_run(uv);
    cr_expect_eq(other.request.status, 200, "%s", other.request.why);
    cr_expect_leq(server.hung, OUTGOING_HOST_IN_FLIGHT_MAX);
    buf_free(&other.request.answer);
    wanted = HANGING + 1;
    outgoing_destroy(outgoing);
    outgoing = NULL;
    cr_expect_eq(wanted, 1, "each is told");
    cr_expect_eq(hanging[HANGING - 1].request.status, -1);
}

Test(outgoing, requests_per_host_are_limited)
{
    static struct test_request hanging[OUTGOING_HOST_MAX + 1];
    struct test_request bad = {.request = {.url = "ftp://127.0.0.1/"}};
    wanted = OUTGOING_HOST_MAX;
    for (size_t i = 0; i < OUTGOING_HOST_MAX; i++)
        cr_assert_eq(ask(&hanging[i], THERE, "/hang"), 0);
    cr_expect_eq(ask(&hanging[OUTGOING_HOST_MAX], THERE, "/hang"), ERR_BUSY);
    cr_expect_eq(outgoing_submit(outgoing, &bad.request), ERR_INVAL);
}
