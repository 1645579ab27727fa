/* tests/raft/layout_test.c -- how replica placement plans handle node groups, spares, and nodes
 * that share a machine.
 *
 * Method: the test changes cluster maps as the `parley cluster` commands do. Each resulting map is
 * serialized and parsed again. The placement rules are then checked against the map's addresses and
 * replica lists, independently of the planner's own data. */
#include "raft/client/layout.h"

#include <criterion/criterion.h>
#include <stdio.h>

#include "jepsen/sim/splitmix.h"
#include "log/base/level.h"

static struct identity map;
static char zone_of[IDENTITY_NODE_MAX + 1][2];
static char why[STATUS_POLL_WHY_BYTES];
static unsigned copies_count; /* The number of replicas that the last plan has to copy. */
static bool differs;

/* Add one node per letter in `machines`. The letter names the node's machine. The node's zone is
 * (letter - 'a') % zones_count. If zones_count is 0, the nodes have no zone. */
static void nodes_add(const char *machines, unsigned zones_count)
{
    for (; *machines != '\0'; machines++) {
        unsigned number = map.nodes_count == 0 ? 1 : map.nodes[map.nodes_count - 1].number + 1u;
        struct identity_node *node = &map.nodes[map.nodes_count++];
        *node = (struct identity_node){.number = (uint8_t)number, .incarnation = 1};
        snprintf(node->peer.host, sizeof(node->peer.host), "%c.example.org", *machines);
        node->peer.port = (uint16_t)(7100 + number);
        node->client = node->peer;
        zone_of[number][0] =
            (char)(zones_count == 0 ? 0 : '0' + (unsigned)(*machines - 'a') % zones_count);
    }
}

static const char *const *zones(void)
{
    static const char *list[NODES_MAX];
    for (unsigned i = 0; i < map.nodes_count; i++)
        list[i] = zone_of[map.nodes[i].number];
    return list;
}

static void map_reparse(void)
{
    struct buf text = {0};
    identity_put_map(&map, &text);
    cr_assert_eq(identity_parse_map(buf_bytes(&text), &map, why, sizeof(why)), 0, "%s", why);
    buf_free(&text);
}

static void row_check(const struct replicas *row)
{
    const struct identity_node *first = identity_find(&map, row->at[0].node);
    unsigned count = 0;
    for (unsigned i = 0; i < row->count; i++) {
        const struct identity_node *node = identity_find(&map, row->at[i].node);
        if (row->at[i].leaving) continue;
        count++;
        cr_assert(!node->drained && node->group == first->group);
        for (unsigned k = 0; k < i; k++)
            cr_assert(row->at[k].leaving ||
                      strcmp(node->peer.host, identity_find(&map, row->at[k].node)->peer.host) !=
                          0);
    }
    cr_assert(map.replicas_count == 0 || count == map.replicas_count);
}

static unsigned group_size(unsigned group)
{
    unsigned count = 0;
    for (unsigned i = 0; i < map.nodes_count; i++)
        count += map.nodes[i].group == group && !map.nodes[i].leaving;
    return count;
}

static void map_check(void)
{
    unsigned staying_count = 0;
    map_reparse();
    for (unsigned i = 0; i < map.nodes_count; i++) {
        staying_count += !map.nodes[i].leaving;
        if (map.nodes[i].group != 0)
            cr_assert_eq(group_size(map.nodes[i].group), map.replicas_count);
    }
    for (unsigned p = 0; p < map.parts_count; p++) {
        row_check(&map.placement.parts[p]);
        cr_assert_eq(identity_find(&map, identity_home(&map, p))->group != 0, staying_count > 7);
    }
}

static void describe(const char *machines, unsigned zones_count, unsigned parts_count)
{
    map = (struct identity){
        .cluster = 1, .version = 1, .level = LEVEL_MAX, .parts_count = parts_count};
    nodes_add(machines, zones_count);
}

static void create_cluster(const char *machines, unsigned zones_count, unsigned parts_count)
{
    describe(machines, zones_count, parts_count);
    cr_assert_eq(layout_new_cluster(&map, zones(), why), 0, "%s", why);
    map_check();
}

/* Compute a placement plan, and write it to the map. */
static int begin(void)
{
    static struct spread spread;
    static struct placement to;
    layout_read(&map, zones(), &spread);
    int err = layout_plan(&map, &spread, (uint32_t)map.version + 1, &to, &differs, why);
    if (err != 0) return err;
    map.version++;
    layout_write(&map, &spread, &to);
    map_check();
    copies_count = 0;
    for (unsigned p = 0; p < map.parts_count; p++)
        for (unsigned i = 0; i < to.parts[p].count; i++)
            copies_count += to.parts[p].at[i].generation == map.version;
    return 0;
}

