/* jepsen/sim/fault/membership.c -- an operator adds nodes, removes them and moves replicas amid the
 * other faults. */
#include "jepsen/sim/fault/fault_impl.h"

bool fault_is_resizing(const struct faults *faults)
{
    return faults->grid->resizing.on;
}

static void add_begin(struct act *f)
{
    struct faults *faults = f->faults;
    nodes_t nodes = grid_pick(faults->grid, RESIZE_ADD, f->plan->dice);
    if (nodes == 0 || fault_is_resizing(faults) || faults->swapped) return;
    for (unsigned i = 0; i < faults->grid->nodes_count; i++) {
        if ((nodes >> i & 1) == 0) continue;
        fault_forget_disk(faults, i);
        fault_note(faults, faults->grid->nodes[i].name, "is being added");
    }
    grid_add(faults->grid, nodes);
}

/* The smaller cluster must bear all that is lost, also at nodes that leave: one whose damage does
 * not show yet may be the last but one voter when its disk is wiped. */
static void remove_begin(struct act *f)
{
    struct faults *faults = f->faults;
    nodes_t nodes = grid_pick(faults->grid, RESIZE_REMOVE, f->plan->dice);
    unsigned left_count = nodes_size(grid_members(faults->grid) & ~nodes & ~faults->grid->drained);
    if (nodes == 0 || fault_is_resizing(faults) || faults->swapped) return;
    if (2 * nodes_size(fault_lost_nodes(faults)) >= left_count) return;
    for (unsigned i = 0; i < faults->grid->nodes_count; i++)
        if (nodes >> i & 1) fault_note(faults, faults->grid->nodes[i].name, "is being removed");
    grid_remove(faults->grid, nodes);
}

/* Groups of three must bear all that is lost. */
static void place_begin(struct act *f)
{
    static const enum resize_kind kinds[] = {RESIZE_REPLICAS, RESIZE_REPLICAS, RESIZE_DRAIN,
                                             RESIZE_DRAIN,    RESIZE_UNDRAIN,  RESIZE_BALANCE};
    struct faults *faults = f->faults;
    struct grid *grid = faults->grid;
    enum resize_kind kind = kinds[f->plan->dice % ARRAY_COUNT(kinds)];
    if (kind == RESIZE_DRAIN && grid->drained != 0) kind = RESIZE_UNDRAIN;
    if (kind == RESIZE_REPLICAS && grid_is_large(grid)) kind = RESIZE_BALANCE;
    bool names = kind == RESIZE_DRAIN || kind == RESIZE_UNDRAIN;
    nodes_t nodes = names ? grid_pick(grid, kind, f->plan->dice >> 8) : 0;
    if (fault_is_resizing(faults) || faults->swapped || (names && nodes == 0)) return;
    if (nodes_size(fault_lost_nodes(faults)) > 1 || nodes_size(grid_members(grid)) < 3) return;
    fault_note(faults, "", "replicas are being moved");
    grid_place(grid, kind, nodes, kind == RESIZE_REPLICAS && grid->replicas_count == 0 ? 3 : 0);
}

const struct fault_action fault_membership_actions[FAULT_KINDS] = {
    [FAULT_add] = {add_begin, NULL},
    [FAULT_remove] = {remove_begin, NULL},
    [FAULT_place] = {place_begin, NULL},
};
