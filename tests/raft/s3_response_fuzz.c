/* tests/raft/s3_response_fuzz.c -- fuzzes the handling of S3 responses. Each line of the input is
 * one response, starting with its HTTP status. Every operation must terminate and return no more
 * data than was requested, and error messages must be printable. */
#include <stdlib.h>

#include "log/base/bytes.h"
#include "log/env/env_uv.h"
#include "raft/s3/operations.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

static struct slice responses;

static int respond(struct s3_session *session, struct s3_request *request)
{
    struct slice line = slice_split(&responses, '\n');
    (void)session;
    request->http.status = (int)(slice_integer(slice_split(&line, ' ')) % 600);
    (void)s3_receive(request, request->http.status / 100 == 2, line);
    return 0;
}

static void failed(struct s3_session *session)
{
    for (const char *at = session->message; *at != '\0'; at++)
        CHECK(*at >= ' ' && *at <= '~');
}

static void listed(void *out, const char *key, uint64_t bytes)
{
    (void)bytes;
    buf_keep(out, slice_str(key));
}

static void missing(void *arg, unsigned number)
{
    (void)arg;
    CHECK(number >= 1 && number <= 2);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes)
{
    static struct env_uv *uv;
    static struct bucket bucket;
    if (uv == NULL) {
        CHECK(env_uv_create(NULL, &uv) == 0);
        CHECK(setenv("AWS_ACCESS_KEY_ID", "id", 1) == 0);
        CHECK(setenv("AWS_SECRET_ACCESS_KEY", "secret", 1) == 0);
        CHECK(bucket_set_url(&bucket, "http://localhost/b/f") == 0);
        CHECK(bucket_set_login(&bucket, NULL) == 0);
    }
    struct s3_session session = {env_uv_env(uv), &bucket, respond, .failed = failed};
    const struct slice input = {data, bytes}, key = slice_str("k");
    struct buf out = {0};
    responses = input;
    (void)!s3_get(&session, key, 1, 4, &out);
    CHECK(out.len <= 4);
    for (enum s3_scope scope = S3_ALL_OBJECTS; scope <= S3_FOLDERS; scope++) {
        responses = input;
        (void)!s3_list_keys(&session, key, scope, listed, &out);
    }
    responses = input;
    if (s3_multipart_begin(&session, key, &out) == 0)
        (void)!s3_multipart_complete(
            &session, (struct s3_multipart){key, buf_bytes(&out), 8, 5, true}, missing, NULL);
    buf_free(&out);
    return 0;
}
