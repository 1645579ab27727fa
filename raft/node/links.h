/* raft/node/links.h -- this node's connections to the other nodes of its cluster.
 *
 * For each peer and class (messages, bulk) this node keeps one connection that it sends on, and
 * takes one that it receives on. A connection begins with HELLO {cluster, who, which start of it};
 * another cluster or version, and a connection older than the newest seen, are refused with a
 * reason; so is an incarnation that another one replaced, both ways, and it is told, and a build
 * that does not know the cluster's level, which never gets anything it cannot read. What a link
 * takes arrives in order and at most once, or is lost with its connection. Items appended in one
 * turn to one link share a frame and a write.
 *
 * Items are urgent or patient. Each kind keeps its order; urgent ones pass patient ones that wait,
 * so that a heartbeat never stands behind megabytes of entries: a connection is given little at a
 * time, and what is patient waits here until that has gone. Patient items are in lanes, which
 * share the connection fairly (links_queue.h). A lazy item causes no write: it goes with the next.
 *
 * Who connects is believed only when the same start of it answers at the address that the cluster
 * map has: a copy of a node's disk that is started elsewhere is refused, and the original works on.
 * A node that comes back with less than was seen of its log is refused, and told that it has
 * forgotten; until it has heard from the others it neither sends items nor takes any
 * (raft/node/seen.h).
 *
 * A caller of this cluster that is no peer was added since this node's map, or removed since its
 * own. The two exchange their maps, and the one with the older map learns which it is.
 *
 * A large cluster has distant peers, which share no partition with this node. They get no bulk
 * connection and no log positions of other nodes, so their links are idle unless the caller sends.
 *
 * Owns:   its listener and connections. Borrows: env, diag.
 * Thread: the loop's. Handlers run from the loop, never from inside a call.
 * Errors: whatever goes wrong with a connection closes it, with a line in the log; it is made again
 *         after LINK_BACKOFF_MS_MIN, doubled up to LINK_BACKOFF_MS_MAX.
 * Bounds: LINK_BACKLOG_BYTES_MAX per connection, and as much of patient items; what does not fit is
 *         refused to the caller. */
#ifndef RAFT_NODE_LINKS_H_
#define RAFT_NODE_LINKS_H_

#include "log/env/diag.h"
#include "raft/wire/links_msg.h"

struct seen;

struct links; /* Opaque. Made by links_create, ended by links_close or links_abandon. */

enum {
    LINK_BACKLOG_BYTES_MAX = 8 * 1024 * 1024, /* What a slow peer may leave unread. */
    LINK_PROMPT_BYTES = 64 * 1024,            /* With more unsent, patient items wait. */
    LINK_BACKOFF_MS_MIN = 50,
    LINK_BACKOFF_MS_MAX = 1000,
    LINK_BACKOFF_MS_DISTANT = 8000, /* The limit for a distant peer, which dials us on restart. */
    LINK_GREET_MS = 250,      /* Mostly it takes less; a peer that is there is then tried anew. */
    LINK_OPEN_MS = 2000,      /* From an open connection to the end of the greeting. */
    LINK_SILENT_MS = 3000,    /* Sent something, heard nothing for so long: made anew. */
    LINK_ALIVE_MS = 500,      /* At most so often who receives shows that it does. */
    LINK_MEET_MS = 1000,      /* After a start, a peer that does not answer is waited for. */
    LINK_COPY_MS = 2000,      /* A copied folder waits this long after all have answered. */
    LINK_GREETINGS_MAX = 192, /* Accepted connections whose HELLO is not believed yet. */
    LINK_CLOCK_MS_MAX = 5000, /* A peer's clock heard longer ago than this counts no more. */
};

struct links_peer {
    uint64_t id; /* Its raft id: an earlier incarnation is refused, a later one is welcome. */
    struct env_address address;
    bool distant; /* It shares no partition with this node. */
};

struct links_handlers {
    /* One item came from raft id `from`. bytes: borrowed until return. */
    void (*received)(void *arg, uint64_t from, enum link_class class, uint8_t kind,
                     struct slice bytes);
    /* Our sending connection of this class to `to` opened or closed: what was sent before may be
     * lost. */
    void (*up)(void *arg, uint64_t to, enum link_class class, bool up);
    /* A peer says that raft id `by` took this node's place: the caller ends this node. */
    void (*replaced)(void *arg, uint64_t by);
    /* Node `by` saw this node's log at a batch that it does not have any more: nothing is sent or
     * received from now on. */
    void (*forgotten)(void *arg, uint8_t by, batch_t batch);
    /* That node has forgotten some of its log, and took part before it was found out. May be
     * NULL. */
    void (*forgetful_voted)(void *arg, uint8_t node);
    /* Return the successor of the connecting node's cluster, if it has one. May be NULL. */
    struct link_successor (*successor_of)(void *arg, const struct link_hello *hello);
    /* A node reports that our cluster is superseded. May be NULL. */
    void (*superseded)(void *arg, struct link_successor successor);
    /* Append this node's cluster map; take another node's, borrowed until return. */
    void (*map_put)(void *arg, struct buf *out);
    void (*map_heard)(void *arg, struct slice map);
    /* False when that node is known to vote in no partition: it is joining, or leaving. */
    bool (*votes)(void *arg, uint8_t node);
    /* A peer relays a client. True: the handler took conn, with env_conn_accept. May be NULL. */
    bool (*relayed)(void *arg, struct env_conn *conn, const struct link_relay *relay);
    /* Whether a peer's certificate was revoked. May be NULL. */
    bool (*is_revoked)(void *arg, const struct x509_st *x509);
    void *arg;
};

