/* chatd/messages/attach.h -- the files of a message: the items of its `media` that have a file id
 * (chatd/files/file.h).
 *
 * Each file must be complete. The sender must have uploaded it to this chat, or be able to read a
 * message there that has it. The file is then marked as in use, so that garbage collection does not
 * remove it before the commit, and the server's own description of it replaces the sender's.
 * Thread: the worker's. */
#ifndef CHATD_MESSAGES_ATTACH_H_
#define CHATD_MESSAGES_ATTACH_H_

#include "chatd/messages/send.h"

/* Check and describe the files in the payload, or set send->refused if one is missing. Returns -1
 * with *fault if the send must be refused without using its number, as when the connection closes.
 */
MUST_CHECK int attach_files(struct task *task, struct send *send, struct fault *fault);

#endif /* CHATD_MESSAGES_ATTACH_H_ */
