/* admin/cluster/plan.c -- see plan.h. */
#include "admin/cluster/plan.h"
#include "admin/cli/output.h"
#include "admin/cluster/group_report.h"
#include "admin/cluster/region_report.h"

/* These formats are macros so that the optional GROUP column can be appended to them. It cannot be
 * passed as an argument, because output_row splits cells only at tabs in the format string. */
#define COLUMNS "NODE\tZONE\tTO COPY\tTO DELETE\tPARTITIONS\tDATA\tREQUESTS/S\tLEADS"
#define ROW "%u\t%s\t%s\t%u\t%u\t%" PRIu64 " MiB\t%" PRIu64 "\t%u"

/* The partitions, data and load that one node will have after the change. */
struct share {
    unsigned count, leads_count;
    unsigned copy_count, delete_count;
    uint64_t bytes, copy_bytes, per_s;
};

static struct share share_of(const struct resize_plan *plan, uint8_t node)
{
    struct share share = {0};
    for (unsigned p = 0; p < plan->spread.parts_count; p++) {
        const struct spread_part *part = &plan->spread.parts[p];
        bool had = replicas_find(&plan->from.parts[p], node) != NULL;
        if (!replicas_stay(&plan->to.parts[p], node)) {
            share.delete_count += had;
            continue;
        }
        share.count++;
        share.leads_count += plan->to.parts[p].at[0].node == node;
        share.bytes += part->bytes;
        share.per_s += part->per_s;
        share.copy_count += !had;
        share.copy_bytes += had ? 0 : part->bytes;
    }
    return share;
}

static uint64_t mib_of(uint64_t bytes)
{
    return (bytes + (1 << 20) - 1) >> 20;
}

/* Print the table, and return its rows as JSON. */
static json_t *nodes_table(const struct resize_plan *plan)
{
    struct output_table table = {0};
    if (plan->spread.grouped)
        output_row(&table, NULL, COLUMNS "\tGROUP");
    else
        output_row(&table, NULL, COLUMNS);
    for (unsigned i = 0; i < plan->spread.nodes_count; i++) {
        const struct spread_node *node = &plan->spread.nodes[i];
        const char *zone = node->zone[0] != '\0' ? node->zone : NULL;
        struct share share = share_of(plan, node->number);
        char copies[48] = "0";
        if (share.copy_count > 0)
            snprintf(copies, sizeof(copies), "%u (%" PRIu64 " MiB)", share.copy_count,
                     mib_of(share.copy_bytes));
        json_t *json = json_pack(
            "{s:i, s:s?, s:i, s:I, s:i, s:i, s:I, s:I, s:i}", "node", node->number, "zone", zone,
            "copies", share.copy_count, "copies_bytes", (json_int_t)share.copy_bytes, "deletes",
            share.delete_count, "partitions", share.count, "bytes", (json_int_t)share.bytes,
            "per_s", (json_int_t)share.per_s, "leads", share.leads_count);
        if (!plan->spread.grouped) {
            output_row(&table, json, ROW, (unsigned)node->number, zone != NULL ? zone : "-", copies,
                       share.delete_count, share.count, mib_of(share.bytes), share.per_s,
                       share.leads_count);
            continue;
        }
        char group[8];
        snprintf(group, sizeof(group), "%u", (unsigned)node->group);
        json_object_set_new(json, "group", json_integer(node->group));
        output_row(&table, json, ROW "\t%s", (unsigned)node->number, zone != NULL ? zone : "-",
                   copies, share.delete_count, share.count, mib_of(share.bytes), share.per_s,
                   share.leads_count, node->group != 0 ? group : "-");
    }
    return output_table_finish(&table);
}

static void zones_print(const struct resize_plan *plan)
{
    unsigned named_count = 0, usable_count = 0,
             exposed_count = spread_exposed(&plan->spread, &plan->to);
    for (unsigned i = 0; i < plan->spread.nodes_count; i++) {
        usable_count += plan->spread.nodes[i].usable;
        named_count += plan->spread.nodes[i].usable && plan->spread.nodes[i].zone[0] != '\0';
    }
    if (named_count == 0) return;
    if (exposed_count == 0)
        printf("the cluster tolerates the failure of any one zone%s\n",
               named_count < usable_count ? ", counting each node without a zone as its own zone"
                                          : "");
    else
        printf("%u of %" PRIu64
               " partition%s would be unavailable if one zone failed, because that zone holds at "
               "least half of their replicas\n",
               exposed_count, PLURAL(plan->spread.parts_count));
}

void plan_print(const struct client_resize *request)
{
    const struct resize_plan *plan = &request->plan;
    unsigned count = request->nodes_count, replicas = plan->spread.replicas_count;
    unsigned peak = spread_peak(&plan->spread, &plan->to);
    json_decref(nodes_table(plan));
    if (count == 1) {
        printf("result: 1 node, whose disk holds the only copy of the data\n");
        return;
    }
    printf("result: %u nodes, of which %u%s can fail without an outage; each partition has %" PRIu64
           " replica%s\n",
           count, (replicas - 1) / 2, plan->spread.grouped ? " in each group" : "",
           PLURAL(replicas));
    group_report_print(&plan->spread);
    group_report_print_clash(&plan->spread, &plan->to);
    zones_print(plan);
    region_report_plan(plan);
    if (peak > SPREAD_PEAK_PERCENT)
        printf(
            "one node has %.1f times the average share: its zone has fewer nodes than the others, "
            "or some partitions are too large to balance\n",
            peak / 100.0);
}

void plan_print_json(const struct client_resize *request, const char *what)
{
    const struct resize_plan *plan = &request->plan;
    json_t *tree = json_object(), *numbers = json_array();
    for (unsigned i = 0; i < request->count; i++)
        json_array_append_new(numbers, json_integer(request->numbers[i]));
    if (request->count > 0) json_object_set(tree, what, numbers);
    json_object_update_new(
        tree, json_pack("{s:i, s:i, s:i, s:o, s:o, s:b}", "nodes", (int)request->nodes_count,
                        "partitions", (int)request->partitions_count, "replicas",
                        (int)plan->spread.replicas_count, "peak",
                        json_of_real(spread_peak(&plan->spread, &plan->to) / 100.0, 2), "plan",
                        nodes_table(plan), "done", (int)request->over));
    json_decref(numbers);
    output_json(tree);
}
