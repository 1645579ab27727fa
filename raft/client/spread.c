/* raft/client/spread.c -- see spread.h.
 *
 * The planner is a local search. Each partition has two weights, for its size and its load. Each
 * node has two sums, one for each weight of its partitions. The weights are scaled so that the
 * average sum is 1. The search minimizes the total of (sum - 1)^2 over all these sums.
 *
 * A step moves one replica or, if no single move helps, swaps two. The search first takes the steps
 * that improve zone spread or need no extra copying. It then tries steps that do need copying, and
 * keeps them only if together they improve the balance enough. */
#include "raft/client/spread.h"

#include <limits.h>
#include <math.h>
#include <stdlib.h>

enum { BYTES, LOAD, MEASURES };
enum {
    /* BYTES_MIN and PER_S_MIN are added to each partition's size and load, so that tiny or idle
     * partitions all weigh about the same. */
    BYTES_MIN = 1024 * 1024,
    PER_S_MIN = 10,
    STEPS_MAX = PARTITIONS_MAX * NODES_MAX,
    /* The limit on swaps that one search evaluates. The number of possible swaps is quadratic in
     * the number of partitions, and swaps gain little when there are many partitions. */
    SWAPS_MAX = 16 * 1024 * 1024,
    /* The penalty for two replicas on one machine. It outweighs any number of replicas in one
     * zone. */
    MACHINE_WEIGHT = REPLICAS_MOVING_MAX,
};
static const double TOLERANCE = 0.1; /* Nodes within 10% of the mean count as balanced. */
/* The minimum gain that justifies copying more data. Either the standard deviation of the nodes'
 * shares or an overloaded node's share must drop by more than this. */
static const double GAIN_MIN = 0.03;
static const double STEP_MIN = 1e-9; /* The smallest gain that is not rounding error. */

struct search {
    const struct spread *spread;
    /* The nodes that may hold replicas. All node sets here are bitmaps, indexed like
     * spread->nodes. */
    uint64_t usable;
    uint64_t zones[NODES_MAX];      /* For each node, the nodes in its zone. */
    uint64_t machines[NODES_MAX];   /* For each node, the nodes on its machine. */
    uint64_t has[PARTITIONS_MAX];   /* For each partition, the nodes that have a replica now. */
    uint64_t allow[PARTITIONS_MAX]; /* For each partition, the nodes that may get a replica. */
    uint64_t sets[PARTITIONS_MAX];  /* For each partition, the nodes in the plan so far. */
    unsigned swaps_count;           /* Swaps evaluated so far. */
    double weights[PARTITIONS_MAX][MEASURES];
    double sums[NODES_MAX][MEASURES];
};

/* A search step. It moves a replica of partition `part` from node `from` to node `to`. If `swaps`
 * is set, it also moves a replica of partition `other` in the opposite direction. */
struct step {
    unsigned part, other, from, to;
    bool swaps;
    /* The change in how many replicas share a zone or a machine. Negative is better. */
    int crowding;
    double cost;
};

static bool is_in(uint64_t set, unsigned place)
{
    return (set >> place & 1) != 0;
}

static unsigned count_of(uint64_t set)
{
    return (unsigned)__builtin_popcountll(set);
}

/* ---- the current placement ---- */

bool spread_same_machine(const struct spread *spread, unsigned i, unsigned k)
{
    uint8_t machine = spread->nodes[i].machine;
    return i == k || (machine != 0 && machine == spread->nodes[k].machine);
}

uint64_t spread_holders(const struct spread *spread, const struct replicas *row, bool leaving)
{
    uint64_t set = 0;
    for (unsigned i = 0; i < spread->nodes_count; i++) {
        const struct placed *replica = replicas_find(row, spread->nodes[i].number);
        if (replica != NULL && (leaving || !replica->leaving)) set |= 1ull << i;
    }
    return set;
}

