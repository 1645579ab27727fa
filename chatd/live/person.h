/* chatd/live/person.h -- one user as this worker knows them: their chats, and whether they are
 * online.
 *
 * A person is there while a session of theirs is here or somebody here watches them. One tail on
 * u/<user> brings the list of chats (attributes), last seen, and the sessions of all front-ends.
 * Owns:   the tail. Borrows: worker. Thread: the worker's.
 * Bounds: PERSON_CHATS_MAX chats are listed; further ones are ignored. */
#ifndef CHATD_LIVE_PERSON_H_
#define CHATD_LIVE_PERSON_H_

#include "chatd/chat/chat_prefs.h"
#include "chatd/db/chat_codec.h"
#include "chatd/db/table.h"
#include "chatd/live/alert.h"
#include "chatd/live/block.h"
#include "chatd/live/note.h"
#include "chatd/live/silence.h"
#include "chatd/live/subscriptions.h"
#include "raft/client/client.h"

struct worker;
struct seat;
struct session;

enum { PERSON_CHATS_MAX = 100000 }; /* 64 bytes each, and their idle watchers. */

/* A session of any front-end. Most people have one or two; the cluster tells of 512 at most. */
struct person_device {
    struct person_device *next;
    struct buf claim; /* Of its latest connection, as last heard. */
    uint8_t device_len;
    char device[];
};

struct watch {
    struct person *person;
    struct session *session;
    struct seat *seat;         /* Of a chat that both are members of: held. */
    struct watch *next, *prev; /* Private: of the person's list. */
    UT_hash_handle hh;         /* The session's, by user. */
};

/* The chats that a person is in. */
struct person_list {
    struct table chats;       /* struct person_chat, by name. */
    uint64_t left;            /* Version with which one left it last; 0: none did. */
    struct chat_order *order; /* See chat_order.h. Usually NULL. */
};

/* Whether they are a guest, as of this version of their stream. access.c writes it. */
struct person_guest {
    uint64_t version;
    bool is;
};

/* Private. */
struct person_timers {
    struct env_timer retry; /* The tail is opened again. */
    struct env_timer grace; /* See PRESENCE_GRACE_MS. */
    struct env_timer later; /* The watchers are told when there is less to do. */
    struct env_task push;   /* The watchers are told at the end of the turn. */
    uint64_t next_push_ms;  /* Changes before this time are combined into one push. */
};

struct person_privacy {
    int64_t quiet_ms;  /* Do not disturb until then. */
    bool receipts_off; /* Others must not see how far they have read. */
    /* Erasure deletes the block list, so an erased user appears offline to everybody, unless an
     * operator activates the account again. */
    bool erased, deactivated;
};

struct person {
    UT_hash_handle hh; /* The worker's, by user. */
    struct worker *worker;
    char user[ID_BYTES_MAX];
    uint8_t user_len;
    bool loaded;      /* The list of chats is known, and who is blocked. */
    uint64_t version; /* Of the user's stream, */
    seq_t last;       /* and its last record. */
    uint64_t profile; /* Version of their profile; 0: there is none. */
    uint64_t barred;  /* Of the last change of who may come in; access.c writes it. */
    int64_t seen_ms;  /* Last online; 0: never, or not known. */
    struct person_privacy privacy;
    struct silence silence;
    struct person_guest guest;
    struct alert alert;
    struct person_list list;
    struct chat_prefs_cache prefs_cache; /* What they set for some of them. */
    struct blocked *blocked;             /* By user. block.c writes them. */
    struct person_device *devices;
    bool seen; /* The cluster told which devices are online. Before that watchers hear nothing. */
    struct session *sessions; /* Here, by session->next_own. */
    struct watch *watches;
    struct note_reassembly *notes; /* NULL: none ever came. note.c writes it. */
    struct key_push *key_push;     /* NULL: no session asked for it. key_push.c writes it. */
    struct client_tail *tail;
    struct person_timers timers;
};

static inline struct slice person_user(const struct person *person)
{
    return (struct slice){person->user, person->user_len};
}

static inline struct person_chat *person_chat_of(struct table_link *link)
{
    return link == NULL ? NULL : CONTAINER_OF(link, struct person_chat, link);
}

/* A chat of the list, or NULL. */
static inline struct person_chat *person_chat_find(const struct person *person, struct slice chat)
{
    struct table_link *link = table_find(&person->list.chats, hash64(chat));
    while (link != NULL && !slice_equal(person_chat_name(person_chat_of(link)), chat))
        link = table_find_next(link);
    return person_chat_of(link);
}

/* Iterate over the list, in no order. Start with NULL; NULL also follows the last chat. */
static inline struct person_chat *person_chat_next(const struct person *person,
                                                   const struct person_chat *chat)
{
    return person_chat_of(table_next(&person->list.chats, chat == NULL ? NULL : &chat->link));
}

/* Whether chat, whose last event is `last`, connects the person with its other members. Blocking
 * someone creates the direct chat of the two, but puts it in no list and gives it no event. */
bool person_shares(const struct person *person, struct slice chat, seq_t last);

/* Whether a connection of this device is there, at any front-end. */
bool person_device_online(struct person *person, struct slice device);

/* A session of this person begins and ends here: it is claimed in the cluster until the end. */
void person_join(struct session *session);
void person_leave(struct session *session);

/* The seat's session watches user, another member there; watching twice is one watch. ERR_BUSY:
 * SESSION_WATCH_MAX. */
MUST_CHECK int person_watch(struct seat *seat, struct slice user);
/* Members left the seat's chat: the session watches them through another chat that both are in, or
 * is told that its watch is over. */
void person_left(struct seat *seat);
void person_unwatch(struct session *session, struct slice user);
void person_unwatch_all(struct session *session);

/* Append {"u":..,"on":..,"devs":..} or {"u":..,"on":false,"last":..}, as watcher may see it;
 * nothing while it is not known: the watchers are told when it is. */
void person_write(const struct person *person, struct slice watcher, struct buf *out);

/* Ends all persons, at the end of this turn or before: the worker stops. */
void people_destroy(struct worker *worker);

#endif /* CHATD_LIVE_PERSON_H_ */
