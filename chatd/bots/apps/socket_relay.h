/* chatd/bots/apps/socket_relay.h -- carries Socket Mode's messages between front-ends, in pieces
 * that fit into signals. Delivery is best effort.
 *
 * Format: a piece is u64 recipient, u64 call, varint total size, varint offset, and the bytes.
 * Thread: the worker's. */
#ifndef CHATD_BOTS_APPS_SOCKET_RELAY_H_
#define CHATD_BOTS_APPS_SOCKET_RELAY_H_

#include "raft/client/client.h"

#define SOCKET_STREAM "hooks/socket/" /* hooks/socket/<bot> has only sessions and signals. */

/* `to` is the id of a connection or of the call. */
void socket_relay_send(struct client *client, struct slice stream, uint64_t to, uint64_t call,
                       struct slice message);

/* The incomplete messages for one recipient. To initialize it, zero it and set `self`. */
struct socket_inbox {
    uint64_t self;
    struct {
        uint64_t call;
        struct buf bytes;
    } parts[8];
    unsigned next; /* The part that the next message overwrites. */
};
/* Handle a signal. If it completes a message, return the id of its call, and move it to *out, which
 * the caller frees. Otherwise return 0. */
uint64_t socket_relay_receive(struct socket_inbox *inbox, struct slice signal, struct buf *out);
void socket_inbox_free(struct socket_inbox *inbox);

#endif /* CHATD_BOTS_APPS_SOCKET_RELAY_H_ */
