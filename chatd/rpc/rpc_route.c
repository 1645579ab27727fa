/* chatd/rpc/rpc_route.c -- HTTP requests that cause work before they are authenticated, such as
 * logins, webhooks and unsubscribe links. See rpc.h.
 *
 * Each client IP address has a budget for this work. While that budget is overdrawn, requests wait
 * in a queue. A request is refused if (request size * queue length) >= WAITING_BYTES_MAX, so large
 * requests are refused before small ones.
 *
 * A request also waits until the worker has the cluster's map, so handlers can rely on
 * client_level, client_epoch and client_partitions. The same holds for operations, because a
 * session is admitted only after a read, and for background jobs (worker.c). */
#include "chatd/net/http_head.h"
#include "chatd/rpc/outcome.h"
#include "chatd/rpc/rpc_impl.h"
#include "log/base/bytes.h"

enum { WAITING_BYTES_MAX = 8 * 1024 * 1024 };

struct request *rpc_take_request(struct rpc *rpc)
{
    struct request *request = rpc->request;
    CHECK(request != NULL);
    rpc->request = NULL;
    return request;
}

bool rpc_retries_only_5xx(const struct rpc *rpc)
{
    return slice_starts(rpc->http->agent, "Alertmanager/");
}

static void respond(struct rpc_impl *impl, const struct fault *fault)
{
    struct rpc *rpc = &impl->rpc;
    rpc->worker->signins.open--;
    if (rpc->request == NULL) return;
    if (fault == NULL) {
        request_json(rpc->request, 200, 0, buf_bytes(&impl->reply));
    } else if (fault->kind == FAULT_RATE && rpc_retries_only_5xx(rpc)) {
        rpc->worker->stats.faults[fault->kind]++;
        request_reply(rpc->request, 503, "text/plain", slice_str("rate_limited"));
    } else {
        /* Count a refused login only if the request got as far as being parsed. */
        bool parsed = impl->op.name != NULL;
        if (parsed && (rpc->op->flags & OP_LOGIN)) rpc->worker->stats.logins_refused[fault->kind]++;
        rpc->worker->stats.faults[fault->kind]++;
        request_refuse(rpc->request, fault);
    }
}

/* Deep-copy `asked`, storing its strings in `text`. */
static const struct asked *copy_http_request(struct task *task, const struct asked *asked,
                                             struct buf *text)
{
    struct asked *copy = memcpy(task_alloc(task, sizeof(*copy)), asked, sizeof(*copy));
    struct http_head *head = memcpy(task_alloc(task, sizeof(*head)), asked->head, sizeof(*head));
    struct slice *slices[16 + HTTP_FIELDS_MAX] = {
        &copy->query,      &copy->body,          &copy->device, &copy->agent,
        &copy->last_event, &copy->authorization, &copy->cookie, &copy->origin,
        &copy->trip,       &copy->host,          &head->query,  &head->host};
    size_t count = 0, bytes = 1;
    copy->head = head;
    while (slices[count] != NULL)
        count++;
    for (size_t i = 0; i < head->fields_count; i++)
        slices[count++] = &head->fields[i].value;
    for (size_t i = 0; i < count; i++)
        bytes += slices[i]->len;
    buf_reserve(text, bytes);
    for (size_t i = 0; i < count; i++)
        if (slices[i]->data != NULL)
            slices[i]->data =
                memcpy(buf_grow(text, slices[i]->len), slices[i]->data, slices[i]->len);
    return copy;
}

/* Parse the body as a request's fields. The last segment of the route is the request's name. */
static int parse_body(struct rpc_impl *impl)
{
    struct rpc *rpc = &impl->rpc;
    const char *name = strrchr(rpc->op->name, '/') + 1;
    struct slice body = rpc->http->body.len > 0 ? rpc->http->body : slice_str("{}");
    struct buf *line = task_secret_buf(rpc->task);
    struct fault fault = {0};
    if (frame_line(1, name, body, line, &fault) != 0) return rpc_refuse(rpc, fault);
    return rpc_parse(impl, name, buf_bytes(line));
}

static void start(struct rpc_impl *impl)
{
    struct rpc *rpc = &impl->rpc;
    int err = 0;
    /* A login may wait for a directory or a provider, so routes get the longest deadline. */
    rpc->task->request.expires_ms = client_time_ms(rpc->worker->client) + REQUEST_DEADLINE_MS_MAX;
    if (rpc->http->post && http_head_field(rpc->http->head, HTTP_ONCE).len == 0 &&
        request_abandoned(rpc->request))
        err = ERR_CANCELED;
    else if (rpc->op->fields != NULL && rpc->worker->stop.under_way)
        err = rpc_fail(rpc, FAULT_NOLEADER, "this server is shutting down: try again");
    else if (rpc->op->fields != NULL)
        err = parse_body(impl);
    if (err == 0)
        rpc_run(impl);
    else
        rpc_end(impl, err);
}

static bool needs_map(const struct op_row *route)
{
    /* The first three use no cluster. A webhook begins with a read, and has its own error format.
     */
    static const char *const EXEMPT[] = {"/v1/connection", "/v1/openapi.json", "/v1/ways",
                                         "/hooks/"};
    for (size_t i = 0; i < ARRAY_COUNT(EXEMPT); i++)
        if (strcmp(route->name, EXEMPT[i]) == 0) return false;
    return true;
}

static void map_awaited(void *arg, int err)
{
    struct rpc_impl *impl = arg;
    if (err == 0)
        start(impl);
    else
        rpc_end(impl, ERR_NO_LEADER);
}

static void stack_granted(struct budget_waiter *place)
{
    struct rpc_impl *impl = CONTAINER_OF(place, struct rpc_impl, stack_slot);
    struct rpc *rpc = &impl->rpc;
    struct worker *worker = rpc->worker;
    budget_charge(budgets_payer(&worker->budgets),
                  (uint64_t)WORK_HTTP_US * 1000 + rpc->http->body.len * WORK_INPUT_NS);
    if (client_partitions(worker->client) > 0 || !needs_map(rpc->op))
        start(impl);
    else if (worker->stop.under_way)
        rpc_end(impl, ERR_NO_LEADER);
    else
        client_when_ready(worker->client, CLIENT_DEADLINE_MS, map_awaited, impl);
}

void rpc_serve(struct worker *worker, const struct op_row *route, struct request *request,
               const struct asked *asked)
{
    /* The '@' prefix keeps an address's budget distinct from any user's. */
    uint8_t owner[1 + sizeof(asked->address)] = {'@'};
    put_u64(owner + 1, asked->address);
    struct budget *budget = budget_open(worker, (struct slice){owner, sizeof(owner)});
    struct budget *before = budgets_switch(&worker->budgets, budget);
    struct rpc_impl *impl = rpc_create(worker, route, respond);
    struct rpc *rpc = &impl->rpc;
    struct buf *text = task_secret_buf(rpc->task);
    rpc->http = copy_http_request(rpc->task, asked, text);
    rpc->request = request;
    rpc->address = asked->address;
    worker->signins.open++;
    size_t bytes = sizeof(*impl) + sizeof(*asked->head) + text->len;
    if (budget_waiters(budget, POOL_REQUESTS) * bytes < WAITING_BYTES_MAX) {
        budget_wait(budget, POOL_REQUESTS, &impl->stack_slot, stack_granted);
    } else {
        worker->stats.limited++;
        rpc_end(impl, ERR_BUSY);
    }
    (void)budgets_switch(&worker->budgets, before);
    budget_release(budget);
}
