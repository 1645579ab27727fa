/* chatd/notify/rings.h -- push notifications for calls.
 *
 * The event that starts a call rings each member's devices. A second notification replaces the ring
 * once the member has answered, declined or missed the call. The worker learns which from the notes
 * that devices exchange (chatd/live/note.h), and from the event that ends the call. A call in a
 * channel does not ring: it causes one notification, which is never replaced.
 *
 * Nothing here is saved, because a ring is worthless by the time another front-end has taken over.
 * Borrows: `audiences` and `recipients`. Thread: the worker's. Tests: push_call_test.
 * Bounds: RINGS_MAX members at once, each for at most NEWS_RING_MS. Each caller has a rate limit in
 * total, and another for each member. Calls beyond these limits appear only in their chat. */
#ifndef CHATD_NOTIFY_RINGS_H_
#define CHATD_NOTIFY_RINGS_H_

#include "chatd/notify/audience.h"
#include "chatd/notify/recipient.h"

enum {
    RINGS_MAX = RECIPIENTS_MAX / 2, /* Each keeps a recipient from being evicted. */
    RING_SUBSCRIBERS_MAX = 100,     /* A call in a chat with more subscribers notifies nobody. */
    /* One caller may ring one member this often without an answer, and then once per interval. */
    RING_PAIR_BURST = 5,
    RING_PAIR_INTERVAL_MS = 5 * 60000,
    /* The same for the sum of a caller's calls and of the members that these try to reach. */
    RING_CALLER_BURST = 300,
    RING_CALLER_INTERVAL_MS = 1000,
};

/* To initialize it, set the first three fields and zero the rest. */
struct rings {
    struct worker *worker;
    struct audiences *audiences;
    struct recipients *recipients;
    struct ring *by_chat;
    struct ring_limit *limits; /* The least recently used is first. */
    unsigned callees_count, tasks_count;
};

/* Handle an EVENT_CALL from the feed. Both arguments are borrowed until it returns. */
void rings_record(struct rings *all, struct slice chat, const struct record_view *record);
void rings_stop(struct rings *all); /* Call before recipients_stop. */

#endif /* CHATD_NOTIFY_RINGS_H_ */
