/* chatd/live/request_queue.c -- see request_queue.h. Calls budget.c, the transport and the
 * operations. */
#include "chatd/live/request_queue.h"

#include <stdlib.h>
#include <utlist.h>

#include "chatd/worker.h"

struct request_queue_line {
    struct request_queue_line *prev, *next;
    size_t len;
    char text[];
};

static size_t line_bytes(const struct request_queue_line *line)
{
    return sizeof(*line) + line->len;
}

static void run(struct session *session, struct slice line)
{
    struct worker *worker = session->worker;
    uint64_t work_us = WORK_LINE_US + (session->visits ? WORK_HTTP_US : 0);
    struct budget *before = budgets_switch(&worker->budgets, session->budget);
    budget_charge(session->budget, work_us * 1000 + line.len * WORK_INPUT_NS);
    worker->line(session, line);
    (void)budgets_switch(&worker->budgets, before);
}

/* Apply backpressure by not reading from the socket while the queue is full. */
static void throttle(struct session *session)
{
    struct request_queue *request_queue = &session->request_queue;
    bool paused = request_queue->bytes >= REQUEST_QUEUE_PAUSE_BYTES && !session->entry.under_way;
    if (paused != request_queue->paused) conn_pause(session->conn, paused);
    request_queue->paused = paused;
}

static void run_queued(struct budget_waiter *waiter)
{
    struct session *session = CONTAINER_OF(waiter, struct session, request_queue.turn);
    struct request_queue *request_queue = &session->request_queue;
    /* Drop the queue if the connection is closing: the user may have lost access meanwhile. */
    if (!conn_is_open(session->conn)) request_queue_close(session);
    for (bool first = true; request_queue->lines != NULL; first = false) {
        struct request_queue_line *line = request_queue->lines;
        if (!first && !budget_ready(session->budget)) break;
        run(session, (struct slice){line->text, line->len});
        DL_DELETE(request_queue->lines, line);
        request_queue->bytes -= line_bytes(line);
        session->worker->memory.requests_bytes -= line_bytes(line);
        free(line);
    }
    request_queue_resume(session);
}

void request_queue_resume(struct session *session)
{
    struct request_queue *request_queue = &session->request_queue;
    throttle(session);
    if (request_queue->lines != NULL && !session->entry.under_way &&
        !budget_waiting(&request_queue->turn))
        budget_wait(session->budget, POOL_NONE, &request_queue->turn, run_queued);
}

void request_queue_add(struct session *session, struct slice line)
{
    struct request_queue *request_queue = &session->request_queue;
    bool first = request_queue->lines == NULL;
    /* Internal requests skip the queue, because they have already waited for budget
     * (http_session.c). */
    if (session->errand || (first && !session->entry.under_way && budget_ready(session->budget))) {
        run(session, line);
        return;
    }
    if (session->entry.under_way &&
        request_queue->bytes + line.len > REQUEST_QUEUE_HELLO_BYTES_MAX) {
        conn_close(session->conn, CLOSE_FULL, "too many requests before the response to hello");
        return;
    }
    struct request_queue_line *copy = mem_alloc(sizeof(*copy) + line.len);
    copy->len = line.len;
    memcpy(copy->text, line.data, line.len);
    DL_APPEND(request_queue->lines, copy);
    request_queue->bytes += line_bytes(copy);
    session->worker->memory.requests_bytes += line_bytes(copy);
    if (first)
        request_queue_resume(session);
    else
        throttle(session);
}

void request_queue_close(struct session *session)
{
    struct request_queue *request_queue = &session->request_queue;
    struct request_queue_line *line, *next;
    budget_leave(&request_queue->turn);
    DL_FOREACH_SAFE(request_queue->lines, line, next) free(line);
    request_queue->lines = NULL;
    session->worker->memory.requests_bytes -= request_queue->bytes;
    request_queue->bytes = 0;
}
