/* jepsen/sim/faults.c -- see faults.h. */
#include "jepsen/sim/faults.h"

#include <stdlib.h>

#include "jepsen/sim/damage.h"
#include "jepsen/sim/splitmix.h"
#include "raft/node/links.h"
#include "raft/node/seen.h"
#include "raft/part/part.h"

enum {
    KEEP_US = 200000,
    WRITE_US = 100000, /* For a checkpoint. */
    HOUR_MS = 3600 * 1000,
    LAG_MAX = 32,       /* Entries: a leader has them in memory. */
    WROTE_US = 1500000, /* What nodes heard of each other is on their disks by then. */
    INJECTED_MAX = 8,
    UNLED_MAX_US = 2000000 /* Some elections. */
};

/* Further than anything waits by the clock on the wall. */
static const int64_t FUTURE_MS = 100LL * 24 * HOUR_MS;

/* Ends of links, besides the nodes. */
enum { ALL_CLIENTS = GRID_NODES_MAX, LAST_CLIENT, ENDS };

struct act {
    struct faults *faults;
    const struct fault_planned *plan;
    uint32_t id;
    unsigned leader;         /* FAULT_deaf: who led; GRID_NODES_MAX: nobody is. */
    struct sim_node *client; /* FAULT_client: who died; NULL: nobody did. */
    bool alone;              /* FAULT_scarce: all was well when it began. */
    bool harmed;             /* FAULT_damage: it did damage. FAULT_copy, _swap: it began. */
    struct disk *was;        /* FAULT_past: what the disk held then; owned. */
    struct data_keys keys;   /* And its key file. */
    struct seen_place place; /* And how far its log was, at most. */
    unsigned resizes_count;  /* How often nodes had been added or removed by then. */
    bool known;              /* All others saw it go on from there. */
    bool on;
};

struct faults {
    struct grid *grid;
    struct trace *trace;
    struct history *history;
    struct sim_keys *keys;
    bool over;
    unsigned on_count;
    bool deaf; /* Some leader is. */
    unsigned begun_count;
    unsigned held[GRID_NODES_MAX]; /* Faults that want the node to be down. */
    bool eio[GRID_NODES_MAX];      /* A sync fails soon, or did since the process started. */
    bool damaged[GRID_NODES_MAX];  /* Not replaced yet. */
    bool past[GRID_NODES_MAX];     /* Its disk was put back, and it was not found out yet. */
    unsigned full[GRID_NODES_MAX]; /* Faults that fill its disk. */
    bool copying, swapped;         /* One such fault is on. */
    uint8_t cuts[ENDS][ENDS];      /* How many faults cut the way from one to another. */
    uint64_t led_us[GRID_PARTS];   /* When last each partition was seen to have a leader. */
    const char *wrong;             /* faults_wrong. */
    struct act all[PLAN_MAX + INJECTED_MAX];
    struct fault_planned injected[INJECTED_MAX];
    unsigned injected_count;
    unsigned count;
};

/* ---- nodes ---- */

static struct sim_node *sim_of(const struct faults *faults, unsigned node)
{
    return faults->grid->nodes[node].sim;
}

static void note(struct faults *faults, const char *who, const char *what)
{
    trace_put(faults->trace, world_now_us(faults->grid->world), who, "%s", what);
}

/* A process that is about to give itself up would do so while its memory is freed, too: that stays
 * as it is. */
static void heap_leave(struct faults *faults, unsigned node)
{
    if (faults->eio[node]) faults->grid->nodes[node].node = NULL;
}

static void node_down(struct act *f, unsigned node, enum sim_crash how)
{
    if (!sim_node_up(sim_of(f->faults, node))) return;
    note(f->faults, f->faults->grid->nodes[node].name, how == SIM_KILL ? "killed" : "loses power");
    heap_leave(f->faults, node);
    grid_crash(f->faults->grid, node, how);
}

/* The operator: a node that says that it was put back is replaced, as it tells. */
static void past_look(struct faults *faults, unsigned node)
{
    struct grid_node *at = &faults->grid->nodes[node];
    struct node_view view;
    if (!faults->past[node] || at->node == NULL || at->spare) return;
    node_view(at->node, &view);
    if (grid_takes_part(at))
        faults->wrong = "a node that was restored from an older copy rejoined the cluster";
    if (view.past == 0) return;
    note(faults, at->name, "is detected as an older copy");
    faults->past[node] = false;
    at->replacing = true;
}

