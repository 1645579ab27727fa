/* chatd/s3/transport.c -- see transport.h. */
#include "chatd/s3/transport.h"

#include <stdatomic.h>
#include <stdio.h>

#include "chatd/s3/failures.h"
#include "raft/s3/request.h"

enum {
    /* The time allowed per S3_BODY_BYTES_MAX of data, which is enough at about 0.5 MB/s. */
    TIMEOUT_MS = 120 * 1000,
    LOG_INTERVAL_MS = 60 * 1000,
};

struct transfer {
    struct outgoing_request http;
    struct s3_request *request;
};

static bool on_body(struct outgoing_request *http, struct slice bytes)
{
    return s3_receive(CONTAINER_OF(http, struct transfer, http)->request, true, bytes);
}

int s3_transfer(struct task *task, struct outgoing *outgoing, struct s3_session *session,
                struct s3_request *request)
{
    const struct task_block *mark = task_mark(task);
    uint64_t bytes = request->http.body.len + request->to - request->from;
    struct egress *reach = task_alloc(task, sizeof(*reach));
    *reach = EGRESS_ALL;
    reach->proxy = session->bucket->proxy;
    struct transfer transfer = {
        .http = {.reach = reach,
                 .url = request->http.url,
                 .method = request->http.method,
                 .headers = request->http.headers,
                 .body = request->http.body,
                 .limit_ms = TIMEOUT_MS * (uint32_t)(1 + bytes / S3_BODY_BYTES_MAX),
                 .bytes_max = request->http.body.len + OUTGOING_ANSWER_BYTES_MAX,
                 .on_body = on_body},
        .request = request};
    int err = outgoing_fetch(task, outgoing, &transfer.http);
    if (err == 0) request->http.status = transfer.http.status;
    if (request->http.status >= 300)
        (void)s3_receive(request, false, buf_bytes(&transfer.http.answer));
    snprintf(session->message, sizeof(session->message), "%s", transfer.http.why);
    task_free_since(task, mark);
    return err;
}

/* Process-wide, because the health job runs on only one of the workers. */
static _Atomic uint64_t failures_total;

uint64_t s3_failures_total(void)
{
    return failures_total;
}

static void report_failure(struct s3 *s3, int status, const char *code, const char *message)
{
    s3->failures++;
    failures_total++;
    if (env_now_ms(s3->env) < s3->quiet_ms) return;
    s3->quiet_ms = env_now_ms(s3->env) + LOG_INTERVAL_MS;
    diag_warn(s3->diag, "files", "S3 request failed status=%d reason=\"%s%s%.200s\"", status, code,
              code[0] != '\0' ? ": " : "", message);
}

bool s3_is_set(struct s3 *s3)
{
    if (s3->bucket->origin == NULL) report_failure(s3, 0, "", S3_NO_BUCKET);
    return s3->bucket->origin != NULL;
}

struct task_session {
    struct s3_session session;
    struct task *task;
    struct s3 *s3;
};

static int session_send(struct s3_session *session, struct s3_request *request)
{
    const struct task_session *own = CONTAINER_OF(session, struct task_session, session);
    int err = s3_transfer(own->task, own->s3->outgoing, session, request);
    /* A configuration reload may have replaced the bucket during the transfer. */
    session->bucket = own->s3->bucket;
    return err;
}

static void session_failed(struct s3_session *session)
{
    report_failure(CONTAINER_OF(session, struct task_session, session)->s3, session->status,
                   session->code, session->message);
}

struct s3_session *s3_session(struct task *task, struct s3 *s3)
{
    struct task_session *own = task_alloc(task, sizeof(*own));
    *own = (struct task_session){
        {s3->env, s3->bucket, session_send, .failed = session_failed}, task, s3};
    return &own->session;
}
