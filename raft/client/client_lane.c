/* raft/client/client_lane.c -- one (producer, stream) with open transactions, in order of n.
 *
 * A node answers a gap when a transaction reached it and the one before did not. That one may be
 * open here still, waiting to be sent again: then so does this one, behind it. Or it has its
 * outcome by now, from another node, and the answer is old news. Otherwise the gap is the caller's.
 *
 * The store remembers the outcomes of only a producer's last PRODUCER_OUTCOMES_MAX numbers. A call
 * is therefore sent only within that window from the lane's lowest open number, so that every open
 * call can still get its outcome after a failover. The stream's later transactions wait behind it,
 * because callers chain those of several producers.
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
};

/* The transactions of one stream that wait for a window, in order of submission. */
struct hold {
    struct table_link link;
    struct call_list calls;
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
                                    .late = after != lane->last,
                                    .prev = after,
                                    .next = after == NULL ? lane->first : after->lane.next};
    *(after == NULL ? &lane->first : &after->lane.next) = call;
    *(call->lane.next == NULL ? &lane->last : &call->lane.next->lane.prev) = call;
}

static bool in_window(const struct call *call)
{
    const struct lane *lane = call->lane.lane;
    return lane == NULL || call->lane.n - lane->first->lane.n < PRODUCER_OUTCOMES_MAX;
}

static struct hold *hold_find(const struct call *call)
{
    const struct table *holds = &call->client->lanes.holds;
    struct table_link *link = holds->count > 0 && call->kind == CALL_TXN
                                  ? table_find(holds, call->lane.stream_hash)
                                  : NULL;
    return link != NULL ? CONTAINER_OF(link, struct hold, link) : NULL;
}

bool lane_hold(struct call *call)
{
    struct hold *hold = hold_find(call);
    bool behind =
        hold != NULL && hold->calls.first != NULL && hold->calls.first->order < call->order;
    /* A late call may pass, because the held ones may be waiting for it. */
    if (in_window(call) && (!behind || call->lane.late)) return false;
    if (hold == NULL) {
        hold = mem_zero(sizeof(*hold));
        table_add(&call->client->lanes.holds, &hold->link, call->lane.stream_hash);
    }
    call_wait(call, &hold->calls);
    return true;
}

/* Take the call out of its lane, and return the lane's lowest remaining one, or NULL. */
static struct call *lane_remove(struct call *call)
{
    struct lane *lane = call->lane.lane;
    struct client_lanes *lanes = &call->client->lanes;
    struct call *prev = call->lane.prev, *next = call->lane.next;
    if (lane == NULL) return NULL;
    *(prev == NULL ? &lane->first : &prev->lane.next) = next;
    *(next == NULL ? &lane->last : &next->lane.prev) = prev;
    call->lane.lane = NULL;
    if (lane->first != NULL) return lane->first;
    table_remove(&lanes->table, &lane->link);
    lane->next_free = lanes->free;
    lanes->free = lane;
    return NULL;
}

void lane_leave(struct call *call)
{
    struct call *lowest = lane_remove(call);
    struct hold *hold = hold_find(call);
    if (hold == NULL) return;
    if (lowest != NULL && lowest->lane.late && lowest->list == &hold->calls) route_again(lowest);
    while (hold->calls.first != NULL && in_window(hold->calls.first))
        route_again(hold->calls.first);
    if (hold->calls.first != NULL) return;
    table_remove(&call->client->lanes.holds, &hold->link);
    free(hold);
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
    CHECK(lanes->holds.count == 0);
    table_free(&lanes->table);
    table_free(&lanes->holds);
    while (lanes->free != NULL) {
        struct lane *next = lanes->free->next_free;
        free(lanes->free);
        lanes->free = next;
    }
}
