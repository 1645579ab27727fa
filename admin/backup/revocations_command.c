/* admin/backup/revocations_command.c -- parley backup revocations: update only the revocations. */
#include <stdlib.h>

#include "admin/backup/fork.h"
#include "admin/backup/repository/repository.h"
#include "admin/backup/revocations.h"
#include "admin/backup/scheduled.h"
#include "admin/backup/series.h"
#include "admin/cli/dates.h"
#include "admin/cli/machine.h"
#include "admin/cli/survey.h"

struct revocations_options {
    struct folder_options folder;
};

static const struct command_option OPTIONS[] = {
    {OPTION_GROUP(revocations_options, folder, FOLDER_OPTIONS)},
    {0},
};

/* Warn if the new revocations cannot be applied to the newest backup. That backup must come from
 * this cluster or from a known predecessor (fork.h). */
static int warn_if_unprotected(const struct backup_folder *folder)
{
    uint64_t cluster = client_cluster(folder->link->client), damaged;
    struct backup_folder month = *folder;
    struct series series = {0};
    struct backup newest = {0};
    if (!identity_is_restored(cluster)) return 0;
    folder_enter(&month, NULL);
    int rv = series_list_all(&month, &series);
    for (size_t i = series.count; rv == 0 && newest.number == 0 && i-- > 0;) {
        folder_enter(&month, series.names[i]);
        rv = folder_readable(&month, 0, &newest, &damaged);
    }
    struct revocations saved = {0};
    if (rv == 0 && newest.number != 0 && newest.cluster != cluster &&
        (revocations_read(folder, &saved) != 0 || !fork_descends(&saved, newest.cluster)))
        fprintf(stderr,
                "parley: warning: this cluster has had no backup since it was restored, so another "
                "restore would still undo these changes: run `parley backup` now\n");
    if (rv == 0) backup_free(&newest);
    revocations_free(&saved);
    free(series.names);
    return rv;
}

/* Check that the cluster may write to the folder. In a repository, enter the current month, unless
 * the folder is one of its months already. */
static int enter_folder(struct backup_folder *folder, bool scheduled, bool *entered)
{
    struct repository repository;
    struct backup_folder parent;
    int rv = repository_load_parent(folder, &parent, &repository);
    if (rv == 0 &&
        (repository.generation > 0 || scheduled_is_folder(folder->link->task, parent.path)))
        return repository_check(&parent, &repository);
    if (rv == 0) rv = repository_load(folder, &repository);
    if (rv == 0) rv = repository_check_destination(folder, &repository);
    if (rv == 0 && scheduled && repository.id == 0)
        rv = cli_fail(EXIT_FAILED, REPOSITORY_MISSING, folder->path);
    *entered = repository.id != 0;
    return rv != 0 || !*entered ? rv : series_enter_current(folder, false);
}

static int run(struct cli *cli)
{
    const struct revocations_options *options = cli->options;
    char time[DATE_TEXT_BYTES];
    struct backup_folder folder = {0};
    int64_t time_ms = 0;
    struct survey survey;
    bool scheduled = cli->words[0] == NULL, monthly = false;
    int rv = scheduled ? machine_require_own(cli, "this command needs FOLDER") : 0;
    if (rv == 0) rv = survey_one_cluster(cli, &survey);
    if (rv != 0) return rv;
    survey_free(&survey);
    cli->accepts_old_data = true;
    rv = cli_connect(cli);
    if (rv != 0) return rv;
    struct folder_options target = options->folder;
    target.writes = true;
    rv = folder_find(&target, cli->link, cli->words[0], &folder);
    if (rv == 0) rv = enter_folder(&folder, scheduled, &monthly);
    if (rv == 0) rv = revocations_update(&folder, REVOCATIONS_TRY, &time_ms);
    if (rv == 0 && monthly) rv = warn_if_unprotected(&folder);
    folder_close(&folder);
    if (scheduled_report(cli, SCHEDULED_REVOCATIONS, rv) != 0) return rv;
    return output_result(json_pack("{s:I}", "revocations_ms", (json_int_t)time_ms),
                         "a restore will preserve deletions and revocations made before %s\n",
                         date_text(time_ms, time));
}

const struct command COMMAND_BACKUP_REVOCATIONS = {
    .name = "backup revocations",
    .arguments = "[FOLDER]",
    .summary = "Record deletions and revoked access, so that a restore does not undo them",
    .details =
        "Each backup also records deletions and revoked access, but this command is much cheaper. "
        "`parley backup continuous` runs it within a minute of each change.",
    .example = "parley backup revocations",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(revocations_options, OPTIONS),
    .run = run,
};
