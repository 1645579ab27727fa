/* chatd/sync/op_follow.h -- lets `hello` reopen the chats that a client was following. */
#ifndef CHATD_SYNC_OP_FOLLOW_H_
#define CHATD_SYNC_OP_FOLLOW_H_

#include "chatd/live/session.h"

/* Follow a chat starting at seq `from`, as the `open` operation does, but without a response. */
void open_resume(struct session *session, struct slice chat, seq_t from);

#endif /* CHATD_SYNC_OP_FOLLOW_H_ */
