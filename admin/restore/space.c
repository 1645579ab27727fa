/* admin/restore/space.c -- checks that the data fits on the new nodes before any of it is sent; see
 * restore.h. */
#include "admin/restore/restore.h"

/* A node rejects writes unless it has free space for two write-ahead log files. */
enum { RESERVE_BYTES = 2 * WAL_FILE_BYTES, WHY_BYTES = 1600 };

/* Whether the node at index `place` stores a replica of `part`. If the cluster map lists no
 * replicas for the partition, every node stores it. */
static bool holds(const struct survey *survey, unsigned place, unsigned part)
{
    const struct replicas *row = &survey->map.placement.parts[part];
    return row->count == 0 || replicas_find(row, (uint8_t)survey_node(survey, place)) != NULL;
}

static uint64_t source_bytes(const struct restore_job *job, unsigned part)
{
    char why[WHY_BYTES];
    struct store_inspect look;
    struct offline *node = job->sources[part].node;
    const struct backup_part *chain = &job->backup.parts[part];
    uint64_t bytes = 0;
    if (node != NULL && offline_part(node, part, false, &look, why, sizeof(why)) == 0)
        return look.runs_bytes;
    for (unsigned i = 0; i < chain->links_count; i++)
        bytes += chain->links[i].file_bytes;
    return bytes;
}

/* Estimate how many bytes each node will store. When repartitioning, assume that each old partition
 * splits evenly. */
static void shares_sum(const struct restore_job *job, const struct survey *survey,
                       uint64_t shares[NODES_MAX])
{
    const unsigned old_count = job->backup.parts_count;
    for (unsigned source = 0; source < old_count; source++) {
        uint64_t bytes = source_bytes(job, source) * old_count / job->parts_count;
        for (unsigned part = source; part < job->parts_count; part += old_count)
            for (unsigned place = 0; place < survey->cli->nodes_count; place++)
                if (holds(survey, place, part)) shares[place] += bytes;
    }
}

/* If the node's disk has too little free space, print a warning and return true. */
static bool is_too_small(const struct survey *survey, const uint64_t shares[NODES_MAX],
                         unsigned place)
{
    const json_t *status = survey->nodes[place].tree;
    bool has_id = json_is_string(json_object_get(status, "disk_id"));
    uint64_t needed_bytes = RESERVE_BYTES, free_bytes = survey_number(status, "disk_free_bytes");
    if (!json_is_integer(json_object_get(status, "disk_free_bytes"))) return false;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        const json_t *other = survey->nodes[i].tree;
        if (i != place && !(has_id && survey_same(status, other, "disk_id"))) continue;
        /* Skip the check if an interrupted restore has left data on this disk. That restore already
         * passed the check, and its data is about to be deleted. */
        if (json_is_true(json_object_get(other, "restoring"))) return false;
        needed_bytes += shares[i];
    }
    if (free_bytes >= needed_bytes) return false;
    fprintf(stderr, "parley: warning: the disk of node %u has %.0f MB free, but needs %.0f MB\n",
            survey_node(survey, place), (double)free_bytes / 1e6, (double)needed_bytes / 1e6);
    return true;
}

int restore_choose_nodes(void *arg, const struct survey *survey, uint8_t *places)
{
    struct restore_job *job = arg;
    uint64_t shares[NODES_MAX] = {0};
    shares_sum(job, survey, shares);
    for (unsigned place = 0; place < survey->cli->nodes_count; place++)
        job->too_small[place] = is_too_small(survey, shares, place);
    for (unsigned part = 0; part < job->parts_count; part++) {
        unsigned count = 0, fit_count = 0;
        for (unsigned place = 0; place < survey->cli->nodes_count; place++) {
            if (!holds(survey, place, part)) continue;
            count++;
            if (!job->too_small[place] && fit_count++ == 0) places[part] = (uint8_t)place;
        }
        if (2 * fit_count <= count)
            return cli_fail(EXIT_FAILED,
                            "nothing was restored, because the data does not fit: free some disk "
                            "space, and run the same command again");
    }
    return 0;
}
