/* chatd/live/queue.c -- see queue.h. Calls the connection, and the requests that wait. */
#include "chatd/live/queue.h"

#include "chatd/worker.h"

static bool may_begin(const struct session *session)
{
    return session->queue.first != NULL && !session->queue.busy && !conn_blocked(session->conn);
}

static void turn_came(struct budget_waiter *waiter)
{
    struct session *session = CONTAINER_OF(waiter, struct session, queue.turn);
    struct queue *queue = &session->queue;
    struct queued *queued = queue->first;
    if (!may_begin(session)) return;
    queue->first = queued->next;
    if (queue->first == NULL) queue->end = &queue->first;
    queue->busy = true;
    env_timer_start(session->worker->env, &queue->timer, QUEUE_TURN_MS);
    queued->begin(queued);
}

static void queue_begin(struct session *session)
{
    if (may_begin(session) && !budget_waiting(&session->queue.turn))
        budget_wait(session->budget, POOL_NONE, &session->queue.turn, turn_came);
}

static void queue_fired(struct env_timer *timer)
{
    struct session *session = CONTAINER_OF(timer, struct session, queue.timer);
    session->queue.busy = false;
    queue_begin(session);
}

void queue_open(struct session *session)
{
    session->queue.end = &session->queue.first;
    env_timer_init(&session->queue.timer, queue_fired);
}

void queue_resume(struct session *session)
{
    if (session->queue.first != NULL && !session->queue.busy)
        env_timer_start(session->worker->env, &session->queue.timer, 0);
}

void queue_close(struct session *session)
{
    struct queue *queue = &session->queue;
    env_timer_stop(session->worker->env, &queue->timer);
    budget_leave(&queue->turn);
    while (queue->first != NULL) {
        struct queued *queued = queue->first;
        queue->first = queued->next;
        queued->drop(queued);
    }
}

void queue_add(struct session *session, struct queued *queued)
{
    queued->next = NULL;
    *session->queue.end = queued;
    session->queue.end = &queued->next;
    queue_begin(session);
}

void queue_next(struct session *session)
{
    session->queue.busy = false;
    queue_resume(session);
}

void queue_again(struct session *session, struct queued *queued)
{
    struct queue *queue = &session->queue;
    queued->next = queue->first;
    if (queue->first == NULL) queue->end = &queued->next;
    queue->first = queued;
    queue_next(session);
}
