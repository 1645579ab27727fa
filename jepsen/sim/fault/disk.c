/* jepsen/sim/fault/disk.c -- disk faults that lose no data: slow, hung, full or failing disks. */
#include "jepsen/sim/fault/fault_impl.h"
#include "raft/node/links.h"

/* How long a partition may be without a leader. This is enough for several elections. */
enum { LEADERLESS_MAX_US = 2000000 };

static void stall_begin(struct active_fault *f)
{
    disk_stall(sim_node_disk(fault_sim(f->faults, f->plan->node)), f->plan->for_us);
}

/* Set the sync delay of one node, or of all. If such faults overlap, the latest change wins. */
static void syncs_set(struct active_fault *f, uint64_t max_us)
{
    for (unsigned i = 0; i < f->faults->grid->nodes_count; i++)
        if (f->plan->dice & 1 || i == f->plan->node)
            sim_node_slow_syncs(fault_sim(f->faults, i), max_us == 0 ? 0 : FAULT_SYNC_US_MIN,
                                max_us);
}

static void slowdisk_begin(struct active_fault *f)
{
    syncs_set(f,
              FAULT_SYNC_US_MIN + (f->plan->dice >> 8) % (FAULT_SYNC_US_MAX - FAULT_SYNC_US_MIN));
}

static void slowdisk_end(struct active_fault *f)
{
    syncs_set(f, 0);
}

void fault_set_capacity(struct faults *faults, unsigned node)
{
    disk_set_capacity(sim_node_disk(fault_sim(faults, node)),
                      faults->full[node] > 0 ? 1 : UINT64_MAX / 2);
}

static void full_begin(struct active_fault *f)
{
    f->faults->full[f->plan->node]++;
    fault_set_capacity(f->faults, f->plan->node);
}

static void full_end(struct active_fault *f)
{
    f->faults->full[f->plan->node]--;
    fault_set_capacity(f->faults, f->plan->node);
}

/* Send each of the node's replicas wrong history hashes on behalf of its peers. The replica
 * concludes that it has diverged, and stops. */
static void replicas_stop(struct faults *faults, unsigned node)
{
    struct node_view view;
    for (unsigned i = 0; i < faults->grid->nodes_count; i++) {
        if (i == node || faults->grid->nodes[i].node == NULL) continue;
        node_view(faults->grid->nodes[i].node, &view);
        for (part_t p = 0; p < faults->grid->parts_count && view.raft_id != 0; p++) {
            struct part *part = grid_part(faults->grid, node, p);
            if (part != NULL) part_heard(part, view.raft_id, part_applied(part), 1);
        }
    }
    faults->damaged[node] = true;
    fault_note(faults, faults->grid->nodes[node].name, "is told that its history has diverged");
}

/* Return whether `observer` has heard that the disk of `node` is slow. */
static bool known_as_slow(const struct faults *faults, unsigned observer, unsigned node)
{
    struct node_view own, other;
    int64_t wall_ms;
    uint8_t flags;
    if (faults->grid->nodes[observer].node == NULL || faults->grid->nodes[node].node == NULL)
        return false;
    node_view(faults->grid->nodes[observer].node, &own);
    node_view(faults->grid->nodes[node].node, &other);
    return own.links != NULL && other.raft_id != 0 &&
           links_heard(own.links, other.raft_id, &wall_ms, &flags) && (flags & LINK_STATE_SLOW);
}

static void scarce_begin(struct active_fault *f)
{
    unsigned other = f->plan->other;
    /* Require the partitions to keep their leaders only if the cluster was otherwise healthy. */
    f->alone = f->faults->on_count == 1 && faults_all_well(f->faults) &&
               grid_tolerated_failures(f->faults->grid) > 0;
    /* Nodes take 5 s to detect a stall on a disk that is already known to be slow. This fault ends
     * sooner, so in that case the partitions may lose their leaders. */
    if ((f->plan->dice & 1) && known_as_slow(f->faults, f->plan->node, other)) f->alone = false;
    full_begin(f);
    if (f->plan->dice & 1)
        disk_stall(sim_node_disk(fault_sim(f->faults, other)), f->plan->for_us);
    else if (fault_may_lose(f->faults, other) && !f->faults->grid->nodes[other].replacing)
        replicas_stop(f->faults, other);
}

static void scarce_end(struct active_fault *f)
{
    uint64_t now_us = world_now_us(f->faults->grid->world);
    for (part_t p = 0; p < f->faults->grid->parts_count && f->alone && !f->faults->over; p++)
        if (now_us - f->faults->led_us[p] > LEADERLESS_MAX_US)
            f->faults->wrong =
                "a partition has no leader while one disk is full and another node is unavailable";
    full_end(f);
    if (f->faults->damaged[f->plan->other]) fault_replace(f->faults, f->plan->other);
}

static void eio_begin(struct active_fault *f)
{
    if (!sim_node_up(fault_sim(f->faults, f->plan->node)) || f->faults->swapped) return;
    f->faults->eio[f->plan->node] = true;
    disk_fail_syncs(sim_node_disk(fault_sim(f->faults, f->plan->node)), 1);
}

const struct fault_action fault_disk_actions[FAULT_KINDS] = {
    [FAULT_stall] = {stall_begin, NULL},   [FAULT_slowdisk] = {slowdisk_begin, slowdisk_end},
    [FAULT_full] = {full_begin, full_end}, [FAULT_scarce] = {scarce_begin, scarce_end},
    [FAULT_eio] = {eio_begin, NULL},
};
