/* chatd/chat/old_dm.h -- detects unconverted group direct messages from version 0.3
 * (chatd/db/group_dm.h). It uses only the cached chat state, and never reads from the log store.
 *
 * Thread: the worker's. */
#ifndef CHATD_CHAT_OLD_DM_H_
#define CHATD_CHAT_OLD_DM_H_

#include "chatd/chat/room.h"

/* Return whether the chat may be an unconverted group direct message. If so, call group_dm_resolve
 * before relying on any member's role. */
bool old_dm_suspected(struct room *room);
/* Remember that group_dm_resolve found this chat to be an ordinary group. `room` may be NULL. */
void old_dm_rule_out(struct room *room);
/* Append the field `direct`, if the group is a direct message or has no title. */
void room_write_direct(struct room *room, struct buf *out);

#endif /* CHATD_CHAT_OLD_DM_H_ */
