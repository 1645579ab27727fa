/* chatd/chat/meeting.h -- a group's call: who is in it.
 *
 * It lies in the group's own stream, attribute "call", which is changed as a whole: so of two who
 * come for the last place one gets it, and all front-ends see the same. Whoever is in it is so
 * while they are a member, and while the front-end of their device claims a session on the stream
 * (chatd/live/attend.h): any front-end that has the room takes out those of whom that is no
 * longer so.
 * The call begins with an event, and ends with another one when the last one leaves.
 *
 * Thread: the worker's. Bounds: MEETING_MAX people, each with one device.
 * Format: a stamp (TXN_SET_STAMP) of the event that it began with, varint wall clock in ms, then
 * for each a slice {slice user, slice device, varint joined}. Later builds may append to those. */
#ifndef CHATD_CHAT_MEETING_H_
#define CHATD_CHAT_MEETING_H_

#include "chatd/proto/ids.h"
#include "log/store/store.h"

struct message;
struct room;

enum {
    MEETING_MAX = 6
}; /* Each sends sound and picture to each: five times up is what homes do. */

struct attendee {
    char user[ID_BYTES_MAX], device[ID_BYTES_MAX];
    uint8_t user_len, device_len;
    seq_t joined;      /* The group, as in struct member_value: one who came back is another. */
    uint64_t known_ms; /* To this room, since then. */
};
struct attendance {
    seq_t seq; /* The event with which the call began; 0: there never was one. */
    uint64_t ordinal;
    int64_t began_ms;
    unsigned count;
    struct attendee all[MEETING_MAX]; /* In the order in which they came. */
};

static inline struct slice attendee_user(const struct attendee *attendee)
{
    return (struct slice){attendee->user, attendee->user_len};
}
static inline struct slice attendee_device(const struct attendee *attendee)
{
    return (struct slice){attendee->device, attendee->device_len};
}

/* Who is in it, as the room knows: members all of them. */
void meeting_now(struct room *room, struct attendance *out);
/* Whether somebody is. */
bool meeting_on(const struct room *room);
/* Take user out, or put them last, on this device. False: there is no place. */
void attendance_remove(struct attendance *attendance, struct slice user);
MUST_CHECK bool attendance_add(struct attendance *attendance, struct slice user,
                               struct slice device, seq_t joined);

/* The parts of a transaction after which the call is as next, if nobody changes it before. */
struct meeting_step {
    struct txn_check check;
    struct txn_set set;
    struct txn_record record; /* It begins or ends. kind 0: neither. */
    struct buf value, payload;
};
/* actor: who does it. The caller frees value and payload once it is sent. */
void meeting_step(struct room *room, const struct attendance *next, struct slice actor,
                  int64_t now_ms, struct meeting_step *out);

/* ---- for rows and pushes ---- */

/* Append "call":{...} to a chat's row; nothing in a chat that never had one. */
void meeting_write(const struct room *room, struct buf *out);

/* ---- what the room's tail tells; room.c calls them ---- */

void meeting_item(struct room *room, const struct item_view *item);
void meeting_session(struct room *room, struct slice key, bool present);
void meeting_session_reset(struct room *room);
/* The end of a transaction. The push for all seats when others are in the call than before, which
 * the caller unrefs; or NULL. */
struct message *meeting_head(struct room *room);
/* The room loads again: what was told so far stays told. */
void meeting_reload(struct room *room);
void meeting_free(struct room *room);

#endif /* CHATD_CHAT_MEETING_H_ */
