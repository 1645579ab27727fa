/* chatd/chat/meeting.h -- the participants of a group call.
 *
 * The participants are stored in the attribute "call" of the group's stream. The attribute is
 * replaced atomically, so two users cannot both get the last slot, and all front-ends agree. A
 * participant must remain a member of the group, and their front-end must keep reporting the device
 * as connected (a session claim; see chatd/live/participant.h). Otherwise any front-end that has
 * the chat loaded evicts the participant. One event marks the start of the call, and another marks
 * its end, when the last participant leaves.
 *
 * Thread: the worker's. Bounds: MEETING_MAX users, each with one device.
 * Format: the start event's seq and ordinal (TXN_SET_STAMP), then the start time in ms (varint).
 *         Each participant follows as a slice that contains {slice user, slice device, varint
 *         joined}. Later versions may add fields to that slice. In a group direct message, an
 *         empty slice follows, and then a slice for each user who has been in the call. The end
 *         event lists them, so that the others can see that they missed it. */
#ifndef CHATD_CHAT_MEETING_H_
#define CHATD_CHAT_MEETING_H_

#include "chatd/proto/ids.h"
#include "log/store/store.h"

struct message;
struct room;

enum { MEETING_MAX = 6 }; /* Calls are a full mesh, and a home uplink can carry five streams. */

struct attendee {
    char user[ID_BYTES_MAX], device[ID_BYTES_MAX];
    uint8_t user_len, device_len;
    seq_t joined; /* The seq at which the user joined the group. It changes if the user rejoins. */
    uint64_t known_ms; /* When this worker first saw the participant. */
};
struct attendance {
    seq_t seq; /* The call's start event, or 0 if there has never been a call. */
    uint64_t ordinal;
    int64_t began_ms;
    unsigned count;
    struct attendee all[MEETING_MAX]; /* In order of joining. */
};

static inline struct slice attendee_user(const struct attendee *attendee)
{
    return (struct slice){attendee->user, attendee->user_len};
}
static inline struct slice attendee_device(const struct attendee *attendee)
{
    return (struct slice){attendee->device, attendee->device_len};
}

/* Get the call's participants from the cached chat state, leaving out users who are no longer
 * allowed to take part. */
void meeting_participants(struct room *room, struct attendance *out);
/* Whether a call is in progress. */
bool meeting_is_active(const struct room *room);
/* attendance_remove removes `user`. attendance_add appends `user` with this device, and returns
 * false if the call is full. */
void attendance_remove(struct attendance *attendance, struct slice user);
MUST_CHECK bool attendance_add(struct attendance *attendance, struct slice user,
                               struct slice device, seq_t joined);

/* The parts of a transaction that sets the call's state. `check` detects concurrent changes. */
struct meeting_step {
    struct txn_check check;
    struct txn_set set;
    struct txn_record record; /* The start or end event; kind is 0 if there is none. */
    struct buf value, payload;
};
/* Build the transaction parts that set the call's state to `next` on behalf of `actor`. The caller
 * frees out->value and out->payload after sending. */
void meeting_step(struct room *room, const struct attendance *next, struct slice actor,
                  int64_t now_ms, struct meeting_step *out);

/* ---- state sent to clients ---- */

/* Append the field "call":{...} to a JSON object, unless the chat has never had a call. */
void meeting_write(const struct room *room, struct buf *out);

/* ---- callbacks of the subscription to the chat's stream, called by room.c ---- */

void meeting_item(struct room *room, const struct item_view *item);
void meeting_session(struct room *room, struct slice key, bool present);
void meeting_session_reset(struct room *room);
/* Called at the end of each transaction. If the participants changed, returns a message to push to
 * all subscribers, which the caller unrefs. Otherwise returns NULL. */
struct message *meeting_head(struct room *room);
/* Clear the call's state before the chat is reloaded, but remember what was last sent to
 * clients. */
void meeting_reload(struct room *room);
void meeting_free(struct room *room);

#endif /* CHATD_CHAT_MEETING_H_ */
