/* tests/raft/map_test.c -- the size limits of the cluster map, and storing a large map in several
 * attributes. */
#include <criterion/criterion.h>
#include <stdio.h>

#include "log/base/level.h"
#include "raft/wire/map_txn.h"
#include "tests/log/store_rig.h"

static struct identity map, parsed;
static struct buf text;
static char why[256];

static void tear_down(void)
{
    buf_free(&text);
}
TestSuite(map, .fini = tear_down, .timeout = 60);

/* Build a cluster map. `staying` is the number of replicas that each partition keeps, and `leaving`
 * is the number that it is removing. Every replica has generation 1234. */
static void map_make(unsigned nodes, unsigned parts, unsigned staying, unsigned leaving)
{
    map = (struct identity){.cluster = 1,
                            .version = 2000,
                            .level = LEVEL_MAX,
                            .parts_count = parts,
                            .nodes_count = nodes,
                            .placement.listed = true};
    for (unsigned i = 0; i < nodes; i++)
        map.nodes[i] = (struct identity_node){.number = (uint8_t)(i + 1),
                                              .client = {"logd.eu-west.example.org", 7001},
                                              .peer = {"logd.eu-west.example.org", 7101},
                                              .incarnation = 1,
                                              .group = (uint8_t)(1 + i / 5)};
    for (unsigned p = 0; p < parts; p++) {
        struct replicas *row = &map.placement.parts[p];
        for (; row->count < staying + leaving; row->count++)
            row->at[row->count] = (struct placed){1234, (uint8_t)(1 + (p + row->count) % nodes),
                                                  row->count >= staying};
    }
}

static int round_trip(void)
{
    text.len = 0;
    identity_put_map(&map, &text);
    return identity_parse_map(buf_bytes(&text), &parsed, why, sizeof(why));
}

Test(map, the_largest_cluster_fits_while_all_its_partitions_move)
{
    map_make(NODES_MAX, PARTITIONS_MAX, 5, 5);
    snprintf(map.lead_zones[map.lead_zones_count++], ZONE_BYTES, "eu");
    snprintf(map.lead_zones[map.lead_zones_count++], ZONE_BYTES, "us");
    map.round_trip_ms = 80;
    cr_assert_eq(round_trip(), 0, "%s", why);
    cr_expect_eq(parsed.nodes[NODES_MAX - 1].group, 13);
    cr_expect_eq(parsed.placement.parts[PARTITIONS_MAX - 1].count, 10);
    cr_expect(parsed.lead_zones_count == 2 && strcmp(parsed.lead_zones[1], "us") == 0);
    cr_expect_eq(parsed.round_trip_ms, 80);
    cr_expect_str_empty(parsed.others);
}

Test(map, no_partition_gets_more_than_seven_replicas)
{
    map_make(NODES_MAX, 1, REPLICAS_MAX, REPLICAS_MAX);
    cr_expect_eq(round_trip(), 0, "%s", why);
    map_make(NODES_MAX, 1, REPLICAS_MAX + 1, 0);
    cr_expect_eq(round_trip(), ERR_INVAL);
    map_make(REPLICAS_MAX + 1, 1, 3, 0);
    map.placement.listed = false;
    cr_expect_eq(round_trip(), ERR_INVAL);
}

/* When a shorter map replaces a longer one, leftover pieces of the longer map must not be read as
 * part of it. */
Test(map, maps_of_any_length_replace_each_other_in_a_store)
{
    static const size_t lengths[] = {100,
                                     IDENTITY_MAP_BYTES_MAX,
                                     VALUE_BYTES_MAX - 1,
                                     VALUE_BYTES_MAX,
                                     (size_t)5 * VALUE_BYTES_MAX + 1,
                                     (size_t)2 * VALUE_BYTES_MAX,
                                     VALUE_BYTES_MAX + 1};
    static struct rig rig;
    static uint8_t bytes[IDENTITY_MAP_BYTES_MAX];
    struct world *world = world_create(1);
    rig_open(&rig, world, "n1", 64 << 20);
    for (size_t i = 0; i < ARRAY_COUNT(lengths); i++) {
        struct map_txn txn;
        struct store_query query = {.kind = STORE_ATTRIBUTES,
                                    .stream = slice_str("sys/cluster"),
                                    .limit_count = MAP_PIECES_MAX + 1,
                                    .limit_bytes = 1 << 20};
        for (size_t k = 0; k < lengths[i]; k++)
            bytes[k] = (uint8_t)(i + k % 251);
        map_txn_init(&txn, (struct slice){bytes, lengths[i]}, 2 + i);
        cr_assert_eq(rig_txn(&rig, &txn.txn, 1).status, 0);
        cr_assert_eq(rig_query(&rig, &query), 0);
        text.len = 0;
        cr_expect_eq(map_pieces_join(buf_bytes(&query.rows), query.rows_count, &text), 1 + i);
        cr_expect(slice_equal(buf_bytes(&text), (struct slice){bytes, lengths[i]}), "%zu",
                  lengths[i]);
        buf_free(&query.rows);
    }
    rig_close(&rig);
    world_destroy(world);
}
