/* tests/chatd/net/outgoing_test.c -- requests to different servers do not block each other.
 *
 * Method: a local server with two addresses, whose behavior depends on the path. No other host is
 * contacted; reach_test covers forbidden addresses. */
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
static void reply(int fd, const char *heard)
{
    char text[8192];
    if (strstr(heard, "/hang ") != NULL) {
        server.hung++;
        (void)read(fd, text, 1); /* Block until the client closes the connection. */
        return;
    }
    const char *head = strstr(heard, "/busy ") != NULL    ? "503 Busy\r\nRetry-After: 7"
                       : strstr(heard, "/moved ") != NULL ? "302 Found\r\nLocation: /echo"
                                                          : "200 OK";
    size_t more = strstr(heard, "/long ") != NULL ? 10000000 : 0;
    int len = snprintf(text, sizeof(text),
                       "HTTP/1.1 %s\r\nContent-Length: %zu\r\nConnection: close\r\n\r\n%s", head,
                       strlen(heard) + more, heard);
    (void)write(fd, text, (size_t)len);
    for (memset(text, '.', sizeof(text)); more >= sizeof(text); more -= sizeof(text))
        if (write(fd, text, sizeof(text)) < 0) break;
}

static void *converse(void *arg)
{
    char heard[4096] = "";
    size_t len = 0, whole = sizeof(heard);
    int fd = (int)(intptr_t)arg;
    while (len < whole) {
        ssize_t got = read(fd, heard + len, sizeof(heard) - 1 - len);
        if (got <= 0) break;
        len += (size_t)got;
        const char *end = strstr(heard, "\r\n\r\n"), *bytes = strstr(heard, "Content-Length: ");
        if (end == NULL) continue;
        whole = (size_t)(end + 4 - heard) + (bytes == NULL ? 0 : strtoul(bytes + 16, NULL, 10));
    }
    reply(fd, heard);
    close(fd);
    return NULL;
}

static void *serve(void *arg)
{
    int fd;
    while ((fd = accept(*(int *)arg, NULL, NULL)) >= 0) {
        pthread_t thread;
        server.asked++;
        cr_assert_eq(pthread_create(&thread, NULL, converse, (void *)(intptr_t)fd), 0);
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

struct question {
    struct outgoing_request request;
    char url[64];
    bool done;
};

static void question_done(struct outgoing_request *request)
{
    struct question *question = CONTAINER_OF(request, struct question, request);
    cr_assert_not(question->done);
    question->done = true;
    if (--wanted == 0) env_uv_stop(uv);
}

static int ask(struct question *question, size_t host, const char *path)
{
    snprintf(question->url, sizeof(question->url), "http://%s:%u%s", HOSTS[host],
             server.ports[host], path);
    question->request.reach = &reach;
    question->request.url = question->url;
    question->request.limit_ms = 50000;
    question->request.done = question_done;
    return outgoing_submit(outgoing, &question->request);
}

static const char *answer(struct question *question)
{
    buf_u8(&question->request.answer, 0);
    return (const char *)question->request.answer.data;
}

Test(outgoing, what_is_posted_arrives_and_the_answer_comes_back)
{
    static const char *const HEADERS[] = {"TTL: 60", "Content-Type: text/plain", NULL};
    struct question post = {.request = {.headers = HEADERS, .body = slice_str("a=1")}}, get = {0};
    wanted = 2;
    cr_assert_eq(ask(&post, HERE, "/echo"), 0);
    cr_assert_eq(ask(&get, HERE, "/busy"), 0);
    cr_expect_not(post.done, "not before it returned");
    env_uv_run(uv);
    cr_expect_eq(post.request.status, 200, "%s", post.request.why);
    const char *heard = answer(&post);
    cr_expect_eq(strncmp(heard, "POST /echo HTTP/1.1\r\n", 21), 0, "%s", heard);
    cr_expect_not_null(strstr(heard, "\r\nTTL: 60\r\nContent-Type: text/plain\r\n"), "%s", heard);
    cr_expect_not_null(strstr(heard, "\r\n\r\na=1"), "%s", heard);
    cr_expect_eq(get.request.status, 503);
    cr_expect_eq(get.request.retry_after_ms, 7000);
    cr_expect_eq(strncmp(answer(&get), "GET /busy ", 10), 0);
    buf_free(&post.request.answer);
    buf_free(&get.request.answer);
}

Test(outgoing, no_redirect_is_followed_and_a_long_answer_is_cut)
{
    struct question moved = {0}, long_one = {0};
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
    static struct question hanging;
    struct question next = {0};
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
    static struct question hanging[HANGING];
    struct question other = {0};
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

Test(outgoing, one_host_has_no_more_requests_than_its_share)
{
    static struct question hanging[OUTGOING_HOST_MAX + 1];
    struct question bad = {.request = {.url = "ftp://127.0.0.1/"}};
    wanted = OUTGOING_HOST_MAX;
    for (size_t i = 0; i < OUTGOING_HOST_MAX; i++)
        cr_assert_eq(ask(&hanging[i], THERE, "/hang"), 0);
    cr_expect_eq(ask(&hanging[OUTGOING_HOST_MAX], THERE, "/hang"), ERR_BUSY);
    cr_expect_eq(outgoing_submit(outgoing, &bad.request), ERR_INVAL);
}
