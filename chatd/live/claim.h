/* chatd/live/claim.h -- of two connections of one device the later one stays.
 *
 * Each claims its device in the cluster, on the user's stream, by a text that is larger for the
 * later one. A connection that hears of a larger claim than its own closes.
 *
 *     claim = term of the leader that heard of it first, time, chance: 8, 12 and 16 hex digits
 *
 * Behind it the cluster is told whether somebody looks at the device: "+", "-", or nothing when the
 * client does not say. That is no part of the order.
 *
 * Front-ends' clocks may differ: two connections that one leader knew are put in order by
 * claim_outlive. A new leader may hear of the later one first, whose term is larger then.
 * Thread: the worker's. */
#ifndef CHATD_LIVE_CLAIM_H_
#define CHATD_LIVE_CLAIM_H_

#include "log/env/env.h"

struct session;

enum { CLAIM_BYTES = 40 };

enum looked { LOOKED_UNKNOWN, LOOKED_AT, LOOKED_AWAY };

/* A session's. Only claim.c writes it. */
struct claim {
    char text[CLAIM_BYTES];
    uint8_t len;
    uint64_t made_ms;         /* When the first one was made. */
    bool heard;               /* The cluster told of it: a larger one came later. */
    enum looked looked, said; /* Now, and as the cluster was told. */
    struct env_timer timer;   /* It is not told more often than this. */
};

void claim_open(struct session *session);  /* The session is open: make its claim. */
void claim_close(struct session *session); /* It ends. */
void claim_say(struct session *session);   /* Tell the cluster, until the device is released. */
/* Somebody looks at the device, or does no longer: told at once, or CLAIM_LOOK_MS after the last
 * time. */
void claim_look(struct session *session, enum looked looked);
/* What a claim of any device says of that. */
enum looked claim_looked(struct slice claim);

/* claim was there before this session, whatever the clocks say: the session's becomes larger. */
void claim_outlive(struct session *session, struct slice claim);
/* Both are connections of one device to this worker, and older is the older one. */
void claim_replace(struct session *session, struct session *older);
/* The cluster tells of this device's claim: the older connection closes. */
void claim_told(struct session *session, struct slice claim);

#endif /* CHATD_LIVE_CLAIM_H_ */
