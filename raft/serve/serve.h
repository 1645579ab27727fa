/* raft/serve/serve.h -- a node's clients: their connections, requests, answers, tails and sessions.
 *
 * It listens, greets, hands requests to the partitions of this node (raft/part/part.h) and writes
 * their answers; those of one turn leave in one write. It observes every partition (part_observe),
 * for the tails and to tell clients who leads.
 *
 * Owns:   its listener, connections, tails and sessions. Borrows: env and the partitions.
 * Thread: the loop's.
 * Errors: a client that breaks the protocol gets an error frame with the reason, then the close.
 * Bounds: SERVE_* below. A request beyond them is answered with ERR_BUSY; a client whose unread
 *         answers exceed SERVE_BACKLOG_BYTES_MAX, or what others leave of the node's, is closed,
 *         with a reason; its tails wait earlier than that and go on from where they are. */
#ifndef RAFT_SERVE_SERVE_H_
#define RAFT_SERVE_SERVE_H_

#include "log/env/diag.h"
#include "raft/part/part.h"
#include "raft/serve/tails.h"
#include "raft/wire/links_msg.h"
#include "raft/wire/wire.h"

struct cut_message;
struct serve;
struct supersedes;

struct serve_config {
    struct env_address address; /* Copied. Where clients connect; port 0: any that is free. */
    size_t tails_limit;         /* As in tails_create. */
    /* Append what this node says of itself, as JSON text. */
    void (*status)(void *arg, struct buf *json);
    /* Asked to join a cluster that is being made; map (JSON text) is borrowed until return. 0 or
     * ERR_*; words for people are appended to text. On 0 serve_join follows, now or later. */
    int (*form)(void *arg, struct slice map, struct buf *text);
    /* Program `whom` asks for rows from this node's disk, as WIRE_ROWS has it; serve_rows answers,
     * now or later, or never: then it asks again. ERR_CORRUPT: that is no question. */
    int (*rows)(void *arg, uint64_t whom, struct slice ask);
    /* Replace the pins of program `whom` (raft/wire/cut.h). 0, or ERR_BUSY. */
    int (*pin)(void *arg, uint64_t whom, const struct cut_message *pins);
    /* A step of WIRE_SEED, for a node of no cluster. 0 or ERR_*. */
    int (*seed)(void *arg, struct slice step);
    /* Whether this encoded transaction only raises the cluster level, to one that the nodes
     * support. That is the one change of the map that a front-end may make. May be NULL. */
    bool (*raises_level)(void *arg, struct slice txn);
    /* The cluster time, against which deadlines are checked. If NULL, this node's clock is used. */
    int64_t (*time_ms)(void *arg);
    /* A client wants to be relayed to node relay->to: as links_relay. May be NULL. */
    bool (*relay)(void *arg, struct link_relay *relay, struct env_address *address);
    /* Whether a client with this certificate must be refused. May be NULL. */
    bool (*is_revoked)(void *arg, const struct x509_st *x509);
    void *arg;         /* Of all of them. */
    struct diag *diag; /* Borrowed; may be NULL. */
};

/* Listens from now on, as a node that belongs to no cluster. ERR_ADDR_IN_USE and the like: *out is
 * untouched. config: copied. */
MUST_CHECK int serve_create(struct env *env, const struct serve_config *config, struct serve **out);
uint16_t serve_port(const struct serve *serve);

/* From now on this is node `node` of the cluster in map (copied). parts: map->parts_count of them,
 * NULL for those without a replica here; the array is copied, the partitions are borrowed until
 * serve_close. Called once. */
void serve_join(struct serve *serve, const struct wire_map *map, uint8_t node,
                struct part *const *parts);
/* Tell clients about these superseded clusters. Call it before serve_join. list: copied. */
void serve_set_supersedes(struct serve *serve, const struct supersedes *list);
/* Serve a partition that was NULL in serve_join. part: borrowed like those. */
void serve_add_part(struct serve *serve, struct part *part);
/* Nodes or addresses changed; map (copied) has a higher version. Clients are told. */
void serve_map_changed(struct serve *serve, const struct wire_map *map);

/* Close the connections whose certificates have been revoked since they were opened. */
void serve_drop_revoked(struct serve *serve);

/* Serves a client that a peer relays. False: conn is still the caller's. relay: borrowed. */
MUST_CHECK bool serve_adopt(struct serve *serve, struct env_conn *conn,
                            const struct link_relay *relay);

/* The answer to a request of program `whom`; dropped when it is gone. item: borrowed. */
void serve_rows(struct serve *serve, uint64_t whom, uint8_t kind, struct slice item);

/* Stop listening and close all connections; partitions may end afterwards. Requests that a
 * partition still holds end there; then serve_destroy. */
void serve_close(struct serve *serve);
/* In a later turn than serve_close, once the partitions have ended what they held and their stores
 * are closed: frees. */
void serve_destroy(struct serve *serve);
/* For the simulator's crash: frees memory alone; calls to env have no effect any more, partitions
 * may be gone. */
void serve_abandon(struct serve *serve);

struct serve_stats {
    unsigned connections_count;
    struct tails_stats tails;
    unsigned requests_open;
    unsigned relayed_count;                       /* Connections that come through a peer. */
    char relayed_from[LINK_CLIENT_BYTES_MAX + 1]; /* The address of the latest one's client. */
    uint64_t txns_count, queries_count;           /* Ever asked for. */
    uint64_t busy_count;                          /* Requests answered ERR_BUSY by a bound here. */
    uint64_t closed_count;                        /* Connections closed for what they did. */
};
void serve_stats(const struct serve *serve, struct serve_stats *out);

enum {
    SERVE_CONNECTIONS_MAX = 16384,              /* Front-ends' workers and tools. */
    SERVE_REQUESTS_MAX = 65536,                 /* Open at once on this node. */
    SERVE_CONN_REQUESTS_MAX = 32768,            /* Open at once on one connection. */
    SERVE_BACKLOG_BYTES_MAX = 32 * 1024 * 1024, /* Answers one client did not read. */
    /* What all of them did not: each may have as much as all leave free. */
    SERVE_BACKLOGS_BYTES_MAX = 2 * SERVE_BACKLOG_BYTES_MAX,
    SERVE_HELLO_MS = 10000,  /* A connection says hello within this time. */
    SERVE_SILENT_MS = 30000, /* A client says something at least this often. */
};

#endif /* RAFT_SERVE_SERVE_H_ */
