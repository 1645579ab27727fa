/* chatd/live/subscriptions.h -- decides which of a user's chats get a full subscription (struct
 * seat), and which only get a lightweight idle watcher.
 *
 * A subscription keeps the chat's members and latest events in memory, but most chats are idle most
 * of the time. An idle chat's subscription is therefore replaced by a watcher: a single tail of the
 * chat's stream, shared by all users on this worker. When the chat changes, those users' sessions
 * subscribe again. A read receipt resubscribes only the user who sent it. The watcher also stores
 * the chat's name, so it exists as long as any user on this worker has the chat in their list.
 *
 * If a user has 20,000 chats, 2,000 get subscriptions and the rest get watchers. Either kind costs
 * a request to the chat's partition leader. So if a client is waiting for its first inbox page,
 * these requests start after that page is sent. No change is lost meanwhile: a new subscription
 * reports the chat's current state, and a new watcher checks whether the chat has changed since the
 * page was built.
 * Thread: the worker's. */
#ifndef CHATD_LIVE_SUBSCRIPTIONS_H_
#define CHATD_LIVE_SUBSCRIPTIONS_H_

#include "chatd/proto/position.h"
#include "log/env/env.h"
#include "log/store/store.h"
#include "raft/program/table.h"

struct person;
struct session;
struct worker;

/* A lightweight watcher of an idle chat. Only subscriptions.c writes it. */
struct idle_watcher {
    struct table_link link; /* In the worker's table of idle watchers, keyed by chat. */
    struct worker *worker;
    struct client_tail *tail;    /* Open while `waiters` is not empty. */
    struct person_chat *waiters; /* The users to resubscribe when the chat changes. */
    uint64_t version;            /* The chat's last seen version; 0 if unknown. */
    seq_t last;                  /* The chat's last event at `version`. */
    index_t index;               /* The commit index of `version`. */
    unsigned uses;               /* The number of users who have the chat in their list. */
    bool heads_only;             /* The tail uses TAIL_HEADS, so it does not say what changed. */
    bool receipts;               /* The tail has delivered receipts since its last head. */
    uint8_t chat_len;
    char chat[];
};

/* A chat in a user's list. It is kept to 56 bytes, because there are about 20 per connection. */
struct person_chat {
    /* The link in the user's table of chats. person.c writes this field and `version`, and
     * subscriptions.c writes the others. */
    struct table_link link;
    struct person *person;
    struct idle_watcher *watcher; /* The chat's idle watcher, which also stores its name. */
    /* Links in the watcher's `waiters` list. `at` is NULL if the chat is not in that list. */
    struct person_chat *next, **at;
    uint64_t version : 63;    /* The version of the chat's entry in the user's list. */
    uint64_t unmentioned : 1; /* The user has no unread mentions up to the watcher's `last`. */
};

static inline struct slice person_chat_name(const struct person_chat *chat)
{
    return (struct slice){chat->watcher->chat, chat->watcher->chat_len};
}

/* Per-session state. Only subscriptions.c writes it. */
struct subscriptions {
    bool on;                  /* Some chats are still waiting for a subscription or a watcher. */
    struct person_chat *last; /* The last chat that was processed, or NULL. */
    struct env_timer timer;   /* Runs the next batch. */
    struct position asked;    /* The position at which the first inbox page was built. */
};

/* Call idle_watcher_join when a chat enters a user's list, and idle_watcher_leave when it is
 * removed. */
void idle_watcher_join(struct worker *worker, struct person_chat *chat, struct slice name);
void idle_watcher_leave(struct person_chat *chat);

/* Initialize the timer that releases a new connection's idle subscriptions and frees unused
 * ones. */
void seats_open(struct session *session);
void subscriptions_open(struct session *session);  /* Call once `hello` has been accepted. */
void subscriptions_close(struct session *session); /* Call when the session ends. */

/* Call when a chat enters the user's list. Returns true if subscribing to the chat or watching it
 * is deferred until the first inbox page has been sent. */
bool subscriptions_defers(struct session *session, struct person_chat *chat);
/* Subscribe the session to a chat in its user's list. The chat only gets an idle watcher if the
 * client is up to date on it, or if the session already has SESSION_CHATS_MAX subscriptions. */
void subscriptions_add(struct session *session, struct person_chat *chat);
/* Call when a chat is removed from the user's list. */
void subscriptions_left(struct session *session, const struct person_chat *chat);
/* Record the position at which an inbox page is built. */
void subscriptions_set_position(struct session *session, const struct position *asked);

/* Subscribe the session to a chat in its user's list, evicting the least recently used subscription
 * if necessary. */
void subscriptions_take(struct session *session, struct slice chat);
/* Like subscriptions_take, for a chat that an inbox page needs. Does nothing if the chat is no
 * longer in the user's list. */
void subscriptions_want(struct session *session, struct slice chat);
/* Like subscriptions_take, but also push the chat's inbox row. Call this when the user's
 * preferences for the chat have changed. */
void subscriptions_refresh(struct session *session, struct slice chat);

#endif /* CHATD_LIVE_SUBSCRIPTIONS_H_ */
