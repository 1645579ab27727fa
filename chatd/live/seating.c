/* chatd/live/seating.c -- see seating.h. Calls inbox and the log client. */
#include "chatd/live/seating.h"

#include "chatd/worker.h"

enum {
    SEATING_MS = 5, /* Between two times, */
    SEATING = 100,  /* each for so many chats: 20,000 take a second. */
    WAIT_MS = 50,   /* Until the page was sent, and the list is whole. */
};

static void seating_fired(struct env_timer *timer)
{
    struct seating *seating = CONTAINER_OF(timer, struct seating, timer);
    struct inbox *inbox = CONTAINER_OF(seating, struct inbox, seating);
    struct session *session = CONTAINER_OF(inbox, struct session, inbox);
    bool ready = inbox->waiting == NULL && session->person->loaded;
    for (int i = 0; i < SEATING && ready && seating->on; i++) {
        seating->last = person_chat_next(session->person, seating->last);
        seating->on = seating->last != NULL;
        if (seating->on) inbox_listed(session, person_chat_name(seating->last), true);
    }
    if (seating->on) env_timer_start(session->worker->env, timer, ready ? SEATING_MS : WAIT_MS);
}

void seating_open(struct session *session)
{
    env_timer_init(&session->inbox.seating.timer, seating_fired);
}

void seating_close(struct session *session)
{
    struct seating *seating = &session->inbox.seating;
    env_timer_stop(session->worker->env, &seating->timer);
    seating->on = false;
    position_free(&seating->asked);
}

bool seating_waits(struct session *session, struct person_chat *chat)
{
    struct seating *seating = &session->inbox.seating;
    if (chat->person->loaded) {
        seating->last = NULL; /* It may stand before those: begin again. */
        return false;
    }
    if (seating->on) return true;
    if (session->inbox.waiting == NULL) return false;
    seating->on = true;
    seating->last = NULL;
    env_timer_start(session->worker->env, &seating->timer, SEATING_MS);
    return true;
}

void seating_left(struct session *session, const struct person_chat *chat)
{
    struct seating *seating = &session->inbox.seating;
    if (seating->last == chat) seating->last = NULL; /* Again: most have theirs. */
}

void seating_asked(struct session *session, const struct position *asked)
{
    struct seating *seating = &session->inbox.seating;
    if (seating->on && seating->asked.parts_count == 0) position_copy(&seating->asked, asked);
}

bool seating_told(const struct session *session, const struct person_chat *chat)
{
    const struct position *told = &session->inbox.told;
    return told->parts_count > 0 && chat->version <= told->listed;
}

bool seating_missed(const struct session *session, const struct person_chat *chat, index_t index)
{
    const struct position *asked = &session->inbox.seating.asked, *told = &session->inbox.told;
    part_t part = client_partition_of(session->worker->client, person_chat_name(chat));
    if (asked->parts_count == 0 && told->parts_count == 0) return false;
    return index > position_of(asked, part) && index > position_of(told, part);
}