static void set_flip(struct search *s, unsigned part, unsigned place)
{
    s->sets[part] ^= 1ull << place;
    for (unsigned m = 0; m < MEASURES; m++)
        s->sums[place][m] += (is_in(s->sets[part], place) ? 1 : -1) * s->weights[part][m];
}

/* Start a search with `copies` replicas per partition. It balances load, and also size if
 * `by_bytes` is set. */
static void search_begin(struct search *s, const struct spread *spread, unsigned copies,
                         bool by_bytes)
{
    double totals[MEASURES] = {0};
    *s = (struct search){.spread = spread};
    for (unsigned i = 0; i < spread->nodes_count; i++) {
        const char *zone = spread->nodes[i].zone;
        if (spread->nodes[i].usable && (!spread->grouped || spread->nodes[i].group != 0))
            s->usable |= 1ull << i;
        for (unsigned k = 0; k < spread->nodes_count; k++) {
            if (spread_same_machine(spread, i, k)) s->machines[i] |= 1ull << k;
            if (zone[0] != '\0' && strcmp(zone, spread->nodes[k].zone) == 0)
                s->zones[i] |= 1ull << k;
        }
        s->zones[i] |= s->machines[i];
    }
    CHECK(copies >= 1);
    CHECK(copies <= count_of(s->usable));
    for (unsigned p = 0; p < spread->parts_count; p++) {
        s->allow[p] = s->usable;
        s->weights[p][LOAD] = (double)(spread->parts[p].per_s + PER_S_MIN);
        s->weights[p][BYTES] =
            by_bytes ? (double)(spread->parts[p].bytes + BYTES_MIN) : s->weights[p][LOAD];
        for (unsigned m = 0; m < MEASURES; m++)
            totals[m] += s->weights[p][m];
    }
    for (unsigned p = 0; p < spread->parts_count; p++)
        for (unsigned m = 0; m < MEASURES; m++)
            s->weights[p][m] *= count_of(s->usable) / (copies * totals[m]);
}

static void search_replicas(struct search *s, const struct spread *spread,
                            const struct placement *placement)
{
    search_begin(s, spread, spread->replicas_count, true);
    for (unsigned p = 0; p < spread->parts_count; p++) {
        uint64_t staying = spread_holders(spread, &placement->parts[p], false) & s->usable;
        s->has[p] = spread_holders(spread, &placement->parts[p], true);
        for (unsigned i = 0; i < spread->nodes_count; i++)
            if (is_in(staying, i)) set_flip(s, p, i);
    }
}

struct unevenness {
    double peak, low, deviation;
};

static struct unevenness unevenness_of(const struct search *s)
{
    struct unevenness u = {.low = 1};
    for (unsigned i = 0; i < s->spread->nodes_count; i++)
        for (unsigned m = 0; m < MEASURES && is_in(s->usable, i); m++) {
            u.peak = fmax(u.peak, s->sums[i][m]);
            u.low = fmin(u.low, s->sums[i][m]);
            u.deviation += (s->sums[i][m] - 1) * (s->sums[i][m] - 1);
        }
    u.deviation = sqrt(u.deviation / (MEASURES * count_of(s->usable)));
    return u;
}

/* ---- steps ---- */

static bool is_better(const struct step *a, const struct step *b)
{
    return a->crowding != b->crowding ? a->crowding < b->crowding : a->cost < b->cost - STEP_MIN;
}

/* Return the crowding penalty for a replica on the node with index `place`. Each other node in
 * `set` adds 1 if it is in the same zone, plus MACHINE_WEIGHT if it is on the same machine. */
static int neighbors(const struct search *s, uint64_t set, unsigned place)
{
    set &= ~(1ull << place);
    if ((set & s->zones[place]) == 0) return 0;
    return (int)(count_of(set & s->zones[place]) +
                 MACHINE_WEIGHT * count_of(set & s->machines[place]));
}

