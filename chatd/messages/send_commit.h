/* chatd/messages/send_commit.h -- commit a send, and answer with its outcome. Thread: the worker's.
 */
#ifndef CHATD_MESSAGES_SEND_COMMIT_H_
#define CHATD_MESSAGES_SEND_COMMIT_H_

#include "chatd/messages/send.h"

/* The send is prepared. It is proposed as soon as the device's earlier sends have been. */
void send_commit(struct send *send);

#endif /* CHATD_MESSAGES_SEND_COMMIT_H_ */
