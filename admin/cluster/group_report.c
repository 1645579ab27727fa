/* admin/cluster/group_report.c -- see group_report.h. */
#include "admin/cluster/group_report.h"

#include <stdlib.h>

#include "log/base/bytes.h"

void group_report_nodes(const bool numbers[IDENTITY_NODE_MAX + 1], struct buf *out)
{
    unsigned count = 0;
    for (unsigned number = 0; number <= IDENTITY_NODE_MAX; number++)
        count += numbers[number];
    const char *separator = count == 1 ? "node " : "nodes ";
    for (unsigned first = 0; first <= IDENTITY_NODE_MAX; first++) {
        unsigned last = first;
        if (!numbers[first]) continue;
        while (last < IDENTITY_NODE_MAX && numbers[last + 1])
            last++;
        buf_printf(out, "%s%u", separator, first);
        separator = ", ";
        if (last < first + 2) continue;
        buf_printf(out, "-%u", last);
        first = last;
    }
}

void group_report_print(const struct spread *spread)
{
    bool spares[IDENTITY_NODE_MAX + 1] = {false};
    unsigned size = spread->replicas_count, members_count = 0, spares_count = 0;
    struct buf list = {0};
    if (!spread->grouped) return;
    for (unsigned i = 0; i < spread->nodes_count; i++) {
        const struct spread_node *node = &spread->nodes[i];
        spares[node->number] = node->usable && node->group == 0;
        spares_count += spares[node->number];
        members_count += node->group != 0;
    }
    printf("node groups: %u, of %u nodes each\n", members_count / size, size);
    if (spares_count == 0) return;
    group_report_nodes(spares, &list);
    printf("spare %.*s: no partitions, because ", (int)list.len, (const char *)list.data);
    buf_free(&list);
    if (members_count / size == spread->parts_count)
        printf("every group needs a partition of its own, and there are no more\n");
    else if (spares_count < size)
        printf("another group needs %" PRIu64 " more node%s\n", PLURAL(size - spares_count));
    else
        printf("another group needs nodes on other machines or in other zones\n");
}

void group_report_print_clash(const struct spread *spread, const struct placement *rows)
{
    for (unsigned i = 0; i < spread->nodes_count; i++)
        for (unsigned k = i + 1; k < spread->nodes_count; k++)
            for (unsigned p = 0; p < spread->parts_count && spread_same_machine(spread, i, k);
                 p++) {
                uint8_t first = spread->nodes[i].number, second = spread->nodes[k].number;
                if (!replicas_stay(&rows->parts[p], first)) continue;
                if (!replicas_stay(&rows->parts[p], second)) continue;
                printf(
                    "warning: nodes %u and %u are on one machine and hold the same partitions; "
                    "with at least three machines, `parley cluster balance` separates them\n",
                    (unsigned)first, (unsigned)second);
                return;
            }
}

void group_report_print_map(const struct identity *map)
{
    struct spread *spread = mem_zero(sizeof(*spread));
    layout_read(map, NULL, spread);
    group_report_print(spread);
    group_report_print_clash(spread, &map->placement);
    free(spread);
}
