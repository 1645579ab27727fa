/* admin/backup/transfer.h -- moves the rows of a backup or a restore with several chunks in flight.
 *
 * A node of version 0.2 or earlier gets one request at a time.
 *
 * Borrows: the task, whose loop these functions run while they wait.
 * Errors:  those of the client library, or of the caller's callback.
 * Bounds:  a window (raft/wire/window.h), and TRANSFER_CHUNKS_MAX chunks. */
#ifndef ADMIN_BACKUP_TRANSFER_H_
#define ADMIN_BACKUP_TRANSFER_H_

#include "chatd/task/task.h"
#include "raft/client/client.h"
#include "raft/wire/window.h"

enum { TRANSFER_CHUNKS_MAX = WINDOW_BYTES_MAX / SEED_BYTES_MAX };

/* Read an opened delta from rows->offset to its end, and pass the chunks to take in order.
 * window: the one for rows->node. */
MUST_CHECK int transfer_fetch(struct task *task, struct window *window, struct client_rows *rows,
                              int (*take)(void *arg, struct slice bytes), void *arg);

struct transfer_chunk; /* Opaque. */

/* The chunks that are in flight to a node. All fields are private, and start as zeroes. */
struct transfer_queue {
    struct transfer_chunk *first, *last;
    unsigned count;
};

/* Sends rows to one node. All fields are private, and start as zeroes. */
struct transfer_sender {
    struct transfer_queue queue;
    struct window window;
    uint64_t offset; /* Where the next chunk starts. */
    enum { TRANSFER_UNKNOWN, TRANSFER_OFFSETS, TRANSFER_NO_OFFSETS } support;
};

/* Send the next bytes of a link (raft/wire/seed.h) to the node at this place in the client's list.
 * bytes: copied. The error may be that of an earlier chunk; no chunk is in flight after one. */
MUST_CHECK int transfer_send(struct task *task, struct transfer_sender *sender, unsigned node,
                             struct slice bytes);
/* Wait until the node has all bytes of the link. Call it also when giving up on a link. */
MUST_CHECK int transfer_flush(struct task *task, struct transfer_sender *sender);

#endif /* ADMIN_BACKUP_TRANSFER_H_ */
