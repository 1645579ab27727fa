/* chatd/rpc/anonymous.c -- see anonymous.h. */
#include "chatd/rpc/anonymous.h"

#include <stdlib.h>

#include "chatd/live/visit.h"
#include "chatd/net/http_head.h"

struct waiting {
    struct budget_waiter turn;
    struct worker *worker;
    struct request *request;
    worker_request_cb serve;
    struct asked asked;
    struct http_head head;
    struct buf text; /* What the slices of those two point to. */
};

static void run(struct worker *worker, struct request *request, const struct asked *asked,
                worker_request_cb serve)
{
    budget_charge(budgets_payer(&worker->budgets),
                  (uint64_t)WORK_HTTP_US * 1000 + asked->body.len * WORK_INPUT_NS);
    serve(worker, request, asked);
}

static void turn_came(struct budget_waiter *turn)
{
    struct waiting *waiting = CONTAINER_OF(turn, struct waiting, turn);
    run(waiting->worker, waiting->request, &waiting->asked, waiting->serve);
    waiting->worker->signins.open--;
    explicit_bzero(waiting->text.data, waiting->text.len); /* It may hold a password. */
    buf_free(&waiting->text);
    free(waiting);
}

static void keep(struct waiting *waiting, const struct asked *asked)
{
    struct asked *copy = &waiting->asked;
    struct slice *slices[16 + HTTP_FIELDS_MAX] = {
        &copy->query,      &copy->body,   &copy->device,        &copy->agent,
        &copy->last_event, &copy->cookie, &copy->authorization, &copy->origin,
        &copy->trip,       &copy->host,   &waiting->head.query, &waiting->head.host};
    size_t count = 0, bytes = 1;
    *copy = *asked;
    waiting->head = *asked->head;
    copy->head = &waiting->head;
    while (slices[count] != NULL)
        count++;
    for (size_t i = 0; i < waiting->head.fields_count; i++)
        slices[count++] = &waiting->head.fields[i].value;
    for (size_t i = 0; i < count; i++)
        bytes += slices[i]->len;
    buf_reserve(&waiting->text, bytes);
    for (size_t i = 0; i < count; i++)
        if (slices[i]->data != NULL)
            slices[i]->data =
                memcpy(buf_grow(&waiting->text, slices[i]->len), slices[i]->data, slices[i]->len);
}

/* Large requests are refused before small ones are. */
static void enqueue(struct budget *budget, struct waiting *waiting, const struct asked *asked)
{
    keep(waiting, asked);
    size_t bytes = sizeof(*waiting) + waiting->text.len;
    if (budget_queued(budget, POOL_NONE) * bytes < ANONYMOUS_BYTES_MAX) {
        waiting->worker->signins.open++;
        budget_wait(budget, POOL_NONE, &waiting->turn, turn_came);
        return;
    }
    struct fault fault = fault_from_err(ERR_BUSY);
    waiting->worker->stats.limited++;
    request_refuse(waiting->request, &fault);
    explicit_bzero(waiting->text.data, waiting->text.len);
    buf_free(&waiting->text);
    free(waiting);
}

void anonymous_request(struct worker *worker, struct request *request, const struct asked *asked,
                       worker_request_cb serve)
{
    uint8_t owner[1 + sizeof(asked->address)] = {'@'}; /* No user id starts with that. */
    put_u64(owner + 1, asked->address);
    struct budget *budget = budget_open(worker, (struct slice){owner, sizeof(owner)});
    if (budget_ready(budget)) {
        struct budget *before = budgets_switch(&worker->budgets, budget);
        run(worker, request, asked, serve);
        (void)budgets_switch(&worker->budgets, before);
    } else {
        struct waiting *waiting = mem_zero(sizeof(*waiting));
        *waiting = (struct waiting){.worker = worker, .request = request, .serve = serve};
        enqueue(budget, waiting, asked);
    }
    budget_release(budget);
}
