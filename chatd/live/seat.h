/* chatd/live/seat.h -- a session's place in a room: while its chat is listed, followed or held by
 * a request, and a moment longer.
 *
 * Each part of it is declared beside the functions that write it, and written by nothing else.
 * Owned by the session. Thread: the worker's. Bounds: SEATS_MAX of a session. */
#ifndef CHATD_LIVE_SEAT_H_
#define CHATD_LIVE_SEAT_H_

#include "chatd/chat/pending.h"
#include "chatd/chat/room.h"
#include "chatd/live/follow.h"
#include "chatd/live/inbox.h"
#include "chatd/live/mentions.h"
#include "chatd/live/sends.h"
#include "chatd/live/thread_counts.h"

enum { SEATS_MAX = 4000 }; /* Followed and listed chats, 2,000 each. */

struct seat {
    struct room *room;
    struct session *session;
    struct room_seat in_room;
    UT_hash_handle hh; /* The session's, by the room's chat. */
    unsigned holds;    /* Requests without an answer, and watches. */
    struct following following;
    struct inbox_seat inbox;
    struct mention_counts mentions;
    struct thread_counts threads;
    struct pending_list pending;
    struct sends sends;
    struct sends notes; /* To members, which are looked up before. */
};

static inline struct seat *seat_of(struct room_seat *in_room)
{
    return CONTAINER_OF(in_room, struct seat, in_room);
}

/* The session's seat in a chat, made when it has none; the room loads when it is new. NULL: it has
 * SEATS_MAX already that are all in use. Not from inside a room's calls. */
struct seat *seat_take(struct session *session, struct slice chat);
/* The same for work that needs no other members (chatd/chat/summary.h). */
struct seat *seat_take_summary(struct session *session, struct slice chat);
/* The session's seat or NULL. */
struct seat *seat_find(struct session *session, struct slice chat);

bool seat_is_known(struct seat *seat); /* As room_knows, for the session's user. */
/* The session's user, as far as the room knows; NULL: they are no member. */
const struct room_member *seat_member(struct seat *seat);

/* The seat stays until it was released as often as held. */
void seat_hold(struct seat *seat);
void seat_release(struct seat *seat);

void seats_prune(struct session *session); /* Free the seats that are not in use. */
/* Start the timer after which subscriptions.c does so. */
void seats_look(struct session *session);
void seats_close(struct session *session); /* The session ends: all go, held or not. */

#endif /* CHATD_LIVE_SEAT_H_ */
