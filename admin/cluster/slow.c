/* admin/cluster/slow.c -- see slow.h. */
#include "admin/cluster/slow.h"

#include <stdio.h>

#include "admin/cli/output.h"
#include "log/base/histogram.h"

enum {
    SLOW_US = 60000,      /* The threshold for slow requests. Users notice about 100 ms. */
    SLOW_SYNC_US = 30000, /* Half of SLOW_US, because a write may wait for two syncs. */
};

/* ---- comparing two status responses ---- */

static uint64_t number(const json_t *value)
{
    return json_integer_value(value) < 0 ? 0 : (uint64_t)json_integer_value(value);
}

static uint64_t growth(const json_t *before, const json_t *after)
{
    return number(after) > number(before) ? number(after) - number(before) : 0;
}

static uint64_t field_growth(const json_t *before, const json_t *after, const char *key)
{
    return growth(json_object_get(before, key), json_object_get(after, key));
}

static uint64_t p99_us(const json_t *before, const json_t *after, const char *key)
{
    const json_t *old = json_object_get(json_object_get(before, "times"), key);
    const json_t *new = json_object_get(json_object_get(after, "times"), key);
    uint64_t counts[HISTOGRAM_BUCKETS], count = 0, below = 0;
    for (size_t i = 0; i < HISTOGRAM_BUCKETS; i++) {
        counts[i] = growth(json_array_get(old, i), json_array_get(new, i));
        count += counts[i];
    }
    for (size_t i = 0; i < HISTOGRAM_BUCKETS && count > 0; i++) {
        below += counts[i];
        if (below * 100 >= count * 99) return (uint64_t)HISTOGRAM_FIRST_US << i;
    }
    return 0;
}

struct slow_node slow_measure(const json_t *before, const json_t *after)
{
    const json_t *olds = json_object_get(before, "partitions"), *part;
    uint64_t ms = field_growth(before, after, "uptime_ms"), writes = 0, reads = 0, refused = 0;
    size_t p;
    if (olds == NULL || ms == 0) return (struct slow_node){0};
    struct slow_node node = {
        .known = json_object_get(after, "partitions") != NULL,
        .queue_us = p99_us(before, after, "queue"),
        .commit_us = p99_us(before, after, "commit"),
        .sync_us = p99_us(before, after, "sync"),
        .stall_us = number(json_object_get(json_object_get(after, "wal"), "stall_us")),
        .round_trip_us =
            1000 * number(json_object_get(json_object_get(after, "map"), "round_trip_ms")),
        .full = json_is_true(json_object_get(after, "disk_low"))};
    json_array_foreach(json_object_get(after, "partitions"), p, part)
    {
        const json_t *old = json_array_get(olds, p);
        reads += field_growth(old, part, "reads");
        refused += field_growth(old, part, "busy");
        node.elections_count += field_growth(old, part, "elections");
        if (json_is_true(json_object_get(json_object_get(part, "store"), "slowed")))
            node.compaction_behind = true;
        /* Count writes only at the partition's leader. */
        if (!json_is_true(json_object_get(part, "leads"))) continue;
        uint64_t txns = field_growth(old, part, "txns");
        writes += txns;
        if (txns * 1000 / ms <= node.busiest_per_s) continue;
        node.busiest = (unsigned)p;
        node.busiest_per_s = txns * 1000 / ms;
    }
    node.writes_per_s = writes * 1000 / ms;
    node.reads_per_s = reads * 1000 / ms;
    /* Round up, so that even a single refusal is visible. */
    node.refused_per_s = (refused * 1000 + ms - 1) / ms;
    return node;
}

/* ---- diagnosis ---- */

static uint64_t disk_us(const struct slow_node *node)
{
    return node->stall_us > node->sync_us ? node->stall_us : node->sync_us;
}

/* Whether slow disks delay the commits of nodes[place]. A commit waits for the node's own disk and
 * for a majority of all the nodes' disks. */
static bool waits_for_disks(const struct slow_node nodes[], unsigned count, unsigned place)
{
    unsigned quick_count = 0, known_count = 0;
    for (unsigned i = 0; i < count; i++) {
        if (nodes[i].known) known_count++;
        if (nodes[i].known && disk_us(&nodes[i]) < SLOW_SYNC_US) quick_count++;
    }
    return disk_us(&nodes[place]) >= SLOW_SYNC_US ||
           (quick_count < known_count && 2 * quick_count <= count);
}

bool slow_why(const struct slow_node nodes[], unsigned count, unsigned place,
              char why[SLOW_WHY_BYTES])
{
    const struct slow_node *node = &nodes[place];
    bool disks = waits_for_disks(nodes, count, place);
    /* Allow for twice the round trip, because percentiles are rounded up by as much as a factor of
     * two. */
    uint64_t slow_us = SLOW_US + 2 * node->round_trip_us;
    if (!node->known)
        snprintf(why, SLOW_WHY_BYTES,
                 "it is not serving requests, or has just started: see `parley status`");
    else if (node->full)
        snprintf(why, SLOW_WHY_BYTES, "its disk is full");
    else if (disk_us(node) >= SLOW_SYNC_US)
        snprintf(why, SLOW_WHY_BYTES, "its disk takes up to %llu ms per write",
                 (unsigned long long)disk_us(node) / 1000);
    else if (node->compaction_behind)
        snprintf(why, SLOW_WHY_BYTES, "compaction is falling behind, so writes are throttled");
    else if (!disks && node->commit_us >= slow_us)
        snprintf(why, SLOW_WHY_BYTES,
                 "commits take up to %llu ms although the disks are fast: check the network and "
                 "the CPU load",
                 (unsigned long long)node->commit_us / 1000);
    else if (!disks && (node->queue_us >= slow_us || node->refused_per_s > 0))
        snprintf(why, SLOW_WHY_BYTES,
                 "it is overloaded; partition %u has the most writes (%llu per second)",
                 node->busiest, (unsigned long long)node->busiest_per_s);
    else if (node->elections_count > 0)
        snprintf(why, SLOW_WHY_BYTES,
                 "it took over as leader of %" PRIu64 " partition%s, which briefly pauses writes",
                 PLURAL(node->elections_count));
    else
        return false;
    return true;
}
