/* chatd/messages/send_checks.h -- builds the checks of a send's transaction, and maps a failed
 * check to an error response.
 *
 * The author of a message never changes, so it is looked up beforehand. Anything that can change is
 * checked atomically with the commit. The front-end may already know that a send is forbidden. It
 * still submits the transaction, with a check that fails, so that every retry gets the same
 * outcome.
 * Thread: the worker's. */
#ifndef CHATD_MESSAGES_SEND_CHECKS_H_
#define CHATD_MESSAGES_SEND_CHECKS_H_

#include "chatd/messages/send.h"

/* Fill in `checks` and return how many there are. `member` is the sender's CHAT_MEMBER key, and is
 * borrowed. */
unsigned send_checks(struct send *send, struct slice member,
                     struct txn_check checks[SEND_REFUSED_END]);
/* Return the error for the check at index `failed`, which may have failed in an earlier attempt. */
struct fault send_check_fault(const struct send *send, unsigned failed);
/* An earlier attempt failed the check at index `failed`. Return whether that index is ambiguous.
 * The `if_head` check and the encryption check share an index. */
bool send_check_is_ambiguous(const struct send *send, unsigned failed);
/* Return the error for a direct chat in which one user has blocked the other. */
struct fault send_block_fault(const struct send *send);

#endif /* CHATD_MESSAGES_SEND_CHECKS_H_ */
