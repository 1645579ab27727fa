/* chatd/chat/room.h -- one chat as this worker knows it: its members, marks and latest events.
 *
 * A room is there while a connection of this worker has a seat in it. It follows the chat's stream
 * by one tail, encodes each event once, and tells its seats through struct room_calls.
 *
 *     LOADING --head, items and latest records came--> LIVE --tail ended--> LOADING
 *
 * A group that is needed only for inbox rows, receipts and raw history does not load all its
 * members. It has a summary instead (summary.h), and is not `loaded` until somebody calls
 * room_load_members.
 *
 * Owns:   the tail, what it learnt, the ring of latest events. Borrows: env and client of rooms.
 * Thread: the worker's. Seats are told from the tail's callbacks, never from inside a call here.
 * Bounds: EVENTS_MAX events in the ring; a seat that is further behind reads the store. */
#ifndef CHATD_CHAT_ROOM_H_
#define CHATD_CHAT_ROOM_H_

#include "chatd/chat/audience.h"
#include "chatd/chat/events.h"
#include "chatd/chat/reactions.h"
#include "chatd/chat/slow_mode.h"
#include "chatd/chat/thread_reads.h"
#include "chatd/db/chat_codec.h"
#include "chatd/db/table.h"
#include "chatd/limits/budget.h"
#include "chatd/net/transport.h"
#include "log/base/histogram.h"
#include "raft/client/client.h"
#include "raft/program/table.h"

enum {
    ROOM_LOAD_EVENTS = 16,        /* Loaded at the start. */
    ROOM_LOAD_MS = 10000,         /* As long as a request may wait for its leader. */
    ROOM_MARKS_MEMBERS_MAX = 256, /* Marks are pushed in rooms up to this size. */
    /* Once all rooms together cache more than ROOMS_EVENTS_BYTES, each event but the latest is
     * dropped after one to two times ROOM_EVENTS_MS. That still covers a client that reconnects. */
    ROOMS_EVENTS_BYTES = 4 * 1024 * 1024,
    ROOM_EVENTS_MS = 10000,
};

/* How far a summary has got with reading something. */
enum lookup { LOOKUP_NONE, LOOKUP_WANTED, LOOKUP_READING, LOOKUP_DONE };

/* A user who is a member, or was one and has marks still; or who is banned. Each worker has a copy
 * for every chat that it follows, so the fields are ordered to avoid padding. */
struct room_member {
    struct table_link link; /* In the room's members.by_user. */
    struct room_member *next, *marked_next;
    struct member_value value;
    seq_t recv, read;
    uint64_t read_ordinal;
    seq_t read_shown;   /* With reads_privately: the read mark that other members see. */
    seq_t marked_from;  /* With marked_visibly: the lowest position from which a mark has moved. */
    uint8_t *positions; /* In threads: the value of their attribute; NULL: there is none. */
    uint16_t positions_bytes;
    bool member : 1;
    bool banned : 1;
    bool marked : 1;          /* Its marks changed in the transaction under way, */
    bool marked_visibly : 1;  /* and others may know that. */
    bool marked_channel : 1;  /* With marked: more than thread positions has changed. */
    bool marked_threads : 1;  /* With marked: thread positions may have changed. */
    bool reads_privately : 1; /* The user has turned read receipts off. */
    uint8_t lookup;           /* An enum lookup. summary.c writes it. */
    uint8_t user_len;
    char user[];
};

/* Only members.c writes it. */
struct room_members {
    struct room_member *first, *last; /* In the order in which they became known. */
    struct table by_user;
    struct room_member *owner; /* NULL in a direct chat, or when they were erased. */
    struct receipts *receipts; /* Those that wait to be written. receipts.c writes this one. */
};

/* A place in a room; embedded in struct seat (chatd/live/seat.h). */
struct room_seat {
    struct room_seat *next, *prev; /* Private. */
    struct room_member *own;       /* Private: see room_seat_member. */
};

