/* tests/raft/s3_store_test.c -- logd's S3 client, against a server that gives scripted responses.
 *
 * The tests of `parley cold` run the same client against MinIO, which also checks request
 * signatures. */
#include "raft/s3/s3_store.h"

#include <arpa/inet.h>
#include <criterion/criterion.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "log/base/bytes.h"
#include "log/env/env_uv.h"
#include "tests/lib/dir.h"

static struct dir dir;
static struct env_uv *uv;
static struct s3_settings settings;
static struct cold_bucket *bucket;
static struct buf body;
static char why[OPTIONS_WHY_BYTES];
static _Atomic bool canceled;
static const struct cold_request request = {
    .object = {0xab, {1}}, .timeout_ms = 20000, .canceled = &canceled, .why = why};

static struct {
    int listener;
    unsigned port;
    pthread_t thread;
    /* The response to send. If `status` is NULL, the server sets `canceled` and never responds. */
    const char *status, *body;
    char head[4096]; /* The headers of the last request received. */
} server;

static void *serve_one(void *arg)
{
    int fd = accept(server.listener, NULL, NULL);
    memset(server.head, 0, sizeof(server.head));
    for (size_t len = 0; strstr(server.head, "\r\n\r\n") == NULL && len + 1 < sizeof(server.head);)
        if (read(fd, server.head + len++, 1) != 1) break;
    if (server.status == NULL)
        canceled = true;
    else
        dprintf(fd, "HTTP/1.1 %s\r\nConnection: close\r\nContent-Length: %zu\r\n\r\n%s",
                server.status, strlen(server.body), server.body);
    for (char rest[256]; read(fd, rest, sizeof(rest)) > 0;)
        continue;
    close(fd);
    return arg;
}

static void respond(const char *status, const char *text)
{
    server.status = status;
    server.body = text;
    cr_assert_eq(pthread_create(&server.thread, NULL, serve_one, NULL), 0);
}

/* Read four bytes at `offset` from the bucket. The server responds with `status` and the body
 * `text`. */
static int get(uint64_t offset, const char *status, const char *text)
{
    respond(status, text);
    body.len = 0;
    int err = bucket->get(bucket, &request, offset, 4, &body);
    pthread_join(server.thread, NULL);
    return err;
}

static int put(const char *status, const char *text)
{
    respond(status, text);
    int err = bucket->put(bucket, &request, slice_str("bytes"));
    pthread_join(server.thread, NULL);
    return err;
}

static void login_write(const char *text)
{
    FILE *file = fopen(settings.login, "w");
    cr_assert(file != NULL && fputs(text, file) >= 0 && fclose(file) == 0);
}

static int reopen(void)
{
    s3_store_close(bucket);
    return s3_store_open(env_uv_env(uv), &settings, &bucket, why);
}

static void set_up(void)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    socklen_t len = sizeof(address);
    server.listener = socket(AF_INET, SOCK_STREAM, 0);
    cr_assert_eq(bind(server.listener, (struct sockaddr *)&address, len), 0);
    cr_assert_eq(listen(server.listener, 4), 0);
    cr_assert_eq(getsockname(server.listener, (struct sockaddr *)&address, &len), 0);
    server.port = ntohs(address.sin_port);
    dir_set_up(&dir);
    char *path = dir_path(&dir, "login");
    snprintf(settings.login, sizeof(settings.login), "%s", path);
    free(path);
    login_write(
        "\xef\xbb\xbf"
        "first:secret \r\n");
    snprintf(settings.url, sizeof(settings.url), "http://127.0.0.1:%u/history/folder/",
             server.port);
    cr_assert_eq(env_uv_create(NULL, &uv), 0);
    cr_assert_eq(reopen(), 0, "%s", why);
}

static void tear_down(void)
{
    s3_store_close(bucket);
    env_uv_destroy(uv);
    close(server.listener);
    buf_free(&body);
    dir_tear_down(&dir);
}

TestSuite(s3_store, .init = set_up, .fini = tear_down, .timeout = 15);

