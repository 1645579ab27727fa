/* chatd/messages/quote.h -- one message as a user may read it now, with its latest text: for a
 * report of it, and to be forwarded.
 *
 * The message is read, then what refers to it, then its latest edit. That the user is a member is
 * checked by each read. Owns: the rows that were read. Thread: the worker's. */
#ifndef CHATD_MESSAGES_QUOTE_H_
#define CHATD_MESSAGES_QUOTE_H_

#include "chatd/rpc/reading.h"

/* At the head of a request's own memory. */
struct quote {
    struct reading reading; /* Begun, for the message's chat. */
    seq_t seq;
    const char *field; /* Of the request, that gave seq: for the refusal. */
    bool any_kind;     /* Also a call, reaction, pin or edit that a member sent. */
    /* Once. refusal: NULL, or why there is nothing to be quoted. */
    void (*told)(struct quote *quote, const struct fault *refusal);

    struct record_view message; /* Answers: borrowed from what follows. */
    struct record_view edit;    /* The latest; seq 0: it was not edited. */
    struct buf rows[2];         /* Private. */
};

/* Ask for it. The seat is there. */
void quote_ask(struct quote *quote);
/* Free it, without an answer if there was none. */
void quote_close(struct quote *quote);

#endif /* CHATD_MESSAGES_QUOTE_H_ */
