/* tests/raft/spread_test.c -- placement plans have enough replicas, span zones, and are balanced
 * and stable.
 *
 * Method: seeded random clusters, whose partitions differ in size and load. The test computes each
 * node's totals itself, instead of trusting the planner's. */
#include "raft/client/spread.h"

#include <criterion/criterion.h>
#include <stdio.h>

#include "jepsen/sim/splitmix.h"

static struct spread spread;
static struct placement now;
static unsigned copies_count; /* The number of replicas that the last plan has to copy. */
static uint32_t version;

/* Every node starts with every partition. Partitions vary by a factor of 4 in size and load. */
static void begin(uint64_t seed, unsigned nodes_count, unsigned parts_count)
{
    struct splitmix rng = {seed};
    spread = (struct spread){
        .replicas_count = 3, .nodes_count = nodes_count, .parts_count = parts_count};
    version = 1;
    for (unsigned i = 0; i < nodes_count; i++)
        spread.nodes[i] = (struct spread_node){.number = (uint8_t)(i + 1), .usable = true};
    for (unsigned p = 0; p < parts_count; p++) {
        spread.parts[p].bytes = (250 + splitmix_below(&rng, 750)) << 20;
        spread.parts[p].per_s = 250 + splitmix_below(&rng, 750);
        now.parts[p].count = nodes_count;
        for (unsigned i = 0; i < nodes_count; i++)
            now.parts[p].at[i] = (struct placed){.node = (uint8_t)((p + i) % nodes_count + 1)};
    }
}

static void row_check(const struct replicas *row, const struct replicas *old)
{
    unsigned staying_count = 0;
    for (unsigned i = 0; i < row->count; i++) {
        const struct placed *is = &row->at[i], *was = replicas_find(old, is->node);
        cr_assert_eq(is->generation, was != NULL ? was->generation : version);
        cr_assert(is->leaving ? was != NULL && i > 0 : spread.nodes[is->node - 1].usable);
        staying_count += !is->leaving;
        copies_count += was == NULL;
    }
    for (unsigned i = 0; i < old->count; i++)
        cr_assert_not_null(replicas_find(row, old->at[i].node), "none is dropped at once");
    cr_assert_eq(staying_count, spread.replicas_count);
}

/* Compute and apply a plan, and return whether it changes anything. If `settles` is false, leaving
 * replicas remain, as after an interrupted move. */
static bool plan(bool settles)
{
    static struct placement next;
    bool differs;
    cr_assert_eq(spread_plan(&spread, &now, ++version, &next, &differs), 0);
    copies_count = 0;
    for (unsigned p = 0; p < spread.parts_count; p++) {
        row_check(&next.parts[p], &now.parts[p]);
        if (settles) replicas_drop_leaving(&next.parts[p]);
    }
    now = next;
    return differs;
}

/* Return the highest size or load of any node, as a percentage of the mean. Also check that the
 * leaders' load is balanced. Each node leads only a few partitions, so that check allows one extra
 * partition per node. */
static uint64_t peak(void)
{
    uint64_t sums[3][NODES_MAX + 1] = {{0}}, usable_count = 0, most = 0;
    for (unsigned p = 0; p < spread.parts_count; p++)
        for (unsigned i = 0; i < now.parts[p].count; i++) {
            const struct spread_part *part = &spread.parts[p];
            uint64_t adds[3] = {part->bytes, part->per_s, i == 0 ? part->per_s : 0};
            for (unsigned m = 0; m < 3; m++) {
                sums[m][now.parts[p].at[i].node] += adds[m];
                sums[m][0] += adds[m];
            }
        }
    for (unsigned i = 0; i < spread.nodes_count; i++)
        usable_count += spread.nodes[i].usable;
    for (unsigned node = 1; node <= spread.nodes_count; node++) {
        cr_assert_leq(sums[2][node], sums[2][0] / usable_count * SPREAD_PEAK_PERCENT / 100 + 1000);
        for (unsigned m = 0; m < 2; m++)
            if (100 * sums[m][node] * usable_count / sums[m][0] > most)
                most = 100 * sums[m][node] * usable_count / sums[m][0];
    }
    return most;
}

static unsigned count_on(uint8_t node)
{
    unsigned count = 0;
    for (unsigned p = 0; p < spread.parts_count; p++)
        count += replicas_stay(&now.parts[p], node);
    return count;
}