/* The machine's init: what is down and need not be starts again. */
static void keep(void *arg)
{
    struct faults *faults = arg;
    struct grid *grid = faults->grid;
    for (part_t p = 0; p < GRID_PARTS; p++)
        if (grid_leader(grid, p) >= 0) faults->led_us[p] = world_now_us(grid->world);
    for (unsigned i = 0; i < grid->nodes_count; i++) {
        bool up = sim_node_up(sim_of(faults, i)) && grid->nodes[i].why[0] == '\0';
        past_look(faults, i);
        if (faults->damaged[i] && grid->nodes[i].why[0] != '\0') continue;
        if (up) (void)grid_replaced(grid, i); /* Asks for it when it is due. */
        if (up || faults->held[i] > 0) continue;
        faults->eio[i] = false;
        disk_fail_syncs(sim_node_disk(sim_of(faults, i)), 0);
        note(faults, grid->nodes[i].name, "starts");
        grid_start(grid, i);
    }
    (void)grid_moved(grid);
    if (faults->copying && grid_takes_part(&grid->copy))
        faults->wrong = "a copy of a node's disk took over from the original";
    world_at(grid->world, KEEP_US, keep, faults);
}

static void kill_begin(struct act *f)
{
    f->faults->held[f->plan->node]++;
    node_down(f, f->plan->node, SIM_KILL);
}

static void power_begin(struct act *f)
{
    f->faults->held[f->plan->node]++;
    node_down(f, f->plan->node, SIM_POWER);
}

static void restart_begin(struct act *f)
{
    f->faults->held[f->plan->node]++;
    grid_stop(f->faults->grid, f->plan->node);
}

static void down_end(struct act *f)
{
    f->faults->held[f->plan->node]--;
}

static void blackout_begin(struct act *f)
{
    for (unsigned i = 0; i < f->faults->grid->nodes_count; i++) {
        f->faults->held[i]++;
        node_down(f, i, SIM_POWER);
    }
}

static void blackout_end(struct act *f)
{
    for (unsigned i = 0; i < f->faults->grid->nodes_count; i++)
        f->faults->held[i]--;
}

static void pause_begin(struct act *f)
{
    if (sim_node_up(sim_of(f->faults, f->plan->node)))
        sim_node_pause(sim_of(f->faults, f->plan->node), f->plan->for_us);
}

static bool is_lost(const struct faults *faults, unsigned node)
{
    const struct grid_node *at = &faults->grid->nodes[node];
    return !at->spare && (faults->damaged[node] || faults->past[node] || at->replacing);
}

/* A bit for each. */
static unsigned lost_nodes(const struct faults *faults)
{
    unsigned lost = 0;
    for (unsigned i = 0; i < faults->grid->nodes_count; i++)
        if (is_lost(faults, i)) lost |= 1u << i;
    return lost;
}

/* Whether one more disk may be lost: whoever has lost none must be a majority. */
static bool may_lose(const struct faults *faults, unsigned node)
{
    if (faults->swapped) return false; /* Whose disk would that be? */
    if (faults->grid->nodes[node].spare) return false;
    return (unsigned)__builtin_popcount(lost_nodes(faults) | 1u << node) <=
           grid_bears(faults->grid);
}

/* Its disk is about to be wiped. */
static void disk_forget(struct faults *faults, unsigned node)
{
    note(faults, faults->grid->nodes[node].name, "gets an empty disk");
    heap_leave(faults, node);
    faults->damaged[node] = false;
    faults->past[node] = false;
    faults->eio[node] = false;
}

static void replace(struct faults *faults, unsigned node)
{
    disk_forget(faults, node);
    grid_replace(faults->grid, node);
}

static void replace_begin(struct act *f)
{
    if (may_lose(f->faults, f->plan->node)) replace(f->faults, f->plan->node);
}

static void damage_strikes(void *arg)
{
    struct act *f = arg;
    char what[160];
    unsigned node = f->plan->node;
    if (!f->on || is_lost(f->faults, node)) return;
    if (!may_lose(f->faults, node)) return;
    node_down(f, node, SIM_KILL);
    damage(sim_of(f->faults, node), f->plan->dice, what, sizeof(what));
    if (what[0] == '\0') return;
    f->harmed = f->faults->damaged[node] = true;
    note(f->faults, f->faults->grid->nodes[node].name, what);
}

