/* chatd/chat/members.h -- updates the member table of a struct room from the chat's attributes and
 * cursors.
 *
 * Only room.c and summary.c call these functions. The functions that read the table are declared in
 * room.h.
 * Thread: the worker's. */
#ifndef CHATD_CHAT_MEMBERS_H_
#define CHATD_CHAT_MEMBERS_H_

#include "chatd/chat/room.h"

/* The memory used by a struct room without members, including its subscription, title and hash
 * table. */
enum { ROOM_BYTES = sizeof(struct room) + 768 + EVENTS_KEPT_BYTES };

/* Add `change` bytes to the memory usage of the chat and of the worker. To subtract, pass a
 * negative number converted to size_t. */
static inline void room_grow(struct room *room, size_t change)
{
    room->usage.bytes += change;
    room->rooms->bytes += change;
}

/* Find the user's entry, or add an empty one. Returns NULL if the id is too long. */
struct room_member *member_get_or_add(struct room *room, struct slice user);
/* Apply a changed attribute or cursor to the member table. Returns false if it does not concern a
 * member. */
bool members_item(struct room *room, const struct item_view *item);
/* Queue the member's read receipts to be pushed to clients at the end of the transaction. */
void member_marked(struct room *room, struct room_member *member);
void members_free(struct room *room);

#endif /* CHATD_CHAT_MEMBERS_H_ */
