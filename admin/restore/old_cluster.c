/* admin/restore/old_cluster.c -- checks that the cluster to be replaced is dead; see restore.h. */
#include "admin/backup/repository/head.h"
#include "admin/cli/survey.h"
#include "admin/restore/restore.h"
#include "raft/program/drill.h"

#define DRILL_ADVICE "To test the backup, use `parley restore --drill`"

static bool is_new_node(const struct cli *cli, const struct env_address *address)
{
    for (unsigned i = 0; i < cli->nodes_count; i++)
        if (strcmp(ADDRESS_TEXT(&cli->nodes[i]), ADDRESS_TEXT(address)) == 0) return true;
    return false;
}

int restore_require_majority_lost(const struct restore_job *job, const struct identity *map)
{
    struct cli old = {.tls = job->cli->tls, .pinned = map->cluster};
    struct survey survey;
    for (unsigned i = 0; i < map->nodes_count; i++)
        if (!is_new_node(job->cli, &map->nodes[i].client))
            old.nodes[old.nodes_count++] = map->nodes[i].client;
    if (old.nodes_count == 0) return 0;
    int rv = survey_ask(&old, &survey);
    if (rv != 0) return rv;
    unsigned running = 0;
    for (unsigned i = 0; i < old.nodes_count; i++)
        running += survey.nodes[i].tree != NULL && survey.nodes[i].cluster == map->cluster &&
                   json_object_get(survey.nodes[i].tree, "superseded") == NULL;
    survey_free(&survey);
    if (2 * running <= map->nodes_count) return 0;
    return cli_fail(EXIT_FAILED,
                    HEAD_RUNNING
                    ", and may have newer data: %u of its %u nodes respond. Use `parley cluster "
                    "replace` for lost nodes. " DRILL_ADVICE
                    ". To replace that cluster, stop its nodes first",
                    running, map->nodes_count);
}

int restore_require_silence(struct restore_job *job, const struct backup_folder *folder)
{
    if (job->options.dry_run || drill_is_active()) return 0;
    struct identity *writer = task_alloc(job->link.task, sizeof(*writer));
    int rv = head_require_silence(
        folder,
        "If some of its machines cannot reach the others, wait for the network. " DRILL_ADVICE
        ". To replace that cluster, stop it first",
        writer);
    *(folder == &job->folder ? &job->succession.silent_cluster
                             : &job->succession.later_silent_cluster) = writer->cluster;
    return rv != 0 ? rv : restore_require_majority_lost(job, writer);
}
