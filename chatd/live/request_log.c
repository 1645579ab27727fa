/* chatd/live/request_log.c -- see request_log.h. Calls the log client. */
#include "chatd/live/request_log.h"

#include <stdio.h>

#include "chatd/proto/out.h"
#include "chatd/worker.h"

/* The two arguments for %.*s. An empty slice prints as a dash. */
#define SHOWN(slice) \
    (slice).len > 0 ? (int)(slice).len : 1, (slice).len > 0 ? (const char *)(slice).data : "-"

/* Log a failed request. The error message is left out, because it may quote the client's input. */
static void log_refusal(struct session *session, const struct request_result *answered)
{
    struct worker *worker = session->worker;
    struct request_log *request_log = &worker->told.request_log;
    enum fault_kind kind = answered->fault->kind;
    uint64_t second = env_now_ms(worker->env) / 1000;
    char skipped[32] = "";
    if (request_log->second != second) request_log->lines_count = 0;
    request_log->second = second;
    if (request_log->lines_count++ >= REQUEST_LOG_LINES_MAX && worker->diag.level < DIAG_DEBUG) {
        request_log->skipped_count++;
        return;
    }
    if (request_log->skipped_count > 0)
        snprintf(skipped, sizeof(skipped), " skipped=%llu",
                 (unsigned long long)request_log->skipped_count);
    request_log->skipped_count = 0;
    diag_info(&worker->diag, "chatd",
              "refused op=%s code=%d t=%s user=%.*s device=%.*s chat=%.*s session=%.*s%s",
              answered->id.name != NULL ? answered->id.name : "-", fault_code(kind),
              fault_name(kind), SHOWN(session_user(session)), SHOWN(session_device(session)),
              SHOWN(answered->chat), SHOWN(session_claim(session)), skipped);
}

static void trace(struct session *session, const struct request_result *answered)
{
    struct worker *worker = session->worker;
    const struct env_address *listen = &worker->front->config->listen;
    uint64_t now_us = env_now_us(worker->env);
    char front[sizeof(listen->host) + 8];
    struct buf out = {0};
    snprintf(front, sizeof(front), "%s:%u", listen->host, listen->port);
    out_object(&out);
    out_key_uint(&out, "ts", (uint64_t)env_wall_ms(worker->env));
    out_key_string(&out, "u", session_user(session));
    out_key_string(&out, "d", session_device(session));
    out_key_string(&out, "front", slice_str(front));
    out_key_string(&out, "op", slice_str(answered->id.name));
    if (answered->chat.len > 0) out_key_string(&out, "c", answered->chat);
    out_key_uint(&out, "code",
                 answered->fault != NULL ? (uint64_t)fault_code(answered->fault->kind) : 200);
    if (answered->fault != NULL)
        out_key_string(&out, "t", slice_str(fault_name(answered->fault->kind)));
    out_key_uint(&out, "us", answered->begun_us > 0 ? now_us - answered->begun_us : 0);
    if (answered->proposed_us > 0) out_key_uint(&out, "commit_us", now_us - answered->proposed_us);
    out_object_end(&out);
    client_signal(worker->client, slice_str(TRACE_STREAM), buf_bytes(&out));
    buf_free(&out);
}

void request_log_record(struct session *session, const struct request_result *answered)
{
    struct worker *worker = session->worker;
    if (answered->fault != NULL) {
        worker->stats.faults[answered->fault->kind]++;
        log_refusal(session, answered);
    }
    if (answered->id.name != NULL && org_traces(worker, session_user(session)))
        trace(session, answered);
}
