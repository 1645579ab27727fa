/* raft/client/read_ahead.h -- a queue of queries that run in parallel and are consumed in order.
 *
 * The owner may call read_ahead_clear at any time. Queries that are still in flight then free
 * themselves when they complete.
 *
 * Owns:   its queries and their rows.
 * Borrows: the client. Only read_ahead_clear may be called after the client is destroyed.
 * Bounds: all of a client's queues of one kind share a limit; see read_ahead_has_room.
 * Thread: the loop's. `ready` never runs from inside a function of this file. */
#ifndef RAFT_CLIENT_READ_AHEAD_H_
#define RAFT_CLIENT_READ_AHEAD_H_

#include "raft/client/client.h"

enum read_ahead_kind {
    READ_AHEAD_STREAMS, /* The first READ_AHEAD_PAGE_BYTES of each of many streams. */
    READ_AHEAD_FILE,    /* Consecutive records of a bulk stream. */
    READ_AHEAD_KINDS
};

/* The byte limit of a READ_AHEAD_STREAMS query. It is small, because each query reserves this much
 * of the connection's limit on bytes in flight. */
enum { READ_AHEAD_PAGE_BYTES = 8 * 1024 };

/* The owner sets the first three fields, and zeroes the rest. */
struct read_ahead {
    struct client *client;
    enum read_ahead_kind kind;
    void (*ready)(struct read_ahead *queue); /* Called when the oldest query has completed. */
    unsigned count;                          /* The number of queries in the queue. Read-only. */
    struct queued_read *first, *last;        /* Private. */
};

/* Whether the owner should add another query. An empty queue always has room. */
bool read_ahead_has_room(const struct read_ahead *queue);
/* Send a query. Its inputs are copied. */
void read_ahead_add(struct read_ahead *queue, const struct store_query *query);
/* Return the oldest query, or NULL if the queue is empty. Of its slices, only `stream` is valid. */
const struct store_query *read_ahead_first(const struct read_ahead *queue);
/* Whether the oldest query has completed. */
bool read_ahead_is_ready(const struct read_ahead *queue);
/* Remove the oldest query, which must have completed, and return its error code. *out receives the
 * result, with out->stream empty. The caller frees out->rows. */
MUST_CHECK int read_ahead_take(struct read_ahead *queue, struct store_query *out);
void read_ahead_clear(struct read_ahead *queue);

#endif /* RAFT_CLIENT_READ_AHEAD_H_ */
