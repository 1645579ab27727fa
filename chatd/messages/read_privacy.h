/* chatd/messages/read_privacy.h -- copies a user's read receipt preference into a chat's stream.
 *
 * Thread: the worker's. */
#ifndef CHATD_MESSAGES_READ_PRIVACY_H_
#define CHATD_MESSAGES_READ_PRIVACY_H_

#include "chatd/rpc/rpc.h"

/* Record in the chat whether the user has turned read receipts off. Call this before changing the
 * user's thread read positions or unread mentions (chatd/chat/kept.h), because other members would
 * see either change as a read receipt. rpc_enter_chat must have been called. Returns ERR_NO_STREAM
 * if the user is not a member. */
MUST_CHECK int read_privacy_sync(struct rpc *rpc);
/* The same, but also sets *receipts_off to the preference. */
MUST_CHECK int read_privacy_update(struct rpc *rpc, bool *receipts_off);

#endif /* CHATD_MESSAGES_READ_PRIVACY_H_ */
