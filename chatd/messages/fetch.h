/* chatd/messages/fetch.h -- read one message with its latest text, as a user may see it now.
 * Reports and forwards use it to copy the message.
 *
 * Every read checks that the user is a member. Thread: the worker's. */
#ifndef CHATD_MESSAGES_FETCH_H_
#define CHATD_MESSAGES_FETCH_H_

#include "chatd/rpc/rpc.h"

struct message_fetch {
    struct call *call; /* The user's request. It must be subscribed to the chat (call_seat). */
    struct slice chat, user;
    seq_t seq;
    const char *field; /* The request field that `seq` came from, for error messages. */
    bool any_kind;     /* Also accept a call, reaction, pin or edit that a member sent. */

    struct record_view message; /* The results start here. They are allocated from the task. */
    struct record_view edit;    /* The latest edit. Its seq is 0 if there is none. */
    /* The chat is encrypted now, although the message may be older and unencrypted. */
    bool chat_encrypted;
};

/* Read the message. On failure, returns false and sets *fault. The fault's kind is FAULT_GONE if
 * the message was deleted or has expired, and FAULT_NOCHAT if the user may not read it. */
MUST_CHECK bool message_fetch(struct task *task, struct message_fetch *fetch, struct fault *fault);

#endif /* CHATD_MESSAGES_FETCH_H_ */
