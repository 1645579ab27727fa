/* chatd/live/bell.h -- chats that are quiet: a session gives up its seat there, and takes one
 * again when a bell tells that something happened.
 *
 * A seat costs a room with its members and latest events. Most chats of most people are quiet most
 * of the time, and then there is one bell for all of them on this worker: a tail of the chat's
 * heads. A bell is there as long as the chat is in somebody's list here; it also holds the chat's
 * name. Thread: the worker's. */
#ifndef CHATD_LIVE_BELL_H_
#define CHATD_LIVE_BELL_H_

#include "chatd/proto/ids.h"
#include "log/store/store.h"
#include "raft/program/table.h"

struct person;
struct session;
struct worker;

/* All written by bell.c alone. */
struct bell {
    struct table_link link; /* The worker's, by chat. */
    struct worker *worker;
    struct client_tail *tail;    /* While somebody rests. */
    struct person_chat *resting; /* Those who do. */
    uint64_t version;            /* The chat as they know it; 0: not known yet, */
    seq_t last;                  /* its last event then, */
    index_t index;               /* and the commit index of its last change. */
    unsigned uses;               /* Lists with the chat. */
    uint8_t chat_len;
    char chat[];
};

/* A chat in a person's list. 56 bytes: there are twenty for each connection. */
struct person_chat {
    struct table_link link; /* The person's, by chat. person.c writes it, and the version. */
    struct person *person;
    struct bell *bell;              /* The rest is bell.c's. */
    struct person_chat *next, **at; /* In bell->resting; at NULL: not there. */
    uint64_t version : 63;          /* Of its entry in the list. */
    uint64_t unmentioned : 1;       /* Up to bell->last no unread event mentions the person. */
};

static inline struct slice person_chat_name(const struct person_chat *chat)
{
    return (struct slice){chat->bell->chat, chat->bell->chat_len};
}

/* The chat is in the person's list, and no longer. */
void bell_join(struct worker *worker, struct person_chat *chat, struct slice name);
void bell_leave(struct person_chat *chat);

/* Sessions of the person may do without a seat: all get one when something happens. known: the chat
 * as they know it, or NULL: then those who were told of an earlier time get one, too, once it is
 * known where the chat stands; bell_missed says so at once if it is. False: it is quiet no more. */
bool bell_rest(struct person_chat *chat, const struct stream_head *known, bool unmentioned);
bool bell_missed(const struct person_chat *chat, const struct session *session);
/* The event up to which a session that takes its seat again knows of no unread mention; 0: not
 * known. */
seq_t bell_unmentioned(const struct person_chat *chat);

#endif /* CHATD_LIVE_BELL_H_ */