/* Greedily add or drop replicas of partition `p` until it has `count`. */
static void set_fill(struct search *s, unsigned p, unsigned count)
{
    while (count_of(s->sets[p]) != count) {
        int sign = count_of(s->sets[p]) < count ? 1 : -1;
        uint64_t choice = sign > 0 ? s->allow[p] & ~s->sets[p] : s->sets[p];
        struct step best = {.crowding = INT_MAX};
        for (unsigned i = 0; i < s->spread->nodes_count; i++) {
            struct step step = {.to = i, .crowding = sign * neighbors(s, s->sets[p], i)};
            for (unsigned m = 0; m < MEASURES; m++)
                step.cost += sign * s->weights[p][m] * s->sums[i][m];
            if (is_in(choice, i) && is_better(&step, &best)) best = step;
        }
        set_flip(s, p, best.to);
    }
}

/* Whether partition `p` may move from step->from to step->to, or the other way if `back` is set. A
 * move that improves zone spread is allowed, and one that worsens it is not. Any other move is
 * allowed if it needs no extra copying, or if `copies` is set. */
static bool may_move(const struct search *s, unsigned p, const struct step *step, bool back,
                     bool copies)
{
    unsigned from = back ? step->to : step->from, to = back ? step->from : step->to;
    if (!is_in(s->sets[p], from) || !is_in(s->allow[p] & ~s->sets[p], to)) return false;
    int crowding = neighbors(s, s->sets[p] & ~(1ull << from), to) - neighbors(s, s->sets[p], from);
    return crowding < 0 ||
           (crowding == 0 && (copies || is_in(s->has[p], to) || !is_in(s->has[p], from)));
}

static void step_weigh(const struct search *s, struct step step, struct step *best)
{
    uint64_t set = s->sets[step.part];
    step.crowding =
        neighbors(s, set & ~(1ull << step.from), step.to) - neighbors(s, set, step.from);
    for (unsigned m = 0; m < MEASURES; m++) {
        double w = s->weights[step.part][m] - (step.swaps ? s->weights[step.other][m] : 0);
        step.cost += w * (w + s->sums[step.to][m] - s->sums[step.from][m]);
    }
    if (is_better(&step, best)) *best = step;
}

/* The partitions that are planned for a node, in ascending order. */
struct held {
    uint16_t parts[PARTITIONS_MAX];
    unsigned count;
    uint64_t targets; /* The nodes that may receive any of these partitions. */
};

static void held_find(const struct search *s, unsigned place, struct held *out)
{
    out->count = 0;
    out->targets = 0;
    for (unsigned p = 0; p < s->spread->parts_count; p++) {
        if (!is_in(s->sets[p], place)) continue;
        out->parts[out->count++] = (uint16_t)p;
        out->targets |= s->allow[p] & ~s->sets[p];
    }
}

/* Evaluate every move or swap from node step.from to node step.to, and update *best. `held` lists
 * the partitions on step.from. */
static void pair_weigh(struct search *s, struct step step, const struct held *held, bool copies,
                       struct step *best)
{
    uint16_t others[PARTITIONS_MAX];
    unsigned others_count = 0;
    for (unsigned p = 0; step.swaps && p < s->spread->parts_count; p++)
        if (may_move(s, p, &step, true, copies)) others[others_count++] = (uint16_t)p;
    for (unsigned i = 0; i < held->count; i++) {
        step.part = held->parts[i];
        if (!may_move(s, step.part, &step, false, copies)) continue;
        if (!step.swaps) step_weigh(s, step, best);
        for (unsigned k = 0; k < others_count && others[k] < step.part; k++) {
            step.other = others[k];
            step_weigh(s, step, best);
            s->swaps_count++;
        }
    }
}

