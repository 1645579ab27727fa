/* raft/client/client_share.c -- keeps one payer's queries from delaying all other requests. A payer
 * is whoever a request is charged to, such as a user (see meter.h).
 *
 * Each partition's request queue is first come, first served. So one payer may have at most
 * SHARE_BYTES_MAX of queries in that queue or in flight. Further queries wait here, and join the
 * end of the queue as earlier ones finish. The limit applies per partition, so that a leaderless
 * partition does not delay the others. Transactions never wait here, because they must keep their
 * order. */
#include <stdlib.h>

#include "log/base/pack.h"
#include "raft/client/client_impl.h"

enum { SHARE_BYTES_MAX = CLIENT_INFLIGHT_BYTES_MAX / 2 };

/* The queries of one payer for one partition. Lookups compare only the hash, since a collision
 * merely puts two payers under one limit. */
struct share {
    struct table_link link;
    struct call_list waiting;
    unsigned calls_count;
    size_t admitted_bytes;
};

static struct share *share_get(struct client *client, const void *payer, part_t part)
{
    const uint64_t key[] = {(uintptr_t)payer, part};
    uint64_t hash = hash64((struct slice){key, sizeof(key)});
    struct table_link *link = table_find(&client->shares, hash);
    if (link != NULL) return CONTAINER_OF(link, struct share, link);
    struct share *share = mem_zero(sizeof(*share));
    table_add(&client->shares, &share->link, hash);
    return share;
}

static bool admit(struct share *share, struct call *call)
{
    if (share->admitted_bytes > 0 && share->admitted_bytes + call->cost > SHARE_BYTES_MAX)
        return false;
    share->admitted_bytes += call->cost;
    call->share.admitted = true;
    return true;
}

void share_submit(struct call *call, struct route *route)
{
    /* Bulk reads bypass the per-payer limit, because they have their own flow control window. */
    if (call->payer == NULL || call->flow.bulk || route == NULL) {
        route_put(call, route);
        return;
    }
    struct share *share = call->share.share = share_get(call->client, call->payer, route->part);
    share->calls_count++;
    call->route = route;
    if (share->waiting.first == NULL && admit(share, call))
        route_put(call, route);
    else
        call_wait(call, &share->waiting);
}

void share_leave(struct call *call)
{
    struct client *client = call->client;
    struct share *share = call->share.share;
    if (share == NULL) return;
    CHECK(call->list != &share->waiting);
    if (call->share.admitted) share->admitted_bytes -= call->cost;
    call->share = (struct call_share){0};
    while (!client->closing && share->waiting.first != NULL && admit(share, share->waiting.first)) {
        share->waiting.first->order = ++client->calls.orders;
        route_again(share->waiting.first);
    }
    if (--share->calls_count > 0) return;
    table_remove(&client->shares, &share->link);
    free(share);
}
