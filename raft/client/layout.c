/* raft/client/layout.c -- see layout.h. */
#include "raft/client/layout.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "raft/client/node_groups.h"
#include "raft/client/regions.h"

enum { REPLICAS_MIN = 3 }; /* The fewest replicas that tolerate a failure. */

PRINTF_LIKE(3, 4)
static int refuse(char why[STATUS_POLL_WHY_BYTES], int err, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    vsnprintf(why, STATUS_POLL_WHY_BYTES, format, args);
    va_end(args);
    return err;
}

/* ---- machines ---- */

bool layout_same_machine(const char *a, const char *b)
{
    static const char *const unknown[] = {"127.0.0.1", "::1", "localhost", "0.0.0.0", "::"};
    for (size_t i = 0; i < ARRAY_COUNT(unknown); i++)
        if (strcasecmp(a, unknown[i]) == 0) return false;
    return strcasecmp(a, b) == 0;
}

static uint8_t machine_of(const struct identity *map, unsigned i)
{
    unsigned first = 0;
    while (first < i && !layout_same_machine(map->nodes[first].peer.host, map->nodes[i].peer.host))
        first++;
    return (uint8_t)(first + 1);
}

static unsigned machines_count(const struct spread *spread, bool usable_only)
{
    uint64_t machines = 0;
    for (unsigned i = 0; i < spread->nodes_count; i++)
        if (spread->nodes[i].usable || !usable_only)
            machines |= 1ull << (spread->nodes[i].machine - 1);
    return (unsigned)__builtin_popcountll(machines);
}

/* Return whether a partition's replicas must be on different machines. A cluster on only one or two
 * machines is exempt, because no placement lets it survive every machine failure. The `parley`
 * commands warn about such clusters instead. */
static bool separates_machines(const struct spread *spread)
{
    return spread->grouped || machines_count(spread, false) >= REPLICAS_MIN;
}

uint8_t layout_clash(const struct identity *map, uint8_t number, const char *host)
{
    for (unsigned i = 0; i < map->nodes_count; i++) {
        const struct identity_node *other = &map->nodes[i];
        if (other->number == number || !layout_same_machine(host, other->peer.host)) continue;
        for (unsigned p = 0; p < map->parts_count; p++)
            if (replicas_stay(&map->placement.parts[p], number) &&
                replicas_stay(&map->placement.parts[p], other->number))
                return other->number;
    }
    return 0;
}

/* ---- plans ---- */

static unsigned usable_count(const struct spread *spread)
{
    unsigned count = 0;
    for (unsigned i = 0; i < spread->nodes_count; i++)
        count += spread->nodes[i].usable;
    return count;
}

void layout_read(const struct identity *map, const char *const zones[], struct spread *out)
{
    unsigned staying_count = 0;
    memset(out, 0, sizeof(*out));
    out->nodes_count = map->nodes_count;
    out->parts_count = map->parts_count;
    for (unsigned i = 0; i < map->nodes_count; i++) {
        const struct identity_node *node = &map->nodes[i];
        out->nodes[i] = (struct spread_node){.number = node->number,
                                             .usable = !node->leaving && !node->drained,
                                             .machine = machine_of(map, i),
                                             .group = node->group};
        if (zones != NULL && zones[i] != NULL)
            snprintf(out->nodes[i].zone, ZONE_BYTES, "%s", zones[i]);
        staying_count += !node->leaving;
    }
    out->grouped = staying_count > REPLICAS_MAX;
    unsigned most = separates_machines(out) ? machines_count(out, true) : usable_count(out);
    unsigned wanted = map->replicas_count == 0 && out->grouped ? REPLICAS_MIN : map->replicas_count;
    out->replicas_count = wanted != 0 && wanted < most ? wanted : most;
}

static int machines_check(const struct identity *map, const struct spread *spread,
                          char why[STATUS_POLL_WHY_BYTES])
{
    unsigned count = machines_count(spread, true);
    unsigned wanted = map->replicas_count > REPLICAS_MIN ? map->replicas_count : REPLICAS_MIN;
    if (count >= wanted || !separates_machines(spread)) return 0;
    if (count == usable_count(spread) && !spread->grouped) return 0;
    return refuse(why, ERR_INVAL,
                  "%u replicas need %u machines, because no two may be on the same one, but the "
                  "undrained nodes would be on %u",
                  wanted, wanted, count);
}

/* Require the operator to choose a replica count if forming node groups would reduce redundancy.
 * Groups have a fixed size, so partitions can no longer be replicated to all nodes. */
static int group_size_check(const struct identity *map, char why[STATUS_POLL_WHY_BYTES])
{
    unsigned staying_count = 0;
    for (unsigned i = 0; i < map->placement.parts[0].count; i++)
        staying_count += !map->placement.parts[0].at[i].leaving;
    if (map->replicas_count != 0 || staying_count < REPLICAS_MIN + 2) return 0;
    return refuse(why, ERR_INVAL,
                  "with more than %u nodes, each partition has 3 or 5 replicas instead of all: "
                  "first run `parley cluster replicas 3` or `parley cluster replicas 5`",
                  (unsigned)REPLICAS_MAX);
}

int layout_plan(const struct identity *map, struct spread *spread, uint32_t generation,
                struct placement *to, bool *differs, char why[STATUS_POLL_WHY_BYTES])
{
    CHECK(spread->nodes_count == map->nodes_count);
    int err = machines_check(map, spread, why);
    if (err == 0 && spread->grouped) err = group_size_check(map, why);
    if (err != 0) return err;
    if (spread->grouped) node_groups_form(spread, &map->placement);
    for (unsigned i = 0; i < spread->nodes_count && !spread->grouped; i++)
        spread->nodes[i].group = 0;
    if (spread_plan(spread, &map->placement, generation, to, differs) != 0)
        return refuse(why, ERR_TOO_BIG,
                      "some partitions are still moving, and cannot take on more replicas: wait "
                      "for them, or use `parley cluster replace` if a node is lost");
    if (map->lead_zones_count > 0) *differs = regions_order(map, spread, &map->placement, to);
    for (unsigned i = 0; i < spread->nodes_count; i++)
        if (spread->nodes[i].group != map->nodes[i].group) *differs = true;
    return 0;
}

void layout_write(struct identity *map, const struct spread *spread, const struct placement *rows)
{
    for (unsigned i = 0; i < spread->nodes_count; i++) {
        struct identity_node *node = identity_find(map, spread->nodes[i].number);
        if (node != NULL) node->group = spread->nodes[i].group;
    }
    if (spread->grouped) map->replicas_count = spread->replicas_count;
    map->placement = *rows;
}

/* ---- a new cluster ---- */

int layout_new_cluster(struct identity *map, const char *const zones[],
                       char why[STATUS_POLL_WHY_BYTES])
{
    struct {
        struct spread spread;
        struct placement rows;
    } *plan = mem_zero(sizeof(*plan));
    bool differs;
    layout_read(map, zones, &plan->spread);
    bool needs_rows = plan->spread.replicas_count < map->nodes_count || map->lead_zones_count > 0;
    int err = 0;
    if (map->replicas_count > map->nodes_count)
        err = refuse(why, ERR_INVAL, "%u replicas need that many nodes, but there are only %u",
                     map->replicas_count, map->nodes_count);
    if (err == 0 && needs_rows) {
        memset(&map->placement, 0, sizeof(map->placement));
        err = layout_plan(map, &plan->spread, 0, &plan->rows, &differs, why);
        if (err == 0) layout_write(map, &plan->spread, &plan->rows);
    }
    free(plan);
    return err;
}
