/* raft/node/links_queue.c -- see links_queue.h.
 *
 * Invariant: lane->start >= queue->now for every lane that has items. */
#include "raft/node/links_queue.h"

enum { KEEP_BYTES = 32 * 1024 }; /* An empty buffer is freed if it is larger than this. */

struct link_lane {
    struct buf items;
    size_t at;      /* The items before this offset were sent. */
    uint64_t start; /* The virtual time at which the lane's next item is due. */
};

static struct link_lane *lane_of(const struct link_queue *queue, size_t number)
{
    return (struct link_lane *)queue->lanes.data + number;
}

static size_t lanes_count(const struct link_queue *queue)
{
    return queue->lanes.len / sizeof(struct link_lane);
}

static struct link_lane *active_lane(const struct link_queue *queue, size_t place)
{
    return lane_of(queue, ((const uint16_t *)queue->active.data)[place]);
}

static struct slice first_item(const struct link_lane *lane)
{
    CHECK(lane->at < lane->items.len);
    const uint8_t *item = lane->items.data + lane->at;
    return (struct slice){item, LINK_ITEM_HEAD_BYTES + get_u32(item + 1)};
}

void link_queue_free(struct link_queue *queue)
{
    for (size_t i = 0; i < lanes_count(queue); i++)
        buf_free(&lane_of(queue, i)->items);
    buf_free(&queue->lanes);
    buf_free(&queue->active);
    *queue = (struct link_queue){0};
}

struct buf *link_queue_add(struct link_queue *queue, uint16_t number)
{
    while (lanes_count(queue) <= number)
        buf_put(&queue->lanes, &(struct link_lane){0}, sizeof(struct link_lane));
    struct link_lane *lane = lane_of(queue, number);
    if (lane->items.len == 0) {
        if (lane->start < queue->now) lane->start = queue->now;
        buf_put(&queue->active, &number, sizeof(number));
    }
    return &lane->items;
}

void link_queue_added(struct link_queue *queue, size_t bytes)
{
    CHECK(bytes >= LINK_ITEM_HEAD_BYTES);
    queue->bytes += bytes;
}

/* Return the lane's sort key; the lowest is sent first. Among lanes that are due at the same time,
 * small items go before large ones. */
static uint64_t rank_of(const struct link_lane *lane)
{
    return 2 * lane->start + (first_item(lane).len > LINK_PIECE_BYTES);
}

static size_t next_place(const struct link_queue *queue)
{
    size_t best = 0, count = queue->active.len / sizeof(uint16_t);
    uint64_t best_rank = rank_of(active_lane(queue, 0));
    for (size_t i = 1; i < count && best_rank > 2 * queue->now; i++) {
        uint64_t rank = rank_of(active_lane(queue, i));
        if (rank >= best_rank) continue;
        best = i;
        best_rank = rank;
    }
    return best;
}

struct slice link_queue_front(struct link_queue *queue)
{
    CHECK(queue->bytes > 0);
    if (queue->front == 0) queue->front = next_place(queue) + 1;
    const struct link_lane *lane = active_lane(queue, queue->front - 1);
    CHECK(lane->start >= queue->now);
    queue->now = lane->start;
    return first_item(lane);
}

static void lane_compact(struct link_lane *lane)
{
    size_t left = lane->items.len - lane->at;
    /* Wait until half of the buffer has been sent. On average, each byte is then moved at most
     * once. */
    if (lane->at < left) return;
    if (left > 0) memmove(lane->items.data, lane->items.data + lane->at, left);
    lane->items.len = left;
    lane->at = 0;
    if (left == 0 && lane->items.capacity > KEEP_BYTES) buf_free(&lane->items);
}

void link_queue_pop(struct link_queue *queue)
{
    CHECK(queue->front > 0);
    size_t place = queue->front - 1;
    struct link_lane *lane = active_lane(queue, place);
    size_t bytes = first_item(lane).len;
    queue->front = 0;
    queue->bytes -= bytes;
    lane->at += bytes;
    lane->start += bytes;
    if (lane->start > queue->latest) queue->latest = lane->start;
    lane_compact(lane);
    if (lane->items.len > 0) return;
    uint8_t *gone = queue->active.data + place * sizeof(uint16_t);
    queue->active.len -= sizeof(uint16_t);
    memmove(gone, gone + sizeof(uint16_t), queue->active.len - place * sizeof(uint16_t));
    /* When the queue empties, advance virtual time so that no lane is penalized for past
     * traffic. */
    if (queue->bytes == 0) queue->now = queue->latest;
}
