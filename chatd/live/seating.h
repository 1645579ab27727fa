/* chatd/live/seating.h -- a client that waits for the first page of its list gets that first, and
 * the list's seats and bells after it.
 *
 * Of a list of 20,000 chats 2,000 get seats and the others bells, all of which are asked for at the
 * chats' leaders: much more than a page needs. What happens in a chat meanwhile is told when its
 * turn comes: a seat tells how the chat is, a bell compares that with what the page was made of.
 * Embedded in struct inbox. Thread: the worker's. */
#ifndef CHATD_LIVE_SEATING_H_
#define CHATD_LIVE_SEATING_H_

#include "chatd/proto/position.h"
#include "log/env/env.h"
#include "log/store/store.h"

struct person_chat;
struct session;

/* A session's. Only seating.c writes it. */
struct seating {
    bool on;                  /* The list waits. */
    struct person_chat *last; /* Those up to this one have theirs; NULL: none has. */
    struct env_timer timer;   /* When some more of them get theirs. */
    struct position asked;    /* Of the chats, when the first page was made. */
};

void seating_open(struct session *session);  /* The session begins. */
void seating_close(struct session *session); /* It ends. */

/* The chat came into the list. True: it waits. */
bool seating_waits(struct session *session, struct person_chat *chat);
/* The chat leaves the list. */
void seating_left(struct session *session, const struct person_chat *chat);
/* A page is made of the chats as they were at this position. */
void seating_asked(struct session *session, const struct position *asked);
/* The client knows its whole list, and this chat in it: a bell will do. */
bool seating_told(const struct session *session, const struct person_chat *chat);
/* Whether that was before the chat's last change, of this commit index. */
bool seating_missed(const struct session *session, const struct person_chat *chat, index_t index);

#endif /* CHATD_LIVE_SEATING_H_ */
