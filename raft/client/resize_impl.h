/* raft/client/resize_impl.h -- decides the next step of client_resize from a status poll.
 *
 * Thread: any; no I/O. */
#ifndef RAFT_CLIENT_RESIZE_IMPL_H_
#define RAFT_CLIENT_RESIZE_IMPL_H_

#include "raft/client/resize.h"
#include "raft/client/status_poll.h"

struct resize_step {
    enum { RESIZE_WAIT, RESIZE_PUT_MAP, RESIZE_SEND_MAP } act;
    unsigned to; /* For RESIZE_SEND_MAP, the index in req->at of the node to send the map to. */
    char why[STATUS_POLL_WHY_BYTES];
};

/* ---- resize.c ---- */

/* Decide the next step from the status responses in `polled`. When adding nodes, the first
 * req->count responses must be from the nodes in req->at. On return, polled->map is the map to
 * write or send, and the output fields of `req` are set. See `struct client_resize` for the
 * errors. */
MUST_CHECK int resize_decide(struct status_poll *polled, struct client_resize *req,
                             struct resize_step *step);
/* Format a message into step->why and return err. */
PRINTF_LIKE(3, 4) int resize_refuse(struct resize_step *step, int err, const char *format, ...);

/* ---- resize_add.c ---- */

/* Add the nodes at req->at to polled->map, and store their numbers in req->numbers. Sets *fresh if
 * any number was not in the map before. Sets step->act to RESIZE_PUT_MAP if the map changed, or to
 * RESIZE_SEND_MAP if a new node has not received the map yet. */
MUST_CHECK int new_nodes_admit(struct status_poll *polled, struct client_resize *req,
                               struct resize_step *step, bool *fresh);

#endif /* RAFT_CLIENT_RESIZE_IMPL_H_ */
