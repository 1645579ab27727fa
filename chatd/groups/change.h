/* chatd/groups/change.h -- a change of what a chat is, or of who is in it: chat.new, chat.set,
 * chat.add, call.join and the like.
 *
 * Each is one transaction on the chat whose checks hold at the commit point; then come the members'
 * lists (chatd/db/lists.h). Doing it twice does it once; a client that got no answer asks
 * again.
 *
 *     LOOKED AT --the room is as new as the chat--> JUDGED --committed--> FOLLOWED UP --> answered
 *                             ^---rejected: something changed meanwhile---'
 *
 * Owns:   the call. Borrows: the session's seat, which may go meanwhile. Thread: the worker's.
 * Bounds: CHANGES_MAX without an answer of a connection, CHANGE_USERS_MAX users in each. */
#ifndef CHATD_GROUPS_CHANGE_H_
#define CHATD_GROUPS_CHANGE_H_

#include "chatd/limits/budget.h"
#include "chatd/rpc/ops.h"
#include "chatd/rpc/rights.h"

/* What is said of a value that an earlier build of logd would not check. */
#define LEVEL_WANTED "can be this after the upgrade of the cluster is final"

enum {
    CHANGE_USERS_MAX = 500,
    CHANGES_MAX = 16, /* Each may read the lists of 500 people. */
};

struct change;
struct parts;

enum verdict {
    CHANGE_REFUSED,
    CHANGE_DONE, /* It is so already: the members' lists are written all the same. */
    CHANGE_GO,
    CHANGE_ASKS, /* Something outside of the chat: then it goes on by change_again. */
};

/* What happens to the subjects: their lists tell it. */
enum moves { MOVES_NOBODY, MOVES_IN, MOVES_OUT };

/* What an operation does, on the room as it is now. Judge and write run again when others changed
 * the chat in between. */
struct change_kind {
    enum moves moves;
    /* Whether the user may, and whom of the subjects it concerns; CHANGE_REFUSED: *fault says why.
     * `seq` of the change is the head's, `listed` and `listing` are as things are. */
    enum verdict (*judge)(struct change *change, struct room *room, struct fault *fault);
    /* The transaction; its first check is on the user who asks. */
    void (*write)(struct change *change, struct room *room, struct parts *parts);
    /* Optional. True: the rejection is final, as *fault and more, further members of it, say. */
    bool (*missed)(const struct change *change, const struct outcome *outcome, struct fault *fault,
                   struct buf *more);
    void (*answer)(const struct change *change, struct buf *ok); /* Optional: beside seq. */
    /* Optional: it is answered. err: 0, or why it was not done. */
    void (*ended)(struct change *change, int err);
};

/* One of those whom a change is about. */
struct subject {
    struct slice name; /* Behind all subjects. */
    bool concerned;    /* The transaction changes what they are. */
    bool listed;       /* They are or were members, so their list tells the chat. */
    struct listing listing;
};

struct change {
    struct call call;
    struct room_waiter waiter;
    struct client_query head;
    struct client_txn request;
    const struct change_kind *kind;
    struct budget_deposit deposit;
    char chat[CHAT_BYTES_MAX];
    uint8_t chat_len, user_len, producer_len;
    char user[ID_BYTES_MAX], producer[PRODUCER_BYTES_MAX];
    void (*admitted)(struct change *change); /* Private: see change_admit. */
    char *title, *settings;                  /* chat.new, chat.set; NULL: none, or they stay. */
    uint64_t if_version;                     /* chat.set; 0: whatever it is. */
    bool open;               /* It is an open group, or was one: the directory is to follow. */
    enum role role;          /* chat.role: theirs from now on. */
    struct vacancy *vacancy; /* chat.owner (op_owner.c); NULL: nothing was asked. */
    bool crowded;            /* change_fits found the group near a limit: see parts_admission. */
    bool adds_taken;
    unsigned attempts_count;
    seq_t seq;        /* Of its event; of the last one, when nothing changed. */
    uint64_t version; /* Of the stream after it. */
    size_t subjects_count;
    struct subject subjects[]; /* The creator of a new chat is the first. */
};

static inline struct slice change_chat(const struct change *change)
{
    return (struct slice){change->chat, change->chat_len};
}

static inline struct slice change_user(const struct change *change)
{
    return (struct slice){change->user, change->user_len};
}

/* A call for op about some users, whose names are copied. */
struct change *change_make(struct session *session, struct op *op, const struct change_kind *kind,
                           const struct slice users[], size_t count);
/* Look at the chat, and go on from there; or answer what is wrong with args. */
void change_begin(struct change *change, struct args *args, struct slice chat);
/* The same for a whole request {c, users}. */
void change_users(struct session *session, struct op *op, struct args *args,
                  const struct change_kind *kind);

/* Whether the user's role is higher than that of all subjects. */
MUST_CHECK bool change_outranks(const struct change *change, struct room *room,
                                struct fault *fault);
/* Whether all subjects are members. */
MUST_CHECK bool change_members(const struct change *change, struct fault *fault);
/* Whether the group stays within `limit-members` and `limit-bots` when the concerned subjects join.
 * room: NULL for a new group. */
MUST_CHECK bool change_fits(struct change *change, const struct room *room, struct fault *fault);
/* Count the concerned subjects against `limit-adds`, once however often the change is judged. */
MUST_CHECK bool change_take_adds(struct change *change, struct fault *fault);
/* Judge it anew, with the room as new as the chat; or answer err, if that is not 0. */
void change_again(struct change *change, int err);

/* ---- for chat.new, whose chat is not there yet ---- */

/* The arguments are wrong, or others of this connection are to be done first: args->fault. */
MUST_CHECK bool change_refused(const struct change *change, struct args *args);
/* Leave out those subjects who have blocked the user: they are not added by them. Then goes on, now
 * or later. */
void change_admit(struct change *change, void (*then)(struct change *change));
/* Send the transaction; the parts are freed. */
void change_send(struct change *change, struct parts *parts,
                 void (*done)(struct client_txn *, int, const struct outcome *, uint32_t));
/* Of its done: it was committed; write what follows, and answer. */
void change_committed(struct change *change, const struct outcome *outcome);
/* Of its done: the chat is there already. Go on with the room as new as that; query reads what the
 * answer needs beside it. */
void change_look(struct change *change, struct store_query query);
/* Answer the refusal, and free it. */
void change_fault(struct change *change, const struct fault *fault);

#endif /* CHATD_GROUPS_CHANGE_H_ */