/* First it writes what it has: a log alone is little to damage. */
static void damage_begin(struct act *f)
{
    for (part_t p = 0; p < GRID_PARTS; p++) {
        struct part *part = grid_part(f->faults->grid, f->plan->node, p);
        if (part != NULL) part_checkpoint(part);
    }
    world_at(f->faults->grid->world, WRITE_US, damage_strikes, f);
}

static void damage_end(struct act *f)
{
    if (f->harmed && f->faults->damaged[f->plan->node]) replace(f->faults, f->plan->node);
}

static void wrongkey_strikes(void *arg)
{
    struct act *f = arg;
    struct faults *faults = f->faults;
    unsigned node = f->plan->node;
    if (!f->on || is_lost(faults, node) || faults->swapped || faults->eio[node]) return;
    if (faults->grid->nodes[node].spare) return;
    f->harmed = true;
    faults->held[node]++;
    node_down(f, node, f->plan->dice & 2 ? SIM_KILL : SIM_POWER);
    sim_keys_start_wrong(faults->keys, node, f->plan->dice);
}

/* Half of them strike during a rotation, when only some files need the missing key. */
static void wrongkey_begin(struct act *f)
{
    if (f->plan->dice & 1) sim_keys_rotate(f->faults->keys, f->plan->node);
    world_at(f->faults->grid->world, (f->plan->dice >> 8) % (f->plan->for_us + 1), wrongkey_strikes,
             f);
}

static void wrongkey_end(struct act *f)
{
    if (f->harmed) down_end(f);
}

static void transfer_begin(struct act *f)
{
    for (part_t p = 0; p < GRID_PARTS; p++) {
        struct part *part = grid_part(f->faults->grid, f->plan->node, p);
        if (part != NULL) (void)part_hand_over_planned(part);
    }
}

/* ---- nodes come and go ---- */

static bool is_resizing(const struct faults *faults)
{
    return faults->grid->resizing.on;
}

static void add_begin(struct act *f)
{
    struct faults *faults = f->faults;
    unsigned nodes = grid_pick(faults->grid, RESIZE_ADD, f->plan->dice);
    if (nodes == 0 || is_resizing(faults) || faults->swapped) return;
    for (unsigned i = 0; i < faults->grid->nodes_count; i++) {
        if ((nodes >> i & 1) == 0) continue;
        disk_forget(faults, i);
        note(faults, faults->grid->nodes[i].name, "is being added");
    }
    grid_add(faults->grid, nodes);
}

/* The smaller cluster must bear all that is lost, also at nodes that leave: one whose damage does
 * not show yet may be the last but one voter when its disk is wiped. */
static void remove_begin(struct act *f)
{
    struct faults *faults = f->faults;
    unsigned nodes = grid_pick(faults->grid, RESIZE_REMOVE, f->plan->dice);
    int left_count =
        __builtin_popcount(grid_members(faults->grid) & ~nodes & ~faults->grid->drained);
    if (nodes == 0 || is_resizing(faults) || faults->swapped) return;
    if (2 * __builtin_popcount(lost_nodes(faults)) >= left_count) return;
    for (unsigned i = 0; i < faults->grid->nodes_count; i++)
        if (nodes >> i & 1) note(faults, faults->grid->nodes[i].name, "is being removed");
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
    bool names = kind == RESIZE_DRAIN || kind == RESIZE_UNDRAIN;
    unsigned nodes = names ? grid_pick(grid, kind, f->plan->dice >> 8) : 0;
    if (is_resizing(faults) || faults->swapped || (names && nodes == 0)) return;
    if (__builtin_popcount(lost_nodes(faults)) > 1 || __builtin_popcount(grid_members(grid)) < 3)
        return;
    note(faults, "", "replicas are being moved");
    grid_place(grid, kind, nodes, kind == RESIZE_REPLICAS && grid->replicas_count == 0 ? 3 : 0);
}

/* ---- clients ---- */

/* The last machine of the world is for copies of nodes. */
static unsigned clients_end(const struct faults *faults)
{
    return world_nodes_count(faults->grid->world) - 1;
}

