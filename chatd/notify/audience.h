/* chatd/notify/audience.h -- who is in a group and wants to be told while they are away.
 *
 * The members of a group are read when something is said there, and kept until they change or other
 * groups need the room: a message in a group of thousands costs no more than one in a small group,
 * but for those who are told.
 * Owns:   what it keeps. Borrows: takers and client. Thread: the worker's.
 * Bounds: AUDIENCES_BYTES_MAX for all groups, and one more. */
#ifndef CHATD_NOTIFY_AUDIENCE_H_
#define CHATD_NOTIFY_AUDIENCE_H_

#include <uthash.h>

#include "chatd/db/chat_codec.h"
#include "chatd/notify/subscribers.h"

enum { AUDIENCES_BYTES_MAX = 32 * 1024 * 1024 };

struct audiences {
    struct takers *takers;
    struct client *client;
    struct audience *by_chat; /* The one that was wanted longest ago is the first. */
    size_t bytes;
};

struct audience {
    UT_hash_handle hh;
    struct audiences *all;
    struct client_query query;
    struct buf members;   /* Slice user, varint seq of their join. */
    struct buf takers;    /* Likewise, of those who are; */
    uint64_t takers_news; /* as of then. */
    struct buf title;     /* Text; empty: there is none. */
    bool stale;           /* It changed while it was read. */
    struct audience_ask *asks;
    char chat[CHAT_BYTES_MAX];
    uint8_t chat_len;
};

/* Who is in chat, a group? done runs once, now or later; embedded in what asks. */
struct audience_ask {
    /* err 0: takers is what struct audience says, borrowed until return, as title. */
    void (*done)(struct audience_ask *ask, int err, struct slice takers, struct slice title);
    struct audience_ask *next; /* Private. */
};
void audience_ask(struct audiences *all, struct slice chat, struct audience_ask *ask);
/* Its members or its title may be others. */
void audience_changed(struct audiences *all, struct slice chat);
/* Those of all groups. */
void audiences_forget(struct audiences *all);
void audiences_close(struct audiences *all); /* The client is gone. */

#endif /* CHATD_NOTIFY_AUDIENCE_H_ */
