/* jepsen/sim/faults.c -- schedules the faults, which jepsen/sim/fault/ implements; see faults.h. */
#include "jepsen/sim/faults.h"

#include <stdlib.h>

#include "jepsen/sim/fault/fault_impl.h"

enum {
    KEEP_US = 200000,
    LAG_MAX = 32, /* Entries: a leader has them in memory. */
};

struct sim_node *fault_sim(const struct faults *faults, unsigned node)
{
    return faults->grid->nodes[node].sim;
}

void fault_note(struct faults *faults, const char *who, const char *what)
{
    trace_put(faults->trace, world_now_us(faults->grid->world), who, "%s", what);
}

/* The machine's init: what is down and need not be starts again. */
static void keep(void *arg)
{
    struct faults *faults = arg;
    struct grid *grid = faults->grid;
    for (part_t p = 0; p < faults->grid->parts_count; p++)
        if (grid_leader(grid, p) >= 0) faults->led_us[p] = world_now_us(grid->world);
    for (unsigned i = 0; i < grid->nodes_count; i++) {
        bool up = sim_node_up(fault_sim(faults, i)) && grid->nodes[i].why[0] == '\0';
        fault_check_old_copy(faults, i);
        if (faults->damaged[i] && grid->nodes[i].why[0] != '\0') continue;
        if (up) (void)grid_replaced(grid, i); /* Asks for it when it is due. */
        if (up || faults->held[i] > 0) continue;
        faults->eio[i] = false;
        disk_fail_syncs(sim_node_disk(fault_sim(faults, i)), 0);
        fault_note(faults, grid->nodes[i].name, "starts");
        grid_start(grid, i);
    }
    (void)grid_moved(grid);
    if (faults->copying && grid_takes_part(&grid->copy))
        faults->wrong = "a copy of a node's disk took over from the original";
    world_at(grid->world, KEEP_US, keep, faults);
}

static bool replicas_keep_up(struct grid *grid, part_t p)
{
    int leader = grid_leader(grid, p);
    if (leader < 0) return false;
    index_t last = part_applied(grid_part(grid, (unsigned)leader, p));
    for (unsigned i = 0; i < grid->nodes_count; i++) {
        if (grid->nodes[i].spare || !grid_holds(grid, i, p)) continue;
        struct part *part = grid_part(grid, i, p);
        if (part == NULL || part_applied(part) + LAG_MAX < last) return false;
    }
    return true;
}

bool faults_all_well(const struct faults *faults)
{
    if (!grid_moved(faults->grid) || fault_is_resizing(faults)) return false;
    for (unsigned i = 0; i < faults->grid->nodes_count; i++) {
        const struct grid_node *node = &faults->grid->nodes[i];
        if (node->spare) continue;
        if (node->node == NULL || node->stopping || node->replacing) return false;
        if (faults->damaged[i] || faults->eio[i]) return false;
    }
    for (part_t p = 0; p < faults->grid->parts_count; p++)
        if (!replicas_keep_up(faults->grid, p)) return false;
    return true;
}

static const struct fault_action *action_of(const struct active_fault *f)
{
    static const struct fault_action *const tables[] = {
        fault_process_actions, fault_network_actions, fault_clock_actions,
        fault_disk_actions,    fault_data_actions,    fault_membership_actions};
    for (size_t i = 0;; i++) {
        CHECK(i < ARRAY_COUNT(tables));
        if (tables[i][f->plan->kind].begin != NULL) return &tables[i][f->plan->kind];
    }
}

static void act_tell(const struct active_fault *f, bool begins)
{
    struct faults *faults = f->faults;
    const char *name = fault_name(f->plan->kind);
    bool client = f->plan->kind == FAULT_client;
    const char *node = sim_node_name(client ? fault_client(f) : fault_sim(faults, f->plan->node));
    uint64_t now_us = world_now_us(faults->grid->world);
    trace_put(faults->trace, now_us, "fault", "%u %s %s %s", f->id, name, node,
              begins ? "begins" : "ends");
    history_fault(faults->history, &(struct fault){.time_ns = (int64_t)now_us * 1000,
                                                   .id = f->id,
                                                   .begins = begins,
                                                   .reachable = faults->on_count == 0,
                                                   .name = history_word(faults->history, name),
                                                   .target = history_word(faults->history, node)});
}

static void act_over(struct active_fault *f)
{
    if (!f->on) return;
    f->on = false;
    f->faults->on_count--;
    act_tell(f, false);
    if (action_of(f)->end != NULL) action_of(f)->end(f);
}

static void act_ends(void *arg)
{
    act_over(arg);
}

static void act_begin(struct active_fault *f)
{
    f->on = true;
    f->faults->on_count++;
    f->faults->begun_count++;
    act_tell(f, true);
    action_of(f)->begin(f);
}

static void act_begins(void *arg)
{
    struct active_fault *f = arg;
    if (f->faults->over) return;
    act_begin(f);
    world_at(f->faults->grid->world, f->plan->for_us, act_ends, f);
}

void faults_inject(struct faults *faults, enum fault_kind kind, unsigned node, uint64_t dice)
{
    CHECK(faults->injected_count < INJECTED_MAX);
    struct fault_planned *plan = &faults->injected[faults->injected_count++];
    struct active_fault *f = &faults->all[faults->count++];
    *plan = (struct fault_planned){.kind = kind, .node = node, .dice = dice};
    *f = (struct active_fault){.faults = faults, .plan = plan, .id = faults->count};
    act_begin(f);
}

struct faults *faults_begin(struct grid *grid, const struct plan *plan, const uint8_t *skip,
                            struct trace *trace, struct history *history, struct sim_keys *keys)
{
    struct faults *faults = mem_zero(sizeof(*faults));
    *faults = (struct faults){.grid = grid, .trace = trace, .history = history, .keys = keys};
    faults->count = plan->count;
    faults->moves_groups =
        plan->groups && (plan->kinds >> FAULT_add & 1) && (plan->kinds >> FAULT_remove & 1);
    for (unsigned i = 0; i < plan->count; i++) {
        faults->all[i] =
            (struct active_fault){.faults = faults, .plan = &plan->faults[i], .id = i + 1};
        if (skip != NULL && (skip[i / 8] >> i % 8 & 1)) continue;
        world_at(grid->world, plan->faults[i].at_us, act_begins, &faults->all[i]);
    }
    grid_copy_make(grid);
    world_at(grid->world, KEEP_US, keep, faults);
    return faults;
}

void faults_end(struct faults *faults)
{
    faults->over = true;
    for (unsigned i = 0; i < faults->count; i++)
        act_over(&faults->all[i]);
    for (unsigned i = 0; i < faults->grid->nodes_count; i++)
        disk_fail_syncs(sim_node_disk(fault_sim(faults, i)), 0);
}

bool faults_gave_up(const struct faults *faults, unsigned node)
{
    return faults->eio[node];
}

bool faults_damaged(const struct faults *faults, unsigned node)
{
    return faults->damaged[node] || faults->past[node];
}

const char *faults_wrong(const struct faults *faults)
{
    return faults->wrong;
}

bool faults_mended(const struct faults *faults)
{
    return grid_moved(faults->grid) && !fault_is_resizing(faults) && fault_lost_nodes(faults) == 0;
}

unsigned faults_count(const struct faults *faults)
{
    return faults->begun_count;
}

void faults_free(struct faults *faults)
{
    free(faults);
}