/* What a room tells each of its seats. None of them may free a seat. */
struct room_calls {
    /* An event: each one once, in order. Its marks and members come with the next head. */
    void (*event)(struct room_seat *seat, struct room_event *event);
    /* The event told last took user out of the chat. */
    void (*left)(struct room_seat *seat, struct slice user);
    /* A member's marks rose. *message: their push, or NULL until a seat encodes it (room_mark). */
    void (*mark)(struct room_seat *seat, const struct room_member *member,
                 struct message **message);
    /* The end of a transaction: the room is as the stream was at one moment. left: some members of
     * before may be none any more. It also runs when a summary has read more users. */
    void (*head)(struct room_seat *seat, bool left);
    void (*signal)(struct room_seat *seat, struct slice payload);
    /* Others are in the group's call than before; message: what tells it. After head. */
    void (*call)(struct room_seat *seat, struct message *message);
    /* The tail ended: the room loads again, and events in between may never be told. */
    void (*reload)(struct room_seat *seat);
};

/* All rooms of a worker. */
struct rooms {
    struct env *env;
    struct client *client;
    const struct room_calls *calls;
    struct budgets *budgets;
    struct room *by_chat;      /* Private. */
    size_t seats_count, bytes; /* Sums over all rooms. */
    size_t events_bytes;       /* The sum of their events_memory. */
    size_t events_bytes_max;   /* Above it, the largest caches shrink; 0: no limit. */
    struct reactions_cache reactions;
    struct thread_writers thread_writers;
    struct pending_load *searches_waiting; /* pending.c writes this and the next field. */
    unsigned searches_running;
    struct histogram events;         /* From their commit until they were handed to connections. */
    bool late;                       /* Marks wait. load.c writes it. */
    struct participant *participant; /* Devices here that are in calls. participant.c writes it. */
};

struct room_waiter {
    void (*ready)(struct room_waiter *waiter, int err); /* As client_late: not in time. */
    struct room_waiter *next;                           /* Private. */
    uint64_t version;                                   /* Private. */
    struct slice user;                                  /* Private: see room_when_known. */
    struct budget *payer;                               /* Private: who pays for what ready does. */
};

/* Whether a group is an unconverted direct message of version 0.3 (old_dm.h). */
enum old_dm { OLD_DM_UNKNOWN, OLD_DM_NO, OLD_DM_MAYBE, OLD_DM_YES };

/* What a chat says about itself. */
struct room_about {
    char *title;             /* NULL: none. */
    char *topic;             /* NULL: none. */
    char *settings;          /* JSON text; NULL: none. */
    struct chat_rules rules; /* What the settings say. */
    bool archived;           /* Nobody may write. */
    bool imported;           /* It has CHAT_IMPORT. */
    bool maybe_held;         /* It has or had a legal hold. */
    enum old_dm old_dm;      /* Cached by old_dm.c. */
    uint64_t version;        /* The version at which any of the above last changed. */
    struct roster roster;
};

/* The transaction that the tail is telling. Only room.c and members.c write it. */
struct room_change {
    struct room_member *marked; /* Members with marked set. */
    struct env_timer later;     /* To tell of them when there is less to do. */
    bool left;                  /* Members may have left. */
    bool shared;                /* More has changed than the events and members' receipts. */
    bool torn;                  /* Records or items came, and not yet the head that ends them. */
};

/* Private. */
struct room_loading {
    struct room_load *load;  /* The query under way. */
    struct env_timer timer;  /* It takes too long, or is to be tried again. */
    struct summary *summary; /* NULL: the room loads all members. */
};

/* Private. */
struct room_expiry {
    struct env_timer timer;
    seq_t through; /* The last event that was cached when the timer was started. */
};

/* What limits are checked against. Only room.c and members.c write it. */
struct room_usage {
    size_t bytes;        /* Roughly the room's memory, without events. */
    size_t events_bytes; /* As last added to the sum in struct rooms. */
    unsigned seats_count;
    unsigned bots_count;      /* Among the members. */
    struct audience audience; /* audience.c writes this one. */
};

struct room {
    UT_hash_handle hh; /* Of rooms, by chat. */
    struct rooms *rooms;
    char chat[CHAT_BYTES_MAX];
    uint8_t chat_len;
    bool loaded; /* LIVE. */
    struct stream_head head;
    struct room_members members;
    unsigned members_count; /* Those with member set. */
    struct room_about about;
    struct {
        uint64_t trimmed, hidden; /* The last ordinals that retention removed and hid, or 0. */
    } expired;
    uint64_t bans;             /* Version of the last ban; 0: there was none. */
    uint64_t reactions_erased; /* The version of CHAT_REACTIONS_ERASED; 0: there is none. */
    seq_t replies_since;       /* The seq in CHAT_REPLIES; 0: there is none. */
    bool alls;                 /* Some message mentioned everybody. */
    bool settled;              /* All sessions on it were told. meeting.c writes it, */
    struct meeting *meeting;   /* and who is in its call; NULL: there never was one. */
    struct events events;      /* The latest. */
    struct slow_mode pace;     /* Who wrote lately. */
    struct room_usage usage;
    struct room_seat *seats;
    struct room_waiter *waiters;
    struct client_tail *tail;
    struct room_loading loading;
    struct room_change change;
    struct room_expiry expiry;
};