static struct sim_node *client_of(const struct act *f)
{
    struct world *world = f->faults->grid->world;
    unsigned first = f->faults->grid->nodes_count + 1;
    unsigned count = clients_end(f->faults) - first;
    return world_node(world, first + (unsigned)(f->plan->dice % count));
}

/* Half of them live at any time: somebody has to ask. */
static void client_begin(struct act *f)
{
    struct world *world = f->faults->grid->world;
    unsigned first = f->faults->grid->nodes_count + 1, count = clients_end(f->faults), down = 0;
    for (unsigned i = first; i < count; i++)
        if (!sim_node_up(world_node(world, i))) down++;
    if (!sim_node_up(client_of(f)) || 2 * (down + 1) > count - first) return;
    f->client = client_of(f);
    sim_node_crash(f->client, f->plan->dice >> 32 & 1 ? SIM_KILL : SIM_POWER);
}

static void client_end(struct act *f)
{
    if (f->client != NULL) sim_node_start(f->client);
}

/* ---- links ---- */

/* Whether a fault cuts the way from one machine of the world to another. */
static bool is_cut(const struct faults *faults, unsigned from, unsigned to)
{
    unsigned nodes_count = faults->grid->nodes_count;
    unsigned last = clients_end(faults) - 1;
    unsigned a = from < nodes_count ? from : ALL_CLIENTS, b = to < nodes_count ? to : ALL_CLIENTS;
    return faults->cuts[a][b] > 0 || (from == last && faults->cuts[LAST_CLIENT][b] > 0) ||
           (to == last && faults->cuts[a][LAST_CLIENT] > 0);
}

/* One fault more, or less, cuts the way from one to another: nodes, or clients as above. */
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

static void both_ways(struct act *f, unsigned one, unsigned other, int by)
{
    link_set(f->faults, one, other, by);
    link_set(f->faults, other, one, by);
}

static void cut_set(struct act *f, int by)
{
    link_set(f->faults, f->plan->node, f->plan->other, by);
}

/* Half of the time its clients hear it still, and go on asking. */
static void isolate_set(struct act *f, int by)
{
    for (unsigned i = 0; i < f->faults->grid->nodes_count; i++)
        if (i != f->plan->node) both_ways(f, f->plan->node, i, by);
    if (f->plan->dice & 1) both_ways(f, f->plan->node, ALL_CLIENTS, by);
}

/* It believes to lead for longer than the others do, and the last client, which only reads, hears
 * nobody else: what that is told without asking the others is stale. */
static void deaf_set(struct act *f, int by)
{
    for (unsigned i = 0; i < f->faults->grid->nodes_count; i++) {
        if (i == f->leader) continue;
        both_ways(f, f->leader, i, by);
        both_ways(f, LAST_CLIENT, i, by);
    }
    sim_node_drift(sim_of(f->faults, f->leader), by > 0 ? -900000 : 0);
}

static void deaf_begin(struct act *f)
{
    int leader = grid_leader(f->faults->grid, (part_t)(f->plan->dice % GRID_PARTS));
    f->leader = GRID_NODES_MAX;
    if (leader < 0 || f->faults->deaf) return; /* With two of them nobody could lead. */
    f->faults->deaf = true;
    f->leader = (unsigned)leader;
    deaf_set(f, 1);
}

static void deaf_end(struct act *f)
{
    if (f->leader == GRID_NODES_MAX) return;
    f->faults->deaf = false;
    deaf_set(f, -1);
}

static void halves_set(struct act *f, int by)
{
    unsigned count = f->faults->grid->nodes_count;
    for (unsigned i = 0; i < count; i++)
        for (unsigned j = i + 1; j < count; j++)
            if ((f->plan->dice >> i & 1) != (f->plan->dice >> j & 1)) both_ways(f, i, j, by);
}

static void cut_begin(struct act *f)
{
    cut_set(f, 1);
}
static void cut_end(struct act *f)
{
    cut_set(f, -1);
}
static void isolate_begin(struct act *f)
{
    isolate_set(f, 1);
}
static void isolate_end(struct act *f)
{
    isolate_set(f, -1);
}
static void halves_begin(struct act *f)
{
    halves_set(f, 1);
}
static void halves_end(struct act *f)
{
    halves_set(f, -1);
}

