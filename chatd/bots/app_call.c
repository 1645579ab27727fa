/* chatd/bots/app_call.c -- see app_call.h. */
#include "chatd/bots/app_call.h"

#include "chatd/bots/apps/socket_mode.h"
#include "chatd/bots/signature.h"
#include "chatd/bots/slack_json.h"
#include "chatd/worker.h"

static struct slice envelope_of(struct task *task, const struct app_call *call)
{
    static const char *const TYPES[] = {"events_api", "slash_commands", "interactive"};
    json_t *envelope = slack_own(
        task, json_pack("{s:s, s:O, s:b}", "type", TYPES[call->kind], "payload", call->payload,
                        "accepts_response_payload", call->kind == APP_CALL_COMMAND));
    if (call->kind == APP_CALL_EVENT) {
        json_object_set_new(envelope, "retry_attempt", json_integer(call->failures_count));
        slack_set(envelope, "retry_reason", slice_str(call->failures_count > 0 ? "timeout" : ""));
    }
    return slack_dump(task, envelope);
}

static struct slice form_of(struct task *task, const struct app_call *call)
{
    struct buf *form = task_buf(task);
    const char *name;
    const json_t *value;
    if (call->kind == APP_CALL_CLICK) {
        buf_str(form, "payload=");
        buf_percent(form, slack_dump(task, call->payload), "-._");
        return buf_bytes(form);
    }
    json_object_foreach(call->payload, name, value)
    {
        buf_printf(form, "%s%s=", form->len == 0 ? "" : "&", name);
        buf_percent(form, json_slice(value), "-._");
    }
    return buf_bytes(form);
}

struct outgoing_request app_request(struct task *task, struct worker *worker,
                                    const struct app_call *call)
{
    bool is_event = call->kind == APP_CALL_EVENT;
    struct signed_headers *headers = task_alloc(task, sizeof(*headers));
    struct outgoing_request request = {
        .reach = &worker->front->config->reach,
        .url = task_copy(task, call->server->url).data,
        .headers = headers->lines,
        .limit_ms = is_event ? OUTGOING_MS : APP_ANSWER_MS,
        /* libcurl would send it again if a reused connection broke. */
        .own_connection = call->kind == APP_CALL_CLICK,
        .bytes_max = SOCKET_MESSAGE_BYTES_MAX};
    if (starts_with(request.url, SOCKET_URL)) {
        request.body = envelope_of(task, call);
        return request;
    }
    request.body = is_event ? slack_dump(task, call->payload) : form_of(task, call);
    sign_slack_request(headers,
                       is_event ? "Content-Type: application/json"
                                : "Content-Type: application/x-www-form-urlencoded",
                       env_wall_ms(task->env), call->server->key, request.body);
    if (call->failures_count > 0)
        mark_slack_retry(headers, call->failures_count, call->last_status);
    return request;
}

int app_fetch(struct task *task, struct worker *worker, struct outgoing_request *request)
{
    struct slice bot;
    if (slice_after(slice_str(request->url), SOCKET_URL, &bot))
        return socket_fetch(task, bot, request);
    return outgoing_fetch(task, worker->jobs.outgoing, request);
}
