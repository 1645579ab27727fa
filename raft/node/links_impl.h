/* raft/node/links_impl.h -- the inside of the links, shared by links*.c alone.
 *
 * Each file has structs here, embedded in struct links and its peers, whose fields it alone writes;
 * the others call its functions. The other fields are written by links.c. */
#ifndef RAFT_NODE_LINKS_IMPL_H_
#define RAFT_NODE_LINKS_IMPL_H_

#include "raft/node/links.h"
#include "raft/node/links_queue.h"
#include "raft/node/seen.h"

enum { REFUSAL_LOG_MS = 5000 }; /* A peer that keeps trying must not fill the log. */

struct link_conn;
struct link_peer;

/* ---- links_send.c: frames, urgent and patient items ---- */

/* Of one connection that we made. */
struct link_sending {
    size_t frame_at;        /* Of the open frame in the connection's buffer; SIZE_MAX: none. */
    uint64_t unanswered_ms; /* When the first item was sent after the last answer; 0: none was. */
    batch_t told;           /* The place of our log that the peer was told last. */
    uint64_t told_version;  /* seen_version when it was told all places last, */
    uint64_t told_ms;       /* and when. */
    struct buf lazy;        /* Items for the next frame. */
    struct link_queue patient;
    bool deferred;   /* All patient items are deferred ones. */
    size_t piece_at; /* Bytes of its front item that were sent as pieces. */
};

/* Of all of them. */
struct links_sending {
    batch_t durable;          /* Up to where our log is durable. */
    uint8_t flags;            /* LINK_STATE_*, sent with each frame. */
    struct buf *open;         /* Between links_begin and links_end: where the item goes, */
    size_t item_at;           /* and where its bytes begin. */
    struct link_queue *queue; /* The queue that `open` belongs to, if the item is patient. */
    uint64_t frames_sent, bytes_sent;
};

/* ---- links_out.c: the connections that this node makes ---- */

enum link_out_state {
    OUT_DOWN,     /* Until retry_ms. */
    OUT_DIALING,  /* Looks up the name, connects. */
    OUT_GREETING, /* HELLO is on its way. */
    OUT_GREETED,  /* WELCOME came. */
    OUT_UP,       /* Both nodes take part: items are sent. */
    OUT_STATES
};

/* One to each peer for each class. */
struct link_out {
    struct link_peer *peer;
    enum link_class class;
    enum link_out_state state;
    struct link_conn *conn; /* NULL while DOWN. */
    uint64_t since_ms;      /* When it began to connect; from GREETING on, when it was open. */
    uint64_t dial_ms;       /* DIALING: when the name was known. */
    bool slow_told;         /* That the name takes long was logged. */
    uint64_t peer_id;       /* From GREETED on: the raft id that answered. */
    struct link_alive said; /* What it said of itself last; level 0: nothing yet. */
    uint64_t retry_ms;
    uint32_t backoff_ms; /* The pause after the next failure. */
    struct link_sending sending;
};

/* What answers at a peer's address, and what was logged about it. */
struct link_target {
    uint64_t start;      /* The last start of the node that answered; 0: none said. */
    uint64_t answers;    /* ALIVE frames so far. */
    uint64_t there_ms;   /* When the peer connected to us last. */
    uint64_t refusal_ms; /* When a refusal was logged last. */
    int down_err;        /* Why it cannot be reached, as logged last; 0: it could. */
};

struct links_dialing {
    uint32_t count;         /* Connections made so far: each HELLO carries its number. */
    uint64_t refused_count; /* By peers. */
};

/* ---- links_in.c: the connections that peers make ---- */

enum link_caller_state {
    CALLER_NEW,      /* Until HELLO. */
    CALLER_WAITING,  /* Until the peer's address has answered who it is. */
    CALLER_BELIEVED, /* It is the peer: items are read. */
    CALLER_STRANGER, /* It is no peer: its map is waited for. */
    CALLER_RELAYED,  /* It is a client's, and has another owner now. */
    CALLER_STATES
};

/* An accepted connection. */
struct link_caller {
    enum link_caller_state state;
    uint64_t since_ms;
    struct link_hello hello; /* After NEW. */
    uint64_t answers;        /* The target's, when HELLO came. */
    uint64_t alive_ms;       /* When ALIVE was sent last. */
    bool owes_alive;
    struct buf pieces; /* Of an item that is not whole yet. */
};

/* The connection of a peer that is believed, and the last that was. */
struct link_in {
    struct link_conn *conn;
    uint64_t from;        /* The newest seen: raft id, */
    uint64_t boot, start; /* start of it, */
    uint32_t count;       /* connection of that. */
};

/* What a peer sent with its last frame of items. */
struct link_heard {
    uint64_t from; /* Raft id. */
    uint64_t ms;   /* By env_passed_ms; 0: never. */
    struct link_state state;
};

struct links_accepting {
    unsigned greetings;     /* Connections that are not BELIEVED. */
    uint64_t refusal_ms;    /* When a refusal was logged last. */
    uint64_t refused_count; /* By us. */
    uint64_t relayed_ms;    /* When a relayed client was logged last. */
};

/* ---- links.c: peers, connections of both kinds, life ---- */

enum links_state {
    LINKS_MEETING,   /* Asks the peers whether this node has forgotten (raft/node/seen.h). */
    LINKS_MET,       /* Takes part: sends items, and reads them. */
    LINKS_FORGOTTEN, /* Never will. */
    LINKS_FENCED,    /* Only tells peers that their cluster is superseded. */
    LINKS_STATES
};

