/* raft/client/client_cut.h -- one attempt to take a consistent cut (raft/wire/cut.h).
 *
 * Borrows: the request and its partitions, until `done`.
 * Thread: the env's loop. `done` runs once, on a later turn. */
#ifndef RAFT_CLIENT_CLIENT_CUT_H_
#define RAFT_CLIENT_CLIENT_CUT_H_

#include "raft/client/client.h"
#include "raft/wire/cut.h"

struct cut_part {
    index_t from;  /* Input: the rows up to this entry are not needed. */
    index_t index; /* Output: the cut's last entry. It can be below `from` after a rollback. */
    term_t term;   /* Output: that entry's term. */
    uint8_t node;  /* Output: the number of the node that has the pin. */
};

struct client_cut {
    struct cut_part *parts; /* One for each partition of the cluster. */
    int64_t time_ms;        /* Output: the cut has every write that was acknowledged before this. */
    /* After ERR_ROLE, another attempt is pointless. */
    void (*done)(struct client_cut *req, int err);
};

/* The map must be known. On success, fetch each partition whose `index` is above `from` with a
 * `pinned` struct client_rows, one at a time and within CUT_PIN_MS. */
void client_cut(struct client *client, struct client_cut *req);
/* Release the pins of the last cut, and only then call `done`. */
void client_cut_release(struct client *client, struct client_cut *req);

#endif /* RAFT_CLIENT_CLIENT_CUT_H_ */
