/* jepsen/sim/fault/network.c -- network faults: cut links, partitions, packet loss, latency and low
 * bandwidth. */
#include "jepsen/sim/fault/fault_impl.h"
#include "jepsen/sim/splitmix.h"

/* Whether a fault has cut the link from one machine to another. */
static bool is_cut(const struct faults *faults, unsigned from, unsigned to)
{
    unsigned nodes_count = faults->grid->nodes_count;
    unsigned last = fault_clients_end(faults) - 1;
    unsigned a = from < nodes_count ? from : ALL_CLIENTS, b = to < nodes_count ? to : ALL_CLIENTS;
    return faults->cuts[a][b] > 0 || (from == last && faults->cuts[LAST_CLIENT][b] > 0) ||
           (to == last && faults->cuts[a][LAST_CLIENT] > 0);
}

/* Adjust the count of faults that cut a directed link between nodes or clients. */
static void link_set(struct faults *faults, unsigned from, unsigned to, int by)
{
    struct world *world = faults->grid->world;
    unsigned count = world_nodes_count(world);
    faults->cuts[from][to] = (uint8_t)(faults->cuts[from][to] + by);
    for (unsigned i = 0; i < count; i++)
        for (unsigned j = 0; j < count; j++) {
            struct net_link set = net_link(world_node(world, i), world_node(world, j));
            if (i == j || set.cut == is_cut(faults, i, j)) continue;
            set.cut = !set.cut;
            net_link_set(world_node(world, i), world_node(world, j), set);
        }
}

static void both_ways(struct active_fault *f, unsigned one, unsigned other, int by)
{
    link_set(f->faults, one, other, by);
    link_set(f->faults, other, one, by);
}

static void cut_set(struct active_fault *f, int by)
{
    link_set(f->faults, f->plan->node, f->plan->other, by);
}

/* Half of the time, clients can still reach the isolated node and keep sending it requests. */
static void isolate_set(struct active_fault *f, int by)
{
    for (unsigned i = 0; i < f->faults->grid->nodes_count; i++)
        if (i != f->plan->node) both_ways(f, f->plan->node, i, by);
    if (f->plan->dice & 1) both_ways(f, f->plan->node, ALL_CLIENTS, by);
}

/* Isolate a leader and slow its clock, so that it still acts as leader after being replaced.
 * LAST_CLIENT, a read-only client, can reach no other node. If the old leader serves a read without
 * confirming its leadership, that client gets stale data. */
static void deaf_set(struct active_fault *f, int by)
{
    for (unsigned i = 0; i < f->faults->grid->nodes_count; i++) {
        if (i == f->leader) continue;
        both_ways(f, f->leader, i, by);
        both_ways(f, LAST_CLIENT, i, by);
    }
    sim_node_drift(fault_sim(f->faults, f->leader), by > 0 ? -900000 : 0);
}

static void deaf_begin(struct active_fault *f)
{
    int leader =
        grid_leader(f->faults->grid, (part_t)(f->plan->dice % f->faults->grid->parts_count));
    f->leader = GRID_NODES_MAX;
    /* Allow only one FAULT_deaf at a time, or else no node could lead. */
    if (leader < 0 || f->faults->deaf) return;
    f->faults->deaf = true;
    f->leader = (unsigned)leader;
    deaf_set(f, 1);
}

static void deaf_end(struct active_fault *f)
{
    if (f->leader == GRID_NODES_MAX) return;
    f->faults->deaf = false;
    deaf_set(f, -1);
}

static void halves_set(struct active_fault *f, int by)
{
    unsigned count = f->faults->grid->nodes_count;
    for (unsigned i = 0; i < count; i++)
        for (unsigned j = i + 1; j < count; j++)
            if ((f->plan->dice >> i & 1) != (f->plan->dice >> j & 1)) both_ways(f, i, j, by);
}

static void cut_begin(struct active_fault *f)
{
    cut_set(f, 1);
}

static void cut_end(struct active_fault *f)
{
    cut_set(f, -1);
}

static void isolate_begin(struct active_fault *f)
{
    isolate_set(f, 1);
}

static void isolate_end(struct active_fault *f)
{
    isolate_set(f, -1);
}

static void halves_begin(struct active_fault *f)
{
    halves_set(f, 1);
}

static void halves_end(struct active_fault *f)
{
    halves_set(f, -1);
}

/* Give each link a random delay or loss rate. This overrides any earlier fault of this kind. */
static void links_change(struct active_fault *f, uint64_t delay_us_max, uint32_t loss_ppm_max)
{
    struct world *world = f->faults->grid->world;
    unsigned count = world_nodes_count(world);
    struct splitmix chance = {f->plan->dice};
    for (unsigned i = 0; i < count; i++)
        for (unsigned j = 0; j < count; j++) {
            if (i == j) continue;
            struct net_link set = net_link(world_node(world, i), world_node(world, j));
            if (delay_us_max > 0) {
                set.delay_us = splitmix_below(&chance, delay_us_max);
                set.jitter_us = splitmix_below(&chance, delay_us_max);
            }
            set.loss_ppm = loss_ppm_max == 0 ? 0 : (uint32_t)splitmix_below(&chance, loss_ppm_max);
            net_link_set(world_node(world, i), world_node(world, j), set);
        }
}

static void lossy_begin(struct active_fault *f)
{
    links_change(f, 0, 20000);
}

static void slow_begin(struct active_fault *f)
{
    links_change(f, 40000, 0);
}

static void links_restore(struct active_fault *f)
{
    links_change(f, 100, 0);
}

static void links_set_bandwidth(const struct active_fault *f, uint32_t bytes_per_ms)
{
    struct world *world = f->faults->grid->world;
    for (unsigned i = 0; i < world_nodes_count(world); i++)
        for (unsigned j = 0; j < world_nodes_count(world); j++) {
            struct net_link set = net_link(world_node(world, i), world_node(world, j));
            set.bytes_per_ms = bytes_per_ms;
            net_link_set(world_node(world, i), world_node(world, j), set);
        }
}

static void narrow_begin(struct active_fault *f)
{
    links_set_bandwidth(f, 20 + (uint32_t)(f->plan->dice % 500)); /* 20 to 520 KB a second. */
}

static void narrow_end(struct active_fault *f)
{
    links_set_bandwidth(f, NET_BYTES_PER_MS);
}

const struct fault_action fault_network_actions[FAULT_KINDS] = {
    [FAULT_cut] = {cut_begin, cut_end},           [FAULT_isolate] = {isolate_begin, isolate_end},
    [FAULT_deaf] = {deaf_begin, deaf_end},        [FAULT_halves] = {halves_begin, halves_end},
    [FAULT_lossy] = {lossy_begin, links_restore}, [FAULT_slow] = {slow_begin, links_restore},
    [FAULT_narrow] = {narrow_begin, narrow_end},
};
