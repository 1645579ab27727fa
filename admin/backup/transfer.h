/* admin/backup/transfer.h -- transfers rows from a node for a backup, or to a node for a restore,
 * with several chunks in flight.
 *
 * Borrows: the task, whose event loop these functions run while they wait.
 * Errors:  those of the client library, or of the caller's callback.
 * Bounds:  a flow control window (raft/wire/window.h) limits the bytes in flight, and
 * TRANSFER_CHUNKS_MAX limits the chunks. */
#ifndef ADMIN_BACKUP_TRANSFER_H_
#define ADMIN_BACKUP_TRANSFER_H_

#include "chatd/task/task.h"
#include "raft/client/client.h"
#include "raft/wire/window.h"

enum { TRANSFER_CHUNKS_MAX = WINDOW_BYTES_MAX / SEED_BYTES_MAX };

/* Read the rows that client_rows_open prepared, from rows->offset to the end, and pass the chunks
 * in order to the callback `take`. `window` is the flow control window for rows->node. */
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
};

/* Send the next bytes of a backup file's rows (see raft/wire/seed.h) to a node. `node` is an index
 * into the client's list of nodes, and `bytes` is copied. An error may come from an earlier chunk.
 * After an error, no chunks remain in flight. */
MUST_CHECK int transfer_send(struct task *task, struct transfer_sender *sender, unsigned node,
                             struct slice bytes);
/* Wait until the node has received everything that was sent. Call this at the end of each backup
 * file, and also when abandoning one. */
MUST_CHECK int transfer_flush(struct task *task, struct transfer_sender *sender);

#endif /* ADMIN_BACKUP_TRANSFER_H_ */