Test(s3_store, a_get_returns_the_range_and_never_more)
{
    cr_expect_eq(get(10, "206 Partial Content", "abcd"), 0);
    cr_expect(slice_is(buf_bytes(&body), "abcd"));
    cr_expect(starts_with(server.head, "GET /history/folder/00000000000000ab/0100"), "%s",
              server.head);
    cr_expect(strstr(server.head, "Range: bytes=10-13\r\n") != NULL);
    cr_expect_eq(get(0, "200 OK", "abcdefgh"), 0);
    cr_expect(slice_is(buf_bytes(&body), "abcd"));
    cr_expect_eq(get(10, "200 OK", "abcdefgh"), ERR_IO, "these bytes are from another offset");
    cr_expect_eq(get(10, "416 Range Not Satisfiable", "<Error><Code>InvalidRange</Code>"), 0);
    cr_expect_eq(body.len, 0);
}

Test(s3_store, only_a_missing_key_counts_as_a_missing_object)
{
    cr_expect_eq(get(0, "404 Not Found", "<Error><Code>NoSuchKey</Code></Error>"), ERR_NOT_FOUND);
    cr_expect_eq(get(0, "404 Not Found", "<html>nginx</html>"), ERR_IO);
    cr_expect_eq(get(0, "404 Not Found", "<Error><Code>NoSuchBucket"), ERR_IO);
    cr_expect(strstr(why, "404, NoSuchBucket") != NULL, "%s", why);
    cr_expect_eq(put("403 Forbidden", "<Code>AccessDenied</Code><Message>No\n\xff</Message>"),
                 ERR_IO);
    cr_expect_str_eq(why, "the bucket answered with HTTP status 403, AccessDenied: No");
    cr_expect_eq(put("307 Temporary Redirect", ""), ERR_IO);
}

/* The digest is from `printf bytes | openssl md5 -binary | base64`. */
Test(s3_store, an_object_has_the_signed_checksum_that_object_lock_requires)
{
    cr_expect_eq(put("200 OK", ""), 0, "%s", why);
    cr_expect(strstr(server.head, "\r\nContent-MD5: SzpiGLs+OnMD6KFxpg/Pkg==\r\n") != NULL);
    cr_expect(strstr(server.head, "SignedHeaders=content-md5%3Bhost&") != NULL);
}

Test(s3_store, credentials_follow_their_file)
{
    cr_expect_eq(put("200 OK", ""), 0, "%s", why);
    cr_expect(starts_with(server.head, "PUT /history/folder/"));
    cr_expect(strstr(server.head, "Credential=first%2F") != NULL);
    login_write("second-key:secret\ntoken\n");
    cr_expect_eq(put("200 OK", ""), 0);
    cr_expect(strstr(server.head, "Credential=second-key%2F") != NULL);
    cr_expect(strstr(server.head, "Security-Token=token") != NULL);
}

/* The request's timeout is longer than the test's, so the test passes only if cancellation
 * works. */
Test(s3_store, a_request_that_hangs_can_be_canceled)
{
    cr_expect_neq(get(0, NULL, NULL), 0);
}

Test(s3_store, requests_go_through_the_proxy)
{
    snprintf(settings.proxy, sizeof(settings.proxy), "127.0.0.1:%u", server.port);
    cr_assert_eq(reopen(), 0, "%s", why);
    cr_expect_eq(get(0, "407 Proxy Authentication Required", ""), ERR_IO);
    cr_expect(starts_with(server.head, "GET http://127.0.0.1:"), "%s", server.head);
    cr_expect(strstr(why, "outbound-proxy-login") != NULL, "%s", why);
}

Test(s3_store, a_wrong_setting_is_named)
{
    login_write("no colon");
    cr_expect(reopen() == ERR_INVAL && starts_with(why, "cold-bucket-login: "), "%s", why);
    snprintf(settings.url, sizeof(settings.url), "s3://history");
    cr_expect(reopen() == ERR_INVAL && starts_with(why, "cold-bucket: "), "%s", why);
    settings.url[0] = '\0';
    cr_expect(reopen() == 0 && bucket == NULL);
}
