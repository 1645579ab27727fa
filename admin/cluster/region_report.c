/* admin/cluster/region_report.c -- see region_report.h. */
#include "admin/cluster/region_report.h"

#include <stdio.h>

#include "admin/cli/output.h"
#include "raft/client/regions.h"

/* Totals for one zone, counting only the nodes that responded. */
struct zone {
    unsigned nodes_count, leads_count;
    uint64_t round_trip_ms;
};

const char *region_of(const struct said *said)
{
    const char *zone = json_string_value(json_object_get(said->tree, "zone"));
    return zone != NULL ? zone : "";
}

static struct zone zone_count(const struct survey *survey, const char *name)
{
    struct zone zone = {0};
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        const json_t *tree = survey->nodes[i].tree, *part;
        size_t k;
        if (tree == NULL || strcmp(region_of(&survey->nodes[i]), name) != 0) continue;
        zone.nodes_count++;
        if (survey_number(tree, "round_trip_ms") > zone.round_trip_ms)
            zone.round_trip_ms = survey_number(tree, "round_trip_ms");
        json_array_foreach(json_object_get(tree, "partitions"), k, part)
        {
            zone.leads_count += json_is_true(json_object_get(part, "leads"));
        }
    }
    return zone;
}

/* ---- parley cluster regions ---- */

static void zone_row(struct output_table *table, const struct survey *survey, const char *name)
{
    struct zone zone = zone_count(survey, name);
    unsigned rank = regions_rank(&survey->map, name);
    bool preferred = rank < survey->map.lead_zones_count;
    char preference[16] = "-", round_trip[32] = "-";
    if (preferred) snprintf(preference, sizeof(preference), "%u", rank + 1);
    if (zone.nodes_count > 0)
        snprintf(round_trip, sizeof(round_trip), "%" PRIu64 " ms", zone.round_trip_ms);
    json_t *json = json_pack("{s:s?, s:i, s:i, s:I}", "zone", name[0] != '\0' ? name : NULL,
                             "nodes", (int)zone.nodes_count, "leads", (int)zone.leads_count,
                             "round_trip_ms", (json_int_t)zone.round_trip_ms);
    output_row(table, json, "%s\t%s\t%u\t%u\t%s", name[0] != '\0' ? name : "-", preference,
               zone.nodes_count, zone.leads_count, round_trip);
}

static bool is_first_of_zone(const struct survey *survey, unsigned place)
{
    for (unsigned i = 0; i < place; i++)
        if (survey->nodes[i].tree != NULL &&
            strcmp(region_of(&survey->nodes[i]), region_of(&survey->nodes[place])) == 0)
            return false;
    return survey->nodes[place].tree != NULL;
}

void region_report_table(const struct survey *survey)
{
    const struct identity *map = &survey->map;
    struct output_table table = {0};
    json_t *lead = json_array();
    output_row(&table, NULL, "ZONE\tPREFERENCE\tNODES UP\tLEADS\tLONGEST ROUND TRIP");
    for (unsigned z = 0; z < map->lead_zones_count; z++) {
        zone_row(&table, survey, map->lead_zones[z]);
        json_array_append_new(lead, json_string(map->lead_zones[z]));
    }
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        const char *name = region_of(&survey->nodes[i]);
        if (is_first_of_zone(survey, i) && regions_rank(map, name) == map->lead_zones_count)
            zone_row(&table, survey, name);
    }
    output_json(json_pack("{s:o, s:i, s:o}", "lead", lead, "round_trip_ms", (int)map->round_trip_ms,
                          "zones", output_table_finish(&table)));
    if (map->round_trip_ms != 0)
        output_text("timeouts assume a round trip of at least %u ms\n", map->round_trip_ms);
}

/* ---- parley status ---- */

/* The cluster map lists each partition's replicas in order of zone preference. Return true if any
 * list is out of order, as happens when a node's zone changes. */
static bool order_is_outdated(const struct survey *survey)
{
    const struct identity *map = &survey->map;
    const struct said *by_number[IDENTITY_NODE_MAX + 1] = {NULL};
    for (unsigned i = 0; i < survey->cli->nodes_count; i++)
        if (survey->nodes[i].tree != NULL)
            by_number[(uint8_t)survey_node(survey, i)] = &survey->nodes[i];
    for (unsigned p = 0; p < map->parts_count; p++) {
        const struct replicas *row = &map->placement.parts[p];
        for (unsigned i = 0, before = 0; i < row->count; i++) {
            const struct said *said = by_number[row->at[i].node];
            if (said == NULL || row->at[i].leaving) continue;
            unsigned rank = regions_rank(map, region_of(said));
            if (rank < before) return true;
            before = rank;
        }
    }
    return false;
}

void region_report_status(const struct survey *survey)
{
    const struct identity *map = &survey->map;
    if (map->lead_zones_count == 0) return;
    printf("leaders: %u of %u in the preferred zone %s",
           zone_count(survey, map->lead_zones[0]).leads_count, map->parts_count,
           map->lead_zones[0]);
    for (unsigned z = 1; z < map->lead_zones_count; z++) {
        unsigned count = zone_count(survey, map->lead_zones[z]).leads_count;
        if (count > 0) printf(", %u in %s", count, map->lead_zones[z]);
    }
    printf("%s\n", order_is_outdated(survey)
                       ? "; a node's zone has changed: run `parley cluster balance`"
                       : "");
}

/* ---- plans ---- */

static unsigned planned_leads(const struct resize_plan *plan, const char *zone)
{
    unsigned count = 0;
    for (unsigned i = 0; i < plan->spread.nodes_count; i++) {
        if (strcmp(plan->spread.nodes[i].zone, zone) != 0) continue;
        for (unsigned p = 0; p < plan->spread.parts_count; p++)
            count += plan->to.parts[p].at[0].node == plan->spread.nodes[i].number;
    }
    return count;
}

void region_report_plan(const struct resize_plan *plan)
{
    const struct resize_regions *regions = &plan->regions;
    if (regions->lead_zones_count == 0) return;
    unsigned count = plan->spread.parts_count,
             home_count = planned_leads(plan, regions->lead_zones[0]);
    printf("leaders: %u of %u in zone %s", home_count, count, regions->lead_zones[0]);
    if (home_count < count) printf(", which has no replica of the other partitions");
    for (unsigned z = 1; z < regions->lead_zones_count; z++)
        printf("%s %s", z == 1 ? "; they fail over to" : ", then to", regions->lead_zones[z]);
    putchar('\n');
}
