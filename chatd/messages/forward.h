/* chatd/messages/forward.h -- a `send` with `fwd`: it says what another message says.
 *
 * The original is read when the message is sent (chatd/messages/quote.h) and its text is copied:
 * what becomes of it later does not change the copy.
 *
 * Exactly once: sent again, a message may find its original edited, deleted, or in a chat that the
 * sender has left since. So its number is known again by itself, not by its content; and when there
 * is nothing left to copy it goes all the same, with a check that does not hold. A number that was
 * used gets its first outcome, one that is free is used up by the refusal. That the number was used
 * by another message is seen by what stands there (forward_is).
 * Thread: the worker's. */
#ifndef CHATD_MESSAGES_FORWARD_H_
#define CHATD_MESSAGES_FORWARD_H_

#include "chatd/messages/send.h"
#include "chatd/proto/args.h"

/* The field `fwd`: the original's chat, borrowed from op, and seq; 0: it is not given. */
struct chat_pos forward_arg(const struct op *op, struct args *args);

/* Read the original, put its text first in the payload, and go on with the send, or refuse it.
 * False: the connection has no room for its chat. */
MUST_CHECK bool forward_begin(struct send *send, struct chat_pos original);

/* Whether record, which has the number of this send, forwards the same message, as far as can be
 * told. */
bool forward_is(const struct send *send, const struct record_view *record);

#endif /* CHATD_MESSAGES_FORWARD_H_ */
