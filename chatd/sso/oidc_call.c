/* chatd/sso/oidc_call.c -- see oidc_call.h. */
#include "chatd/sso/oidc_call.h"

#include "chatd/net/http_head.h"
#include "chatd/sso/oidc_groups.h"
#include "log/base/bytes.h"

/* Limits concurrent calls per client IP address, so that one client cannot take all slots. */
enum { ADDRESS_CALLS_MAX = 8 };
enum { WORK_SIGNATURE_NS = 500 * 1000 }; /* The estimated cost of trying a few keys. */

struct oidc_call *oidc_call_create(struct rpc *rpc)
{
    const struct front *front = rpc->worker->front;
    const struct asked *http = rpc->http;
    if (front->oidc == NULL) {
        request_reply(
            rpc_take_request(rpc), 404, "text/plain",
            slice_str("single sign-on is not configured: chatd's oidc option is not set\n"));
        return NULL;
    }
    struct oidc_call *call = task_alloc(rpc->task, sizeof(*call));
    struct slice back =
        task_format(rpc->task, "%s://%.*s/v1/oidc/back", http->secure ? "https" : "http",
                    (int)http->host.len, http->host.len > 0 ? (const char *)http->host.data : "");
    *call = (struct oidc_call){.rpc = rpc,
                               .oidc = front->oidc,
                               .settings = &front->config->oidc,
                               .now_ms = env_wall_ms(rpc->task->env),
                               .trip.back = back.data,
                               .text = task_secret_buf(rpc->task)};
    return call;
}

/* Reserve a call slot. `address` is 0 for local or unknown clients, which are exempt from the
 * per-address limit. */
static bool slot_acquire(struct worker_signins *signins, uint64_t address)
{
    unsigned same = 0;
    for (unsigned i = 0; i < signins->asking_count; i++)
        same += address != 0 && signins->asking[i] == address;
    if (signins->asking_count == SIGNINS_ASKING_MAX || same == ADDRESS_CALLS_MAX) return false;
    signins->asking[signins->asking_count++] = address;
    return true;
}

static void slot_release(struct worker_signins *signins, uint64_t address)
{
    unsigned i = 0;
    while (signins->asking[i] != address)
        i++;
    signins->asking[i] = signins->asking[--signins->asking_count];
}

static enum oidc_result dispatch(struct oidc_call *call, enum oidc_question question)
{
    struct worker *worker = call->rpc->worker;
    if (worker->signins.outgoing == NULL) worker->signins.outgoing = outgoing_create(worker->env);
    struct oidc_context context = {call->oidc, call->rpc->task,
                                   .outgoing = worker->signins.outgoing};
    struct slice text = buf_bytes(call->text);
    if (question == OIDC_ASK_ADDRESS)
        return oidc_authorization_url(context, &call->trip, call->text, call->why);
    if (question == OIDC_ASK_PERSON) {
        if (oidc_groups_wanted(context.task, &context.needs_groups) != 0) return OIDC_BUSY;
        return oidc_person(context, &call->trip, text, &call->person, call->why);
    }
    /* Anyone can send a logout token, and verifying it takes time on the event loop. */
    budget_charge(budgets_payer(&worker->budgets), WORK_SIGNATURE_NS);
    return oidc_logout(context, text, &call->person, call->why);
}

enum oidc_result oidc_call(struct oidc_call *call, enum oidc_question question)
{
    struct rpc *rpc = call->rpc;
    struct worker *worker = rpc->worker;
    if (worker->stop.under_way || !slot_acquire(&worker->signins, rpc->address)) return OIDC_BUSY;
    enum oidc_result result = dispatch(call, question);
    slot_release(&worker->signins, rpc->address);
    /* Stop charging this request to the client's IP address, because a whole office may share that
     * address's rate limit. This is safe because the remaining work runs only for verified
     * users. */
    (void)budgets_switch(&worker->budgets, NULL);
    return result;
}

const char *oidc_field(struct task *task, struct slice query, const char *name)
{
    struct buf *key = task_buf(task), *value = task_buf(task);
    for (; http_query_next(&query, key, value); key->len = value->len = 0)
        if (slice_is(buf_bytes(key), name)) return task_copy(task, buf_bytes(value)).data;
    return NULL;
}
