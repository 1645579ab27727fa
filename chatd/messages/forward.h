/* chatd/messages/forward.h -- a `send` with `fwd`, which copies another message.
 *
 * The original is read when the message is sent, and later changes do not affect the copy.
 *
 * By the time a client retries a forward, the original may have been edited or deleted, or the
 * sender may have left its chat. A retry is therefore recognized only by its send number, not by
 * its content. A different message may have used that number, so forward_matches checks the stored
 * record too.
 * Thread: the worker's. Tests: forward_test. */
#ifndef CHATD_MESSAGES_FORWARD_H_
#define CHATD_MESSAGES_FORWARD_H_

#include "chatd/messages/send.h"

/* Put the original's text and media at the start of the payload, or set send->refused if the
 * original is gone or not readable. Returns -1 and sets *fault if the send must fail without
 * consuming its send number. The client's connection must be open on entry. If the text was copied,
 * the connection is still open on return. */
MUST_CHECK int forward_copy(struct task *task, struct send *send, struct fault *fault);

/* Whether `record` and `send` may be forwards of the same message. Both have the same send
 * number. */
bool forward_matches(const struct send *send, const struct record_view *record);

#endif /* CHATD_MESSAGES_FORWARD_H_ */
