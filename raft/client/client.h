/* raft/client/client.h -- the client library of the log store: what chatd, parley and the harness
 * use.
 *
 * It knows the nodes from a few addresses, learns partitions and leaders, keeps one connection per
 * node with many requests in flight, and retries what is safe: reads always, a transaction with a
 * producer (same producer, same n) or a request always, any other only when nothing was done.
 * Transactions of one (producer, stream) are sent in the order they were given, also after a change
 * of leader. A leader that it cannot connect to is reached through another node.
 *
 * Owns:   its connections, requests' copies. Request structs are the caller's until done.
 * Thread: the env's loop. done runs once, on a later turn, also when the client is destroyed
 *         (ERR_CANCELED).
 * Errors: ERR_LEVEL: the cluster level is too low for the request (see client_level).
 *         After deadline_ms ERR_NO_LEADER (nothing was done), ERR_UNKNOWN (may be done) or
 *         ERR_TIMEOUT (reads); ERR_BUSY when the leader said so until the deadline, or a
 *         transaction waited that long behind others; ERR_CORRUPT when a replica's disk is damaged,
 *         and no other took its place.
 * Bounds: CLIENT_INFLIGHT_BYTES_MAX in flight per node, CLIENT_QUEUE_BYTES_MAX waiting: then
 *         ERR_BUSY at once. */
#ifndef RAFT_CLIENT_CLIENT_H_
#define RAFT_CLIENT_CLIENT_H_

#include "log/store/store.h"
#include "raft/wire/seed.h"

struct client;

struct client_config {
    const struct env_address *nodes; /* Client addresses; copied. One that answers is enough. */
    unsigned nodes_count;            /* 1 .. NODES_MAX. */
};
MUST_CHECK int client_create(struct env *env, const struct client_config *config,
                             struct client **out);
/* Every open request ends with ERR_CANCELED in later turns; then `closed` runs, last of all. No
 * handler of a tail runs any more; tails that are open end with the client, at `closed`. */
void client_destroy(struct client *client, void (*closed)(void *arg), void *arg);
/* For the simulator's crash: frees memory; env is dead already. Every open request ends with
 * ERR_CANCELED before it returns, and its done begins nothing new. */
void client_abandon(struct client *client);

/* The map, once learnt from any node; client_ready(arg, err) when there is one. */
void client_when_ready(struct client *client, uint32_t deadline_ms,
                       void (*ready)(void *arg, int err), void *arg);
/* 1, or of a cluster that was restored from a backup a number that no other one has, below 2^52:
 * what clients know of another epoch is void. 0 before the map is known. */
uint64_t client_epoch(const struct client *client);
/* The cluster time in milliseconds since 1970: the median of the nodes' clocks, as the nodes last
 * reported it. Until one has, it is this machine's clock. */
int64_t client_time_ms(const struct client *client);
unsigned client_partitions(const struct client *client); /* 0 before the map is known. */
/* The level whose formats may be used (log/base/level.h). It is at least LEVEL_FLOOR. */
unsigned client_level(const struct client *client);
/* The level in the cluster map, which is lower during an unfinished upgrade. It is 0 until the map
 * is known. */
unsigned client_map_level(const struct client *client);
/* Which cluster it is: drawn when it was made. 0 before the map is known. */
uint64_t client_cluster(const struct client *client);
part_t client_partition_of(const struct client *client, struct slice stream);
unsigned client_leaders_known(const struct client *client); /* Partitions with a known leader. */
/* Whether this client reaches the leaders of at least half of the partitions. Nodes relay it to any
 * leader that they reach, so a client that does better must be across a network partition, and one
 * there cannot have more than the other half. This is what a front-end's /readyz reports. */
bool client_is_serving(const struct client *client);
/* The term of the stream's last leader that was heard of: each later one has a larger term. 0: none
 * was. */
term_t client_leader_term(const struct client *client, struct slice stream);
/* Why the stream's leader did not do something in time: ERR_BUSY, or ERR_NO_LEADER. */
int client_late(const struct client *client, struct slice stream);

