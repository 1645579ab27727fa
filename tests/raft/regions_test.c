/* tests/raft/regions_test.c -- placement plans spread leaders evenly within the preferred zones,
 * and do not change without a reason. */
#include "raft/client/regions.h"

#include <assert.h>
#include <criterion/criterion.h>
#include <stdio.h>

#include "raft/node/timing.h"

static_assert(REGIONS_ROUND_TRIP_MS_MAX * TIMING_ROUND_TRIPS == TIMING_ELECTION_MS_MAX,
              "the longest round trip gives the longest election timeout");

enum { PARTS = 24 };

static struct identity map;
static struct spread spread;
static struct placement now;

/* Set up a cluster in which every node has every partition. `zones` has one letter per node, which
 * names its zone. `preferred` lists the zones for leaders, best first. */
static void begin(const char *zones, const char *preferred)
{
    unsigned count = (unsigned)strlen(zones);
    spread = (struct spread){.replicas_count = count, .nodes_count = count, .parts_count = PARTS};
    for (unsigned i = 0; i < count; i++)
        spread.nodes[i] =
            (struct spread_node){.number = (uint8_t)(i + 1), .usable = true, .zone = {zones[i]}};
    for (unsigned p = 0; p < PARTS; p++) {
        now.parts[p].count = count;
        for (unsigned i = 0; i < count; i++)
            now.parts[p].at[i] = (struct placed){.node = (uint8_t)((p + i) % count + 1)};
    }
    for (map.lead_zones_count = 0; *preferred != '\0'; preferred++)
        map.lead_zones[map.lead_zones_count++][0] = *preferred;
}

static bool plan(void)
{
    static struct placement next;
    bool differs;
    cr_assert_eq(spread_plan(&spread, &now, 2, &next, &differs), 0);
    differs = regions_order(&map, &spread, &now, &next);
    now = next;
    return differs;
}

static void expect_zones(const char *expected)
{
    for (unsigned p = 0; p < PARTS; p++) {
        char zones[NODES_MAX + 1] = "";
        for (unsigned i = 0; i < now.parts[p].count; i++) {
            const struct placed *replica = &now.parts[p].at[i];
            zones[i] = replica->leaving ? '-' : spread.nodes[replica->node - 1].zone[0];
        }
        cr_assert_str_eq(zones, expected, "partition %u: %s", p, zones);
    }
}

static unsigned count_at(unsigned place, uint8_t node)
{
    unsigned count = 0;
    for (unsigned p = 0; p < PARTS; p++)
        count += now.parts[p].at[place].node == node;
    return count;
}

Test(regions, rows_follow_the_preference_and_nodes_of_a_zone_share_the_leaders)
{
    begin("abcab", "ba");
    cr_expect(plan());
    expect_zones("bbaac");
    cr_expect_eq(count_at(0, 2), PARTS / 2);
    cr_expect_eq(count_at(2, 1), PARTS / 2, "the second zone shares them after a failover");
    cr_expect_not(plan());
}

Test(regions, a_new_second_choice_alone_changes_the_plan)
{
    begin("abc", "ab");
    (void)plan();
    map.lead_zones[1][0] = 'c';
    cr_expect(plan());
    expect_zones("acb");
}

Test(regions, leaving_replicas_come_last_even_in_the_preferred_zone)
{
    begin("abcab", "ab");
    spread.nodes[0].usable = spread.nodes[3].usable = false;
    spread.replicas_count = 3;
    cr_expect(plan());
    expect_zones("bbc--");
    cr_expect_not(plan());
}

Test(regions, leaders_are_spread_by_load_and_stay_when_it_varies_a_little)
{
    begin("aabc", "a");
    spread.parts[0].per_s = 1000 * PARTS;
    for (unsigned p = 1; p < PARTS; p++)
        spread.parts[p].per_s = 1000;
    (void)plan();
    cr_expect_leq(count_at(0, now.parts[0].at[0].node), 2);
    for (unsigned p = 1; p < PARTS; p++)
        spread.parts[p].per_s += 20;
    cr_expect_not(plan());
}
