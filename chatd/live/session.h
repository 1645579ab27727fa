/* chatd/live/session.h -- one client's connection, from its hello to its end.
 *
 *     NEW --hello--> ENTERING --answered--> OPEN --socket closed--> gone
 *      |                `- refused: closed; what is said meanwhile waits
 *      `- no hello in HELLO_MS: closed
 *
 * A session whose user's partition has no leader opens all the same, and nothing is done for it
 * until it is admitted.
 *
 * Owns:   its seats, watches and the calls that are not answered yet. Borrows: worker, conn.
 * Thread: the worker's.
 * Bounds: SESSION_CALLS_MAX requests without an answer, SESSION_FOLLOW_MAX chats followed. */
#ifndef CHATD_LIVE_SESSION_H_
#define CHATD_LIVE_SESSION_H_

#include "chatd/live/access.h"
#include "chatd/live/call.h"
#include "chatd/live/claim.h"
#include "chatd/live/person.h"
#include "chatd/live/queue.h"
#include "chatd/live/request_queue.h"
#include "chatd/live/seat.h"

enum {
    HELLO_MS = 10000,          /* The protocol's. */
    EXPIRY_WARNING_MS = 60000, /* The protocol's, before the token's end. */
    EXPIRY_TURN_MS = 3600000,  /* Looked at again this often: the clock may be set. */
    SESSION_CALLS_MAX = 4096,  /* 32 sends in 128 chats. */
    SESSION_INFLIGHT_MAX = 32, /* Sends without an answer in one chat: what a producer may have. */
    SESSION_FOLLOW_MAX = 2000,
    SESSION_CHATS_MAX = 2000, /* Chats of one user's list that are watched for inbox pushes. */
    SESSION_WATCH_MAX = 500,
    SESSION_POS_MAX = 500,    /* Chats in hello's pos. */
    SESSION_BEHIND_MAX = 500, /* Events pushed to a client that comes back; beyond: `far`. */
    SESSION_BACK_MS = 1000,   /* back_ms of hello. */
};

/* session.c's: who it is, */
struct session_who {
    char user[ID_BYTES_MAX], device[ID_BYTES_MAX];
    uint8_t user_len, device_len;
    bool lean; /* The client asked for fewer pushes. op_hello.c writes it. */
    uint64_t
        address; /* As conn_address; of a visit, its last request's. http_session.c writes that. */
    /* A namespace's session has these, and no person. chatd/streams/tenant.c writes them. */
    struct tenant *tenant;
    uint64_t tenant_token; /* Identifies which of the namespace's tokens the session used. */
    bool read_only;
    void (*leave_tenant)(struct tenant *tenant);
};
/* its hello while that has no answer, */
struct session_entry {
    bool under_way;
    struct budget_waiter *turn; /* While it waits for budget. op_hello.c writes it. */
};
/* and until when it may stay: before hello its deadline, then the token's end, and its warning. */
struct session_expiry {
    struct env_timer timer;
    int64_t at_ms;
    bool told;
};

/* Requests without an answer. call.c writes them. */
struct session_calls {
    struct call *first;
    unsigned count;
    unsigned changes_count; /* How many are chat changes; kept by chatd/groups/change.c. */
    size_t bytes;
};

/* seat.c's. */
struct session_seats {
    struct seat *by_chat;
    struct env_timer timer; /* Looks for seats that are in use no more. */
    bool keys;              /* It also subscribes to the `keys` push. key_push.c writes this. */
};

struct session {
    struct worker *worker;
    struct conn *conn;
    struct session *next, *prev; /* The worker's list. */
    bool visits;                 /* Of requests over HTTP. http_session.c writes it, */
    bool errand;                 /* and this: a front-end asks, in the user's name. */
    struct json_t *stream;       /* Owned, of an event stream. stream.c writes it. */
    bool open;                   /* hello was answered. */
    bool admitted;               /* The cluster says that this device may come in. */
    struct session_who who;
    struct session_entry entry;
    struct budget *budget; /* Retained; NULL until the user is authenticated. */
    struct request_queue request_queue;
    struct session_expiry expiry;

    struct session_calls calls;
    struct session_seats seats;
    unsigned following_count; /* Of them. follow.c writes it. */

    struct person *person;    /* Once open. person.c writes it, and the next two. */
    struct session *next_own; /* The person's list. */
    struct watch *watches;    /* By user. */

    struct access access;
    struct notes_sent notes;
    struct claim claim;
    struct inbox inbox;
    struct queue queue;
};

static inline struct slice session_user(const struct session *session)
{
    return (struct slice){session->who.user, session->who.user_len};
}
static inline struct slice session_device(const struct session *session)
{
    return (struct slice){session->who.device, session->who.device_len};
}
static inline struct slice session_claim(const struct session *session)
{
    return (struct slice){session->claim.text, session->claim.len};
}
/* Write <user>/<device>, what this session's sends are numbered for; borrowed from out. */
static inline struct slice session_producer(const struct session *session,
                                            char out[PRODUCER_BYTES_MAX])
{
    return producer_name(out, session_user(session), session_device(session));
}

/* The transport's handlers. */
void *session_opened(void *arg, struct conn *conn);
void session_frame(void *user, struct slice text);
void session_unblocked(void *user);
void session_closed(void *user);

/* What rooms tell the seats of all sessions. */
extern const struct room_calls SESSION_ROOM_CALLS;

/* Somebody says to be this user, on this device: what they ask for waits until that is judged. */
void session_enter(struct session *session, struct slice user, struct slice device);
/* The claim is authentic: from now on the session's work is charged to payer, and a connection
 * counts as one of theirs. False: there is no room for it, and *fault says why. That never happens
 * to an errand. */
MUST_CHECK bool session_authenticate(struct session *session, struct slice payer,
                                     struct fault *fault);
/* The call of hello has ended early. If it waits for budget, it runs now and frees itself. */
void session_cancel_hello(struct session *session);
/* They may come in: the session is open until expires_ms (since 1970). */
void session_accept(struct session *session, int64_t expires_ms);
/* hello was answered: do what was asked for meanwhile. */
void session_entered(struct session *session);
/* A renewed token: a minute before its end the client is told, at its end the session closes. */
void session_renew(struct session *session, int64_t expires_ms);

#endif /* CHATD_LIVE_SESSION_H_ */
