/* jepsen/sim/health.c -- see health.h. */
#include "jepsen/sim/health.h"

#include <stdio.h>

#include "jepsen/sim/load_impl.h"

enum { SAMPLE_US = 1000000 };

static void record(struct sim_health *health, const char *source, const char *node, const char *why)
{
    struct history *history = health->history;
    history_health(history,
                   &(struct health){.time_ns = (int64_t)world_now_us(health->grid->world) * 1000,
                                    .source = history_word(history, source),
                                    .node = history_word(history, node),
                                    .good = why == NULL,
                                    .text = why == NULL ? 0 : history_word(history, why)});
}

static void status_done(struct status_probe *probe, const char *why)
{
    struct sim_health *health = CONTAINER_OF(probe, struct sim_health, probe);
    if (strcmp(health->why, why == NULL ? "" : why) != 0)
        trace_put(health->trace, world_now_us(health->grid->world), "status", "%s",
                  why == NULL ? "healthy" : why);
    health->healthy = why == NULL;
    snprintf(health->why, sizeof(health->why), "%s", why == NULL ? "" : why);
    record(health, HEALTH_STATUS, "", why);
}

void health_sample(struct sim_health *health, struct grid *grid, struct load *load,
                   struct history *history)
{
    uint64_t now_us = world_now_us(grid->world);
    if (now_us < health->due_us) return;
    health->due_us = now_us + SAMPLE_US;
    health->grid = grid;
    health->history = history;
    health->trace = load->trace;
    if (!status_probe_busy(&health->probe) && now_us >= health->status_due_us) {
        health->status_due_us = now_us + (uint64_t)SAMPLE_US * (1 + grid_status_size(grid) / 4096);
        status_probe_ask(&health->probe, grid->client, grid_members(grid), status_done);
    }
    for (unsigned i = 0; i < LOAD_CLIENTS; i++) {
        const struct load_client *client = &load->clients[i];
        bool ready = client->client != NULL && client_is_serving(client->client);
        record(health, HEALTH_READYZ, sim_node_name(client->sim), ready ? NULL : "not ready");
    }
}