static void settle(void)
{
    unsigned kept = 0;
    for (unsigned p = 0; p < map.parts_count; p++)
        replicas_drop_leaving(&map.placement.parts[p]);
    for (unsigned i = 0; i < map.nodes_count; i++)
        if (!map.nodes[i].leaving) map.nodes[kept++] = map.nodes[i];
    map.nodes_count = kept;
}

static void change(void)
{
    cr_assert_eq(begin(), 0, "%s", why);
    settle();
}

static unsigned count_on(unsigned number)
{
    unsigned count = 0;
    for (unsigned p = 0; p < map.parts_count; p++)
        count += replicas_stay(&map.placement.parts[p], (uint8_t)number);
    return count;
}

/* Check that every node in a group is within 20% of its fair share of replicas and of leaders. If
 * the fair share is 5 leaders or fewer, the count may be off by one instead. */
static void shares_check(void)
{
    unsigned members_count = map.nodes_count - group_size(0), leads[IDENTITY_NODE_MAX + 1] = {0};
    double mean = (double)map.parts_count / members_count;
    for (unsigned p = 0; p < map.parts_count; p++)
        leads[identity_home(&map, p)]++;
    for (unsigned i = 0; i < map.nodes_count; i++) {
        unsigned number = map.nodes[i].number;
        if (map.nodes[i].group == 0) continue;
        cr_assert_float_eq(count_on(number) / mean / map.replicas_count, 1, 0.2, "node %u", number);
        cr_assert_float_eq(leads[number], mean, mean > 5 ? 0.2 * mean : 1, "node %u", number);
    }
}

/* The most replicas that any partition has in one zone. */
static unsigned zone_peak(void)
{
    unsigned most = 0;
    for (unsigned p = 0; p < map.parts_count; p++) {
        unsigned counts[10] = {0};
        for (unsigned i = 0; i < map.placement.parts[p].count; i++) {
            unsigned count = ++counts[zone_of[map.placement.parts[p].at[i].node][0] - '0'];
            if (count > most) most = count;
        }
    }
    return most;
}

static void group_remove(unsigned group)
{
    for (unsigned i = 0; i < map.nodes_count; i++)
        if (map.nodes[i].group == group) map.nodes[i].leaving = true;
}

Test(layout, small_clusters_get_neither_groups_nor_rows)
{
    create_cluster("abcde", 0, 16);
    cr_expect(!map.placement.listed && map.replicas_count == 0 && group_size(0) == 5);
    describe("aaa", 0, 16); /* Versions 0.1 and 0.2 allowed three nodes on one machine. */
    cr_assert_eq(layout_new_cluster(&map, NULL, why), 0);
    cr_expect_not(map.placement.listed);
}

Test(layout, the_largest_cluster_is_even_before_and_after_a_group_is_removed_and_added)
{
    create_cluster("aaaaaaaabbbbbbbbccccccccddddddddeeeeeeeeffffffffgggggggghhhhhhhh", 4,
                   PARTITIONS_MAX);
    cr_expect_eq(group_size(0), 1);
    cr_expect_eq(zone_peak(), 1);
    shares_check();
    unsigned held_count = count_on(1);
    group_remove(map.nodes[0].group);
    change();
    cr_expect_eq(copies_count, 3 * held_count);
    shares_check();
    nodes_add("ijk", 4);
    change();
    cr_expect_leq(copies_count, 3 * held_count);
    shares_check();
}

Test(layout, three_nodes_become_one_of_three_groups_and_return_to_none)
{
    create_cluster("abc", 3, 48);
    nodes_add("ddeeff", 3);
    change();
    cr_expect(map.nodes[0].group == map.nodes[1].group && map.nodes[1].group == map.nodes[2].group);
    cr_expect_leq(copies_count, 3 * 32);
    cr_expect_eq(zone_peak(), 1);
    shares_check();
    group_remove(map.nodes[8].group);
    change();
    cr_expect_eq(group_size(0), 6);
    cr_expect_eq(map.replicas_count, 3);
}

Test(layout, growing_past_seven_nodes_never_lowers_redundancy_unasked)
{
    create_cluster("abcde", 0, 16);
    nodes_add("fghij", 0);
    cr_expect_eq(begin(), ERR_INVAL);
    map.replicas_count = 5;
    change();
    cr_expect_eq(group_size(0), 0);
    cr_expect_eq(copies_count, 5 * 8);
    map.replicas_count = 3;
    change();
    cr_expect_eq(group_size(0), 1);
}

