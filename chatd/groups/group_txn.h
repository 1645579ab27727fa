/* chatd/groups/group_txn.h -- the parts of a transaction that changes a chat or its members.
 *
 * Owns:   the keys and the events' payloads. Borrows: values and names, until it is sent.
 * Thread: the worker's. Bounds: room for CHANGE_USERS_MAX users who join, and who made the chat. */
#ifndef CHATD_GROUPS_GROUP_TXN_H_
#define CHATD_GROUPS_GROUP_TXN_H_

#include "chatd/groups/change.h"

struct parts {
    struct txn_check checks[CHANGE_USERS_MAX + 4];
    struct txn_set sets[2 * CHANGE_USERS_MAX + 5];
    struct txn_advance advances[2 * (CHANGE_USERS_MAX + 1)];
    struct txn_record records[2];
    struct buf payloads[2]; /* Theirs. */
    struct buf value;       /* Of a set that needs memory. */
    unsigned checks_count, sets_count, advances_count, records_count;
    char keys[4 * (CHANGE_USERS_MAX + 1) + 1]
             [CHAT_KEY_BYTES]; /* A check, a role, two marks each. */
    unsigned keys_count;
};

/* The key that consists of prefix and user. */
struct slice parts_key(struct parts *parts, const char *prefix, struct slice user);
void parts_check(struct parts *parts, struct txn_check check);
void parts_put(struct parts *parts, struct slice key, struct slice value);
void parts_drop(struct parts *parts, struct slice key);

/* The user is a member from now on, and has read the chat up to here. Returns the role's key. */
struct slice parts_join(struct parts *parts, struct slice user, enum role role);
/* Nobody was banned since the room was read. Near a limit the transaction also takes the next
 * version of that attribute, so that of several that counted the same members only one commits. */
void parts_admission(struct parts *parts, const struct change *change, const struct room *room);
/* The user has read the chat up to here. */
void parts_read(struct parts *parts, struct slice user);
/* The user still has the role that the room knows. Returns its key. */
struct slice parts_is(struct parts *parts, struct room *room, struct slice user);
/* They are no member any more. */
void parts_leave(struct parts *parts, struct room *room, struct slice user);
/* They get another role, and keep their joining point. */
void parts_rank(struct parts *parts, struct room *room, struct slice user, enum role role);

/* An event: who changed the chat, and a body, which is freed. */
void parts_event(struct parts *parts, const struct change *change, enum event_kind kind,
                 struct buf *body);
/* The same about those concerned: {"users":[...]}, with role when that is not ROLE_NONE. Of a
 * removal those who are members. */
void parts_users(struct parts *parts, const struct change *change, enum event_kind kind,
                 enum role role);

#endif /* CHATD_GROUPS_GROUP_TXN_H_ */
