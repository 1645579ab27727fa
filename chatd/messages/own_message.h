/* chatd/messages/own_message.h -- marks a message as read by its author.
 *
 * This is needed for thread replies that also go to the channel.
 *
 * Thread: the task's. Errors: those of chatd/db/db.h. */
#ifndef CHATD_MESSAGES_OWN_MESSAGE_H_
#define CHATD_MESSAGES_OWN_MESSAGE_H_

#include "chatd/db/db.h"

/* Mark the message `seq` as read by `user`, its author, unless an earlier message is still
 * unread. */
int own_message_read(struct task *task, struct slice chat, struct slice user, seq_t seq,
                     uint64_t ordinal);

#endif /* CHATD_MESSAGES_OWN_MESSAGE_H_ */
