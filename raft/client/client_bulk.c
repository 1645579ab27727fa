/* raft/client/client_bulk.c -- see bulk.h. */
#include "raft/client/client_impl.h"

/* Flow control allows a read one extra round trip before it assumes congestion. The leader must
 * confirm its leadership for each read. If another confirmation is already in progress, the read
 * waits for both. */
enum { READ_SLACK_PERCENT = 100 + WINDOW_SLACK_PERCENT };

static struct window *window_of(const struct call *call)
{
    return &call->node->calls.bulk[call->kind == CALL_TXN ? CLIENT_BULK_WRITE : CLIENT_BULK_READ];
}

bool client_bulk_has_room(struct client *client, struct slice stream,
                          enum client_bulk_direction direction, size_t bytes)
{
    const struct route *route = route_of(client, stream);
    /* Return false while requests wait in the partition's queue, because the flow control windows
     * do not count those requests yet. */
    struct client_node *node =
        route == NULL || route->prompt.calls.first != NULL ? NULL : route_node(route);
    if (node == NULL) return false;
    struct window *windows = node->calls.bulk;
    size_t both_bytes =
        windows[CLIENT_BULK_READ].in_flight_bytes + windows[CLIENT_BULK_WRITE].in_flight_bytes;
    return both_bytes + bytes <= WINDOW_BYTES_MAX &&
           window_has_room(&windows[direction], client->env, bytes);
}

void bulk_call_sent(struct call *call)
{
    call->flow.ticket = window_send(window_of(call), call->client->env, call->cost);
}

void bulk_call_succeeded(struct call *call)
{
    window_measure(window_of(call), call->client->env, &call->flow.ticket,
                   call->kind == CALL_TXN ? WINDOW_SLACK_PERCENT : READ_SLACK_PERCENT);
}

void bulk_call_returned(struct call *call)
{
    window_release(window_of(call), &call->flow.ticket);
}
