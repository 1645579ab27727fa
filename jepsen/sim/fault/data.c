/* jepsen/sim/fault/data.c -- faults in which a node's data is lost, damaged, outdated, copied or
 * swapped, or its encryption key is missing. */
#include "jepsen/sim/damage.h"
#include "jepsen/sim/fault/fault_impl.h"

enum {
    CHECKPOINT_US = 100000, /* Time allowed for a checkpoint. */
    PERSIST_US = 1500000,   /* Time for nodes to persist their peers' WAL positions. */
};

bool fault_is_lost(const struct faults *faults, unsigned node)
{
    const struct grid_node *at = &faults->grid->nodes[node];
    return !at->spare && (faults->damaged[node] || faults->past[node] || at->replacing);
}

nodes_t fault_lost_nodes(const struct faults *faults)
{
    nodes_t lost = 0;
    for (unsigned i = 0; i < faults->grid->nodes_count; i++)
        if (fault_is_lost(faults, i)) lost |= nodes_one(i);
    return lost;
}

/* Whether one more disk may be lost: the nodes with intact disks must remain a majority. */
bool fault_may_lose(const struct faults *faults, unsigned node)
{
    /* While two disks are swapped, it would be unclear which node loses its data. */
    if (faults->swapped) return false;
    if (faults->grid->nodes[node].spare) return false;
    return nodes_size(fault_lost_nodes(faults) | nodes_one(node)) <=
           grid_tolerated_failures(faults->grid);
}

/* Reset the node's fault state before its disk is wiped. */
void fault_forget_disk(struct faults *faults, unsigned node)
{
    fault_note(faults, faults->grid->nodes[node].name, "gets an empty disk");
    fault_skip_free(faults, node);
    faults->damaged[node] = false;
    faults->past[node] = false;
    faults->eio[node] = false;
}

void fault_replace(struct faults *faults, unsigned node)
{
    fault_forget_disk(faults, node);
    grid_replace(faults->grid, node);
}

static void replace_begin(struct active_fault *f)
{
    if (fault_may_lose(f->faults, f->plan->node)) fault_replace(f->faults, f->plan->node);
}

static void damage_strikes(void *arg)
{
    struct active_fault *f = arg;
    char what[160];
    unsigned node = f->plan->node;
    if (!f->on || fault_is_lost(f->faults, node)) return;
    if (!fault_may_lose(f->faults, node)) return;
    fault_crash(f, node, SIM_KILL);
    damage(fault_sim(f->faults, node), f->plan->dice, what, sizeof(what));
    if (what[0] == '\0') return;
    f->took_effect = f->faults->damaged[node] = true;
    fault_note(f->faults, f->faults->grid->nodes[node].name, what);
}

/* Checkpoint first, so that there are runs (SSTables) to damage as well as the WAL. */
static void damage_begin(struct active_fault *f)
{
    for (part_t p = 0; p < f->faults->grid->parts_count; p++) {
        struct part *part = grid_part(f->faults->grid, f->plan->node, p);
        if (part != NULL) part_checkpoint(part);
    }
    world_at(f->faults->grid->world, CHECKPOINT_US, damage_strikes, f);
}

static void damage_end(struct active_fault *f)
{
    if (f->took_effect && f->faults->damaged[f->plan->node])
        fault_replace(f->faults, f->plan->node);
}

static void wrongkey_strikes(void *arg)
{
    struct active_fault *f = arg;
    struct faults *faults = f->faults;
    unsigned node = f->plan->node;
    if (!f->on || fault_is_lost(faults, node) || faults->swapped || faults->eio[node]) return;
    if (faults->grid->nodes[node].spare) return;
    f->took_effect = true;
    faults->held[node]++;
    fault_crash(f, node, f->plan->dice & 2 ? SIM_KILL : SIM_POWER);
    sim_keys_start_wrong(faults->keys, node, f->plan->dice);
}

/* Half of these faults occur during a key rotation, when only some files need the missing key. */
static void wrongkey_begin(struct active_fault *f)
{
    if (f->plan->dice & 1) sim_keys_rotate(f->faults->keys, f->plan->node);
    world_at(f->faults->grid->world, (f->plan->dice >> 8) % (f->plan->for_us + 1), wrongkey_strikes,
             f);
}

static void wrongkey_end(struct active_fault *f)
{
    if (f->took_effect) f->faults->held[f->plan->node]--;
}

/* Act as the operator: replace a node once it reports that it was restored from an older copy. */
void fault_check_old_copy(struct faults *faults, unsigned node)
{
    struct grid_node *at = &faults->grid->nodes[node];
    struct node_view view;
    if (!faults->past[node] || at->node == NULL || at->spare) return;
    node_view(at->node, &view);
    if (grid_takes_part(at))
        faults->wrong = "a node that was restored from an older copy rejoined the cluster";
    if (view.past == 0) return;
    fault_note(faults, at->name, "is detected as an older copy");
    faults->past[node] = false;
    at->replacing = true;
}

static bool knows(const struct grid_node *node, const struct seen_place *place)
{
    struct node_view view;
    struct seen_place places[NODES_MAX];
    if (node->node == NULL) return false;
    node_view(node->node, &view);
    for (unsigned i = view.seen == NULL ? 0 : seen_places(view.seen, places); i-- > 0;)
        if (places[i].id == place->id && places[i].batch >= place->batch) return true;
    return false;
}

