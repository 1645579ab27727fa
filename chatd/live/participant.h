/* chatd/live/participant.h -- tracks which locally connected devices are in a group call.
 *
 * Each device in a call is registered on the group's stream with client_claim. A device drops out
 * of the call if this front-end dies, if it is disconnected for PARTICIPANT_RECONNECT_MS, or if it
 * sends nothing for PARTICIPANT_SILENT_MS (as when a laptop is closed). If it returns sooner, the
 * other participants never see it leave.
 *
 * Borrows: struct rooms. Thread: the worker's. Bounds: one call per device. */
#ifndef CHATD_LIVE_PARTICIPANT_H_
#define CHATD_LIVE_PARTICIPANT_H_

#include "log/base/base.h"

struct rooms;
struct session;

enum {
    /* The time allowed to reconnect after a network change or a front-end restart. */
    PARTICIPANT_RECONNECT_MS = 8000,
    PARTICIPANT_SILENT_MS = 15000, /* The same as the timeout for a dead front-end. */
};

/* Register the session's device in the call in `chat`, and remove it from any other call. */
void participant_begin(struct session *session, struct slice chat);
/* Remove the session's device from the call in `chat`, or from any call if `chat` is empty. */
void participant_end(struct session *session, struct slice chat);
void participant_lost(struct session *session); /* Call when the connection has closed. */
void participant_stop(struct rooms *rooms);     /* Call when the worker stops. */

#endif /* CHATD_LIVE_PARTICIPANT_H_ */
