/* chatd/notify/push.h -- people who look at no device of theirs are told of messages.
 *
 * A feed of all that happens gives every message to one worker of the cluster. It finds who is in
 * the chat and has a subscription (audience.h), whether they want to hear of it now (recipient.h),
 * and asks their providers to tell them (delivery.h). Their apps show how many chats wait
 * (unread.h), and withdraw what is read elsewhere (reads.h); what stays unread may be mailed
 * (digest.h). A worker that dies in between leaves the rest to another, which may tell some of it
 * again: by its topic and its seq providers and devices know that. Thread: the worker's. Bounds:
 * those of the parts. Messages older than PUSH_OLD_MS are no news. */
#ifndef CHATD_NOTIFY_PUSH_H_
#define CHATD_NOTIFY_PUSH_H_

#include "chatd/worker.h"

enum { PUSH_OLD_MS = 15 * 60000 };

extern const struct job PUSH_JOB;

#endif /* CHATD_NOTIFY_PUSH_H_ */
