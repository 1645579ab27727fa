/* raft/s3/request.c -- see request.h. */
#include "raft/s3/request.h"

#include <inttypes.h>
#include <stdio.h>

#include "log/base/bytes.h"
#include "raft/program/drill.h"
#include "raft/s3/xml.h"

enum {
    /* The lifetime of a presigned URL. It matches the clock skew that S3 stores allow. */
    LINK_S = 15 * 60,
    ERROR_BYTES_MAX = 4096,
    TRIES_MIN = 4,
    RETRY_MS = 90 * 1000,
    PAUSE_MS = 250, /* The first retry delay. It doubles on each retry, and has jitter. */
    PAUSE_MS_MAX = 8000,
};

bool s3_receive(struct s3_request *request, bool success, struct slice bytes)
{
    bool content = success && (request->into != NULL || request->took != NULL);
    uint64_t room = success ? S3_RESPONSE_BYTES_MAX : ERROR_BYTES_MAX;
    if (content && request->to > 0) room = request->to - request->from;
    room -= content ? request->received_bytes : request->response.len;
    struct slice taken = {bytes.data, bytes.len < room ? bytes.len : (size_t)room};
    if (content) request->received_bytes += taken.len;
    if (content && request->took != NULL)
        request->took(request, taken);
    else
        buf_append(content ? request->into : &request->response, taken);
    return taken.len == bytes.len;
}

static void read_error(const struct s3_request *request, const char *name, char *out, size_t bytes)
{
    struct buf text = {0};
    snprintf(out, bytes, "%s", xml_text(buf_bytes(&request->response), name, &text));
    while (*out >= ' ' && *out <= '~')
        out++;
    *out = '\0';
    buf_free(&text);
}

static int attempt(struct s3_session *session, struct bucket_link link, struct s3_request *request)
{
    char checksum[64], range[64];
    const char *headers[6] = {"Content-Type: application/octet-stream"}, **next = headers + 1;
    struct slice body = request->http.body;
    struct buf url = {0};
    snprintf(checksum, sizeof(checksum), "Content-MD5: %s", link.md5);
    if (link.md5[0] != '\0') *next++ = checksum;
    snprintf(range, sizeof(range), "Range: bytes=%" PRIu64 "-%" PRIu64, request->from,
             request->to - 1);
    if (request->to > 0) *next++ = range;
    if (link.create_only) *next++ = "If-None-Match: *";
    if (link.body_bytes > 0 && bucket_needs_guard(session->bucket))
        *next++ = BUCKET_GUARD ": " BUCKET_GUARD_VALUE;
    /* Amazon requires a Content-Length for PUT and POST, even if it is 0. */
    if (link.method[0] == 'P' && body.data == NULL) body = slice_str("");
    link.from_ms = env_wall_ms(session->env);
    link.life_s = LINK_S;
    bucket_link(session->bucket, &link, &url);

    request->http = (struct s3_http){link.method, (const char *)url.data, headers, body, -1};
    request->received_bytes = request->response.len = 0;
    session->code[0] = session->message[0] = '\0';
    int err = session->send(session, request);
    session->status = request->http.status;
    request->http = (struct s3_http){.body = body, .status = session->status};
    buf_free(&url);
    if (session->status < 0) return err;
    session->reached = true;
    read_error(request, "Code", session->code, sizeof(session->code));
    read_error(request, "Message", session->message, sizeof(session->message));
    return err;
}

static bool has_code(const struct s3_session *session, const char *code)
{
    return strcmp(session->code, code) == 0;
}

static bool is_transient(const struct s3_session *session)
{
    int status = session->status;
    return status < 0 || status == 408 || status == 429 || (status >= 500 && status != 501) ||
           has_code(session, "InternalError") || has_code(session, "SlowDown") ||
           has_code(session, "ServiceUnavailable") || has_code(session, "RequestTimeout") ||
           has_code(session, "BadDigest") || has_code(session, "IncompleteBody") ||
           has_code(session, "OperationAborted") || has_code(session, "ConditionalRequestConflict");
}

/* Whether the error may mean that the store does not support If-None-Match. Such stores respond
 * with status 501 or 400, and there is no standard error code. Token errors such as ExpiredToken
 * and InvalidToken also have status 400, so exclude them. */
static bool may_lack_conditions(const struct s3_session *session)
{
    return (session->status == 501 || session->status == 400) && !is_transient(session) &&
           strstr(session->code, "Token") == NULL;
}

static int fail(struct s3_session *session)
{
    if (session->failed != NULL) session->failed(session);
    return ERR_IO;
}

int s3_reject(struct s3_session *session, const char *message)
{
    snprintf(session->message, sizeof(session->message), "%s", message);
    return fail(session);
}

static int outcome(struct s3_session *session, const struct s3_request *request)
{
    /* Only these two codes mean "not found". Any other 404 indicates a wrong bucket or URL, and
     * must not look like lost data. */
    if (has_code(session, "NoSuchKey") || has_code(session, "NoSuchUpload")) return ERR_NOT_FOUND;
    if (session->status == 416 && request->to > 0) return 0; /* The object ends before the range. */
    /* Check for an error code even with status 200, which is how a failed CompleteMultipartUpload
     * can be reported. */
    if (session->status < 0 || session->code[0] != '\0') return fail(session);
    if (session->status / 100 != 2) return s3_reject(session, S3_UNEXPECTED);
    if (request->from > 0 && session->status != 206 && request->received_bytes > 0)
        return s3_reject(session, "the server ignores the Range header, so it is not an S3 store");
    return 0;
}

int s3_send(struct s3_session *session, struct bucket_link link, struct s3_request *request)
{
    CHECK(request->took == NULL || session->pause == NULL);
    if (session->bucket->origin == NULL) return s3_reject(session, S3_NO_BUCKET);
    if (drill_is_active() && strcmp(link.method, "GET") != 0)
        return s3_reject(session, "writing to a bucket is " DRILL_REFUSAL);
    uint64_t end_ms = session->pause != NULL ? env_now_ms(session->env) + RETRY_MS : 0;
    uint64_t pause_ms = PAUSE_MS;
    bool dropped_condition = false;
    if (strcmp(link.method, "PUT") == 0 && link.body_bytes == 0)
        bucket_link_checksum(&link, request->http.body);
    for (unsigned tries = 1;; tries++) {
        if (session->unconditional) link.create_only = false;
        int err = attempt(session, link, request);
        if (err != 0) return err;
        if (link.create_only && (session->status == 412 || has_code(session, "PreconditionFailed")))
            return ERR_EXISTS;
        if (link.create_only && may_lack_conditions(session)) {
            link.create_only = false;
            dropped_condition = true;
            continue;
        }
        if (session->pause == NULL || !is_transient(session)) break;
        bool late = env_now_ms(session->env) >= end_ms;
        if (tries >= TRIES_MIN && (late || !session->reached)) break;
        session->pause(session, pause_ms / 2 + env_random(session->env) % pause_ms,
                       tries >= TRIES_MIN || late);
        if (pause_ms < PAUSE_MS_MAX) pause_ms *= 2;
        if (request->into != NULL) request->into->len -= request->received_bytes;
    }
    int err = outcome(session, request);
    /* If the retry without If-None-Match succeeded, that header was the problem. Omit it from now
     * on. */
    if (err == 0 && dropped_condition) session->unconditional = true;
    return err;
}