static inline struct slice room_chat(const struct room *room)
{
    return (struct slice){room->chat, room->chat_len};
}

/* Take a seat for user in the chat's room; a new room loads. Not from inside a room's calls. */
struct room *room_enter(struct rooms *rooms, struct slice chat, struct room_seat *seat,
                        struct slice user);
/* From now on, the room has all members instead of a summary. */
void room_load_members(struct room *room);
/* Whether the room has the chat's description, its latest events, and the rows of this user, who
 * has a seat. A loaded room always does. */
bool room_knows(struct room *room, struct slice user);
/* Give it up. The room goes with its last seat, and ends its waits with ERR_CANCELED. */
void room_leave(struct room *room, struct room_seat *seat);

/* waiter->ready runs once: at once when the room is loaded, otherwise when it is, or could not be
 * within ROOM_LOAD_MS, or its last seat was given up (ERR_CANCELED). */
void room_when_loaded(struct room *room, struct room_waiter *waiter);
/* The same, when the room knows of the stream's version: it then is as after one transaction. */
void room_when_changed(struct room *room, uint64_t version, struct room_waiter *waiter);
/* The same, once room_knows the user (borrowed until then). */
void room_when_known(struct room *room, struct slice user, uint64_t version,
                     struct room_waiter *waiter);

/* Whether an item of a chat only says how far *user has got, or who may see that. */
bool item_is_receipt(const struct item_view *item, struct slice *user);

struct room_member *room_member_find(struct room *room, struct slice user);
/* The same for the user who has this seat, without a search once they were found. */
struct room_member *room_seat_member(struct room *room, struct room_seat *seat, struct slice user);
/* Whether a member found, or NULL, is or was one: a group gives marks to all who join. */
static inline bool room_was_member(const struct room_member *member)
{
    return member != NULL && (member->member || member->recv > 0);
}
/* The member's role, ROLE_NONE for others. */
enum role room_role(struct room *room, struct slice user);
/* The member's read mark, as viewer may see it. */
seq_t room_read_shown(const struct room_member *member, struct slice viewer);
/* Whether viewer may know that the member has seen the event at seq. thread: its root, or 0. */
bool room_has_seen(const struct room *room, const struct room_member *member, struct slice viewer,
                   seq_t seq, seq_t thread);
/* The ordinal of the last message that does not count as unread, apart from seen ranges. */
uint64_t room_read_ordinal(const struct room *room, const struct room_member *member);
/* Append `from`, `skipped` and `ranges` of a member's mark. */
void room_kept_write(const struct room *room, const struct room_member *member, struct slice viewer,
                     struct buf *out);
/* Appends `users`: some members, after whom clients name a group that has no title. */
void room_write_some_members(const struct room *room, struct buf *out);
/* Append the fields of a member's mark but for the chat. thread: the root for `th_read`, or 0. */
void room_mark_write(const struct room *room, const struct room_member *member, struct slice viewer,
                     seq_t thread, struct buf *out);
/* {"mark":...} of a member; the caller unrefs. */
struct message *room_mark(const struct room *room, const struct room_member *member,
                          struct slice viewer, seq_t thread);
/* The first event this member may see. A user whom the room does not know as one sees nothing. */
seq_t room_first_visible(struct room *room, struct slice user);
/* What decides the member's read positions in threads; borrowed until the room next changes. */
struct thread_reads room_thread_reads(const struct room *room, const struct room_member *member);
/* An event of the ring, or NULL. */
struct room_event *room_event_find(struct room *room, seq_t seq);
/* Whether an event of this kind changes a message, re, that the user may not read: they get it
 * without its body. */
bool room_hides(struct room *room, struct slice user, uint16_t kind, seq_t re);

/* The worker stops: its rooms have no seats left. No callback runs. */
void rooms_stop(struct rooms *rooms);

#endif /* CHATD_CHAT_ROOM_H_ */
