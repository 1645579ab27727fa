/* chatd/live/attend.h -- which devices with a connection here are in a group's call.
 *
 * Each claims a session on the group's stream, so that it leaves the call when this front-end dies,
 * its connection is gone for ATTEND_BACK_MS, or nothing is heard of it for ATTEND_SILENT_MS, as of
 * a laptop that was closed. Whoever comes back sooner was never away for others.
 *
 * Borrows: rooms. Thread: the worker's. Bounds: one call of a device. */
#ifndef CHATD_LIVE_ATTEND_H_
#define CHATD_LIVE_ATTEND_H_

#include "log/base/base.h"

struct rooms;
struct session;

enum {
    ATTEND_BACK_MS = 8000,    /* A phone changes networks, a front-end is restarted. */
    ATTEND_SILENT_MS = 15000, /* As long as a front-end that died is waited for. */
};

/* The session's device is in the chat's call from now on, and in no other one. */
void attend_begin(struct session *session, struct slice chat);
/* It leaves that call; with an empty chat, whichever call it is in. */
void attend_end(struct session *session, struct slice chat);
void attend_lost(struct session *session); /* The connection is gone. */
void attend_stop(struct rooms *rooms);     /* The worker stops. */

#endif /* CHATD_LIVE_ATTEND_H_ */
