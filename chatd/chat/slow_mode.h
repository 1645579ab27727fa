/* chatd/chat/slow_mode.h -- slow mode, which enforces a minimum interval between the messages of
 * each member of a group.
 *
 * Each struct room tracks who has posted recently on any front-end. Other front-ends learn of a
 * message with a delay, so a member who sends through two front-ends at once may post two messages.
 * Thread: the worker's. Bounds: one entry for each member who posted within the interval. */
#ifndef CHATD_CHAT_SLOW_MODE_H_
#define CHATD_CHAT_SLOW_MODE_H_

#include "chatd/db/chat_codec.h"

struct room;
struct last_post;

/* The slow mode state of one chat. Only slow_mode.c writes it. */
struct slow_mode {
    struct last_post *last_post; /* The users who posted recently, keyed by user, oldest first. */
    bool loaded;                 /* The chat's cached events have been replayed into the table. */
};

/* Record a committed message. */
void slow_mode_record(struct room *room, const struct record_view *record);
/* Check whether `user` may send message `n` of `producer`. If so, record it and return 0; otherwise
 * return the wait in ms. A retry of the last message is always allowed. */
uint32_t slow_mode_check(struct room *room, struct slice user, struct slice producer, uint64_t n);
/* Undo slow_mode_check for a message that was then refused. */
void slow_mode_undo(struct room *room, struct slice user, struct slice producer, uint64_t n);
void slow_mode_free(struct room *room);

#endif /* CHATD_CHAT_SLOW_MODE_H_ */