/* All links, each in its own way; the last such fault counts. */
static void links_change(struct act *f, uint64_t delay_us_max, uint32_t loss_ppm_max)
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

static void lossy_begin(struct act *f)
{
    links_change(f, 0, 20000);
}
static void slow_begin(struct act *f)
{
    links_change(f, 40000, 0);
}
static void links_calm(struct act *f)
{
    links_change(f, 100, 0);
}

static void links_widen(const struct act *f, uint32_t bytes_per_ms)
{
    struct world *world = f->faults->grid->world;
    for (unsigned i = 0; i < world_nodes_count(world); i++)
        for (unsigned j = 0; j < world_nodes_count(world); j++) {
            struct net_link set = net_link(world_node(world, i), world_node(world, j));
            set.bytes_per_ms = bytes_per_ms;
            net_link_set(world_node(world, i), world_node(world, j), set);
        }
}

static void narrow_begin(struct act *f)
{
    links_widen(f, 20 + (uint32_t)(f->plan->dice % 500)); /* 20 to 520 KB a second. */
}
static void narrow_end(struct act *f)
{
    links_widen(f, NET_BYTES_PER_MS);
}

/* ---- clocks and disks ---- */

static void clock_begin(struct act *f)
{
    int64_t ms = (int64_t)(f->plan->dice % (4 * HOUR_MS)) - 2 * HOUR_MS;
    sim_node_wall_shift(sim_of(f->faults, f->plan->node), ms);
}

static void drift_begin(struct act *f)
{
    sim_node_drift(sim_of(f->faults, f->plan->node), (int64_t)(f->plan->dice % 1000000) - 500000);
}
static void drift_end(struct act *f)
{
    sim_node_drift(sim_of(f->faults, f->plan->node), 0);
}

static void stall_begin(struct act *f)
{
    disk_stall(sim_node_disk(sim_of(f->faults, f->plan->node)), f->plan->for_us);
}

/* One node's, or that of all. Where such faults overlap, the last to begin or end counts. */
static void syncs_set(struct act *f, uint64_t max_us)
{
    for (unsigned i = 0; i < f->faults->grid->nodes_count; i++)
        if (f->plan->dice & 1 || i == f->plan->node)
            sim_node_slow_syncs(sim_of(f->faults, i), max_us == 0 ? 0 : FAULT_SYNC_US_MIN, max_us);
}
static void slowdisk_begin(struct act *f)
{
    syncs_set(f,
              FAULT_SYNC_US_MIN + (f->plan->dice >> 8) % (FAULT_SYNC_US_MAX - FAULT_SYNC_US_MIN));
}
static void slowdisk_end(struct act *f)
{
    syncs_set(f, 0);
}

static void slowcpu_begin(struct act *f)
{
    sim_node_slow_turns(sim_of(f->faults, f->plan->node), f->plan->dice % FAULT_TURN_US_MAX);
}
static void slowcpu_end(struct act *f)
{
    sim_node_slow_turns(sim_of(f->faults, f->plan->node), 0);
}

/* It only marks the phase in the history; jepsen/sim/liveness.c does the rest. */
static void gray_begin(struct act *f)
{
    (void)f;
}

static void room_set(struct faults *faults, unsigned node)
{
    disk_set_capacity(sim_node_disk(sim_of(faults, node)),
                      faults->full[node] > 0 ? 1 : UINT64_MAX / 2);
}

static void full_begin(struct act *f)
{
    f->faults->full[f->plan->node]++;
    room_set(f->faults, f->plan->node);
}
static void full_end(struct act *f)
{
    f->faults->full[f->plan->node]--;
    room_set(f->faults, f->plan->node);
}

/* One node's, or that of all. */
static void future_shift(struct act *f, int64_t ms)
{
    for (unsigned i = 0; i < f->faults->grid->nodes_count; i++)
        if (f->plan->dice & 1 || i == f->plan->node) sim_node_wall_shift(sim_of(f->faults, i), ms);
}
static void future_begin(struct act *f)
{
    future_shift(f, FUTURE_MS);
}
static void future_end(struct act *f)
{
    future_shift(f, -FUTURE_MS);
}

/* ---- other addresses ---- */

/* One node, or all at once. */
static bool moves(const struct act *f, unsigned node)
{
    return f->plan->dice & 1 || node == f->plan->node;
}

