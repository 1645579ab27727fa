/* tests/raft/s3_request_test.c -- when an S3 session stops sending If-None-Match. */
#include <criterion/criterion.h>
#include <stdlib.h>

#include "log/base/bytes.h"
#include "log/env/env_uv.h"
#include "raft/s3/operations.h"

#define BAD_REQUEST(code) "400 <Error><Code>" code "</Code></Error>\n"

static struct env_uv *uv;
static struct bucket bucket;
static struct slice responses;
static char sent[8]; /* One letter per request: c if it was conditional, and u if not. */

static void set_up(void)
{
    cr_assert_eq(env_uv_create(NULL, &uv), 0);
    cr_assert_eq(setenv("AWS_ACCESS_KEY_ID", "id", 1), 0);
    cr_assert_eq(setenv("AWS_SECRET_ACCESS_KEY", "secret", 1), 0);
    cr_assert_eq(bucket_set_url(&bucket, "http://localhost/b/f"), 0);
    cr_assert_eq(bucket_set_login(&bucket, NULL), 0);
}
TestSuite(s3_request, .init = set_up, .timeout = 20);

static int respond(struct s3_session *session, struct s3_request *request)
{
    struct slice line = responses.len > 0 ? slice_split(&responses, '\n') : slice_str("200 ");
    (void)session;
    sent[strlen(sent)] = strstr(request->http.url, "if-none-match") != NULL ? 'c' : 'u';
    request->http.status = (int)slice_integer(slice_split(&line, ' '));
    (void)s3_receive(request, request->http.status == 200, line);
    return 0;
}

/* Create two objects in one session. The store responds with `errors`, and then with success. */
static void create_two(const char *errors, const char *expected)
{
    struct s3_session session = {.env = env_uv_env(uv), .bucket = &bucket, .send = respond};
    responses = slice_str(errors);
    (void)!s3_put(&session, slice_str("a"), slice_str("x"), true);
    cr_expect_eq(s3_put(&session, slice_str("b"), slice_str("x"), true), 0);
    cr_expect_str_eq(sent, expected);
}

Test(s3_request, an_expired_token_causes_no_unconditional_write)
{
    create_two(BAD_REQUEST("ExpiredToken"), "cc");
}

Test(s3_request, the_condition_stays_if_the_request_also_fails_without_it)
{
    create_two(BAD_REQUEST("EntityTooLarge") BAD_REQUEST("EntityTooLarge"), "cuc");
}

Test(s3_request, the_condition_is_dropped_if_the_store_rejects_it)
{
    create_two(BAD_REQUEST("InvalidArgument"), "cuu");
}
