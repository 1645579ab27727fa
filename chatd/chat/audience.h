/* chatd/chat/audience.h -- what it costs to deliver an event or a note to a chat's readers.
 *
 * Workers deliver in parallel, so the sender pays for the worker with the most readers, on any
 * front-end. That worker reports its count to the others with a signal on the chat's stream. It
 * does so only while it delivers, so the count is unknown when a burst begins. Until then, a
 * deposit for all members (audience_estimate_ns) limits how many sends are in flight.
 *
 * A reader is a connection that follows the chat, or gets its inbox row.
 * Thread: the worker's. Tests: burst_test. */
#ifndef CHATD_CHAT_AUDIENCE_H_
#define CHATD_CHAT_AUDIENCE_H_

#include "log/base/base.h"

struct room;

/* Part of a room. Only audience.c writes it. */
struct audience {
    unsigned reported;      /* The highest count that a worker has reported lately. */
    uint32_t unreported_ns; /* This worker's deliveries since a report last covered its readers. */
    uint64_t expires_ms;    /* When `reported` stops counting. */
    uint64_t notes_full_us; /* When the allowance for notes will be full again. */
};

/* The cost of delivering a body of this size to the known readers. */
uint64_t audience_cost_ns(const struct room *room, size_t bytes);
/* The same if all members are connected. */
uint64_t audience_estimate_ns(const struct room *room, size_t bytes);
/* Charge the known cost to the current payer. Does nothing if `room` is NULL. */
void audience_charge(const struct room *room, size_t bytes);

/* Record that this worker delivers a body of this size. */
void audience_delivering(struct room *room, size_t bytes);
/* Handle a signal on the chat's stream. Returns true if it is a note that should be delivered. */
bool audience_signal(struct room *room, struct slice signal);

#endif /* CHATD_CHAT_AUDIENCE_H_ */