/* ---- transactions ---- */
struct client_txn {
    const struct txn *txn; /* Borrowed until client_txn returns. */
    uint32_t deadline_ms;  /* From now; 0: CLIENT_DEADLINE_MS. */
    /* err 0: see outcome (rejected, gap and duplicate ones too). ERR_BUSY: after_ms. */
    void (*done)(struct client_txn *req, int err, const struct outcome *outcome, uint32_t after_ms);
    void *impl; /* Private. */
    /* Optional: after this client_time_ms, no leader accepts the transaction, however long it was
     * held up on the way. It then fails with ERR_BUSY. Nodes of version 0.5 do not check this. */
    int64_t expires_ms;
};
void client_txn(struct client *client, struct client_txn *req);

/* ---- linearizable reads ---- */
struct client_query {
    struct store_query query; /* Inputs as in log/store/store.h, copied; answers there when done.
                                 The caller frees query.rows. query.done is not used. */
    uint32_t deadline_ms;
    /* ERR_COLD and ERR_COLD_LOST are not retried. Queries that wait for the bucket delay no other
     * request. */
    void (*done)(struct client_query *req, int err);
    void *impl; /* Private. */
};
void client_query(struct client *client, struct client_query *req);

/* Of the given streams, all of one partition, which changed after entry `since`. */
struct client_heads {
    const struct slice *streams; /* Copied. */
    unsigned streams_count;      /* 1 .. CLIENT_HEADS_MAX. */
    index_t since;
    uint32_t deadline_ms;
    /* Answers: pairs (place in streams, head) in hits, and the index to ask from next time. */
    struct buf hits; /* varint place, stream_head_encode; caller frees. */
    unsigned hits_count;
    index_t index;
    void (*done)(struct client_heads *req, int err);
    void *impl; /* Private. */
};
void client_heads(struct client *client, struct client_heads *req);

/* Which streams of a partition changed after entry `since`, by name, after the name `after`: for
 * whoever keeps a cursor of its own, beside what it makes of the records. Feeds (below) have one in
 * the cluster. */
struct client_changed {
    part_t part;
    index_t since;
    struct slice after; /* Copied. Empty: from the first. */
    uint32_t limit_count;
    /* Answers. */
    struct buf streams; /* Slice, stream_head_encode; caller frees. */
    uint32_t streams_count;
    bool more;       /* There are others behind the last one. */
    index_t index;   /* Of the first page: all that changed up to it is told, once all pages are. */
    int64_t time_ms; /* Of that entry. */
    void (*done)(struct client_changed *req, int err);
};
void client_changed(struct client *client, struct client_changed *req); /* The map is known. */

/* ---- tails: everything that happens to a stream from a position on, without a gap ---- */
struct tail_position {
    seq_t seq;        /* Records above it. */
    uint64_t version; /* Attributes and cursors changed after it. */
};
enum tail_what { TAIL_ALL, TAIL_HEADS };

struct client_tail; /* Opened by client_tail_open, until client_tail_close. */
struct tail_handlers {
    /* Once per (re)connection, before what follows: the stream as of the read point. The tail
     * reconnects by itself, from the last position it delivered. */
    void (*started)(void *arg, const struct stream_head *head);
    /* The stream changed (every transaction that raised its version, or several at once). */
    void (*head)(void *arg, const struct stream_head *head);
    void (*record)(void *arg, const struct record_view *record); /* TAIL_ALL. Seq + 1 each time. */
    void (*item)(void *arg, const struct item_view *item);       /* TAIL_ALL. */
    void (*signal)(void *arg, struct slice payload);             /* May be lost. */
    /* A session on the stream came (payload as claimed, also when it changed) or went. On every
     * start: session_reset, then all that are there. A leader that is new does not know of all at
     * first: it tells who comes, and only when everybody had time to claim again comes
     * session_reset with all that are there, from one turn. */
    void (*session)(void *arg, struct slice key, struct slice payload, bool present);
    void (*session_reset)(void *arg);
    /* The tail ended by itself: ERR_RESET (position too old: query, then open again), ERR_ROLE
     * (this certificate may not), ERR_COLD_LOST (its next record is lost in the bucket). Close it
     * still. While the bucket is only unavailable, a tail waits, as it does for a leader. */
    void (*ended)(void *arg, int err);
};
/* stream: copied. handlers: borrowed until close; any may be NULL. sessions: want session events.
 */