static void move_begin(struct act *f)
{
    for (unsigned i = 0; i < f->faults->grid->nodes_count; i++) {
        if (!moves(f, i)) continue;
        f->faults->held[i]++;
        node_down(f, i, SIM_POWER);
        grid_move(f->faults->grid, i, f->plan->dice >> 8 * (i + 1));
    }
}

static void move_end(struct act *f)
{
    for (unsigned i = 0; i < f->faults->grid->nodes_count; i++)
        if (moves(f, i)) f->faults->held[i]--;
}

/* ---- other disks ---- */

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

/* Whether all others saw its log go on from where it was then. What they did not write down yet may
 * be forgotten, too. */
static void past_known(void *arg)
{
    struct act *f = arg;
    f->known = f->on;
    for (unsigned i = 0; i < f->faults->grid->nodes_count; i++) {
        const struct grid_node *other = &f->faults->grid->nodes[i];
        if (i != f->plan->node && !other->spare && !knows(other, &f->place)) f->known = false;
    }
}

static void past_begin(struct act *f)
{
    struct node_view view;
    unsigned node = f->plan->node;
    const struct grid_node *at = &f->faults->grid->nodes[node];
    if (at->node == NULL || f->faults->swapped || is_lost(f->faults, node)) return;
    if (at->spare || is_resizing(f->faults)) return;
    node_view(at->node, &view);
    if (view.wal == NULL) return;
    f->resizes_count = f->faults->grid->resizing.count;
    f->place = (struct seen_place){.id = view.raft_id, .batch = wal_next(view.wal)};
    f->was = disk_clone(sim_node_disk(at->sim));
    f->keys = at->keys;
    world_at(f->faults->grid->world, f->plan->for_us - WROTE_US, past_known, f);
}

static void past_end(struct act *f)
{
    struct faults *faults = f->faults;
    unsigned node = f->plan->node;
    struct disk *was = f->was;
    f->was = NULL;
    if (was == NULL) return;
    /* A folder from before a replacement is told by its name alone, and is no vote lost. */
    struct node_view view = {0};
    if (faults->grid->nodes[node].node != NULL) node_view(faults->grid->nodes[node].node, &view);
    if (!f->known || faults->over || is_lost(faults, node) || !may_lose(faults, node) ||
        view.raft_id != f->place.id || f->resizes_count != faults->grid->resizing.count) {
        disk_destroy(was);
        return;
    }
    note(faults, faults->grid->nodes[node].name, "gets its old disk back");
    heap_leave(faults, node);
    grid_put_back(faults->grid, node, was);
    faults->grid->nodes[node].keys = f->keys;
    room_set(faults, node);
    faults->past[node] = true;
}

static void copy_begin(struct act *f)
{
    const struct grid_node *node = &f->faults->grid->nodes[f->plan->node];
    if (node->node == NULL || f->faults->copying || f->faults->swapped) return;
    struct node_view view;
    node_view(node->node, &view);
    /* The copy of a lone node has nobody to ask, and is a cluster by itself. */
    if (view.identity != NULL && view.identity->nodes_count == 1) return;
    f->harmed = f->faults->copying = true;
    grid_copy_start(f->faults->grid, f->plan->node);
}

static void copy_end(struct act *f)
{
    if (!f->harmed) return;
    f->harmed = f->faults->copying = false;
    grid_copy_stop(f->faults->grid);
}

static void swap_disks(struct act *f)
{
    struct faults *faults = f->faults;
    unsigned a = f->plan->node, b = f->plan->other;
    node_down(f, a, SIM_KILL);
    node_down(f, b, SIM_KILL);
    disk_swap(sim_node_disk(sim_of(faults, a)), sim_node_disk(sim_of(faults, b)));
    room_set(faults, a);
    room_set(faults, b);
}

static void swap_begin(struct act *f)
{
    struct faults *faults = f->faults;
    unsigned a = f->plan->node, b = f->plan->other;
    if (faults->swapped || is_lost(faults, a) || is_lost(faults, b)) return;
    if (faults->eio[a] || faults->eio[b] || is_resizing(faults)) return;
    if (faults->grid->nodes[a].spare || faults->grid->nodes[b].spare) return;
    f->harmed = faults->swapped = true;
    faults->held[a]++;
    faults->held[b]++;
    swap_disks(f);
    grid_start(faults->grid, a);
    grid_start(faults->grid, b);
}

