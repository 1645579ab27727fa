/* chatd/live/mentions.h -- counts a user's unread mentions in one chat.
 *
 * The count is read from the log store once, and then updated as events arrive. It includes replies
 * in threads that the user follows. These functions also update the exact list of unread mentions
 * (chatd/chat/pending.h) and the unread replies (thread_counts.h), which both use per-thread read
 * positions.
 *
 * Thread: the worker's. */
#ifndef CHATD_LIVE_MENTIONS_H_
#define CHATD_LIVE_MENTIONS_H_

#include "chatd/chat/room.h"

struct seat;

/* The mention counts of one session in one chat. Only mentions.c writes this struct. */
struct mention_counts {
    bool known, asking;
    /* There are no unread mentions up to `counted`, but later events have not been counted yet. */
    bool behind;
    uint8_t count;   /* Mentions after the read position, at most TAG_SEQS_MAX. */
    uint8_t channel; /* Like `count`, but without thread replies. */
    bool replies;    /* Some of the mentions are in replies. */
    seq_t read;      /* The read position that the counts are based on. */
    seq_t counted;   /* The last event that the count from the log store covers. */
    seq_t first;     /* The chat's first retained event when the count was made. */
    seq_t last;      /* The seq of the latest known mention. */
};

/* Return whether the mentions after the read position `read` have been counted. If not, start
 * counting them, and call inbox_dirty when done. */
bool mentions_ready(struct seat *seat, seq_t read);
/* Handle a new event in the chat, or a reload of its cached state (see struct room_calls). */
void mentions_event(struct seat *seat, const struct room_event *event);
void mentions_reload(struct seat *seat);

/* Record in a new subscription that the user has no unread mentions up to the seq `counted`. Does
 * nothing if `counted` is 0. */
void mentions_none(struct seat *seat, seq_t counted);
/* Whether the user is known to have no unread mentions or thread replies in the chat. */
bool mentions_are_none(struct seat *seat);

#endif /* CHATD_LIVE_MENTIONS_H_ */