struct client_tail *client_tail_open(struct client *client, struct slice stream,
                                     enum tail_what what, struct tail_position from, bool sessions,
                                     const struct tail_handlers *handlers, void *arg);
/* No handler runs afterwards. */
void client_tail_close(struct client_tail *tail);
/* Whether a node has no room for some of this client's tails. They are retried until it has. */
bool client_tails_refused(const struct client *client);

/* ---- signals and sessions: best effort ---- */
/* To the current subscribers of a stream; stream and payload (at most 4 KiB) copied. */
void client_signal(struct client *client, struct slice stream, struct slice payload);
/* Claim key on stream, with payload, until released; the client repeats the claim every 5 s in one
 * frame per node. Claiming again replaces the payload; of several clients the one with the largest
 * has the key, whenever the others claim or release it. All copied. */
void client_claim(struct client *client, struct slice stream, struct slice key,
                  struct slice payload);
void client_release(struct client *client, struct slice stream, struct slice key);

/* ---- feeds: all records committed to a partition, for one worker at a time ---- */

/* A feed has a name; for each partition it has a cursor and a lease, attributes of the stream
 * sys/feed/NAME/PARTITION. Of several who open the same feed one holds the lease; another takes it
 * when there was work and it was not renewed for CLIENT_FEED_LEASE_MS. A cursor moves only while
 * the lease is held by who moves it. Nothing rests on the lease but that work is seldom done twice:
 * every record is given at least once, those of a stream in order, and perhaps again after a change
 * of holder or a failure. Where nothing happens, feeds write nothing. */
struct client_feed;
struct feed_handlers {
    /* This one holds the lease from now on, or no longer. May be NULL. */
    void (*held)(void *arg, bool held);
    /* Whether anything of this stream, which changed, is wanted; otherwise its records are not
     * read. It may be called before earlier streams' records are given. May be NULL: all is. Not
     * the place to close the feed. */
    bool (*wanted)(void *arg, struct slice stream, const struct stream_head *head);
    /* Both borrowed until return. */
    void (*record)(void *arg, struct slice stream, const struct record_view *record);
    /* The stream's records from time since_ms up to seq last are in cold history, and are left out,
     * so that the bucket never holds up other streams. The owner reads them itself if it needs
     * them. Not the place to close the feed. May be NULL: the feed then waits for the bucket. */
    void (*cold)(void *arg, struct slice stream, int64_t since_ms, seq_t last);
    /* What was given so far may be dealt with: then call client_feed_done, once, within
     * CLIENT_FEED_LEASE_MS, and the cursor moves behind it. More records come afterwards. */
    void (*batch)(void *arg);
};
/* name: 1 .. CLIENT_FEED_NAME_BYTES_MAX bytes, copied. The map is known (client_when_ready). The
 * handlers are borrowed until close. */
struct client_feed *client_feed_open(struct client *client, struct slice name, part_t part,
                                     const struct feed_handlers *handlers, void *arg);
void client_feed_done(struct client_feed *feed); /* After batch; also from inside it. */
/* No handler runs afterwards. Before client_destroy. The lease is left to run out. */
void client_feed_close(struct client_feed *feed);

/* ---- for operators ---- */
/* What a node says of itself, as JSON text (raft/node/status.h tells its fields); the node may be
 * one that belongs to no cluster yet. node: place in the config's list. text borrowed until return.
 */
struct client_status {
    unsigned node;
    uint32_t deadline_ms;
    void (*done)(struct client_status *req, int err, struct slice text);
    void *impl; /* Private. */
};
void client_status(struct client *client, struct client_status *req);

/* The same for the node whose number is req->node. client_members lists those numbers. */
void client_member_status(struct client *client, struct client_status *req);
unsigned client_members(const struct client *client, uint8_t numbers[NODES_MAX]);

/* The address at this place in the config's list. */
struct env_address client_address(const struct client *client, unsigned place);

/* Ask one node to join a cluster that is being made (`parley cluster init`): map is JSON text,
 * its fields are in raft/wire/identity.h. Only
 * a node with an empty folder does; ERR_EXISTS otherwise, with its words in text. */
struct client_form {
    unsigned node;
    struct slice map; /* Copied. */
    uint32_t deadline_ms;
    void (*done)(struct client_form *req, int err, struct slice text);
    void *impl; /* Private. */
};
void client_form(struct client *client, struct client_form *req);

