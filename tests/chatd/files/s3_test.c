/* tests/chatd/files/s3_test.c -- files stored in an S3 bucket, with MinIO as the server.
 *
 * Method: uses the cluster from files_rig.h. MinIO stores each object as a directory, which the
 * test inspects. A front-end runs file maintenance one second after it starts, so the test restarts
 * the front-end to trigger maintenance. */
#include <arpa/inet.h>
#include <criterion/criterion.h>
#include <dirent.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "chatd/files/gc.h"
#include "chatd/files/s3_upload.h"
#include "tests/chatd/files/files_rig.h"

#define SECRET "with/signs+in=it"

/* ---- presigned URLs and credentials ---- */

/* This is the example from "Authenticating Requests: Using Query Parameters" in the Amazon S3 API
 * reference. */
Test(links, are_signed_as_amazon_signs_them)
{
    struct bucket bucket = {.origin = NULL};
    struct buf link = {0};
    cr_assert_eq(bucket_set_url(&bucket, "https://ExampleBucket.s3.amazonaws.com:443"), 0);
    setenv("AWS_ACCESS_KEY_ID", "AKIAIOSFODNN7EXAMPLE", 1);
    setenv("AWS_SECRET_ACCESS_KEY", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY", 1);
    unsetenv("AWS_SESSION_TOKEN");
    setenv("AWS_REGION", "us-east-1", 1);
    cr_assert_eq(bucket_set_login(&bucket, NULL), 0);
    bucket_link(&bucket,
                &(struct bucket_link){.method = "GET",
                                      .object = slice_str("test.txt"),
                                      .from_ms = 1369353600000,
                                      .life_s = 86400},
                &link);
    cr_expect_not_null(strstr((char *)link.data,
                              "aeeed9bbccd4d02ee5c0109b86d86835f995330da4c265957d157751f604d404"),
                       "%s", link.data);
    cr_expect_eq(bucket_set_url(&bucket, "s3://bucket"), -1);
    cr_expect_eq(bucket_set_url(&bucket, "https://host/bucket?x"), -1);
    bucket_free(&bucket);
    buf_free(&link);
}

static bool has_key(struct credentials *credentials, const char *expected)
{
    char text[128];
    struct access_key key = credentials_get(credentials);
    snprintf(text, sizeof(text), "%s|%s|%s", key.id, key.secret, key.token);
    access_key_free(&key);
    return strcmp(text, expected) == 0;
}

Test(credentials, are_read_as_people_and_tools_write_them)
{
    static const char *const CASES[][2] = {
        {"\xEF\xBB\xBFid: se:cret \r\n", "id|se:cret|"},
        {"id:secret\r\nto/ken==\r\n\r\n", "id|secret|to/ken=="},
        {"export AWS_ACCESS_KEY_ID=id\nexport AWS_SECRET_ACCESS_KEY=\"secret\"\n"
         "AWS_SESSION_TOKEN='t='\nAWS_CREDENTIAL_EXPIRATION=2027-01-01T00:00:00Z\n",
         "id|secret|t="},
        {"[a]\naws_session_token = a\n[default]\r\naws_access_key_id = id\r\n"
         "aws_secret_access_key = secret\r\n[b]\naws_access_key_id = b\n",
         "id|secret|"},
        {"[a]\naws_access_key_id = a:a\naws_secret_access_key = a\n", NULL},
        {"id\nsecret:x", NULL},
        {"id:secret\nother:secret\n", NULL},
        {"id:\n", NULL},
    };
    struct dir dir;
    dir_set_up(&dir);
    unsetenv("AWS_PROFILE");
    char *path = dir_path(&dir, "login");
    for (size_t i = 0; i < ARRAY_COUNT(CASES); i++) {
        unlink(path);
        dir_put(&dir, "login", 0, slice_str(CASES[i][0]));
        struct credentials *read = credentials_from_file(path);
        cr_expect(CASES[i][1] == NULL ? read == NULL : read != NULL && has_key(read, CASES[i][1]),
                  "%s", CASES[i][0]);
        credentials_destroy(read);
    }
    free(path);
    dir_tear_down(&dir);
}

Test(credentials, are_reloaded_unless_the_file_is_invalid)
{
    struct dir dir;
    dir_set_up(&dir);
    char *path = dir_path(&dir, "login");
    dir_put(&dir, "login", 0, slice_str("a:a"));
    struct credentials *credentials = credentials_from_file(path);
    cr_assert_eq(truncate(path, 0), 0);
    cr_expect(has_key(credentials, "a|a|"));
    dir_put(&dir, "login", 0, slice_str("b:b\ntoken"));
    cr_expect(has_key(credentials, "b|b|token"));
    credentials_destroy(credentials);
    free(path);
    dir_tear_down(&dir);
}

Test(parts, of_one_size_hold_an_upload_of_any_size)
{
    for (uint64_t bytes = 1; bytes < (uint64_t)5 << 40; bytes += bytes / 2 + 1) {
        cr_expect_geq(s3_part_bytes(bytes), S3_PART_BYTES_MIN);
        cr_expect_geq(s3_part_bytes(bytes) * 10000, bytes + bytes / 10);
    }
    cr_expect_eq(s3_part_bytes((uint64_t)70 << 30), 8 << 20, "memory use stays small");
}

/* ---- the MinIO server ---- */

static struct dir store;
static pid_t store_pid;
static uint16_t store_port;
static char options[256]; /* The chatd flags for storing files in MinIO. */

static bool store_answers(void)
{
    static const char HEALTH[] =
        "GET /minio/health/cluster HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";
    struct sockaddr_in at = {
        .sin_family = AF_INET, .sin_port = htons(store_port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    bool there = connect(fd, (struct sockaddr *)&at, sizeof(at)) == 0;
    close(fd);
    return there && http_exchange(store_port, slice_str(HEALTH), NULL) == 200;
}

static void store_start(void)
{
    char address[32];
    snprintf(address, sizeof(address), "127.0.0.1:%u", store_port);
    store_pid = fork();
    if (store_pid == 0) {
        char *const args[] = {MINIO,         "server", "--quiet", "--address", address,
                              "--certs-dir", "certs",  "data",    NULL};
        char *const settings[] = {"MINIO_ROOT_USER=parley",
                                  ("MINIO_ROOT_PASSWORD=" SECRET),
                                  "MINIO_UPDATE=off",
                                  "MINIO_BROWSER=off",
                                  "HOME=.",
                                  NULL};
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        if (chdir(store.path) == 0) execve(MINIO, args, settings);
        _exit(1);
    }
    for (int tries = 0; !store_answers(); tries++) {
        cr_assert_lt(tries, 3000);
        poll(NULL, 0, 20);
    }
}

static void store_kill(void)
{
    kill(store_pid, SIGKILL);
    waitpid(store_pid, NULL, 0);
}

/* Count the entries in one of MinIO's directories. */
static int store_count(const char *folder)
{
    struct dirent **names = NULL;
    char *path = dir_path(&store, folder);
    int count = scandir(path, &names, NULL, NULL);
    for (int i = 0; i < count; i++)
        free(names[i]);
    free(names);
    free(path);
    return count < 2 ? 0 : count - 2;
}
#define OBJECTS "data/chat/files"

/* Send a request to a presigned URL, and return the HTTP status. The response is stored in
 * `raw_response`. */
static int follow(const char *method, const char *url, const char *fields, struct slice bytes)
{
    char head[4096];
    struct buf request = {0};
    int len = snprintf(head, sizeof(head),
                       "%s %s HTTP/1.1\r\nHost: 127.0.0.1:%u\r\nConnection: close\r\n%s"
                       "Content-Length: %zu\r\n\r\n",
                       method, strchr(url + strlen("http://"), '/'), store_port, fields, bytes.len);
    buf_put(&request, head, (size_t)len);
    buf_put(&request, bytes.data, bytes.len);
    return exchange(store_port, &request);
}

static void set_up(void)
{
    files_set_up();
    dir_set_up(&store);
    /* Give MinIO an unused node port from the cluster's reserved range. */
    store_port = (uint16_t)(cluster.port + 9);
    cr_assert(mkdirat(store.fd, "data", 0700) == 0 && mkdirat(store.fd, "data/chat", 0700) == 0);
    dir_put(&store, "login", 0, slice_str("parley:" SECRET "\n"));
    store_start();
    snprintf(options, sizeof(options),
             "--files s3 --s3 http://127.0.0.1:%u/chat/files/ --s3-login %s/login", store_port,
             store.path);
}

static void tear_down(void)
{
    store_kill();
    dir_tear_down(&store);
    files_tear_down();
}

TestSuite(s3, .init = set_up, .fini = tear_down, .timeout = 240);

/* ---- uploads and downloads ---- */

static json_t *answered(void)
{
    return json_loadb(body.data, body.len, 0, NULL);
}

static void file_new(size_t size, const char *more, char id[64])
{
    cr_assert_eq(post(ALICE, "file.new", "{\"c\":\"" CHAT "\",\"size\":%zu%s}", size, more), 200);
    json_t *ok = answered();
    snprintf(id, 64, "%s", json_string_value(json_object_get(ok, "id")));
    json_decref(ok);
}

static int file_put(int who, unsigned front, const char *id)
{
    char text[128];
    snprintf(text, sizeof(text), "{\"id\":\"%s\"}", id);
    return ask(who, front, "POST /v1/file.put", "", slice_str(text));
}

/* Upload one of the parts listed in `ok`, which is a file.put response. `at` is the part's index,
 * `less` is the number of bytes to omit from its end, and `more` holds extra headers. */
static int part_put(json_t *ok, size_t at, const struct buf *bytes, size_t less, const char *more)
{
    char fields[512];
    snprintf(fields, sizeof(fields), BUCKET_GUARD ": " BUCKET_GUARD_VALUE "\r\n%s", more);
    json_t *part = json_array_get(json_object_get(ok, "parts"), at);
    cr_assert_not_null(part);
    size_t from = (size_t)json_integer_value(json_object_get(part, "from"));
    size_t to = (size_t)json_integer_value(json_object_get(part, "to"));
    return follow("PUT", json_string_value(json_object_get(part, "url")), fields,
                  (struct slice){bytes->data + from, to - from - less});
}

static void send_file(const char *id, int n)
{
    cr_assert_eq(post(ALICE, "send",
                      "{\"c\":\"" CHAT "\",\"n\":%d,\"k\":\"msg\",\"b\":{},"
                      "\"media\":[{\"id\":\"%s\"}]}",
                      n, id),
                 200, "%s", raw_response.data);
}

static int read_by_link(const char *id, const char *fields)
{
    cr_assert_eq(get(BOB, 1, id, ""), 303, "%s", raw_response.data);
    return follow("GET", field("location"), fields, slice_str(""));
}

static void await_no_objects(void)
{
    restart_front(&cluster, 1, options);
    for (int tries = 0; store_count(OBJECTS) > 0; tries++) {
        cr_assert_lt(tries, 5000);
        poll(NULL, 0, 20);
    }
}

/* Get a presigned upload URL for a new file, and try to copy the file `id` with it. The copy must
 * fail. */
static void expect_no_copy(const char *id)
{
    char source[128], other[64];
    struct buf bytes = make_bytes(10);
    cr_assert_eq(get(BOB, 1, id, ""), 303);
    const char *path = strstr(field("location"), "/chat/");
    snprintf(source, sizeof(source), "x-amz-copy-source: %.*s\r\n", (int)strcspn(path, "?"), path);
    file_new(bytes.len, "", other);
    cr_assert_eq(file_put(ALICE, 1, other), 200);
    json_t *ok = answered();
    cr_expect_eq(part_put(ok, 0, &bytes, 0, source), 412);
    json_decref(ok);
    buf_free(&bytes);
}

Test(s3, files_are_transferred_with_presigned_urls)
{
    char id[64];
    struct buf bytes = make_bytes(S3_PART_BYTES_MIN + 1000);
    restart_front(&cluster, 1, options);
    file_new(bytes.len, ",\"name\":\"a \\\"b\\\" \\u00e4.html\",\"mime\":\"text/html\"", id);
    cr_expect_eq(file_put(BOB, 1, id), 404, "he has not announced it");
    cr_expect_eq(file_put(ALICE, 2, id), 405, "this one knows no bucket");
    cr_assert_eq(file_put(ALICE, 1, id), 200, "%s", raw_response.data);
    json_t *first = answered();
    cr_expect_eq(part_put(first, 1, &bytes, 1, ""), 403, "the link is for so many bytes");
    cr_expect_eq(part_put(first, 1, &bytes, 0, ""), 200, "%s", raw_response.data);

    restart_front(&cluster, 2, options);
    store_kill();
    cr_expect_eq(file_put(ALICE, 2, id), 504);
    store_start();
    cr_assert_eq(file_put(ALICE, 2, id), 200, "it goes on at another front-end");
    cr_expect_not_null(strstr(body.data, "\"}}],\"have\":1000,\"done\":false}"));
    cr_expect_null(strstr(body.data, "},{"));
    cr_expect_eq(get(ALICE, 1, id, ""), 404, "it is not whole");
    cr_expect_eq(part_put(first, 0, &bytes, 0, ""), 200);
    cr_assert_eq(file_put(ALICE, 2, id), 200);
    cr_expect_not_null(strstr(body.data, "\"done\":true"));
    cr_expect_eq(part_put(first, 1, &bytes, 0, ""), 404, "no link changes it any more");

    send_file(id, 1);
    cr_expect_eq(get(CAROL, 1, id, ""), 404);
    cr_assert_eq(read_by_link(id, ""), 200, "%s", raw_response.data);
    cr_expect(slice_equal(body, buf_bytes(&bytes)));
    cr_expect_str_eq(field("Content-Type"), "application/octet-stream", "no browser runs it");
    cr_expect_str_eq(field("Content-Disposition"),
                     "attachment; filename=\"a _b_ __.html\"; "
                     "filename*=UTF-8''a%20%22b%22%20%C3%A4.html");
    cr_expect_eq(read_by_link(id, "Range: bytes=7-9\r\n"), 206);
    cr_expect(slice_equal(body, (struct slice){bytes.data + 7, 3}));

    cr_expect_eq(store_count(OBJECTS), 1);
    expect_no_copy(id);
    cr_assert_eq(post(ALICE, "send", "{\"c\":\"" CHAT "\",\"n\":2,\"k\":\"del\",\"re\":1}"), 200);
    run_gc_after(HOUR_MS, id);
    await_no_objects();
    json_decref(first);
    buf_free(&bytes);
}

#define ZEROES "0000000000000000000000000000000000000000000000000000000000000000"

Test(s3, corrupt_and_abandoned_uploads_are_cleaned_up)
{
    char abandoned[64], wrong[64];
    struct buf bytes = make_bytes(1000);
    restart_front(&cluster, 1, options);
    file_new(bytes.len, "", abandoned);
    cr_assert_eq(file_put(ALICE, 1, abandoned), 200);
    json_t *left = answered();
    run_gc_after((int64_t)25 * HOUR_MS, abandoned);

    file_new(bytes.len, ",\"sha256\":\"" ZEROES "\"", wrong);
    cr_assert_eq(file_put(ALICE, 1, wrong), 200);
    json_t *ok = answered();
    cr_expect_eq(part_put(ok, 0, &bytes, 0, ""), 200);
    cr_expect_eq(file_put(ALICE, 1, wrong), 422);
    cr_expect_eq(file_put(ALICE, 1, wrong), 404);
    /* Put an object that MinIO refuses to delete at the front of the deletion queue. It must not
     * block the entries after it. */
    put_attribute(&cluster, FILE_TRASH_STREAM,
                  (struct txn_set){.key = slice_str("0//0"), .value = {"\4", 1}});
    await_no_objects();
    /* Wait until the upload is aborted. */
    for (int tries = 0; part_put(left, 0, &bytes, 0, "") != 404; tries++) {
        cr_assert_lt(tries, 1000);
        poll(NULL, 0, 20);
    }
    cr_expect_eq(post(ALICE, "me.files", "{}"), 200);
    cr_expect_not_null(strstr(body.data, "{\"used\":0,"));
    json_decref(left);
    json_decref(ok);
    buf_free(&bytes);
}

/* Whether any file's garbage collection check is running or due within half an hour. */
static bool is_due(void)
{
    struct buf rows = read_rows(&cluster, (struct store_query){.kind = STORE_ATTRIBUTES,
                                                               .stream = slice_str(DUE_STREAM),
                                                               .limit_count = 1,
                                                               .limit_bytes = VALUE_BYTES_MAX});
    struct reader r = reader_of(buf_bytes(&rows));
    struct item_view item;
    struct timespec now;
    item_decode(&r, &item);
    timespec_get(&now, TIME_UTC);
    bool due = !r.failed && strtoll(item.key.data, NULL, 16) < now.tv_sec * 1000 + HOUR_MS / 2;
    buf_free(&rows);
    return due;
}

/* Run the file's garbage collection check, and wait for it to finish. Schedule the check while the
 * front-end is stopped, because a later restart could interrupt it. */
static void make_due(const char *id)
{
    char key[DUE_KEY_BYTES + 1];
    cluster_kill(&cluster, "chatd", 1, SIGTERM);
    put_attribute(
        &cluster, DUE_STREAM,
        (struct txn_set){.key = due_key(key, 1, slice_str(id)), .value = slice_str(DUE_FILE)});
    start_front(&cluster, 1, options);
    for (int tries = 0; is_due(); tries++) {
        cr_assert_lt(tries, 5000);
        poll(NULL, 0, 20);
    }
}

/* Whether the file's first record in the cluster still has its payload. */
static bool cluster_has(const char *id)
{
    char stream[FILE_STREAM_BYTES];
    struct store_query query = {.kind = STORE_ATTRIBUTES,
                                .stream = file_stream(stream, slice_str(id)),
                                .prefix = slice_str(FILE_ABOUT),
                                .limit_count = 1,
                                .limit_bytes = PAYLOAD_BYTES_MAX};
    struct buf about = read_rows(&cluster, query);
    struct reader r = reader_of(buf_bytes(&about));
    struct item_view item;
    struct record_view record;
    item_decode(&r, &item);
    r = reader_of(item.value);
    for (int i = 0; i < 4; i++)
        (void)read_slice(&r, VALUE_BYTES_MAX);
    (void)read_varint(&r);
    query = (struct store_query){.kind = STORE_RECORDS,
                                 .stream = file_part_stream(stream, read_slice(&r, 64), 0),
                                 .from = 1,
                                 .limit_count = 1,
                                 .limit_bytes = PAYLOAD_BYTES_MAX};
    struct buf rows = read_rows(&cluster, query);
    r = reader_of(buf_bytes(&rows));
    record_decode(&r, &record);
    cr_assert(!r.failed);
    buf_free(&about);
    buf_free(&rows);
    return (record.flags & RECORD_ERASED) == 0;
}

Test(s3, files_in_the_cluster_migrate_to_the_bucket)
{
    char id[64];
    struct buf bytes = make_bytes(S3_PART_BYTES_MIN + 70000);
    upload(ALICE, bytes.len, "filetype aW1hZ2UvcG5n", id);
    send_file(id, 1);
    char stream[FILE_STREAM_BYTES];
    /* A FILE_S3 attribute value: a state byte, then an 8-byte timestamp of zero. */
    const uint8_t long_ago[9] = {FILE_IN_BOTH};
    snprintf(stream, sizeof(stream), FILE_STREAM "%s", id);
    put_attribute(&cluster, stream,
                  (struct txn_set){.key = slice_str(FILE_USE), .value = {long_ago + 1, 8}});
    cluster_kill(&cluster, "chatd", 2, SIGKILL);
    make_due(id);
    cr_expect_eq(get(BOB, 1, id, ""), 303);
    make_due(id);
    cr_expect(cluster_has(id), "downloads that are under way go on, however often it is looked at");
    put_attribute(
        &cluster, stream,
        (struct txn_set){.key = slice_str(FILE_S3), .value = {long_ago, sizeof(long_ago)}});
    make_due(id);
    cr_expect(!cluster_has(id));
    cr_assert_eq(read_by_link(id, ""), 200);
    cr_expect(slice_equal(body, buf_bytes(&bytes)));
    cr_expect_str_eq(field("Content-Type"), "image/png");
    start_front(&cluster, 2, "");
    cr_expect_eq(get(BOB, 2, id, ""), 500, "this one knows no bucket, and says so");
    buf_free(&bytes);
}
