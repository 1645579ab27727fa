/* chatd/notify/rules.h -- decides whether a user's preferences call for a notification of a
 * message. It also caches the preferences of users who were evicted from `struct recipients`.
 *
 * In a large group, many members may want no notification. The cache identifies them without a read
 * per member. The cache does not subscribe to the users' streams. Instead, rules_refresh asks each
 * partition which users have changed.
 * Borrows: the subscribers. Thread: the worker's.
 * Bounds: 64 bytes for each subscriber, and RULES_BYTES_MAX for keywords and per-chat preferences.
 * A user who does not fit in the cache is never skipped. */
#ifndef CHATD_NOTIFY_RULES_H_
#define CHATD_NOTIFY_RULES_H_

#include "chatd/notify/news.h"
#include "chatd/notify/preferences.h"
#include "chatd/notify/subscribers.h"
#include "chatd/task/task.h"

enum { RULES_BYTES_MAX = 32 * 1024 * 1024 };

/* A user's preferences, as they apply to one chat. The slices are borrowed. */
struct rules {
    struct slice user;
    bool reachable; /* The user has a push subscription, or wants digests. */
    struct prefs prefs;
    struct slice keywords;
    /* The users that this user has blocked, as built by rules_block. rules_find leaves it empty. */
    struct slice blocked;
    struct chat_prefs mine;
};
/* Add a user to a list of blocked users, or remove them. Each entry takes 8 bytes. */
void rules_block(struct buf *list, struct slice user, bool blocked);
/* Whether the message notifies the user, provided that they are away. */
bool rules_match(const struct rules *rules, struct news *news, const struct org *org,
                 int64_t now_ms);

/* To initialize the cache, set `subscribers` and zero the rest. */
struct rules_cache {
    const struct subscribers *subscribers;
    struct table users;
    size_t bytes;
    /* One Raft index per partition. The cache has accounted for all changes up to that index. */
    index_t checked[PARTITIONS_MAX];
    /* `round` is the last refresh that began, and `good_round` is the last that succeeded. */
    uint64_t round, good_round;
    unsigned next_part, parts_done, tasks_count; /* The progress of the current refresh. */
};

/* Cache the rules as of this `version` of the user's stream. The per-chat preferences come from
 * `prefs_cache`, and rules->mine is ignored. */
void rules_remember(struct rules_cache *cache, const struct rules *rules,
                    const struct chat_prefs_cache *prefs_cache, uint64_t version);
/* Invalidate the entries of all users whose streams changed before this call. Returns false if the
 * cache is empty, if the refresh failed, or if loading `users_count` users directly is cheaper. The
 * caller must not use the cache then. */
bool rules_refresh(struct task *task, struct rules_cache *cache, size_t users_count);
/* Get the user's cached rules for a chat, or return false. *out is valid until the cache
 * changes. */
bool rules_find(const struct rules_cache *cache, struct slice user, struct slice chat,
                struct rules *out);
void rules_close(struct rules_cache *cache); /* Call after client_destroy. */

#endif /* CHATD_NOTIFY_RULES_H_ */