struct links_config {
    uint64_t cluster;
    uint64_t self;                  /* Our raft id: incarnation * 256 + node. */
    batch_t boot;                   /* Which batch the log went on with at this start. */
    const unsigned *level;          /* Borrowed: what peers must support (identity_level_needed). */
    unsigned level_max;             /* 0: LEVEL_MAX; less: as an earlier build, for tests. */
    struct env_address listen;      /* Port 0: any. */
    const struct links_peer *peers; /* The others; copied. */
    unsigned peers_count;           /* At most NODES_MAX. */
    struct diag *diag;              /* Borrowed. */
    struct seen *seen;              /* Borrowed. */
    bool fenced;                    /* Start as after links_fence. */
    struct links_handlers handlers;
};

/* Listens and begins to connect. ERR_ADDR_IN_USE and the like: *out is untouched. */
MUST_CHECK int links_create(struct env *env, const struct links_config *config, struct links **out);
/* Close all connections, and make no more. The listener stays open, and `successor_of` must refuse
 * every peer from now on. */
void links_fence(struct links *links);
uint16_t links_port(const struct links *links);
void links_tick(struct links *links); /* Reconnects, time-outs, and the items that waited. */
/* Our log is durable up to there: told before any item that is sent from now on. */
void links_set_durable(struct links *links, batch_t durable);
/* The peers from now on, at most NODES_MAX; copied. Also after the level has risen. */
void links_set_peers(struct links *links, const struct links_peer *peers, unsigned count);
/* Close the connections whose certificates have been revoked since they were opened. */
void links_drop_revoked(struct links *links);

/* Close everything, free links, then call closed(arg) on a later turn. No handler runs any more. */
void links_close(struct links *links, void (*closed)(void *arg), void *arg);
/* For the simulator's crash: frees memory alone. */
void links_abandon(struct links *links);

/* Bytes that an item to raft id `to` may have now; 0 while there is no connection to that id. */
size_t links_room(struct links *links, uint64_t to, enum link_class class);
/* Where to append the bytes of one item, which links_end ends; NULL when links_room is 0. Nothing
 * else of links is called in between, and the caller stays within links_room. */
struct buf *links_begin(struct links *links, uint64_t to, enum link_class class, uint8_t kind);
void links_end(struct links *links);
/* The same for a lazy item, which goes by LINK_MESSAGES. It keeps its order among the urgent ones,
 * but waits for the next frame or links_tick. */
struct buf *links_lazy_begin(struct links *links, uint64_t to, uint8_t kind);
/* The same for patient items, which go by LINK_MESSAGES. Only items of one lane keep their order.
 */
size_t links_patient_room(struct links *links, uint64_t to);
struct buf *links_patient_begin(struct links *links, uint64_t to, uint16_t lane, uint8_t kind);
/* A patient item that waits for one that is not deferred, or for links_tick. */
struct buf *links_deferred_begin(struct links *links, uint64_t to, uint16_t lane, uint8_t kind);
/* Whether a patient item would wait for others that were appended in an earlier turn. */
bool links_clogged(const struct links *links, uint64_t to);
/* A whole item; bytes copied. False: not sent, for want of room or connection. */
bool links_send(struct links *links, uint64_t to, enum link_class class, uint8_t kind,
                struct slice bytes);

/* Whether this node takes part: before, nothing that it says counts for anybody. */
bool links_met(const struct links *links);
/* A node that this one waits for because its folder is a copy (raft/node/seen.h); 0: none. */
uint8_t links_copy_awaits(const struct links *links);
/* The raft id behind the sending connection to a node; 0 while there is none. */
uint64_t links_peer_id(const struct links *links, uint8_t node);
/* Prepares relaying a client to node relay->to: fills in who this node is, and the address to
 * connect to. False while there is no link to that node. */
MUST_CHECK bool links_relay(const struct links *links, struct link_relay *relay,
                            struct env_address *address);
/* What that node says of itself on our connection to it: which level its build knows, which start
 * of it this is. False while there is no connection. */
MUST_CHECK bool links_said(const struct links *links, uint8_t node, struct link_alive *out);
/* What raft id `from` said last: its wall clock, brought up to now, and its flags. False when it
 * said nothing for LINK_CLOCK_MS_MAX. */
MUST_CHECK bool links_heard(const struct links *links, uint64_t from, int64_t *wall_ms,
                            uint8_t *flags);
void links_set_flags(struct links *links, uint8_t flags); /* LINK_STATE_*, told from now on. */

struct links_stats {
    uint64_t frames_sent, bytes_sent, bytes_received;
    uint64_t refused_count; /* Connections refused, by us or to us. */
    unsigned up_count;      /* Sending connections open now, of both classes. */
};
void links_stats(const struct links *links, struct links_stats *out);

#endif /* RAFT_NODE_LINKS_H_ */
