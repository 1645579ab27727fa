/* chatd/live/bell.c -- see bell.h. Calls inbox and the log client. */
#include "chatd/live/bell.h"

#include <stdlib.h>

#include "chatd/worker.h"
#include "log/base/pack.h"

static struct slice bell_chat(const struct bell *bell)
{
    return (struct slice){bell->chat, bell->chat_len};
}

static void tail_close(struct bell *bell)
{
    if (bell->tail != NULL) client_tail_close(bell->tail);
    bell->tail = NULL;
}

static void rest_begin(struct person_chat *chat)
{
    struct bell *bell = chat->bell;
    chat->next = bell->resting;
    chat->at = &bell->resting;
    if (chat->next != NULL) chat->next->at = &chat->next;
    bell->resting = chat;
}

static void rest_end(struct person_chat *chat)
{
    if (chat->at == NULL) return;
    *chat->at = chat->next;
    if (chat->next != NULL) chat->next->at = chat->at;
    chat->at = NULL;
}

/* Whoever gets no seat rests anew, for the next event. */
static void ring(struct bell *bell)
{
    struct person_chat *woken = bell->resting;
    if (woken != NULL) woken->at = &woken;
    bell->resting = NULL;
    tail_close(bell);
    while (woken != NULL) {
        struct person_chat *chat = woken;
        rest_end(chat);
        for (struct session *s = chat->person->sessions; s != NULL; s = s->next_own)
            if (!s->visits) inbox_take(s, bell_chat(bell));
        if (chat->at == NULL) chat->unmentioned = false;
    }
}

/* The first head of a chat of which nothing was known is where it stands: no news, unless the
 * client was told an earlier one. */
static void bell_head(void *arg, const struct stream_head *head)
{
    struct bell *bell = arg;
    if (bell->version != 0 && bell->version != head->version) {
        ring(bell);
        return;
    }
    bell->version = head->version;
    bell->last = head->last;
    bell->index = head->index;
    for (struct person_chat *chat = bell->resting, *next; chat != NULL; chat = next) {
        next = chat->next;
        for (struct session *s = chat->person->sessions; s != NULL; s = s->next_own)
            if (!s->visits && seating_missed(s, chat, head->index)) inbox_take(s, bell_chat(bell));
    }
}

/* Its position is too old: something happened, or the stream is another one. */
static void bell_ended(void *arg, int err)
{
    (void)err;
    ring(arg);
}

static const struct tail_handlers BELL_TAIL = {.head = bell_head, .ended = bell_ended};

static void tail_open(struct bell *bell, struct tail_position from)
{
    bell->tail = client_tail_open(bell->worker->client, bell_chat(bell), TAIL_HEADS, from, false,
                                  &BELL_TAIL, bell);
}

bool bell_rest(struct person_chat *chat, const struct stream_head *known, bool unmentioned)
{
    struct bell *bell = chat->bell;
    if (known == NULL && bell->tail == NULL) { /* Ask where the chat stands. */
        bell->version = 0;
        tail_open(bell, (struct tail_position){0, 0});
    } else if (known != NULL && bell->tail == NULL) {
        bell->version = known->version;
        bell->last = known->last;
        bell->index = known->index;
        tail_open(bell, (struct tail_position){known->last, known->version});
    } else if (known != NULL && bell->version != known->version) {
        return false; /* It is about to ring. */
    }
    if (chat->at == NULL) rest_begin(chat);
    chat->unmentioned = unmentioned;
    return true;
}

bool bell_missed(const struct person_chat *chat, const struct session *session)
{
    const struct bell *bell = chat->bell;
    return bell->version != 0 && seating_missed(session, chat, bell->index);
}

seq_t bell_unmentioned(const struct person_chat *chat)
{
    return chat->unmentioned ? chat->bell->last : 0;
}

/* ---- lists ---- */

static struct bell *bell_find(const struct worker *worker, struct slice name, uint64_t hash)
{
    struct table_link *link = table_find(&worker->bells, hash);
    while (link != NULL) {
        struct bell *bell = CONTAINER_OF(link, struct bell, link);
        if (slice_equal(bell_chat(bell), name)) return bell;
        link = table_find_next(link);
    }
    return NULL;
}

void bell_join(struct worker *worker, struct person_chat *chat, struct slice name)
{
    uint64_t hash = hash64(name);
    struct bell *bell = bell_find(worker, name, hash);
    if (bell == NULL) {
        bell = mem_zero(sizeof(*bell) + name.len);
        bell->worker = worker;
        memcpy(bell->chat, name.data, name.len);
        bell->chat_len = (uint8_t)name.len;
        table_add(&worker->bells, &bell->link, hash);
    }
    bell->uses++;
    chat->bell = bell;
}

void bell_leave(struct person_chat *chat)
{
    struct bell *bell = chat->bell;
    rest_end(chat);
    if (bell->resting == NULL) tail_close(bell);
    if (--bell->uses > 0) return;
    table_remove(&bell->worker->bells, &bell->link);
    if (bell->worker->bells.count == 0) table_free(&bell->worker->bells);
    free(bell);
}
