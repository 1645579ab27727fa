/* chatd/live/inbox.h -- the list of a user's chats, with what is unread: told as it changes.
 *
 * After hello a session gets {"inbox":{...}} for each chat of its user that changes, gathered over
 * INBOX_GATHER_MS. Rows come from rooms in memory. A chat that is quiet gives up its seat.
 * Thread: the worker's. */
#ifndef CHATD_LIVE_INBOX_H_
#define CHATD_LIVE_INBOX_H_

#include "chatd/chat/room.h"
#include "chatd/live/subscriptions.h"
#include "chatd/proto/position.h"

struct seat;
struct session;

enum {
    INBOX_GATHER_MS = 200,
    INBOX_PAGE_MAX = 200,
    INBOX_PAGE_DEFAULT = 50,
    /* A frame of rows: from here on their latest events come without their bodies ... */
    INBOX_BODIES_BYTES_MAX = 192 * 1024,
    /* ... and from here on there are none: what waits for a socket has to hold it, and others. */
    INBOX_BYTES_MAX = 384 * 1024,
    /* Chats that left the list, as text, while the client did not read: with more it comes back. */
    INBOX_GONE_BYTES_MAX = 256 * 1024,
};

/* Embedded in a request that waits for rows. */
struct inbox_waiter {
    /* The list or a row may be ready: answer, or wait on. */
    void (*look)(struct inbox_waiter *waiter);
    /* The session ends. */
    void (*close)(struct inbox_waiter *waiter);
    struct inbox_waiter *next; /* Private. */
};

/* A session's. Only inbox.c and inbox_push.c write it. */
struct inbox {
    struct seat *dirty;     /* Chats that changed and were not told. */
    struct buf gone;        /* A slice each: chats that left the list and were not told. */
    struct env_timer timer; /* When all that is told. */
    bool soon;              /* It was started for a request that waits. */
    struct inbox_waiter *waiting;
    struct seat
        *listed; /* Seats of listed chats, by inbox.next: the one not used for longest first. */
    unsigned listed_count;
    struct subscriptions subscriptions;
    struct position told;  /* How far the client knows its inbox. */
    struct position paged; /* The same, once it has the last page of the list too. */
};

/* A seat's. Only inbox.c and inbox_push.c write it. */
struct inbox_seat {
    bool listed;              /* The chat is in the user's list. */
    bool dirty;               /* Listed, and something changed. */
    bool owed;                /* The row is pushed at the room's next head. */
    bool paged;               /* A page has the row as it is, so a lean client needs no push. */
    bool implied;             /* The client has derived the row from events. */
    uint64_t marks;           /* inbox_marks, when the row was last pushed. */
    struct seat *next, *prev; /* Listed: see struct inbox. */
    struct seat *dirty_next;
    uint64_t awake_ms; /* It keeps its seat until then. */
};

void inbox_open(struct session *session);   /* The session begins. */
void inbox_close(struct session *session);  /* It ends. */
void inbox_resume(struct session *session); /* The connection is no longer blocked. */
/* Look at what waits, and push what changed once nothing does, in a moment. */
void inbox_soon(struct session *session);

/* The client knows its inbox as of iv, which an earlier session told it. Other text is ignored. */
void inbox_from(struct session *session, struct slice iv);
/* Append "iv" and the cursor of what the client knows. */
void inbox_cursor_write(const struct session *session, struct buf *out);
/* The client gets a page of its list: after the last one it knows its inbox as of position, which
 * is taken over. */
void inbox_paged(struct session *session, struct position *position, bool last);

/* Add the seat to the session's listed seats, or remove it; chatd/live/subscriptions.h decides. */
void inbox_list(struct seat *seat, bool listed);
/* Make a listed seat the most recently used one, so that others are given up first. */
void inbox_touch(struct seat *seat);
/* The chat left the user's list: tell the client. */
void inbox_gone(struct session *session, struct slice chat);

/* As in struct room_calls. */
void inbox_event(struct seat *seat, const struct room_event *event);
void inbox_head(struct seat *seat);
/* A number that changes with those of the user's own marks that the client wants rows for. */
uint64_t inbox_marks(struct seat *seat);
/* The chat's row changed: push it. */
void inbox_dirty(struct seat *seat);

/* "gone":[...]. chats: a slice each. Chats that are in the list again are left out: they have a
 * row, or the client knows them as they are. */
void inbox_gone_write(const struct session *session, struct slice chats, struct buf *out);

/* Between the two, look runs after each change. */
void inbox_wait(struct session *session, struct inbox_waiter *waiter);
void inbox_wait_end(struct session *session, struct inbox_waiter *waiter);

/* What the row of a chat says is known; asks for what is missing. */
bool inbox_row_ready(struct seat *seat);
/* Append the row; false, and nothing is, when it is not ready, not a member's, or does not fit. */
bool inbox_row_write(struct seat *seat, struct buf *out);

#endif /* CHATD_LIVE_INBOX_H_ */
