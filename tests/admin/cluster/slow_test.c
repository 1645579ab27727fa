/* tests/admin/cluster/slow_test.c -- `parley top` measures the activity between two status
 * responses, and identifies the slow node. */
#include "admin/cluster/slow.h"

#include <criterion/criterion.h>

enum { NODES = 3 };

static struct slow_node nodes[NODES] = {{.known = true}, {.known = true}, {.known = true}};

TestSuite(slow, .timeout = 10);

static struct slow_node measure(const char *before, const char *after)
{
    json_t *old = json_loads(before, 0, NULL), *new = json_loads(after, 0, NULL);
    cr_assert(old != NULL && new != NULL);
    struct slow_node node = slow_measure(old, new);
    json_decref(old);
    json_decref(new);
    return node;
}

/* Expect the node's diagnosis to contain `words`. NULL means that the node must not be slow. */
static void expect_why(unsigned place, const char *words)
{
    char why[SLOW_WHY_BYTES] = "";
    cr_expect_eq(slow_why(nodes, NODES, place, why), words != NULL, "node %u: %s", place, why);
    if (words != NULL) cr_expect_not_null(strstr(why, words), "%s", why);
}

/* The measurement must ignore slow commits from before the first status response. It must count a
 * partition's writes only if the node leads that partition. */
Test(slow, only_what_happened_between_the_answers_counts)
{
    static const char before[] =
        "{\"uptime_ms\":1000,\"times\":{\"commit\":[0,0,0,50]},"
        "\"partitions\":[{\"txns\":100},{\"txns\":100},{\"txns\":100}]}";
    static const char after[] =
        "{\"uptime_ms\":3000,\"times\":{\"commit\":[900,99,1,50]},\"partitions\":["
        "{\"txns\":300,\"leads\":true},{\"txns\":900,\"leads\":true,\"busy\":1},{\"txns\":9000}]}";
    struct slow_node node = measure(before, after);
    cr_expect(node.known);
    cr_expect_eq(node.writes_per_s, 500);
    cr_expect_eq(node.refused_per_s, 1);
    cr_expect(node.busiest == 1 && node.busiest_per_s == 400);
    cr_expect_eq(node.commit_us, 200);
    cr_expect_not(measure(after, before).known, "it was restarted");
}

Test(slow, a_slow_disk_is_reported_for_its_own_node)
{
    expect_why(0, NULL);
    nodes[0].commit_us = 204800;
    nodes[1].sync_us = 102400;
    expect_why(1, "102 ms");
    /* Node 0 has a majority without node 1's slow disk, so the network is blamed for its slow
     * commits. */
    expect_why(0, "the network");
    nodes[2].known = false;
    expect_why(0, NULL);
    expect_why(2, "is not serving");
}

Test(slow, the_configured_round_trip_is_no_bottleneck)
{
    nodes[0] = measure("{\"uptime_ms\":1,\"partitions\":[]}",
                       "{\"uptime_ms\":2,\"partitions\":[],\"map\":{\"round_trip_ms\":80}}");
    nodes[0].commit_us = 102400;
    expect_why(0, NULL);
    nodes[0].commit_us = 409600;
    expect_why(0, "the network");
}

Test(slow, too_many_writes_name_their_partition)
{
    nodes[0].queue_us = 102400;
    nodes[0].busiest = 7;
    expect_why(0, "partition 7 ");
    nodes[0].compaction_behind = true;
    expect_why(0, "compaction");
}