/* Take the best step. Returns false if none is an improvement. */
static bool step_take(struct search *s, bool swaps, bool copies)
{
    const struct spread *spread = s->spread;
    struct step best = {0}, step = {.swaps = swaps};
    struct held held;
    if (swaps && s->swaps_count > SWAPS_MAX) return false;
    for (step.from = 0; step.from < spread->nodes_count; step.from++) {
        held_find(s, step.from, &held);
        for (step.to = 0; step.to < spread->nodes_count; step.to++)
            if (is_in(held.targets, step.to)) pair_weigh(s, step, &held, copies, &best);
    }
    if (best.from == best.to) return false;
    set_flip(s, best.part, best.from);
    set_flip(s, best.part, best.to);
    if (swaps) set_flip(s, best.other, best.to);
    if (swaps) set_flip(s, best.other, best.from);
    return true;
}

static bool is_even(const struct search *s)
{
    struct unevenness u = unevenness_of(s);
    return u.peak <= 1 + TOLERANCE && u.low >= 1 - TOLERANCE;
}

static void search_run(struct search *s)
{
    for (unsigned i = 0; i < STEPS_MAX; i++)
        if (!step_take(s, false, false) && (is_even(s) || !step_take(s, true, false))) break;
    struct search further = *s;
    for (unsigned i = 0; i < STEPS_MAX && !is_even(&further); i++)
        if (!step_take(&further, false, true) && !step_take(&further, true, true)) break;
    struct unevenness was = unevenness_of(s), is = unevenness_of(&further);
    bool relieves = was.peak * 100 > SPREAD_PEAK_PERCENT && is.peak < was.peak - GAIN_MIN;
    if (relieves || is.deviation < was.deviation - GAIN_MIN) *s = further;
}

/* ---- node groups ---- */

/* Represent each group as a single node in `out`, and store the group's nodes in `members`. */
static void groups_as_nodes(const struct spread *spread, struct spread *out,
                            uint64_t members[NODES_MAX])
{
    *out = (struct spread){.replicas_count = 1, .parts_count = spread->parts_count};
    memcpy(out->parts, spread->parts, sizeof(out->parts));
    for (unsigned i = 0; i < spread->nodes_count; i++) {
        uint8_t group = spread->nodes[i].group;
        unsigned at = 0;
        if (group == 0) continue;
        while (at < out->nodes_count && out->nodes[at].number != group)
            at++;
        if (at == out->nodes_count) members[out->nodes_count++] = 0;
        out->nodes[at] = (struct spread_node){.number = group, .usable = true};
        members[at] |= 1ull << i;
    }
}

/* Initially place a partition on the group that holds the most of its replicas, if any. */
static void group_start(struct search *s, unsigned p, const uint64_t members[NODES_MAX],
                        uint64_t all, uint64_t staying)
{
    unsigned best = 0, best_score = 0;
    for (unsigned g = 0; g < s->spread->nodes_count; g++) {
        unsigned score = count_of(members[g] & all) + count_of(members[g] & staying);
        if ((members[g] & ~all) == 0) s->has[p] |= 1ull << g;
        if (score <= best_score) continue;
        best = g;
        best_score = score;
    }
    if (best_score == 0) return;
    s->has[p] |= 1ull << best;
    set_flip(s, p, best);
}

/* Assign partitions to groups, by treating each group as a node and placing one copy. */
static void search_groups(const struct spread *spread, const struct placement *from,
                          struct search *s, uint64_t sets[PARTITIONS_MAX])
{
    struct spread *groups = mem_zero(sizeof(*groups));
    uint64_t members[NODES_MAX];
    groups_as_nodes(spread, groups, members);
    search_begin(s, groups, 1, true);
    for (unsigned p = 0; p < spread->parts_count; p++)
        group_start(s, p, members, spread_holders(spread, &from->parts[p], true),
                    spread_holders(spread, &from->parts[p], false));
    for (unsigned p = 0; p < spread->parts_count; p++)
        set_fill(s, p, 1);
    search_run(s);
    for (unsigned p = 0; p < spread->parts_count; p++)
        sets[p] = members[__builtin_ctzll(s->sets[p])];
    free(groups);
}

