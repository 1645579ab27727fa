/* chatd/bots/apps/slack_api_call.c -- the arguments, errors and warnings of a call; see
 * slack_api.h. */
#include "chatd/bots/apps/slack_api.h"

enum { WARNINGS_MAX = 20 };

/* ---- the response ---- */

static void add_to_list(struct api_call *call, const char *key, json_t *value)
{
    if (json_object_get(call->metadata, key) == NULL)
        json_object_set_new(call->metadata, key, json_array());
    json_t *list = json_object_get(call->metadata, key);
    if (value != NULL && json_array_size(list) < WARNINGS_MAX &&
        !json_contains(list, json_string_value(value)))
        json_array_append(list, value);
    json_decref(value);
}

bool api_fail(struct api_call *call, const char *error, const char *detail)
{
    call->error = error;
    call->status = 200;
    if (detail != NULL) add_to_list(call, "messages", json_sprintf("[ERROR] %s", detail));
    return false;
}

bool api_unavailable(struct api_call *call)
{
    call->error = "service_unavailable";
    call->status = 503;
    return false;
}

bool api_rate_limited(struct api_call *call, uint32_t retry_ms)
{
    call->error = "ratelimited";
    call->status = 429;
    call->retry_ms = retry_ms;
    return false;
}

void api_warn(struct api_call *call, const char *code, const char *detail)
{
    add_to_list(call, "warnings", json_string(code));
    add_to_list(call, "messages", json_sprintf("[WARN] %s", detail));
}

void api_set_cursor(struct api_call *call, struct slice cursor)
{
    slack_set(call->metadata, "next_cursor", cursor);
}

/* ---- what methods share ---- */

struct slice api_text(const struct api_call *call, const char *name)
{
    const json_t *value = json_object_get(call->args, name);
    if (json_is_real(value)) return task_format(call->task, "%.6f", json_real_value(value));
    return json_is_integer(value) ? slack_dump(call->task, value) : json_slice(value);
}

bool api_flag(const struct api_call *call, const char *name)
{
    struct slice text = api_text(call, name);
    return slack_flag(call->args, name) || slice_is_nocase(text, "true") || slice_is(text, "1");
}

json_int_t api_number(const struct api_call *call, const char *name, json_int_t absent,
                      json_int_t max)
{
    uint64_t number;
    if (!slice_number(api_text(call, name), &number) || number == 0) return absent;
    return number < (uint64_t)max ? (json_int_t)number : max;
}

json_t *api_accept(struct api_call *call, struct reply reply, const char *refused)
{
    json_t *body = slack_parse(call->task, reply.body);
    const char *why = json_string_value(json_object_get(body, "msg"));
    call->last_status = reply.status;
    if (reply.status == 200) return body != NULL ? body : slack_own(call->task, json_object());
    if (reply.status == 429 && reply.after_ms > 0)
        (void)api_rate_limited(call, reply.after_ms);
    else if (reply.status == 503)
        (void)api_unavailable(call);
    else if (reply.status == 404)
        (void)api_fail(call, "channel_not_found", NULL);
    else
        (void)api_fail(call, reply.status < 500 ? refused : "internal_error", why);
    return NULL;
}

json_t *api_ask(struct api_call *call, const char *op, json_t *fields, const char *refused)
{
    struct slice text = slack_dump(call->task, slack_own(call->task, fields));
    return api_accept(call, rpc_call(call->task, call->rpc->worker, call->bot, op, text), refused);
}
