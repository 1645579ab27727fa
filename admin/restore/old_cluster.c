/* admin/restore/old_cluster.c -- checks that the cluster to be replaced is dead; see restore.h. */
#include <glob.h>

#include "admin/backup/repository/head.h"
#include "admin/backup/repository/ownership.h"
#include "admin/backup/repository/recovery_file.h"
#include "admin/backup/scheduled.h"
#include "admin/cli/machine.h"
#include "admin/restore/restore.h"
#include "raft/program/drill.h"

#define DRILL_ADVICE "To test the backup, use `parley restore --drill`"
#define ALIVE_ADVICE                                                                       \
    "If some of its machines cannot reach the others, wait for the network. " DRILL_ADVICE \
    ". To replace that cluster, stop it first"

int restore_require_majority_lost(struct restore_job *job, const struct identity *map)
{
    bool is_unsure = false;
    /* An interrupted restore may have listed its own nodes in the head. */
    if (job->resuming && map->cluster == client_cluster(job->link.client)) return 0;
    int rv = ownership_require_majority_lost(
        job->cli, map,
        "Use `parley cluster replace` for lost nodes. " DRILL_ADVICE
        ". To replace that cluster, stop its nodes first",
        DRILL_ADVICE
        ". To replace that cluster, stop its nodes first. If those addresses now belong to "
        "something else, add --salvage",
        job->options.salvage ? &is_unsure : NULL);
    if (is_unsure)
        fprintf(stderr,
                "parley: warning: the old cluster may still be running, because most of its "
                "addresses accept connections\n");
    job->succession.is_unsure |= is_unsure;
    return rv;
}

int restore_require_silence(struct restore_job *job, const struct backup_folder *folder)
{
    if (job->options.dry_run || drill_is_active()) return 0;
    struct identity *writer = task_alloc(job->link.task, sizeof(*writer));
    bool had_lease;
    int rv = head_require_silence(folder, ALIVE_ADVICE, writer, &had_lease);
    if (rv != 0) return rv;
    /* Without a lease, silence does not show that the owner is dead. */
    *(folder == &job->folder ? &job->succession.silent_cluster
                             : &job->succession.later_silent_cluster) =
        had_lease ? writer->cluster : 0;
    return restore_require_majority_lost(job, writer);
}

int restore_require_former_silence(struct restore_job *job, uint64_t cluster)
{
    const struct folder_options none = {"", "", "", "", "", "", .writes = false};
    char pattern[CLI_PATH_BYTES];
    struct backup_folder former = {0};
    struct repository repository = {0};
    glob_t files;
    if (glob(machine_path(RECOVERY_FILE ".old-*", pattern), 0, NULL, &files) != 0) return 0;
    /* It is normal for that repository to be gone. */
    bool exists =
        folder_find(&none, &job->link, files.gl_pathv[files.gl_pathc - 1], &former) == 0 &&
        repository_exists(&former) && repository_load(&former, &repository) == 0;
    int rv = exists && repository.cluster == cluster
                 ? head_require_silence(&former, ALIVE_ADVICE,
                                        task_alloc(job->link.task, sizeof(struct identity)),
                                        &(bool){false})
                 : 0;
    folder_close(&former);
    globfree(&files);
    return rv;
}
