/* chatd/messages/forward.h -- a `send` with `fwd`, which copies another message.
 *
 * The original is read when the message is sent, and later changes do not affect the copy.
 *
 * When a forward is sent again, its original may have been edited or deleted, or the sender may
 * have left that chat. So a duplicate is recognized by its number only, not by its content, and the
 * stored record shows whether another message has used the number (forward_matches).
 * Thread: the worker's. Tests: forward_test. */
#ifndef CHATD_MESSAGES_FORWARD_H_
#define CHATD_MESSAGES_FORWARD_H_

#include "chatd/messages/send.h"

/* Put the original's text and media at the start of the payload, or set send->refused if it is gone
 * or not readable. Returns -1 with *fault if the send must be refused without using its number.
 * The connection must be open, and still is if the text was copied. */
MUST_CHECK int forward_copy(struct task *task, struct send *send, struct fault *fault);

/* Whether record, which has the number of this send, may be a forward of the same message. */
bool forward_matches(const struct send *send, const struct record_view *record);

#endif /* CHATD_MESSAGES_FORWARD_H_ */
