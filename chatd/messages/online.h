/* chatd/messages/online.h -- turn a mention of MENTION_ONLINE into mentions of the members who are
 * connected (chatd/chat/bulk_mentions.h).
 *
 * A member whose presence cannot be read counts as connected. An outage may therefore notify too
 * many users, but never too few.
 * Thread: the worker's. Tests: group_mentions_test. */
#ifndef CHATD_MESSAGES_ONLINE_H_
#define CHATD_MESSAGES_ONLINE_H_

#include "chatd/messages/send.h"

/* Replace the send's mention of @online with mentions of the connected members. This needs a round
 * trip to the log store for every few hundred members. Returns 0, or sets *fault. */
MUST_CHECK int mention_online(struct task *task, struct send *send, struct fault *fault);

#endif /* CHATD_MESSAGES_ONLINE_H_ */
