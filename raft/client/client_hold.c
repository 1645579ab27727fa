/* raft/client/client_hold.c -- holds back a client's requests until a restore or an upgrade of old
 * data has finished; see restored.h.
 *
 * During the hold, route_node returns NULL, so all requests and subscriptions wait as if there were
 * no leader. The only exception is a query for the RESTORE_DONE attribute, which the client sends
 * every POLL_MS. */
#include "log/base/level.h"
#include "raft/client/client_impl.h"
#include "raft/client/restored.h"

enum { POLL_MS = 250 };

/* End the hold, and forget all leaders to restart leader discovery. The client sends each
 * partition's waiting requests when it finds that partition's leader. */
static void hold_end(struct client *client)
{
    client->hold.on = client->hold.pending = false;
    for (unsigned i = 0; i < client_partitions(client); i++)
        client->routes.all[i].leader = 0;
    routes_served(client);
    env_timer_stop(client->env, &client->routes.seek);
    client_seek(client);
}

static void hold_answered(struct client_query *query, int err)
{
    struct client *client = CONTAINER_OF(query, struct client, hold.query);
    buf_free(&query->query.rows);
    if (client->closing) return;
    if (err == 0) {
        hold_end(client);
        return;
    }
    if (err == ERR_REJECTED || err == ERR_NO_STREAM) client->hold.pending = true;
    env_timer_start(client->env, &client->hold.timer, POLL_MS);
}

static void hold_poll(struct env_timer *timer)
{
    struct client *client = CONTAINER_OF(timer, struct client, hold.timer);
    if (client_upgrade_pending(client)) {
        env_timer_start(client->env, timer, POLL_MS);
        return;
    }
    if (client_epoch(client) == 1) {
        hold_end(client);
        return;
    }
    uint8_t cluster[8];
    put_u64(cluster, client_cluster(client));
    const struct txn_check done = {
        .kind = TXN_IF_EQUALS, .key = slice_str(RESTORE_DONE), .value = {cluster, sizeof(cluster)}};
    client->hold.query = (struct client_query){.query = {.kind = STORE_HEAD,
                                                         .stream = slice_str(RESTORE_STREAM),
                                                         .checks = &done,
                                                         .checks_count = 1},
                                               .done = hold_answered};
    client_query(client, &client->hold.query);
    client_flush(client);
}

void client_await_restore(struct client *client)
{
    CHECK(!client->mapped);
    client->hold.wanted = true;
}

bool client_restore_pending(const struct client *client)
{
    return client->hold.pending;
}

bool client_upgrade_pending(const struct client *client)
{
    return client->mapped && level_is_unfinished(client->map.level);
}

void hold_mapped(struct client *client)
{
    client->hold.on =
        client->hold.wanted && (client_epoch(client) != 1 || client_upgrade_pending(client));
    env_timer_init(&client->hold.timer, hold_poll);
    if (client->hold.on && !client->closing) env_timer_start(client->env, &client->hold.timer, 0);
}

void hold_flush(struct route *route)
{
    struct client *client = route->client;
    struct call *call = route->prompt.calls.first;
    struct client_node *node =
        route->leader == 0 ? NULL : client_node_by_number(client, route->leader);
    while (call != NULL && call->owner != &client->hold.query)
        call = call->next;
    if (call != NULL && node != NULL) call_send(call, node);
}

void hold_close(struct client *client)
{
    env_timer_stop(client->env, &client->hold.timer);
}
