/* chatd/messages/send_limits.h -- limits on edits, reactions and pins.
 *
 * Each kind has its own limit per message, which the log store enforces. Unpinning and removing a
 * reaction may exceed the limit. Thread: the worker's. Tests: limit_messages_test. */
#ifndef CHATD_MESSAGES_SEND_LIMITS_H_
#define CHATD_MESSAGES_SEND_LIMITS_H_

#include "chatd/messages/send.h"

/* Return the `dependents_max` limit for the send's transaction. */
uint32_t send_dependents_max(const struct send *send);
/* Return the error for a send that exceeds its limit. */
struct fault send_limit_fault(const struct send *send);

/* Set *fault and fail if the send would pin a message in a chat that has PINNED_MAX already. */
MUST_CHECK int send_check_pins(struct task *task, struct send *send, struct fault *fault);

/* Whether the send removes a reaction from a message that may be near its limit. */
bool send_may_need_reserve(const struct send *send, const struct room *room);
/* If the message is near its reaction limit, find the reaction that the send removes, and store its
 * seq in send->commit.withdrawn. Returns ERR_BUSY if there was too much to read at once; a retry
 * continues where this call stopped. */
MUST_CHECK int send_find_withdrawn(struct task *task, struct send *send, struct room *room);

#endif /* CHATD_MESSAGES_SEND_LIMITS_H_ */
