/* jepsen/sim/fault/clock.c -- clock faults: jumps, drift, and booting with the wrong time. */
#include "jepsen/sim/fault/fault_impl.h"

enum { HOUR_MS = 3600 * 1000 };

/* The size of a forward clock jump, which exceeds every wall-clock timeout. */
static const int64_t FUTURE_MS = 100LL * 24 * HOUR_MS;

static void clock_begin(struct active_fault *f)
{
    int64_t ms = (int64_t)(f->plan->dice % (4 * HOUR_MS)) - 2 * HOUR_MS;
    sim_node_wall_shift(fault_sim(f->faults, f->plan->node), ms);
}

static void drift_begin(struct active_fault *f)
{
    sim_node_drift(fault_sim(f->faults, f->plan->node),
                   (int64_t)(f->plan->dice % 1000000) - 500000);
}

static void drift_end(struct active_fault *f)
{
    sim_node_drift(fault_sim(f->faults, f->plan->node), 0);
}

/* Shift the clock of one node, or of all nodes. */
static void future_shift(struct active_fault *f, int64_t ms)
{
    for (unsigned i = 0; i < f->faults->grid->nodes_count; i++)
        if (f->plan->dice & 1 || i == f->plan->node)
            sim_node_wall_shift(fault_sim(f->faults, i), ms);
}

static void future_begin(struct active_fault *f)
{
    future_shift(f, FUTURE_MS);
}

static void future_end(struct active_fault *f)
{
    future_shift(f, -FUTURE_MS);
}

static void boot_shift(struct active_fault *f, int64_t ms, bool restart)
{
    for (unsigned i = 0; i < f->faults->grid->nodes_count; i++) {
        if (!(f->plan->dice & BOOT_ALL) && i != f->plan->node) continue;
        if (restart) fault_crash(f, i, SIM_POWER);
        sim_node_wall_shift(fault_sim(f->faults, i), f->plan->dice & BOOT_BEHIND ? -ms : ms);
    }
}

static void boot_begin(struct active_fault *f)
{
    boot_shift(f, FUTURE_MS, true);
}

static void boot_end(struct active_fault *f)
{
    boot_shift(f, -FUTURE_MS, false);
}

const struct fault_action fault_clock_actions[FAULT_KINDS] = {
    [FAULT_clock] = {clock_begin, NULL},
    [FAULT_drift] = {drift_begin, drift_end},
    [FAULT_future] = {future_begin, future_end},
    [FAULT_boot] = {boot_begin, boot_end},
};
