/* jepsen/sim/fault/membership.c -- adds nodes, removes nodes and moves replicas while other faults
 * are active. */
#include "jepsen/sim/fault/fault_impl.h"

bool fault_is_resizing(const struct faults *faults)
{
    return faults->grid->resizing.on;
}

static void nodes_add(struct faults *faults, uint64_t dice)
{
    nodes_t nodes = grid_pick(faults->grid, RESIZE_ADD, dice);
    if (nodes == 0 || fault_is_resizing(faults) || faults->swapped) return;
    for (unsigned i = 0; i < faults->grid->nodes_count; i++) {
        if ((nodes >> i & 1) == 0) continue;
        fault_forget_disk(faults, i);
        fault_note(faults, faults->grid->nodes[i].name, "is being added");
    }
    grid_add(faults->grid, nodes);
}

/* Start removing nodes, unless too many disks are lost for the smaller cluster to tolerate. A lost
 * disk counts even if its node is being removed. That node might be one of the last two voters when
 * the disk is wiped. */
static void nodes_remove(struct faults *faults, uint64_t dice)
{
    nodes_t nodes = grid_pick(faults->grid, RESIZE_REMOVE, dice);
    unsigned left_count = nodes_size(grid_members(faults->grid) & ~nodes & ~faults->grid->drained);
    if (nodes == 0 || fault_is_resizing(faults) || faults->swapped) return;
    if (2 * nodes_size(fault_lost_nodes(faults)) >= left_count) return;
    for (unsigned i = 0; i < faults->grid->nodes_count; i++)
        if (nodes >> i & 1) fault_note(faults, faults->grid->nodes[i].name, "is being removed");
    grid_remove(faults->grid, nodes);
}

bool faults_owe_group_move(const struct faults *faults)
{
    const struct grid_resizing *resizing = &faults->grid->resizing;
    return faults->moves_groups && (resizing->added_count == 0 || resizing->removed_count == 0);
}

/* Start adding or removing a whole node group. The run should do each once. It has time for only a
 * few membership changes, so these two come first. Returns false if neither is needed. */
static bool group_move(struct active_fault *f)
{
    const struct grid *grid = f->faults->grid;
    /* A multiple of 4 makes grid_pick choose a whole node group. */
    uint64_t dice = f->plan->dice << 2;
    bool adds = grid->resizing.added_count == 0, removes = grid->resizing.removed_count == 0;
    if (!faults_owe_group_move(f->faults)) return false;
    bool can_add = nodes_size(grid_pick(grid, RESIZE_ADD, dice)) == grid->replicas_count;
    if (adds && can_add && (!removes || f->plan->kind != FAULT_remove))
        nodes_add(f->faults, dice);
    else
        nodes_remove(f->faults, dice);
    return true;
}

static void add_begin(struct active_fault *f)
{
    if (!group_move(f)) nodes_add(f->faults, f->plan->dice);
}

static void remove_begin(struct active_fault *f)
{
    if (!group_move(f)) nodes_remove(f->faults, f->plan->dice);
}

/* Start moving replicas, unless more than one disk is lost. A partition may end up with three
 * replicas, which tolerate only one failure. */
static void place_begin(struct active_fault *f)
{
    static const enum resize_kind kinds[] = {RESIZE_REPLICAS, RESIZE_REPLICAS, RESIZE_DRAIN,
                                             RESIZE_DRAIN,    RESIZE_UNDRAIN,  RESIZE_BALANCE};
    struct faults *faults = f->faults;
    struct grid *grid = faults->grid;
    if (group_move(f)) return;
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
