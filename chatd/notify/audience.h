/* chatd/notify/audience.h -- a cache of which members of a group subscribe to notifications.
 *
 * The cache reads a group's members when the group gets a message. It keeps the list until the
 * members change or the group is evicted. A message therefore costs the same in a group of
 * thousands as in a small one, except for the notifications themselves.
 * Borrows: `subscribers` and `client`. Thread: the worker's.
 * Bounds: AUDIENCES_BYTES_MAX in total, which may be exceeded by the size of one group. */
#ifndef CHATD_NOTIFY_AUDIENCE_H_
#define CHATD_NOTIFY_AUDIENCE_H_

#include "chatd/notify/subscribers.h"

enum { AUDIENCES_BYTES_MAX = 32 * 1024 * 1024 };

struct audiences {
    struct subscribers *subscribers;
    struct client *client;
    struct audience *by_chat; /* A hash table, ordered with the least recently used group first. */
    size_t bytes;
};

/* A lookup of a chat's subscribers, sorted by id. The caller embeds this struct. `done` is called
 * once, possibly synchronously. */
struct audience_lookup {
    /* `users` encodes each user as a slice (the id) and a varint (the seq of their join). `users`
     * and `title` are valid only during the call. */
    void (*done)(struct audience_lookup *ask, int err, struct slice users, struct slice title);
    /* Set before `done` is called. `count` is the number of users. `direct` is true for a direct
     * chat or a group direct message (an untitled group whose members can add people). */
    size_t count;
    bool direct;
    struct audience_lookup *next; /* Private. */
};
void audience_lookup(struct audiences *all, struct slice chat, struct audience_lookup *ask);
/* Whether the cached data proves that a message from `sender` has nobody to notify. */
bool audience_is_empty(struct audiences *all, struct slice chat, struct slice sender);
/* Invalidate a cached group, because its members or title may have changed. */
void audience_changed(struct audiences *all, struct slice chat);
/* Invalidate all cached groups. */
void audiences_forget(struct audiences *all);
void audiences_close(struct audiences *all); /* Call after client_destroy. */

#endif /* CHATD_NOTIFY_AUDIENCE_H_ */
