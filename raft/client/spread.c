/* raft/client/spread.c -- see spread.h.
 *
 * A local search. Each partition weighs something in bytes and in load, scaled so that the mean
 * node has 1 of each; the cost is the sum of the squares of what nodes differ from that. A step
 * moves one replica, or swaps two when no single move helps. First come the steps that zones need
 * and those that copy nothing more, then the others, which are kept only if they gain enough. */
#include "raft/client/spread.h"

#include <math.h>
#include <stdlib.h>

enum { BYTES, LOAD, MEASURES };
enum {
    BYTES_MIN = 1024 * 1024, /* Added to each partition's: less is not worth a move. */
    PER_S_MIN = 10,
    STEPS_MAX = PARTITIONS_MAX * NODES_MAX,
};
static const double EVEN = 0.1;      /* Nodes that differ less from the mean are left alone. */
static const double WORTH = 0.03;    /* Of the standard deviation: figures vary by as much. */
static const double STEP_MIN = 1e-9; /* What rounding may make of no gain. */

struct search {
    const struct spread *spread;
    unsigned usable;                /* Sets of nodes have a bit for each place in spread->nodes. */
    unsigned zones[NODES_MAX];      /* The nodes in the zone of each. */
    unsigned has[PARTITIONS_MAX];   /* Those that would not have to copy it, */
    unsigned allow[PARTITIONS_MAX]; /* that may get it, */
    unsigned sets[PARTITIONS_MAX];  /* and that are to have it. */
    double weights[PARTITIONS_MAX][MEASURES];
    double sums[NODES_MAX][MEASURES];
};

/* Of partition `part`, from one place to another; and of `other` the other way, if swaps. */
struct step {
    unsigned part, other, from, to;
    bool swaps;
    int crowding; /* What it adds. */
    double cost;
};

static bool is_in(unsigned set, unsigned place)
{
    return (set >> place & 1) != 0;
}

static unsigned count_of(unsigned set)
{
    return (unsigned)__builtin_popcount(set);
}

/* ---- what there is ---- */

static void set_flip(struct search *s, unsigned part, unsigned place)
{
    s->sets[part] ^= 1u << place;
    for (unsigned m = 0; m < MEASURES; m++)
        s->sums[place][m] += (is_in(s->sets[part], place) ? 1 : -1) * s->weights[part][m];
}

