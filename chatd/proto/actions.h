/* chatd/proto/actions.h -- validates the buttons and menus in the body of a bot's message, so
 * that the bot learns of a mistake, and not the user who clicks.
 * Thread: any; no state. Tests: actions_test. */
#ifndef CHATD_PROTO_ACTIONS_H_
#define CHATD_PROTO_ACTIONS_H_

#include "chatd/proto/args.h"

enum {
    ACTIONS_MAX = 100,         /* In one message. */
    ACTION_ID_BYTES_MAX = 520, /* Fits Slack's block_id and action_id together. */
    ACTION_VALUE_BYTES_MAX = 8000,
};

/* Fail `args` with the first invalid field of `b.actions`, if there is one. */
void actions_validate(struct args *args);

#endif /* CHATD_PROTO_ACTIONS_H_ */
