/* admin/restore/old_cluster.c -- checks that the cluster to be replaced is dead; see restore.h. */
#include "admin/backup/repository/head.h"
#include "admin/backup/repository/ownership.h"
#include "admin/restore/restore.h"
#include "raft/program/drill.h"

#define DRILL_ADVICE "To test the backup, use `parley restore --drill`"

int restore_require_majority_lost(const struct restore_job *job, const struct identity *map)
{
    return ownership_require_majority_lost(
        job->cli, map,
        "Use `parley cluster replace` for lost nodes. " DRILL_ADVICE
        ". To replace that cluster, stop its nodes first");
}

int restore_require_silence(struct restore_job *job, const struct backup_folder *folder)
{
    if (job->options.dry_run || drill_is_active()) return 0;
    struct identity *writer = task_alloc(job->link.task, sizeof(*writer));
    bool had_lease;
    int rv = head_require_silence(
        folder,
        "If some of its machines cannot reach the others, wait for the network. " DRILL_ADVICE
        ". To replace that cluster, stop it first",
        writer, &had_lease);
    if (rv != 0) return rv;
    /* Without a lease, silence does not show that the owner is dead. */
    *(folder == &job->folder ? &job->succession.silent_cluster
                             : &job->succession.later_silent_cluster) =
        had_lease ? writer->cluster : 0;
    return restore_require_majority_lost(job, writer);
}
