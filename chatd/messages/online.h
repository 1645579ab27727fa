/* chatd/messages/online.h -- turn a mention of MENTION_ONLINE into mentions of the members who are
 * connected.
 *
 * The record then has ordinary tags, so counts, notifications and the activity list need to know
 * nothing about it. If too many are online, or the group is too large to find out, the message
 * mentions everybody instead: it may reach too many, but never too few.
 * Thread: the worker's. */
#ifndef CHATD_MESSAGES_ONLINE_H_
#define CHATD_MESSAGES_ONLINE_H_

#include "chatd/messages/send.h"

/* Change send->mentions. This takes a round trip to the log store, and at most two seconds. */
void mention_online(struct task *task, struct send *send);

#endif /* CHATD_MESSAGES_ONLINE_H_ */
