/* raft/client/isolation.c -- see isolation.h. */
#include "raft/client/isolation.h"

#include "raft/client/client_impl.h"

/* Longer than two TCP retransmissions. With the pause between probes, a relay is tried by then. */
enum { UNANSWERED_MS_MAX = 1500 };

static bool responds(const struct client_node *node)
{
    return node != NULL &&
           (!node->asked || env_now_ms(node->client->env) - node->asked_ms <= UNANSWERED_MS_MAX);
}

bool client_is_isolated(const struct client *client)
{
    if (!client->mapped) return false;
    unsigned responding = 0, led = 0;
    for (unsigned i = 0; i < client->map.nodes_count; i++) {
        const struct wire_node *member = &client->map.nodes[i];
        responding += responds(client_node_at(client, &member->address)) ||
                      responds(client_node_by_number(client, member->number));
    }
    for (unsigned i = 0; i < client_partitions(client); i++)
        led += responds(route_node(&client->routes.all[i]));
    return responding > 0 && 2 * responding < client->map.nodes_count &&
           2 * led < client_partitions(client);
}
