/* chatd/messages/send_prepare.h -- find out what a send's transaction needs. Thread: the worker's.
 */
#ifndef CHATD_MESSAGES_SEND_PREPARE_H_
#define CHATD_MESSAGES_SEND_PREPARE_H_

#include "chatd/messages/send.h"

/* This ends with send_commit or with a refusal. */
void send_prepare(struct send *send, struct seat *seat);

#endif /* CHATD_MESSAGES_SEND_PREPARE_H_ */