Test(layout, a_spare_takes_the_place_of_a_removed_node_and_nothing_else_moves)
{
    create_cluster("abcdefghi", 3, 48);
    nodes_add("k", 3); /* The new node is in the same zone as node 2. */
    change();
    cr_expect(copies_count == 0 && count_on(10) == 0);
    uint8_t group = map.nodes[1].group;
    map.nodes[1].leaving = true;
    change();
    cr_expect_eq(identity_find(&map, 10)->group, group);
    cr_expect_eq(copies_count, 16);
}

Test(layout, draining_a_node_without_a_spare_dissolves_its_group_until_it_returns)
{
    create_cluster("abcdefghi", 0, 48);
    map.nodes[4].drained = true;
    change();
    cr_expect_eq(group_size(0), 3);
    cr_expect_eq(copies_count, 3 * 16);
    map.nodes[4].drained = false;
    change();
    cr_expect_eq(group_size(0), 0);
    shares_check();
}

Test(layout, a_new_machine_joins_by_swapping_group_members)
{
    create_cluster("aaabbbccc", 0, 48);
    nodes_add("ddd", 0);
    change();
    cr_expect_eq(group_size(0), 0);
    shares_check();
}

Test(layout, nodes_of_one_machine_share_no_partition_whatever_their_zones_say)
{
    describe("aabbcc", 0, 16);
    for (unsigned i = 1; i <= 6; i++)
        zone_of[i][0] = "010122"[i - 1];
    cr_assert_eq(layout_new_cluster(&map, zones(), why), 0);
    map_check();
    cr_expect_eq(map.placement.parts[0].count, 3);
    cr_expect_eq(layout_clash(&map, 1, "a.example.org"), 0);
    cr_expect_neq(layout_clash(&map, 1, "B.example.org"), 0);
    map.nodes[0].drained = map.nodes[1].drained = true;
    cr_expect_eq(begin(), ERR_INVAL);
    describe("aaaaabbbb", 0, 16);
    cr_expect_eq(layout_new_cluster(&map, NULL, why), ERR_INVAL);
}

Test(layout, zones_and_the_partition_count_limit_the_groups)
{
    create_cluster("abcadgbeh", 3, 48); /* One zone has a single node. */
    cr_expect_eq(group_size(0), 6);
    create_cluster("abcdefghi", 0, 2);
    cr_expect_eq(group_size(0), 3);
    describe("aabbccddee", 3, 16);
    map.replicas_count = 5;
    cr_assert_eq(layout_new_cluster(&map, zones(), why), 0);
    map_check();
    cr_expect(group_size(0) == 0 && zone_peak() == 2);
}

/* Remove a node group, so that its partitions start moving to a second group. Then remove the
 * second group too. A partition's row in the map would need the replicas of three groups, which do
 * not fit. */
Test(layout, a_row_that_would_overflow_is_refused)
{
    describe("abcdefghijklmnopqrst", 0, 16);
    map.replicas_count = 5;
    cr_assert_eq(layout_new_cluster(&map, NULL, why), 0);
    group_remove(identity_find(&map, identity_home(&map, 0))->group);
    cr_assert_eq(begin(), 0);
    group_remove(identity_find(&map, identity_home(&map, 0))->group);
    cr_expect_eq(begin(), ERR_TOO_BIG);
}

static void random_change(struct splitmix *rng, unsigned zones_count)
{
    for (uint64_t count = 1 + splitmix_below(rng, 4); count > 0; count--) {
        struct identity_node *node = &map.nodes[splitmix_below(rng, map.nodes_count)];
        uint64_t kind = splitmix_below(rng, 4);
        if (kind < 2) nodes_add((char[]){(char)('a' + splitmix_below(rng, 7)), '\0'}, zones_count);
        /* Never remove or drain the first five nodes, which are on different machines. */
        else if (node->number > 5)
            *(kind == 2 ? &node->leaving : &node->drained) = kind == 2 || !node->drained;
    }
}

Test(layout, random_changes_keep_the_rules_and_a_second_plan_copies_nothing)
{
    for (uint64_t seed = 0; seed < 24; seed++) {
        struct splitmix rng = {seed};
        unsigned zones_count = (unsigned[]){0, 2, 3, 4}[seed % 4];
        create_cluster("abcde", zones_count, 24);
        map.replicas_count = seed % 3 == 0 ? 5 : 3;
        for (unsigned step = 0; step < 12; step++) {
            random_change(&rng, zones_count);
            change();
            if (zones_count > 0)
                cr_assert_leq(zone_peak(), (map.replicas_count + zones_count - 1) / zones_count);
            change();
            cr_assert_eq(copies_count, 0, "seed %u, step %u", (unsigned)seed, step);
        }
    }
}
