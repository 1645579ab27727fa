/* raft/client/client_lane.c -- one (producer, stream) with open transactions, in order of n.
 *
 * A node answers a gap when a transaction reached it and the one before did not. That one may be
 * open here still, waiting to be sent again: then so does this one, behind it. Or it has its
 * outcome by now, from another node, and the answer is old news. Otherwise the gap is the caller's.
 *
 * The store remembers the outcomes of only a producer's last PRODUCER_OUTCOMES_MAX numbers. A call
 * is therefore sent only within that window from the lane's lowest open number, so that every open
 * call can still get its outcome after a failover.
 *
 * A lane is found by its hash alone. Two that share one would only have some gaps sent again that
 * need not be, until their calls end. */
#include <stdlib.h>

#include "log/base/pack.h"
#include "raft/client/client_impl.h"

enum { RECHECKS_MAX = 4 };

struct lane {
    struct table_link link;
    struct lane *next_free;
    struct call *first, *last; /* Open calls, by n, then by order. */
    uint64_t used_n;           /* The largest n known to have its outcome. */
    struct call *held;         /* No earlier call is held. NULL: none is. */
};

static struct lane *lane_get(struct client *client, uint64_t hash)
{
    struct table_link *link = table_find(&client->lanes.table, hash);
    if (link != NULL) return CONTAINER_OF(link, struct lane, link);
    struct lane *lane = client->lanes.free;
    if (lane != NULL)
        client->lanes.free = lane->next_free;
    else
        lane = mem_alloc(sizeof(*lane));
    *lane = (struct lane){0};
    table_add(&client->lanes.table, &lane->link, hash);
    return lane;
}

void lane_join(struct call *call, struct slice stream, struct slice producer, uint64_t n)
{
    struct lane *lane = lane_get(call->client, hash64_pair(stream, producer));
    struct call *after = lane->last;
    CHECK(call->lane.lane == NULL);
    while (after != NULL && after->lane.n > n)
        after = after->lane.prev;
    call->lane = (struct call_lane){.lane = lane,
                                    .n = n,
                                    .prev = after,
                                    .next = after == NULL ? lane->first : after->lane.next};
    *(after == NULL ? &lane->first : &after->lane.next) = call;
    *(call->lane.next == NULL ? &lane->last : &call->lane.next->lane.prev) = call;
}

static bool in_window(const struct call *call)
{
    return call->lane.n - call->lane.lane->first->lane.n < PRODUCER_OUTCOMES_MAX;
}

static bool precedes(const struct call *a, const struct call *b)
{
    return a->lane.n != b->lane.n ? a->lane.n < b->lane.n : a->order < b->order;
}

bool lane_hold(struct call *call)
{
    struct lane *lane = call->lane.lane;
    if (lane == NULL || in_window(call)) return false;
    if (lane->held == NULL || precedes(call, lane->held)) lane->held = call;
    call_wait(call, &call->client->lanes.held);
    return true;
}

void lane_leave(struct call *call)
{
    struct lane *lane = call->lane.lane;
    struct client_lanes *lanes = &call->client->lanes;
    struct call *prev = call->lane.prev, *next = call->lane.next;
    if (lane == NULL) return;
    *(prev == NULL ? &lane->first : &prev->lane.next) = next;
    *(next == NULL ? &lane->last : &next->lane.prev) = prev;
    call->lane.lane = NULL;
    if (lane->held == call) lane->held = next;
    for (; lane->held != NULL && in_window(lane->held); lane->held = lane->held->lane.next)
        if (lane->held->list == &lanes->held) route_again(lane->held);
    if (lane->first != NULL) return;
    table_remove(&lanes->table, &lane->link);
    lane->next_free = lanes->free;
    lanes->free = lane;
}

void lane_used(struct call *call)
{
    struct lane *lane = call->lane.lane;
    if (lane != NULL && lane->used_n < call->lane.n) lane->used_n = call->lane.n;
}

bool lane_closes_gap(struct call *call, uint64_t last_n)
{
    struct lane *lane = call->lane.lane;
    if (lane == NULL) return false;
    if (lane->first->lane.n < call->lane.n) return true;
    /* A gap that persists is real: the producer has expired, or its stream was deleted. */
    if (lane->used_n > last_n && ++call->lane.rechecks > RECHECKS_MAX) lane->used_n = last_n;
    return lane->used_n > last_n;
}

void lanes_free(struct client *client)
{
    struct client_lanes *lanes = &client->lanes;
    CHECK(lanes->table.count == 0);
    table_free(&lanes->table);
    while (lanes->free != NULL) {
        struct lane *next = lanes->free->next_free;
        free(lanes->free);
        lanes->free = next;
    }
}
