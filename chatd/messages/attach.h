/* chatd/messages/attach.h -- the files that a message carries: those of its `media` that have an id
 * of ours (chatd/files/file.h).
 *
 * Before the message is proposed each file is looked at: it must be whole, and sent to this chat by
 * the sender, or be in a message there that they may read. What the message says of it is what the
 * server knows. Then it is noted that a message is about to carry it, so that it does not go
 * meanwhile. A message whose file is not there goes all the same, with a check that does not hold:
 * its number was used before, or is by the refusal (as forward.h tells). Owns: what it reads, until
 * attached_free. Thread: the worker's. */
#ifndef CHATD_MESSAGES_ATTACH_H_
#define CHATD_MESSAGES_ATTACH_H_

#include "chatd/messages/send.h"

/* Look at the files in send's payload, then go on with send_begin, or refuse it. */
void attach_begin(struct send *send, struct seat *seat);
/* The tags of its files, borrowed from send; returns how many. The users it names fit behind them.
 */
unsigned attached_tags(const struct send *send, struct slice tags[RECORD_TAGS_MAX]);
void attached_free(struct attached *attached); /* NULL is fine. */

#endif /* CHATD_MESSAGES_ATTACH_H_ */
