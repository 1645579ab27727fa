/* jepsen/sim/load_client.c -- machines with a client library each, as front-ends are.
 *
 * One that dies takes along what was in its memory: its open requests end without an outcome, its
 * subscriptions and its own producers' numbers are gone. It comes back with a library that knows
 * nothing. */
#include "jepsen/sim/load_impl.h"

enum { SECOND_US = 1000000 };

static void tell(const struct load_client *client, const char *what)
{
    trace_put(client->load->trace, world_now_us(client->load->grid->world),
              sim_node_name(client->sim), "%s", what);
}

/* Nodes where they are first; then some where they may be after they moved. */
static unsigned addresses_fill(const struct grid *grid, struct env_address out[NODES_MAX])
{
    unsigned count = 0, most = grid_is_large(grid) ? grid->nodes_count : LEGACY_NODES_MAX;
    for (; count < most && count < 2 * grid->nodes_count; count++) {
        out[count].port = (uint16_t)(GRID_CLIENT_PORT + count / grid->nodes_count);
        snprintf(out[count].host, sizeof(out[count].host), "%s",
                 grid->nodes[count % grid->nodes_count].name);
    }
    return count;
}

static void client_boot(void *arg, struct env *env)
{
    struct load_client *client = arg;
    struct env_address addresses[NODES_MAX];
    struct client_config config = {.nodes = addresses,
                                   .nodes_count = addresses_fill(client->load->grid, addresses)};
    CHECK(client_create(env, &config, &client->client) == 0);
    workers_begin(client);
    tell(client, "starts");
}

static void client_died(void *arg)
{
    struct load_client *client = arg;
    struct load *load = client->load;
    struct client *library = client->client;
    if (library == NULL) return; /* It was closed before. */
    tell(client, "dies");
    for (unsigned i = 0; i < load->followers_count; i++)
        if (load->followers[i].client == client) follower_lose(&load->followers[i]);
    for (unsigned i = 0; i < load->devices_count; i++)
        if (load->devices[i].client == client) device_lose(&load->devices[i]);
    workers_lose(client);
    client->client = NULL;
    client_abandon(library);
    for (unsigned i = 0; i < load->writers_count; i++)
        if (load->writers[i].housed && load->writers[i].client == client)
            writer_forget(&load->writers[i]);
}

static const struct sim_program program = {client_boot, client_died};

static bool all_up(void *arg)
{
    const struct load *load = arg;
    for (unsigned i = 0; i < LOAD_CLIENTS_ALL; i++)
        if (load->clients[i].client == NULL) return false;
    return true;
}

void load_clients_open(struct load *load)
{
    for (unsigned i = 0; i < LOAD_CLIENTS_ALL; i++) {
        struct load_client *client = &load->clients[i];
        char name[8];
        snprintf(name, sizeof(name), "c%u", i + 1);
        client->load = load;
        client->sim = sim_node_create(load->grid->world, name, &program, client);
        sim_node_start(client->sim);
    }
    CHECK(world_run_until(load->grid->world, all_up, load, SECOND_US));
}

static void closed(void *arg)
{
    *(bool *)arg = true;
}

static bool is_true(void *arg)
{
    return *(bool *)arg;
}

void load_clients_close(struct load *load)
{
    for (unsigned i = 0; i < LOAD_CLIENTS_ALL; i++) {
        struct load_client *client = &load->clients[i];
        bool is_closed = false;
        workers_lose(client);
        client_destroy(client->client, closed, &is_closed);
        CHECK(world_run_until(load->grid->world, is_true, &is_closed, SECOND_US));
        client->client = NULL;
        sim_node_crash(client->sim, SIM_KILL); /* The world outlives the load. */
    }
}

struct load_client *load_any_client(struct load *load, struct splitmix *chance)
{
    struct load_client *client;
    do
        client = &load->clients[splitmix_below(chance, LOAD_CLIENTS)];
    while (client->client == NULL);
    return client;
}
