/* chatd/messages/send.h -- one `send` under way, as the files that take part in it see it.
 *
 * op_send.c reads the request and proposes the transaction, send_done.c answers; send_look.c finds
 * out before what the sender may, and about which message it is. Thread: the worker's. */
#ifndef CHATD_MESSAGES_SEND_H_
#define CHATD_MESSAGES_SEND_H_

#include "chatd/live/direct.h"
#include "chatd/messages/followers.h"
#include "chatd/messages/metadata.h"
#include "chatd/messages/permissions.h"
#include "chatd/rpc/rights.h"
#include "chatd/worker.h"

/* Places of the checks in the transaction of a message that is about no other: the one that did
 * not hold is stored. */
enum {
    SEND_CHECK_MEMBER,
    SEND_CHECK_HEAD,
    SEND_CHECKS,
};

/* Places of checks that do not hold, each for a reason that is known before: a number has its
 * outcome by them, unless it was used before. No other send has so many checks. Stored: never
 * change them. */
enum send_refused {
    SEND_SILENCED = 15,
    SEND_NO_ORIGINAL,
    SEND_NOT_READ,
    SEND_NO_EVENT,
    SEND_NO_THREAD,
    SEND_NO_FILE,
    SEND_REFUSED_END
};

struct attached; /* chatd/messages/attach.h */

/* send_look.c: what was found out before. */
struct send_look {
    struct room_waiter loaded;
    struct about_facts facts;
    struct followers followers; /* Of the thread. */
    char author[ID_BYTES_MAX];  /* Of the message that it hangs on. */
    uint8_t author_len;
    enum send_refused unknown; /* It names an event that never was; 0: it does not. */
    bool quiet;                /* Only owners and admins write in the chat. */
    unsigned named_count; /* The first of the mentions are users it names; the others follow its
                             thread. */
    bool unreacts;        /* It deletes a reaction. */
    /* When an edited copy is forwarded: the `fwd` that it would have had before the edit. */
    char unedited_origin[ID_BYTES_MAX + 40];
    bool forwards;          /* It says what another message says (chatd/messages/forward.h). */
    struct attached *files; /* NULL: it has none. attach.c writes it. */
};

/* What it takes, and the place of those checks in the transaction; 0: there are none. */
struct send_may {
    enum right right;
    unsigned at, count;
    enum send_refused refused; /* 0: it is not. */
    int64_t silent_ms;         /* The sender is silenced until then; 0: they are not. */
};

/* What the log store said. */
struct send_end {
    uint64_t proposed_us; /* When it was asked. */
    bool judged;          /* It did. */
    struct outcome outcome;
    bool trimmed;        /* A duplicate whose record retention took. */
    unsigned told_count; /* Of the mentions: whom the message told. */
};

struct send {
    struct call call;
    struct direct_waiter direct;
    struct client_txn request;
    struct client_query again; /* The record of a duplicate; before, of the message it is about. */
    char chat[CHAT_BYTES_MAX];
    uint8_t chat_len;
    char producer[PRODUCER_BYTES_MAX];
    uint8_t user_len, producer_len;
    enum event_kind kind; /* EVENT_NONE: void. */
    bool head_given;
    unsigned key_tries; /* With a key in place of n; 0: it has an n. */
    uint64_t n;
    seq_t if_head;
    seq_t re;     /* The event that it changes or answers; 0: none. */
    seq_t thread; /* The message in whose thread it is; 0: in none. */
    struct send_look look;
    struct send_may may;
    bool paced; /* It counts for the group's pace. */
    struct send_end end;
    struct sending sending;
    struct buf reply;         /* Once decided. */
    struct buf payload;       /* The body, and what goes on behind it. */
    struct mentions mentions; /* In memory. */
    char memory[];
};

/* The message that must be there; 0: none. */
static inline seq_t send_about(const struct send *send)
{
    if (send->kind == EVENT_NONE || send->kind == EVENT_CALL) return 0;
    return send->kind == EVENT_MSG ? send->thread : send->re;
}

static inline struct slice send_chat(const struct send *send)
{
    return (struct slice){send->chat, send->chat_len};
}

static inline bool send_is_direct(const struct send *send)
{
    return send->chat[0] == 'd'; /* arg_chat has checked all of it. */
}

static inline struct slice send_user(const struct send *send)
{
    return (struct slice){send->producer, send->user_len};
}

static inline struct slice send_producer(const struct send *send)
{
    return (struct slice){send->producer, send->producer_len};
}

/* The session's seat there, which keeps what is open; NULL when there is none, or no session. */
static inline struct seat *send_seat(struct send *send)
{
    return send->call.session == NULL ? NULL : seat_find(send->call.session, send_chat(send));
}

/* All that it says is there: find out what else it takes, and go. */
void send_begin(struct send *send, struct seat *seat);
/* The room is loaded, and with it all is found out: send_ready follows, or send_refuse. */
void send_look(struct send *send, struct room *room);
void send_ready(struct send *send); /* It may go, when those before it went. */
/* Its turn has come: propose the transaction. send_done follows. */
void send_go(struct sending *sending);
void send_done(struct client_txn *request, int err, const struct outcome *outcome,
               uint32_t after_ms);
/* Something was said in a thread: tell who follows it. send_ok follows. */
void send_said(struct send *send);
/* Raise the sender's read position in the thread to their reply, then call send_ok. */
void send_reply_ok(struct send *send, seq_t thread);
void send_ok(struct send *send); /* Answer with what became of it. */
/* In a direct chat one has blocked the other: who did it is told to them alone. */
struct fault send_block_fault(const struct send *send);
/* Refuse, with used and the last number that is known to be used. */
void send_refuse(struct send *send, const struct fault *fault, bool used);

#endif /* CHATD_MESSAGES_SEND_H_ */