/* Set f->known if every peer has seen this node's WAL advance beyond the disk copy. The copy is
 * restored PERSIST_US later. That gives the peers time to persist the node's WAL position, so they
 * cannot forget it in a crash. */
static void past_known(void *arg)
{
    struct active_fault *f = arg;
    f->known = f->on;
    for (unsigned i = 0; i < f->faults->grid->nodes_count; i++) {
        const struct grid_node *other = &f->faults->grid->nodes[i];
        if (i != f->plan->node && !other->spare && !knows(other, &f->place)) f->known = false;
    }
}

static void past_begin(struct active_fault *f)
{
    struct node_view view;
    unsigned node = f->plan->node;
    const struct grid_node *at = &f->faults->grid->nodes[node];
    if (at->node == NULL || f->faults->swapped || fault_is_lost(f->faults, node)) return;
    if (at->spare || fault_is_resizing(f->faults)) return;
    node_view(at->node, &view);
    if (view.wal == NULL) return;
    f->resizes_count = f->faults->grid->resizing.count;
    f->place = (struct seen_place){.id = view.raft_id, .batch = wal_next(view.wal)};
    f->was = disk_clone(sim_node_disk(at->sim));
    f->keys = at->keys;
    world_at(f->faults->grid->world, f->plan->for_us - PERSIST_US, past_known, f);
}

static void past_end(struct active_fault *f)
{
    struct faults *faults = f->faults;
    unsigned node = f->plan->node;
    struct disk *was = f->was;
    f->was = NULL;
    if (was == NULL) return;
    /* Do not restore the disk copy if the node has been replaced in the meantime. This fault tests
     * a node that forgets its vote, but peers would simply reject the copy's outdated Raft id. */
    struct node_view view = {0};
    if (faults->grid->nodes[node].node != NULL) node_view(faults->grid->nodes[node].node, &view);
    if (!f->known || faults->over || fault_is_lost(faults, node) || !fault_may_lose(faults, node) ||
        view.raft_id != f->place.id || f->resizes_count != faults->grid->resizing.count) {
        disk_destroy(was);
        return;
    }
    fault_note(faults, faults->grid->nodes[node].name, "gets its old disk back");
    fault_skip_free(faults, node);
    grid_put_back(faults->grid, node, was);
    faults->grid->nodes[node].keys = f->keys;
    fault_set_capacity(faults, node);
    faults->past[node] = true;
}

static void copy_begin(struct active_fault *f)
{
    const struct grid_node *node = &f->faults->grid->nodes[f->plan->node];
    if (node->node == NULL || f->faults->copying || f->faults->swapped) return;
    struct node_view view;
    node_view(node->node, &view);
    /* Skip a single-node cluster. With no peers to detect it, the copy would run as a cluster of
     * its own. */
    if (view.identity != NULL && view.identity->nodes_count == 1) return;
    f->took_effect = f->faults->copying = true;
    grid_copy_start(f->faults->grid, f->plan->node);
}

static void copy_end(struct active_fault *f)
{
    if (!f->took_effect) return;
    f->took_effect = f->faults->copying = false;
    grid_copy_stop(f->faults->grid);
}

static void swap_disks(struct active_fault *f)
{
    struct faults *faults = f->faults;
    unsigned a = f->plan->node, b = f->plan->other;
    fault_crash(f, a, SIM_KILL);
    fault_crash(f, b, SIM_KILL);
    disk_swap(sim_node_disk(fault_sim(faults, a)), sim_node_disk(fault_sim(faults, b)));
    fault_set_capacity(faults, a);
    fault_set_capacity(faults, b);
}

static void swap_begin(struct active_fault *f)
{
    struct faults *faults = f->faults;
    unsigned a = f->plan->node, b = f->plan->other;
    if (faults->swapped || fault_is_lost(faults, a) || fault_is_lost(faults, b)) return;
    if (faults->eio[a] || faults->eio[b] || fault_is_resizing(faults)) return;
    if (faults->grid->nodes[a].spare || faults->grid->nodes[b].spare) return;
    f->took_effect = faults->swapped = true;
    faults->held[a]++;
    faults->held[b]++;
    swap_disks(f);
    grid_start(faults->grid, a);
    grid_start(faults->grid, b);
}

static void swap_end(struct active_fault *f)
{
    struct faults *faults = f->faults;
    unsigned a = f->plan->node, b = f->plan->other;
    if (!f->took_effect) return;
    if (faults->grid->nodes[a].node != NULL || faults->grid->nodes[b].node != NULL)
        faults->wrong = "a node started with another node's disk";
    swap_disks(f);
    f->took_effect = faults->swapped = false;
    faults->held[a]--;
    faults->held[b]--;
}

const struct fault_action fault_data_actions[FAULT_KINDS] = {
    [FAULT_replace] = {replace_begin, NULL},
    [FAULT_damage] = {damage_begin, damage_end},
    [FAULT_wrongkey] = {wrongkey_begin, wrongkey_end},
    [FAULT_past] = {past_begin, past_end},
    [FAULT_copy] = {copy_begin, copy_end},
    [FAULT_swap] = {swap_begin, swap_end},
};