static void swap_end(struct act *f)
{
    struct faults *faults = f->faults;
    unsigned a = f->plan->node, b = f->plan->other;
    if (!f->harmed) return;
    if (faults->grid->nodes[a].node != NULL || faults->grid->nodes[b].node != NULL)
        faults->wrong = "a node started with another node's disk";
    swap_disks(f);
    f->harmed = faults->swapped = false;
    faults->held[a]--;
    faults->held[b]--;
}

bool faults_all_well(const struct faults *faults)
{
    if (!grid_moved(faults->grid) || is_resizing(faults)) return false;
    for (unsigned i = 0; i < faults->grid->nodes_count; i++) {
        const struct grid_node *node = &faults->grid->nodes[i];
        if (node->spare) continue;
        if (node->node == NULL || node->stopping || node->replacing) return false;
        if (faults->damaged[i] || faults->eio[i]) return false;
        for (part_t p = 0; p < GRID_PARTS; p++) {
            int leader = grid_leader(faults->grid, p);
            struct part *part = grid_part(faults->grid, i, p);
            if (leader < 0 || part == NULL) return false;
            index_t last = part_applied(grid_part(faults->grid, (unsigned)leader, p));
            if (grid_holds(faults->grid, i, p) && part_applied(part) + LAG_MAX < last) return false;
        }
    }
    return true;
}

/* The others tell its replicas that their history is not theirs: they stop. */
static void replicas_stop(struct faults *faults, unsigned node)
{
    struct node_view view;
    for (unsigned i = 0; i < faults->grid->nodes_count; i++) {
        if (i == node || faults->grid->nodes[i].node == NULL) continue;
        node_view(faults->grid->nodes[i].node, &view);
        for (part_t p = 0; p < GRID_PARTS && view.raft_id != 0; p++) {
            struct part *part = grid_part(faults->grid, node, p);
            if (part != NULL) part_heard(part, view.raft_id, part_applied(part), 1);
        }
    }
    faults->damaged[node] = true;
    note(faults, faults->grid->nodes[node].name, "is told that its history has diverged");
}

/* Whether one node has been told that another's disk is slow. */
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

static void scarce_begin(struct act *f)
{
    unsigned other = f->plan->other;
    /* Only then is a majority left with any disk full and one more node of no use. */
    f->alone =
        f->faults->on_count == 1 && faults_all_well(f->faults) && grid_bears(f->faults->grid) > 0;
    /* A disk that is known to be slow counts as stalled only after 5 s, which outlasts the fault.
     */
    if ((f->plan->dice & 1) && known_as_slow(f->faults, f->plan->node, other)) f->alone = false;
    full_begin(f);
    if (f->plan->dice & 1)
        disk_stall(sim_node_disk(sim_of(f->faults, other)), f->plan->for_us);
    else if (may_lose(f->faults, other) && !f->faults->grid->nodes[other].replacing)
        replicas_stop(f->faults, other);
}

static void scarce_end(struct act *f)
{
    uint64_t now_us = world_now_us(f->faults->grid->world);
    for (part_t p = 0; p < GRID_PARTS && f->alone && !f->faults->over; p++)
        if (now_us - f->faults->led_us[p] > UNLED_MAX_US)
            f->faults->wrong =
                "a partition has no leader while one disk is full and another node is unavailable";
    full_end(f);
    if (f->faults->damaged[f->plan->other]) replace(f->faults, f->plan->other);
}

static void eio_begin(struct act *f)
{
    if (!sim_node_up(sim_of(f->faults, f->plan->node)) || f->faults->swapped) return;
    f->faults->eio[f->plan->node] = true;
    disk_fail_syncs(sim_node_disk(sim_of(f->faults, f->plan->node)), 1);
}

/* ---- the table ---- */

