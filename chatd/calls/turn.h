/* chatd/calls/turn.h -- credentials for the TURN relays. Thread: the task's. */
#ifndef CHATD_CALLS_TURN_H_
#define CHATD_CALLS_TURN_H_

#include "chatd/task/task.h"

struct turn_login {
    struct slice username, password; /* In the task's memory. */
};
/* Create credentials that are valid for a day. `secret` is the secret shared with the relays. */
struct turn_login turn_login(struct task *task, const char *secret, const char *user);

#endif /* CHATD_CALLS_TURN_H_ */
