/* chatd/messages/online.h -- turn a mention of MENTION_ONLINE into mentions of the members who are
 * connected.
 *
 * The record is tagged with each of them as for an ordinary mention, so unread counts,
 * notifications and the activity list need no special case. If too many members are online, or the
 * group is too large to check, the message mentions everybody instead. It may therefore notify too
 * many users, but never too few.
 * Thread: the worker's. */
#ifndef CHATD_MESSAGES_ONLINE_H_
#define CHATD_MESSAGES_ONLINE_H_

#include "chatd/messages/send.h"

/* Replace the @online mention in send->mentions with the connected members. This needs a round trip
 * to the log store, and waits at most two seconds. */
void mention_online(struct task *task, struct send *send);

#endif /* CHATD_MESSAGES_ONLINE_H_ */
