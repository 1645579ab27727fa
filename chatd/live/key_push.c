/* chatd/live/key_push.c -- see key_push.h. Calls call.c and the log client. */
#include "chatd/live/key_push.h"

#include <stdlib.h>

#include "chatd/worker.h"
#include "log/base/bytes.h"

enum {
    COALESCE_MS = 5, /* Changes within this window share one push. */
    RETRY_MS = 1000,
};

struct key_tail {
    struct key_push *push;
    struct client_tail *tail;
    /* The stream's last known seq. Only a new record causes a push. Device counter updates and most
     * keys.claim requests append no record, so they cause no push. */
    seq_t last;
};

struct key_push {
    struct person *person;
    struct key_tail tails[2];
    struct env_timer timer;
    bool due;
};

static void schedule(struct key_push *push, uint64_t delay_ms)
{
    if (!push->due) env_timer_start(push->person->worker->env, &push->timer, delay_ms);
    push->due = true;
}

static void tail_head(void *arg, const struct stream_head *head)
{
    struct key_tail *tail = arg;
    if (head->last != tail->last) schedule(tail->push, COALESCE_MS);
    tail->last = head->last;
}

static void tail_ended(void *arg, int err)
{
    struct key_tail *tail = arg;
    (void)err;
    client_tail_close(tail->tail);
    tail->tail = NULL;
    schedule(tail->push, RETRY_MS);
}

static void open_tails(struct key_push *push)
{
    static const struct tail_handlers HANDLERS = {
        .started = tail_head, .head = tail_head, .ended = tail_ended};
    static const char *const STREAMS[] = {KEYS_STREAM, KEY_QUEUE_STREAM};
    for (size_t i = 0; i < ARRAY_COUNT(STREAMS); i++) {
        struct key_tail *tail = &push->tails[i];
        tail->push = push;
        if (tail->tail != NULL) continue;
        tail->tail = client_tail_open(push->person->worker->client,
                                      KEY(STREAMS[i], person_user(push->person)), TAIL_HEADS,
                                      (struct tail_position){0, 0}, false, &HANDLERS, tail);
    }
}

static void push_now(struct env_timer *timer)
{
    struct key_push *push = CONTAINER_OF(timer, struct key_push, timer);
    struct buf out = {0};
    push->due = false;
    if (push->person->sessions == NULL) return;
    open_tails(push);
    buf_str(&out, "{\"keys\":{}}");
    for (struct session *s = push->person->sessions; s != NULL; s = s->next_own)
        if (s->seats.keys) session_say(s, &out);
    buf_free(&out);
}

void key_push_subscribe(struct session *session)
{
    struct person *person = session->person;
    if (session->visits || person == NULL) return;
    session->seats.keys = true;
    if (person->key_push == NULL) {
        person->key_push = mem_zero(sizeof(*person->key_push));
        person->key_push->person = person;
        env_timer_init(&person->key_push->timer, push_now);
    }
    open_tails(person->key_push);
}

void key_push_close(struct person *person)
{
    struct key_push *push = person->key_push;
    if (push == NULL) return;
    for (size_t i = 0; i < ARRAY_COUNT(push->tails); i++)
        if (push->tails[i].tail != NULL) client_tail_close(push->tails[i].tail);
    env_timer_stop(person->worker->env, &push->timer);
    free(push);
    person->key_push = NULL;
}
