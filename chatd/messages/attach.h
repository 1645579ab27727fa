/* chatd/messages/attach.h -- validates a message's attachments, which are the items in its `media`
 * that have a file id (chatd/files/file.h).
 *
 * Each file must be completely uploaded. The sender must have uploaded it to this chat, or must
 * have access to it through another message in this chat. The file is then marked as in use, so
 * that garbage collection does not remove it before the message is committed. The server's metadata
 * for the file replaces whatever the sender supplied.
 * Thread: the worker's. */
#ifndef CHATD_MESSAGES_ATTACH_H_
#define CHATD_MESSAGES_ATTACH_H_

#include "chatd/messages/send.h"

/* Validate the files in the payload and add their metadata to it. Sets send->refused if a file is
 * missing. Returns -1 and sets *fault if the send must fail without consuming its send number, for
 * example because the connection has closed. */
MUST_CHECK int attach_files(struct task *task, struct send *send, struct fault *fault);

#endif /* CHATD_MESSAGES_ATTACH_H_ */
