/* jepsen/sim/fault/process.c -- faults of processes and machines: crashes, pauses, restarts and new
 * addresses. */
#include "jepsen/sim/fault/fault_impl.h"

/* A node with a pending I/O error could abort while it is being freed, so skip freeing it. */
void fault_skip_free(struct faults *faults, unsigned node)
{
    if (faults->eio[node]) faults->grid->nodes[node].node = NULL;
}

void fault_crash(struct active_fault *f, unsigned node, enum sim_crash how)
{
    if (!sim_node_up(fault_sim(f->faults, node))) return;
    fault_note(f->faults, f->faults->grid->nodes[node].name,
               how == SIM_KILL ? "killed" : "loses power");
    fault_skip_free(f->faults, node);
    grid_crash(f->faults->grid, node, how);
}

static void kill_begin(struct active_fault *f)
{
    f->faults->held[f->plan->node]++;
    fault_crash(f, f->plan->node, SIM_KILL);
}

static void power_begin(struct active_fault *f)
{
    f->faults->held[f->plan->node]++;
    fault_crash(f, f->plan->node, SIM_POWER);
}

static void restart_begin(struct active_fault *f)
{
    f->faults->held[f->plan->node]++;
    grid_stop(f->faults->grid, f->plan->node);
}

static void down_end(struct active_fault *f)
{
    f->faults->held[f->plan->node]--;
}

static void blackout_begin(struct active_fault *f)
{
    for (unsigned i = 0; i < f->faults->grid->nodes_count; i++) {
        f->faults->held[i]++;
        fault_crash(f, i, SIM_POWER);
    }
}

static void blackout_end(struct active_fault *f)
{
    for (unsigned i = 0; i < f->faults->grid->nodes_count; i++)
        f->faults->held[i]--;
}

static void pause_begin(struct active_fault *f)
{
    if (sim_node_up(fault_sim(f->faults, f->plan->node)))
        sim_node_pause(fault_sim(f->faults, f->plan->node), f->plan->for_us);
}

static void transfer_begin(struct active_fault *f)
{
    for (part_t p = 0; p < f->faults->grid->parts_count; p++) {
        struct part *part = grid_part(f->faults->grid, f->plan->node, p);
        if (part != NULL) (void)part_hand_over_planned(part);
    }
}

static void slowcpu_begin(struct active_fault *f)
{
    sim_node_slow_turns(fault_sim(f->faults, f->plan->node), f->plan->dice % FAULT_TURN_US_MAX);
}

static void slowcpu_end(struct active_fault *f)
{
    sim_node_slow_turns(fault_sim(f->faults, f->plan->node), 0);
}

/* This fault only marks the gray-failure phase in the history. jepsen/sim/liveness.c causes the
 * actual slowness. */
static void gray_begin(struct active_fault *f)
{
    (void)f;
}

/* Return whether `node` gets a new address. The fault affects either one node or all of them. */
static bool moves(const struct active_fault *f, unsigned node)
{
    return f->plan->dice & 1 || node == f->plan->node;
}

static void move_begin(struct active_fault *f)
{
    for (unsigned i = 0; i < f->faults->grid->nodes_count; i++) {
        if (!moves(f, i)) continue;
        f->faults->held[i]++;
        fault_crash(f, i, SIM_POWER);
        grid_move(f->faults->grid, i, f->plan->dice >> 8 * (i + 1));
    }
}

static void move_end(struct active_fault *f)
{
    for (unsigned i = 0; i < f->faults->grid->nodes_count; i++)
        if (moves(f, i)) f->faults->held[i]--;
}

/* The last simulated machine is not a client. It is reserved for running a copy of a node. */
unsigned fault_clients_end(const struct faults *faults)
{
    return world_nodes_count(faults->grid->world) - 1;
}

struct sim_node *fault_client(const struct active_fault *f)
{
    struct world *world = f->faults->grid->world;
    unsigned first = f->faults->grid->nodes_count + 1;
    unsigned count = fault_clients_end(f->faults) - first;
    return world_node(world, first + (unsigned)(f->plan->dice % count));
}

/* Keep at least half of the clients alive, so that requests continue. */
static void client_begin(struct active_fault *f)
{
    struct world *world = f->faults->grid->world;
    unsigned first = f->faults->grid->nodes_count + 1, count = fault_clients_end(f->faults),
             down = 0;
    for (unsigned i = first; i < count; i++)
        if (!sim_node_up(world_node(world, i))) down++;
    if (!sim_node_up(fault_client(f)) || 2 * (down + 1) > count - first) return;
    f->client = fault_client(f);
    sim_node_crash(f->client, f->plan->dice >> 32 & 1 ? SIM_KILL : SIM_POWER);
}

static void client_end(struct active_fault *f)
{
    if (f->client != NULL) sim_node_start(f->client);
}

const struct fault_action fault_process_actions[FAULT_KINDS] = {
    [FAULT_kill] = {kill_begin, down_end},
    [FAULT_power] = {power_begin, down_end},
    [FAULT_blackout] = {blackout_begin, blackout_end},
    [FAULT_pause] = {pause_begin, NULL},
    [FAULT_restart] = {restart_begin, down_end},
    [FAULT_transfer] = {transfer_begin, NULL},
    [FAULT_slowcpu] = {slowcpu_begin, slowcpu_end},
    [FAULT_gray] = {gray_begin, NULL},
    [FAULT_move] = {move_begin, move_end},
    [FAULT_client] = {client_begin, client_end},
};