static const struct {
    void (*begin)(struct act *f);
    void (*end)(struct act *f); /* NULL: it ends by itself. */
} acts[FAULT_KINDS] = {
    [FAULT_kill] = {kill_begin, down_end},
    [FAULT_power] = {power_begin, down_end},
    [FAULT_blackout] = {blackout_begin, blackout_end},
    [FAULT_pause] = {pause_begin, NULL},
    [FAULT_cut] = {cut_begin, cut_end},
    [FAULT_isolate] = {isolate_begin, isolate_end},
    [FAULT_deaf] = {deaf_begin, deaf_end},
    [FAULT_halves] = {halves_begin, halves_end},
    [FAULT_lossy] = {lossy_begin, links_calm},
    [FAULT_slow] = {slow_begin, links_calm},
    [FAULT_narrow] = {narrow_begin, narrow_end},
    [FAULT_clock] = {clock_begin, NULL},
    [FAULT_drift] = {drift_begin, drift_end},
    [FAULT_stall] = {stall_begin, NULL},
    [FAULT_full] = {full_begin, full_end},
    [FAULT_scarce] = {scarce_begin, scarce_end},
    [FAULT_eio] = {eio_begin, NULL},
    [FAULT_transfer] = {transfer_begin, NULL},
    [FAULT_restart] = {restart_begin, down_end},
    [FAULT_damage] = {damage_begin, damage_end},
    [FAULT_replace] = {replace_begin, NULL},
    [FAULT_past] = {past_begin, past_end},
    [FAULT_copy] = {copy_begin, copy_end},
    [FAULT_swap] = {swap_begin, swap_end},
    [FAULT_client] = {client_begin, client_end},
    [FAULT_move] = {move_begin, move_end},
    [FAULT_future] = {future_begin, future_end},
    [FAULT_add] = {add_begin, NULL},
    [FAULT_remove] = {remove_begin, NULL},
    [FAULT_slowdisk] = {slowdisk_begin, slowdisk_end},
    [FAULT_slowcpu] = {slowcpu_begin, slowcpu_end},
    [FAULT_gray] = {gray_begin, NULL},
    [FAULT_place] = {place_begin, NULL},
    [FAULT_wrongkey] = {wrongkey_begin, wrongkey_end},
};

static void act_tell(const struct act *f, bool begins)
{
    struct faults *faults = f->faults;
    const char *name = fault_name(f->plan->kind);
    bool client = f->plan->kind == FAULT_client;
    const char *node = sim_node_name(client ? client_of(f) : sim_of(faults, f->plan->node));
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

static void act_over(struct act *f)
{
    if (!f->on) return;
    f->on = false;
    f->faults->on_count--;
    act_tell(f, false);
    if (acts[f->plan->kind].end != NULL) acts[f->plan->kind].end(f);
}

static void act_ends(void *arg)
{
    act_over(arg);
}

static void act_begin(struct act *f)
{
    f->on = true;
    f->faults->on_count++;
    f->faults->begun_count++;
    act_tell(f, true);
    acts[f->plan->kind].begin(f);
}

static void act_begins(void *arg)
{
    struct act *f = arg;
    if (f->faults->over) return;
    act_begin(f);
    world_at(f->faults->grid->world, f->plan->for_us, act_ends, f);
}

void faults_inject(struct faults *faults, enum fault_kind kind, unsigned node, uint64_t dice)
{
    CHECK(faults->injected_count < INJECTED_MAX);
    struct fault_planned *plan = &faults->injected[faults->injected_count++];
    struct act *f = &faults->all[faults->count++];
    *plan = (struct fault_planned){.kind = kind, .node = node, .dice = dice};
    *f = (struct act){.faults = faults, .plan = plan, .id = faults->count};
    act_begin(f);
}

struct faults *faults_begin(struct grid *grid, const struct plan *plan, const uint8_t *skip,
                            struct trace *trace, struct history *history, struct sim_keys *keys)
{
    struct faults *faults = mem_zero(sizeof(*faults));
    *faults = (struct faults){.grid = grid, .trace = trace, .history = history, .keys = keys};
    faults->count = plan->count;
    for (unsigned i = 0; i < plan->count; i++) {
        faults->all[i] = (struct act){.faults = faults, .plan = &plan->faults[i], .id = i + 1};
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
        disk_fail_syncs(sim_node_disk(sim_of(faults, i)), 0);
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
    return grid_moved(faults->grid) && !is_resizing(faults) && lost_nodes(faults) == 0;
}

unsigned faults_count(const struct faults *faults)
{
    return faults->begun_count;
}

void faults_free(struct faults *faults)
{
    free(faults);
}
