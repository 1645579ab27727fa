/* chatd/live/chat_order.h -- caches the sort order of a long chat list while a client pages through
 * it.
 *
 * Sorting by activity requires reading the head of every chat. Doing that for each page would make
 * listing all chats quadratic. The cached order may be stale, but each page's contents are current.
 * Thread: the worker's. Bounds: one cached order per user, kept for CHAT_ORDER_MS. */
#ifndef CHATD_LIVE_CHAT_ORDER_H_
#define CHATD_LIVE_CHAT_ORDER_H_

#include "log/env/env.h"
#include "raft/client/client.h"

struct person;

enum { CHAT_ORDER_MS = 30 * 1000 };

/* A snapshot of one chat in a user's chat list. A list has up to PERSON_CHATS_MAX chats. */
struct inbox_chat {
    struct slice name;
    part_t part;
    bool changed;
    bool pinned;     /* Pinned chats sort first in a full listing. */
    uint16_t place;  /* A stable tiebreaker among chats with equal `time_ms`; never 0. */
    uint64_t listed; /* The version of the chat's list entry, or 0 if the client already has it. */
    /* `version`, `index` and `time_ms` come from the head of the chat's stream. `version` is 0 if
     * the chat does not exist. */
    uint64_t version;
    index_t index;
    int64_t time_ms;
};

struct chat_order {
    struct person *person;
    struct env_timer expiry;
    struct inbox_chat *chats;
    size_t count, bytes;
};

/* Copy `chats`, together with their names, into one allocation that the caller frees. */
struct inbox_chat *inbox_chats_copy(const struct inbox_chat *chats, size_t count);

/* Replace person->list.order with a copy of `chats`. */
void chat_order_keep(struct person *person, const struct inbox_chat *chats, size_t count);
void chat_order_drop(struct person *person);

#endif /* CHATD_LIVE_CHAT_ORDER_H_ */
