/* chatd/chat/pace.h -- slow mode: how long each member of a group waits between two messages.
 *
 * A room knows who said something lately, here or at other front-ends: those learn of it a moment
 * later, so a member who writes to two of them at once may get two through.
 * Thread: the worker's. Bounds: those who wrote within the pace. */
#ifndef CHATD_CHAT_PACE_H_
#define CHATD_CHAT_PACE_H_

#include "chatd/db/chat_codec.h"

struct room;
struct said;

/* A room's. Only pace.c writes it. */
struct pace {
    struct said *said; /* By user, the latest last. */
    bool loaded;       /* What the room had when it was loaded is in it. */
};

/* A message came. */
void pace_heard(struct room *room, const struct record_view *record);
/* user is about to say number n of producer. 0: they may, and it counts; else how long they wait,
 * in ms. The same again may always. */
uint32_t pace_ask(struct room *room, struct slice user, struct slice producer, uint64_t n);
/* It was refused after all: it does not count. */
void pace_forget(struct room *room, struct slice user, struct slice producer, uint64_t n);
void pace_free(struct room *room);

#endif /* CHATD_CHAT_PACE_H_ */
