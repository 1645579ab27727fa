/* raft/client/regions.c -- see regions.h. */
#include "raft/client/regions.h"

#include <limits.h>

enum {
    /* Added to each partition's load, so that the leaders of idle partitions are spread out too. */
    PER_S_MIN = 10,
    GAIN_PERCENT = 10, /* A leader moves only if the two nodes' loads differ by more than this. */
    PASSES_MAX = 64,
};

/* Both arrays are indexed by node number. */
struct ordering {
    unsigned ranks[IDENTITY_NODE_MAX + 1];
    /* The total load of the partitions that the node leads. */
    uint64_t loads[IDENTITY_NODE_MAX + 1];
};

unsigned regions_rank(const struct identity *map, const char *zone)
{
    unsigned rank = 0;
    while (rank < map->lead_zones_count && strcmp(map->lead_zones[rank], zone) != 0)
        rank++;
    return rank;
}

static unsigned rank_of(const struct ordering *o, const struct placed *replica)
{
    return replica->leaving ? UINT_MAX : o->ranks[replica->node];
}

static bool precedes(const struct ordering *o, const struct placed *a, const struct placed *b)
{
    return rank_of(o, a) != rank_of(o, b) ? rank_of(o, a) < rank_of(o, b) : a->node < b->node;
}

/* Move one replica to an earlier position, and keep the order of the others. */
static void row_move(struct replicas *row, unsigned from, unsigned to)
{
    struct placed replica = row->at[from];
    memmove(&row->at[to + 1], &row->at[to], (from - to) * sizeof(replica));
    row->at[to] = replica;
}

static void row_sort(const struct ordering *o, struct replicas *row, unsigned first)
{
    for (unsigned i = first + 1; i < row->count; i++) {
        unsigned to = i;
        while (to > first && precedes(o, &row->at[i], &row->at[to - 1]))
            to--;
        row_move(row, i, to);
    }
}

/* Starting at index `first`, skip the replicas of equal zone rank, and return the next index. */
static unsigned peers_end(const struct ordering *o, const struct replicas *row, unsigned first)
{
    unsigned end = first + 1;
    while (end < row->count && rank_of(o, &row->at[end]) == rank_of(o, &row->at[first]))
        end++;
    return end;
}

/* ---- leaders ---- */

static uint64_t load_of(const struct spread *spread, unsigned p)
{
    return spread->parts[p].per_s + PER_S_MIN;
}

static unsigned least_loaded(const struct ordering *o, const struct replicas *row)
{
    unsigned best = 0;
    for (unsigned i = 1, end = peers_end(o, row, 0); i < end; i++)
        if (o->loads[row->at[i].node] < o->loads[row->at[best].node]) best = i;
    return best;
}

static void leader_set(struct ordering *o, struct replicas *row, unsigned place, uint64_t load)
{
    row_move(row, place, 0);
    o->loads[row->at[0].node] += load;
}

static bool leader_keep(struct ordering *o, struct replicas *row, uint8_t node, uint64_t load)
{
    for (unsigned i = 0, end = peers_end(o, row, 0); i < end; i++) {
        if (row->at[i].node != node) continue;
        leader_set(o, row, i, load);
        return true;
    }
    return false;
}

static bool leader_improve(struct ordering *o, struct replicas *row, uint64_t load)
{
    unsigned best = least_loaded(o, row);
    uint64_t *own = &o->loads[row->at[0].node], other = o->loads[row->at[best].node];
    if (other + load >= *own || (*own - other) * 100 <= *own * GAIN_PERCENT) return false;
    *own -= load;
    leader_set(o, row, best, load);
    return true;
}

static void leaders_choose(struct ordering *o, const struct spread *spread,
                           const struct placement *from, struct placement *to)
{
    bool kept[PARTITIONS_MAX], moved = true;
    for (unsigned p = 0; p < spread->parts_count; p++) {
        row_sort(o, &to->parts[p], 0);
        kept[p] = leader_keep(o, &to->parts[p], from->parts[p].at[0].node, load_of(spread, p));
    }
    for (unsigned p = 0; p < spread->parts_count; p++)
        if (!kept[p])
            leader_set(o, &to->parts[p], least_loaded(o, &to->parts[p]), load_of(spread, p));
    for (unsigned pass = 0; pass < PASSES_MAX && moved; pass++) {
        moved = false;
        for (unsigned p = 0; p < spread->parts_count; p++)
            moved |= leader_improve(o, &to->parts[p], load_of(spread, p));
    }
}

/* ---- followers ---- */

/* Sort a partition's followers by zone rank. Followers of equal rank take turns going first, so
 * that a failover spreads the new leaders evenly. `counts` tracks how often each node has gone
 * first, and the lowest count wins. */
static void followers_order(const struct ordering *o, struct replicas *row,
                            unsigned counts[IDENTITY_NODE_MAX + 1])
{
    row_sort(o, row, 1);
    for (unsigned first = 1, end; first < row->count && !row->at[first].leaving; first = end) {
        unsigned best = first;
        end = peers_end(o, row, first);
        for (unsigned i = first + 1; i < end; i++)
            if (counts[row->at[i].node] < counts[row->at[best].node]) best = i;
        row_move(row, best, first);
        counts[row->at[first].node]++;
    }
}

static bool rows_differ(const struct replicas *a, const struct replicas *b)
{
    for (unsigned i = 0; i < a->count && a->count == b->count; i++)
        if (a->at[i].node != b->at[i].node || a->at[i].leaving != b->at[i].leaving) return true;
    return a->count != b->count;
}

bool regions_order(const struct identity *map, const struct spread *spread,
                   const struct placement *from, struct placement *to)
{
    struct ordering o = {0};
    unsigned counts[IDENTITY_NODE_MAX + 1] = {0};
    bool differs = false;
    CHECK(to != from);
    for (unsigned i = 0; i < spread->nodes_count; i++)
        o.ranks[spread->nodes[i].number] = regions_rank(map, spread->nodes[i].zone);
    leaders_choose(&o, spread, from, to);
    for (unsigned p = 0; p < spread->parts_count; p++) {
        followers_order(&o, &to->parts[p], counts);
        CHECK(!to->parts[p].at[0].leaving);
        differs |= rows_differ(&from->parts[p], &to->parts[p]);
    }
    return differs;
}
