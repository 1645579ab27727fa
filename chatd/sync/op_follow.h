/* chatd/sync/op_follow.h -- `open`, for hello to resume the chats that a client was following. */
#ifndef CHATD_SYNC_OP_FOLLOW_H_
#define CHATD_SYNC_OP_FOLLOW_H_

#include "chatd/live/session.h"

/* Follow a chat from that seq on. There is no request to answer. */
void open_resume(struct session *session, struct slice chat, seq_t from);

#endif /* CHATD_SYNC_OP_FOLLOW_H_ */