/* copies: of each partition. by_bytes: they count, beside the load. */
static void search_begin(struct search *s, const struct spread *spread, unsigned copies,
                         bool by_bytes)
{
    double totals[MEASURES] = {0};
    *s = (struct search){.spread = spread};
    for (unsigned i = 0; i < spread->nodes_count; i++) {
        const char *zone = spread->nodes[i].zone;
        s->usable |= (unsigned)spread->nodes[i].usable << i;
        for (unsigned k = 0; k < spread->nodes_count; k++)
            if (k == i || (zone[0] != '\0' && strcmp(zone, spread->nodes[k].zone) == 0))
                s->zones[i] |= 1u << k;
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
    for (unsigned p = 0; p < spread->parts_count; p++)
        for (unsigned i = 0; i < spread->nodes_count; i++) {
            const struct placed *replica =
                replicas_find(&placement->parts[p], spread->nodes[i].number);
            if (replica != NULL) s->has[p] |= 1u << i;
            if (replica != NULL && !replica->leaving && is_in(s->usable, i)) set_flip(s, p, i);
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

/* How many other replicas of a partition are in the zone of a node. */
static int neighbours(const struct search *s, unsigned set, unsigned place)
{
    return (int)count_of(set & s->zones[place] & ~(1u << place));
}

/* Add a replica to a partition or drop one, until it has `count`. */
static void set_fill(struct search *s, unsigned p, unsigned count)
{
    while (count_of(s->sets[p]) != count) {
        int sign = count_of(s->sets[p]) < count ? 1 : -1;
        unsigned choice = sign > 0 ? s->allow[p] & ~s->sets[p] : s->sets[p];
        struct step best = {.crowding = NODES_MAX};
        for (unsigned i = 0; i < s->spread->nodes_count; i++) {
            struct step step = {.to = i, .crowding = sign * neighbours(s, s->sets[p], i)};
            for (unsigned m = 0; m < MEASURES; m++)
                step.cost += sign * s->weights[p][m] * s->sums[i][m];
            if (is_in(choice, i) && is_better(&step, &best)) best = step;
        }
        set_flip(s, p, best.to);
    }
}

/* False: the partition cannot go from one to the other, or it would be copied once more. */
static bool may_move(const struct search *s, unsigned p, const struct step *step, bool back,
                     bool copies)
{
    unsigned from = back ? step->to : step->from, to = back ? step->from : step->to;
    if (!is_in(s->sets[p], from) || !is_in(s->allow[p] & ~s->sets[p], to)) return false;
    int crowding = neighbours(s, s->sets[p] & ~(1u << from), to) - neighbours(s, s->sets[p], from);
    return crowding < 0 ||
           (crowding == 0 && (copies || is_in(s->has[p], to) || !is_in(s->has[p], from)));
}

static void step_weigh(const struct search *s, struct step step, struct step *best)
{
    unsigned set = s->sets[step.part];
    step.crowding =
        neighbours(s, set & ~(1u << step.from), step.to) - neighbours(s, set, step.from);
    for (unsigned m = 0; m < MEASURES; m++) {
        double w = s->weights[step.part][m] - (step.swaps ? s->weights[step.other][m] : 0);
        step.cost += w * (w + s->sums[step.to][m] - s->sums[step.from][m]);
    }
    if (is_better(&step, best)) *best = step;
}

/* False: none helps. */
static bool step_take(struct search *s, bool swaps, bool copies)
{
    const struct spread *spread = s->spread;
    struct step best = {0}, step = {.swaps = swaps};
    for (step.from = 0; step.from < spread->nodes_count; step.from++)
        for (step.to = 0; step.to < spread->nodes_count; step.to++)
            for (step.part = 0; step.part < spread->parts_count; step.part++) {
                if (!may_move(s, step.part, &step, false, copies)) continue;
                if (!swaps) step_weigh(s, step, &best);
                for (step.other = 0; swaps && step.other < step.part; step.other++)
                    if (may_move(s, step.other, &step, true, copies)) step_weigh(s, step, &best);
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
    return u.peak <= 1 + EVEN && u.low >= 1 - EVEN;
}

static void search_run(struct search *s)
{
    for (unsigned i = 0; i < STEPS_MAX; i++)
        if (!step_take(s, false, false) && (is_even(s) || !step_take(s, true, false))) break;
    struct search further = *s;
    for (unsigned i = 0; i < STEPS_MAX && !is_even(&further); i++)
        if (!step_take(&further, false, true) && !step_take(&further, true, true)) break;
    struct unevenness was = unevenness_of(s), is = unevenness_of(&further);
    bool relieves = was.peak * 100 > SPREAD_PEAK_PERCENT && is.peak < was.peak - WORTH;
    if (relieves || is.deviation < was.deviation - WORTH) *s = further;
}

/* ---- the plan ---- */

/* A leadership is a partition with one copy, which any of its replicas may get. */
static void search_leaders(struct search *leaders, const struct search *s,
                           const struct placement *from)
{
    const struct spread *spread = s->spread;
    search_begin(leaders, spread, 1, false);
    for (unsigned p = 0; p < spread->parts_count; p++) {
        leaders->allow[p] = s->sets[p];
        for (unsigned i = 0; i < spread->nodes_count; i++)
            if (spread->nodes[i].number == from->parts[p].at[0].node && is_in(s->sets[p], i))
                set_flip(leaders, p, i);
        leaders->has[p] = leaders->sets[p];
    }
    for (unsigned p = 0; p < spread->parts_count; p++)
        set_fill(leaders, p, 1);
    search_run(leaders);
}

/* True: it differs from the old one. */
static bool row_make(const struct spread *spread, unsigned set, unsigned leader,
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

bool spread_plan(const struct spread *spread, const struct placement *from, uint32_t generation,
                 struct placement *to)
{
    struct search s, leaders;
    bool differs = false;
    CHECK(to != from);
    search_replicas(&s, spread, from);
    for (unsigned p = 0; p < spread->parts_count; p++)
        set_fill(&s, p, spread->replicas_count);
    search_run(&s);
    search_leaders(&leaders, &s, from);
    to->listed = true;
    for (unsigned p = 0; p < spread->parts_count; p++)
        if (row_make(spread, s.sets[p], leaders.sets[p], &from->parts[p], generation,
                     &to->parts[p]))
            differs = true;
    return differs;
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
