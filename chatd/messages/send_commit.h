/* chatd/messages/send_commit.h -- commits a send, and responds with its outcome.
 *
 * Thread: the worker's. */
#ifndef CHATD_MESSAGES_SEND_COMMIT_H_
#define CHATD_MESSAGES_SEND_COMMIT_H_

#include "chatd/messages/send.h"

/* Commit a prepared send. Its transaction is proposed after those of the device's earlier sends. */
void send_commit(struct send *send);

#endif /* CHATD_MESSAGES_SEND_COMMIT_H_ */