/* ---- the plan ---- */

static void search_nodes(const struct spread *spread, const struct placement *from,
                         struct search *s, uint64_t sets[PARTITIONS_MAX])
{
    search_replicas(s, spread, from);
    for (unsigned p = 0; p < spread->parts_count; p++)
        set_fill(s, p, spread->replicas_count);
    search_run(s);
    memcpy(sets, s->sets, sizeof(s->sets));
}

/* Choose the leaders with the same search. Each partition's leadership is placed like a single
 * replica, which may go to any of the partition's planned nodes in `sets`. */
static void search_leaders(const struct spread *spread, const struct placement *from,
                           struct search *leaders, const uint64_t sets[PARTITIONS_MAX])
{
    search_begin(leaders, spread, 1, false);
    for (unsigned p = 0; p < spread->parts_count; p++) {
        leaders->allow[p] = sets[p];
        for (unsigned i = 0; i < spread->nodes_count; i++)
            if (spread->nodes[i].number == from->parts[p].at[0].node && is_in(sets[p], i))
                set_flip(leaders, p, i);
        leaders->has[p] = leaders->sets[p];
    }
    for (unsigned p = 0; p < spread->parts_count; p++)
        set_fill(leaders, p, 1);
    search_run(leaders);
}

/* Build a partition's replica list from its planned nodes, with the leader first. Old replicas that
 * are not in `set` are marked as leaving. Returns whether the list differs from `old`. */
static bool row_make(const struct spread *spread, uint64_t set, uint64_t leader,
                     const struct replicas *old, uint32_t generation, struct replicas *row)
{
    bool differs = false;
    row->count = 1;
    for (unsigned i = 0; i < spread->nodes_count; i++) {
        const struct placed *was = replicas_find(old, spread->nodes[i].number);
        if (was == NULL && !is_in(set, i)) continue;
        struct placed is = {.generation = was != NULL ? was->generation : generation,
                            .node = spread->nodes[i].number,
                            .leaving = !is_in(set, i)};
        row->at[is_in(leader, i) ? 0 : row->count++] = is;
        if (was == NULL || was->leaving != is.leaving) differs = true;
    }
    CHECK(row->count >= old->count);
    return differs || row->at[0].node != old->at[0].node;
}

int spread_plan(const struct spread *spread, const struct placement *from, uint32_t generation,
                struct placement *to, bool *differs)
{
    struct search s;
    uint64_t sets[PARTITIONS_MAX];
    CHECK(to != from);
    (spread->grouped ? search_groups : search_nodes)(spread, from, &s, sets);
    for (unsigned p = 0; p < spread->parts_count; p++)
        if (count_of(sets[p] | spread_holders(spread, &from->parts[p], true)) > REPLICAS_MOVING_MAX)
            return ERR_TOO_BIG;
    search_leaders(spread, from, &s, sets);
    to->listed = true;
    *differs = false;
    for (unsigned p = 0; p < spread->parts_count; p++)
        if (row_make(spread, sets[p], s.sets[p], &from->parts[p], generation, &to->parts[p]))
            *differs = true;
    return 0;
}

unsigned spread_peak(const struct spread *spread, const struct placement *placement)
{
    struct search s;
    search_replicas(&s, spread, placement);
    return (unsigned)lround(100 * unevenness_of(&s).peak);
}

unsigned spread_exposed(const struct spread *spread, const struct placement *placement)
{
    struct search s;
    unsigned count = 0;
    search_replicas(&s, spread, placement);
    for (unsigned p = 0; p < spread->parts_count; p++) {
        bool exposed = false;
        for (unsigned i = 0; i < spread->nodes_count; i++)
            if (2 * count_of(s.sets[p] & s.zones[i]) >= count_of(s.sets[p])) exposed = true;
        count += exposed;
    }
    return count;
}
