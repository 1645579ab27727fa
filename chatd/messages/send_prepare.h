/* chatd/messages/send_prepare.h -- gathers the data that a send's transaction needs.
 *
 * Thread: the worker's. */
#ifndef CHATD_MESSAGES_SEND_PREPARE_H_
#define CHATD_MESSAGES_SEND_PREPARE_H_

#include "chatd/messages/send.h"

/* Prepare the send, possibly asynchronously, and then either call send_commit or reject it. */
void send_prepare(struct send *send, struct seat *seat);

#endif /* CHATD_MESSAGES_SEND_PREPARE_H_ */