/* One connection, until its closed(). */
struct link_conn {
    struct links *links;
    struct env_conn *conn;
    struct frame_parser parser;
    bool closing;
    bool orphan;               /* We made it, to a node that is no peer any more; out is NULL. */
    struct link_out *out;      /* The one that we made; NULL for accepted ones. */
    struct link_caller caller; /* Of accepted ones. */
    struct link_conn *next;
};

struct link_peer {
    struct links_peer who;
    struct link_out out[LINK_CLASSES];
    struct link_target target;
    struct link_in in[LINK_CLASSES];
    struct link_heard heard;
    uint64_t forgetful_start; /* It was refused after it took part, and is not reported yet. */
};

/* This node, as it was at its start. */
struct links_self {
    uint64_t cluster, id, boot, start;
    const unsigned *level;
    unsigned level_max;
};

struct links {
    struct env *env;
    struct diag *diag;
    struct links_handlers handlers;
    struct seen *seen;
    struct links_self self;
    enum links_state state;
    uint64_t created_ms;
    uint64_t copy_until_ms; /* A copied folder does not take part before this. */
    unsigned level_checked; /* Connections to builds that do not know this level were closed. */
    struct env_listener *listener;
    struct link_peer peers[NODES_MAX];
    unsigned peers_count;
    uint8_t positions[UINT8_MAX + 1]; /* By node number: 1 + the index in peers; 0: no peer. */
    uint64_t unflushed;               /* A bit for each index in peers that has output this turn. */
    struct link_conn *conns;          /* All of them. */
    uint64_t bytes_received;
    struct env_task work;
    struct links_sending sending;
    struct links_dialing dialing;
    struct links_accepting accepting;
    bool closing;
    void (*closed)(void *arg);
    void *closed_arg;
};

static inline uint8_t node_of(uint64_t raft_id)
{
    return (uint8_t)(raft_id & 0xff);
}

/* links.c */
struct link_peer *link_peer_find(const struct links *links, uint8_t node); /* NULL: none. */
/* out: the one that we make; NULL: accepted. The caller sets conn. */
struct link_conn *link_conn_add(struct links *links, struct link_out *out);
/* Give each whole frame in bytes to take, whose first error is returned; 0 once it is closing. */
MUST_CHECK int link_conn_feed(struct link_conn *c, struct slice bytes, size_t body_max,
                              frame_cb take);
/* Why the peer's certificate is not that of this node, in text; NULL: it is, or none is asked for.
 */
const char *link_conn_impostor(const struct link_conn *c, uint8_t node,
                               char text[LINK_REASON_BYTES_MAX]);
/* Whether the peer's certificate was revoked. The peer must have sent something. */
bool link_conn_is_revoked(const struct link_conn *c);
void link_conn_say_map(struct link_conn *c); /* A frame with our cluster map. */
void link_conn_close(struct link_conn *c);   /* What it receives is dropped; closed() follows. */
void link_conn_closed(struct env_conn *conn, void *arg, int err); /* Every connection's closed(). */
/* The frames for this peer end and go out at the end of this turn. */
void links_defer(struct links *links, const struct link_peer *peer);
void links_meet(struct links *links); /* Take part, if enough peers have met this node. */
/* A peer says that this node has forgotten. False: that was known. */
MUST_CHECK bool links_forget(struct links *links);

/* links_out.c */
void link_out_init(struct link_peer *peer); /* Both classes. */
void link_out_free(struct link_peer *peer);
void link_out_placed(struct link_peer *peer); /* Its struct was copied to this place. */
void link_out_dial(struct links *links, struct link_out *out,
                   uint64_t now_ms);                      /* When it is due. */
void link_out_tick(struct link_conn *c, uint64_t now_ms); /* Time-outs. */
void link_out_closed(struct link_conn *c, int err);       /* The connection is gone. */
void link_out_met(struct links *links);                   /* This node takes part from now on. */
bool link_out_vouches(const struct link_peer *peer);      /* The peer has met this node. */
void link_out_moved(struct link_peer *peer);              /* Its address is another one now. */
unsigned link_out_knows(const struct link_peer *peer);    /* Its build's level; 0: not said yet. */
/* The peer connected to us, or is no longer distant: connect to it without a pause. */
void link_out_there(struct links *links, struct link_peer *peer);
/* Ask which node is at the peer's address: an answer follows, or the connection's end. */
void link_out_ask(struct links *links, struct link_peer *peer);

/* links_send.c */
void link_send_reset(struct link_sending *sending); /* The connection is gone, or not yet there. */
void link_send_answered(struct link_sending *sending);
void link_send_cut(struct link_conn *c); /* Drop the open frame: the connection is closed. */
void link_send_state(struct links *links, struct link_out *out); /* A frame, even without items. */
/* All places (raft/node/seen.h), when some changed: the peer may have missed them. */
void link_send_places(struct links *links, struct link_out *out, uint64_t now_ms);
void link_send_lazy(struct links *links, struct link_out *out);    /* And deferred items, now. */
void link_send_patient(struct links *links, struct link_out *out); /* The connection has room. */
void link_send_flush(struct links *links, struct link_out *out);   /* At the end of the turn. */

/* links_in.c */
void link_in_accepted(void *arg, struct env_conn *conn); /* The listener's. */
void link_in_free(struct link_conn *c);
void link_in_tick(struct link_conn *c, uint64_t now_ms); /* Time-outs, ALIVE. */
void link_in_closed(struct link_conn *c);                /* The connection is gone. */
void link_in_met(struct links *links); /* This node takes part from now on: read what waits. */
void link_in_dismiss(struct links *links, uint8_t node); /* Close all that come from this node. */
/* The peer's address answered: callers that wait for that are believed or refused. */
void link_in_answered(struct links *links, struct link_peer *peer);

#endif /* RAFT_NODE_LINKS_IMPL_H_ */