/* Change the cluster map: map is its JSON text (raft/wire/identity.h), whose version is `version`
 * now, one more than that of the map it was made from. Both are copied; deadline_ms and done of req
 * are set. The outcome is a rejection when somebody else changed the map first. */
void client_map_put(struct client *client, struct slice map, uint64_t version,
                    struct client_txn *req);

/* Bring back node `node`, whose disk was lost and whose logd runs on an empty folder now, as a new
 * incarnation (`parley cluster replace`). One call does what can be done now: it admits the folder
 * to the cluster map, gives the node its place, or tells how far the partitions' leaders have come
 * with it. So it is called again and again, until voting_count is partitions_count, by anyone, also
 * after whoever called before died. */
struct client_replace {
    uint8_t node;
    struct env_address at; /* Where it serves clients now; port 0: where the map says. */
    uint32_t deadline_ms;  /* Of each of a few steps. */
    /* Answers, when err is 0. */
    uint32_t incarnation;
    unsigned voting_count;     /* Partitions in which it votes, and no earlier incarnation of it. */
    unsigned partitions_count; /* That it is to have, or has yet to leave. */
    /* err tells what kept it, why in words (borrowed until return). For an operator to mend:
     * ERR_NOT_FOUND, the cluster has no such node; ERR_EXISTS, what runs there has a folder that is
     * not empty; ERR_VERSION, it does not know the cluster's level. Whatever else passes, or may.
     */
    void (*done)(struct client_replace *req, int err, const char *why);
    void *impl; /* Private. */
};
void client_replace(struct client *client, struct client_replace *req); /* The map is known. */

/* ---- backups ---- */

/* Where a partition is: all that was acknowledged before the call was written by entries up to
 * index. */
struct client_point {
    part_t part;
    index_t index;
    void (*done)(struct client_point *req, int err);
    void *impl; /* Private. */
};
void client_point(struct client *client, struct client_point *req); /* The map is known. */

/* The rows of a partition that changed after entry `from`, as one run, from a node's disk: opened
 * once, then read from the first byte to the last, and once more to give them back.
 * Copies of an opened request may read up to 32 chunks of 256 KiB at once. */
struct client_rows {
    unsigned node; /* Place in the config's list. It has a replica; a follower is busy less. */
    part_t part;
    index_t from, at_least; /* Open: all up to entry at_least must be there. */
    uint32_t deadline_ms;
    /* From open's answer on. */
    uint64_t id, run_bytes;
    struct buf answer; /* Open: facts_encode of the state that they lead to; read: bytes of the run.
                          Caller frees. */
    uint64_t offset;   /* Read: from there on; the caller moves it. */
    /* ERR_BUSY, ERR_TIMEOUT, ERR_NOT_FOUND (not as far as at_least yet): the same again, later.
     * ERR_CANCELED: they are given back. Others: from another node. */
    void (*done)(struct client_rows *req, int err);
    void *impl;  /* Private. */
    bool pinned; /* Open what a cut has pinned. `node` is then a node's number. */
};
void client_rows_open(struct client *client, struct client_rows *req);
void client_rows_read(struct client *client, struct client_rows *req);

/* One step in which a node of no cluster gets a backup's data. */
struct client_seed {
    unsigned node;    /* Place in the config's list. */
    struct seed seed; /* Its bytes: copied. */
    uint32_t deadline_ms;
    void (*done)(struct client_seed *req, int err);
    void *impl; /* Private. */
};
void client_seed(struct client *client, struct client_seed *req);

enum {
    CLIENT_DEADLINE_MS = 10000,                  /* Protocol: an outcome at most 10 s after. */
    CLIENT_INFLIGHT_BYTES_MAX = 8 * 1024 * 1024, /* Per node: what its link holds in a second. */
    CLIENT_QUEUE_BYTES_MAX = 32 * 1024 * 1024,   /* Waiting for a leader. */
    CLIENT_HEADS_MAX = 4096,                     /* Streams in one client_heads. */
    CLIENT_SIGNAL_BYTES_MAX = 4096,
    CLIENT_FEED_LEASE_MS = 10000,
    CLIENT_FEED_NAME_BYTES_MAX = 64,
};

#endif /* RAFT_CLIENT_CLIENT_H_ */
