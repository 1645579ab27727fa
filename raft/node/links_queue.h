/* raft/node/links_queue.h -- one connection's queue of non-urgent items.
 *
 * Each partition has its own FIFO, called a lane. The lanes get equal shares of the connection's
 * bandwidth, so a partition that is catching up does not delay the others. This is start-time fair
 * queueing (Goyal, Vin and Cheng, 1996): an item in a lane that was idle is the next to be sent.
 *
 * Owns: copies of the items. Thread: the event loop's. Bounds: the caller limits `bytes`. */
#ifndef RAFT_NODE_LINKS_QUEUE_H_
#define RAFT_NODE_LINKS_QUEUE_H_

#include "raft/wire/links_msg.h"

/* Allocated and zeroed by the caller. */
struct link_queue {
    size_t bytes; /* The size of all waiting items, including headers. */
    /* Private. */
    struct buf lanes;  /* An array of struct link_lane, by number. */
    struct buf active; /* The uint16_t numbers of the lanes that have items, oldest first. */
    /* The lane chosen by link_queue_front, as a 1-based index into `active`. 0 if none is
     * chosen. */
    size_t front;
    uint64_t now;    /* Virtual time in bytes: the start time of the last chosen item. */
    uint64_t latest; /* The highest virtual start time of any lane. */
};

void link_queue_free(struct link_queue *queue);
/* Return a lane's buffer. The caller appends one item, including its header, and must then call
 * link_queue_added with the item's size before any other queue function. */
struct buf *link_queue_add(struct link_queue *queue, uint16_t lane);
void link_queue_added(struct link_queue *queue, size_t bytes);
/* Return the next item to send, including its header. The same item is returned until
 * link_queue_pop, and the slice is valid until the next call. The queue must not be empty. */
struct slice link_queue_front(struct link_queue *queue);
void link_queue_pop(struct link_queue *queue); /* Remove the front item. */

#endif /* RAFT_NODE_LINKS_QUEUE_H_ */