static void zones_set(const char *letters)
{
    for (unsigned i = 0; letters[i] != '\0'; i++)
        snprintf(spread.nodes[i].zone, ZONE_BYTES, "%c", letters[i]);
}

Test(spread, no_node_has_much_more_than_the_mean_after_any_change)
{
    for (uint64_t seed = 0; seed < 60; seed++) {
        unsigned nodes_count = 4 + seed % 4;
        begin(seed, nodes_count, seed == 0 ? PARTITIONS_MAX : seed % 3 == 0 ? 64 : 16);
        cr_assert(plan(true));
        cr_assert_eq(copies_count, 0, "fewer replicas need no copy");
        cr_assert_leq(peak(), SPREAD_PEAK_PERCENT, "seed %d", (int)seed);
        for (int usable = 0; usable < 2; usable++) {
            spread.nodes[seed % 3].usable = usable;
            cr_assert(plan(true));
            cr_assert_leq(peak(), SPREAD_PEAK_PERCENT, "seed %d", (int)seed);
            /* The plan may copy at most 1.5 times one node's share of the replicas. */
            cr_assert_leq(copies_count, 3 * spread.parts_count / nodes_count * 3 / 2, "seed %d",
                          (int)seed);
        }
    }
}

Test(spread, small_load_changes_move_no_replicas)
{
    for (uint64_t seed = 0; seed < 60; seed++) {
        struct splitmix rng = {seed};
        begin(seed, 4 + seed % 4, 16);
        cr_assert(plan(true));
        for (unsigned p = 0; p < spread.parts_count; p++)
            spread.parts[p].per_s += splitmix_below(&rng, 10);
        (void)plan(true);
        cr_assert_eq(copies_count, 0, "seed %d", (int)seed);
    }
}

Test(spread, partitions_that_grew_are_moved_apart)
{
    begin(1, 6, 16);
    cr_assert(plan(true));
    for (unsigned p = 0; p < spread.parts_count; p++)
        if (replicas_stay(&now.parts[p], 1)) spread.parts[p].bytes *= 4;
    cr_assert_gt(peak(), SPREAD_PEAK_PERCENT);
    cr_assert(plan(true));
    cr_expect_leq(peak(), SPREAD_PEAK_PERCENT);
}

Test(spread, zones_come_before_balance)
{
    begin(1, 6, 16);
    cr_assert(plan(true));
    zones_set("aabbcc");
    cr_assert_gt(spread_exposed(&spread, &now), 0);
    cr_assert(plan(true));
    for (unsigned p = 0; p < spread.parts_count; p++)
        for (uint8_t node = 1; node < 6; node += 2)
            cr_assert_neq(replicas_stay(&now.parts[p], node),
                          replicas_stay(&now.parts[p], node + 1));
    cr_expect_eq(spread_exposed(&spread, &now), 0);
    cr_expect_leq(peak(), SPREAD_PEAK_PERCENT);
    spread.nodes[5].usable = false;
    cr_assert(plan(true));
    cr_expect_eq(count_on(5), 16, "it is alone in its zone");
    cr_expect_gt(spread_peak(&spread, &now), SPREAD_PEAK_PERCENT);
}

Test(spread, with_two_zones_each_has_a_replica_and_neither_may_fail)
{
    begin(1, 6, 16);
    zones_set("aaabbb");
    cr_assert(plan(true));
    for (unsigned p = 0; p < spread.parts_count; p++) {
        unsigned first_count = 0;
        for (uint8_t node = 1; node <= 3; node++)
            first_count += replicas_stay(&now.parts[p], node);
        cr_assert(first_count == 1 || first_count == 2);
    }
    cr_expect_eq(spread_exposed(&spread, &now), 16);
}

/* While node 4 is being drained, node 3 dies and the drain is canceled. Node 4 must keep the
 * replicas that it still has, instead of copying them again. */
Test(spread, a_leaving_replica_is_reused_instead_of_copied)
{
    begin(1, 4, 16);
    cr_assert(plan(true));
    spread.nodes[3].usable = false;
    cr_assert(plan(false));
    spread.nodes[3].usable = true;
    spread.nodes[2].usable = false;
    unsigned never_count = 0;
    for (unsigned p = 0; p < spread.parts_count; p++)
        never_count += replicas_find(&now.parts[p], 4) == NULL;
    cr_assert(plan(true));
    cr_expect_eq(copies_count, never_count);
    cr_expect_eq(count_on(4), 16);
}
