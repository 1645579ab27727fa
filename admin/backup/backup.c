/* admin/backup/backup.c -- parley backup: copy all of a cluster's data to a folder.
 *
 * The command first verifies the last backup's files. It then copies the rows that have changed
 * (cut/rows_copy.h) and the S3 objects. Writing the manifest completes the backup.
 *
 * Failure modes: after an interruption, the next backup reuses complete files and deletes partial
 * ones. If an earlier file is missing or damaged, its data is copied again. */
#include <stdlib.h>
#include <unistd.h>

#include "admin/backup/at_rest.h"
#include "admin/backup/chain.h"
#include "admin/backup/continuous/history.h"
#include "admin/backup/cut/mixed.h"
#include "admin/backup/cut/rows_copy.h"
#include "admin/backup/objects/copy.h"
#include "admin/backup/remote.h"
#include "admin/backup/repository/bucket_rules.h"
#include "admin/backup/repository/erasure.h"
#include "admin/backup/repository/head.h"
#include "admin/backup/repository/repository.h"
#include "admin/backup/repository/space.h"
#include "admin/backup/revocations.h"
#include "admin/backup/rollback.h"
#include "admin/backup/scheduled.h"
#include "admin/backup/series.h"
#include "admin/backup/settings.h"
#include "admin/backup/verified.h"
#include "admin/cli/audit.h"
#include "admin/cli/dates.h"
#include "admin/cli/machine.h"
#include "admin/cli/prompt.h"
#include "admin/cli/size_text.h"
#include "admin/cli/sync.h"
#include "admin/cluster/advice.h"
#include "admin/cluster/backup_report.h"
#include "admin/cluster/backups/progress.h"
#include "admin/cluster/cold_nodes.h"
#include "admin/cluster/conditions.h"
#include "admin/data/hot_rule.h"
#include "chatd/proto/json.h"
#include "raft/program/device.h"
#include "raft/program/typo.h"

struct backup_options {
    struct folder_options folder;
    uint64_t rate_mib;
    bool full;
};

static const struct command_option OPTIONS[] = {
    {"rate", "MIB",
     "Limit the transfer rate to MIB mebibytes per second (default: as saved by `parley backup "
     "init`, or 32)",
     OPTION_NUMBER(backup_options, rate_mib, 1, BACKUP_RATE_MIB_MAX, "MiB per second", 0)},
    {"full", NULL,
     "Copy all rows again, so that erased data goes when the earlier backups are deleted; after a "
     "rollback, continue without the later changes",
     OPTION_FLAG(backup_options, full)},
    {OPTION_YES},
    {OPTION_GROUP(backup_options, folder, FOLDER_OPTIONS)},
    {0},
};

struct job {
    struct cli *cli;
    const struct backup_options *options;
    struct cli_link *link;
    struct survey survey;
    struct backup_folder folder;
    struct repository repository;
    struct env_file *lock; /* The folder's lock, or NULL if it is not held. */
    struct backup backup;  /* The previous backup, updated in place to become the new one. */
    struct chain_reader reader;
    struct rows_copy rows;
    struct object_copy objects;
    const char *bucket_settings; /* From scheduled_bucket_settings. */
    /* The cluster may have been rolled back, so the folder's existing files cannot be reused. */
    bool rolled_back;
    bool lacks_room; /* For the S3 objects. */
    bool quick;      /* Check only the sizes of earlier backups' files, without reading them. */
};

/* ---- checking the existing backups ---- */

/* Find the files that the new backup can build on: the intact files of the previous backup, and any
 * complete files that an interrupted backup left. */
static int chains_check(struct job *job)
{
    struct backup *backup = &job->backup;
    job->reader =
        (struct chain_reader){.folder = &job->folder, .backup = backup, .quick = job->quick};
    int rv = rollback_check(&job->folder, &job->rolled_back);
    if (rv == 0 && (job->rolled_back || job->options->full)) {
        memset(backup->parts, 0, backup->parts_count * sizeof(backup->parts[0]));
        return 0;
    }
    for (unsigned i = 0; i < backup->parts_count && rv == 0; i++) {
        rv = chain_trim(&job->reader, (part_t)i, &backup->parts[i],
                        "copying this file's data again; earlier backups that need this file "
                        "cannot be restored");
        if (rv == 0)
            rv = chain_extend(&job->reader, (part_t)i, backup->number + 1, UINT64_MAX,
                              &backup->parts[i]);
    }
    chain_forget_files(&job->reader);
    return rv;
}

static int load_previous(struct job *job)
{
    char path[BACKUP_PATH_BYTES];
    struct backup *backup = &job->backup;
    uint64_t cluster = survey_cluster(&job->survey), damaged;
    unsigned parts_count = client_partitions(job->link->client);
    int rv = folder_readable(&job->folder, 0, backup, &damaged);
    if (rv != 0) return rv;
    backup_list_path(path, job->folder.path, damaged);
    if (damaged != 0) folder_warn(path, ERR_CORRUPT, "the new backup does not need it");
    if (backup->number == 0) {
        backup->cluster = cluster;
        backup->parts_count = parts_count;
        backup->parts = mem_zero(parts_count * sizeof(backup->parts[0]));
    }
    if (backup->cluster != cluster || backup->parts_count != parts_count)
        return folder_foreign(&job->folder, backup->cluster);
    return chains_check(job);
}

/* ---- making the backup ---- */

static int folder_lock_and_load(struct job *job)
{
    struct env *env = job->folder.env;
    const char *path = job->folder.path;
    struct backup_numbers numbers;
    int err = env_dir_make(env, path);
    /* In a repository, the operator cannot know when the schedule starts a backup. */
    uint64_t wait_ms = job->repository.id != 0 ? FOLDER_LOCK_WAIT_MS : 0;
    if (err == 0) err = folder_lock(&job->folder, path, wait_ms, &job->lock);
    if (err == ERR_LOCKED)
        return cli_fail(EXIT_FAILED, "%s: another backup to this folder is in progress", path);
    if (err == 0) err = backup_numbers(env, path, &numbers);
    if (err != 0) return folder_fail(&job->folder, path, err);
    backup_tidy(env, path);
    /* The nightly verification reads the scheduled repository. */
    job->quick = job->cli->words[0] == NULL && !job->options->full &&
                 !damage_is_reported(&job->folder, path);
    int rv = load_previous(job);
    if (rv != 0) return rv;
    job->objects.previous = job->rolled_back || job->options->full ? 0 : job->backup.number;
    job->backup.number = numbers.any + 1;
    job->backup.level = survey_level(&job->survey);
    job->backup.time_ms = env_wall_ms(env);
    return 0;
}

static int copy_rows(struct job *job)
{
    job->rows = (struct rows_copy){
        .survey = &job->survey,
        .nodes_count = job->cli->nodes_count,
        .folder = &job->folder,
        .backup = &job->backup,
        .reader = &job->reader,
        .rate_mib = job->options->rate_mib != 0
                        ? job->options->rate_mib
                        : scheduled_rate_mib(job->link->task, job->cli->words[0]),
        .rolled_back = job->rolled_back};
    return rows_copy_run(&job->rows);
}

static int admit_object(void *arg, uint64_t bytes)
{
    struct job *job = arg;
    job->lacks_room |= !space_allows_objects(&job->folder, job->rows.reserve_bytes);
    job->objects.is_abandoned = job->lacks_room;
    return job->lacks_room ? EXIT_FAILED : rows_copy_admit(&job->rows, bytes);
}

/* Objects that do not fit are left out, because a failed backup would keep the old ones from
 * expiring. */
static int copy_objects(struct job *job)
{
    const struct object_copy start = {.folder = &job->folder,
                                      .backup = &job->backup,
                                      .previous = job->objects.previous,
                                      .settings = job->bucket_settings,
                                      .quick = job->quick,
                                      .admit = admit_object,
                                      .arg = job};
    job->objects = start;
    int rv = job->bucket_settings[0] != '\0' ? object_copy_run(&job->objects) : 0;
    if (job->bucket_settings[0] != '\0' && !job->lacks_room) return rv;
    job->bucket_settings = "";
    job->objects = start;
    return object_copy_omit(&job->objects);
}

/* Whether this command has read every file that the new backup needs. */
static bool is_verified(const struct job *job)
{
    for (unsigned i = 0; job->quick && i < job->backup.parts_count; i++)
        if (job->backup.parts[i].links[0].number < job->rows.first_number) return false;
    return !job->quick || job->objects.copied_count == job->objects.count;
}

static bool omits_cold_history(const struct job *job)
{
    struct hot_rule rules[HOT_KINDS];
    return job->bucket_settings[0] == '\0' && hot_rules_read(job->link, rules) == 0 &&
           hot_rules_any(rules);
}

/* Whether the folder would outlast the nodes' machines. */
static bool is_off_site(const struct job *job)
{
    char disk[DEVICE_ID_BYTES];
    if (folder_is_shared(&job->folder)) return true;
    if (device_id(job->folder.path, disk) == NULL) return false;
    for (unsigned i = 0; i < job->cli->nodes_count; i++) {
        const json_t *node = job->survey.nodes[i].tree;
        /* A node that does not respond may be this machine's. */
        if (node == NULL || device_same_machine(disk, json_member_text(node, "disk_id")))
            return false;
    }
    return true;
}

/* A restore skips a mixed backup, so `parley status` must count from the one that it would use. */
static void note_consistent_time(const struct job *job, json_t *facts)
{
    const struct backup_folder *folder = &job->folder;
    struct backup used;
    bool mixed;
    if (mixed_check(folder, &job->backup, 0, &mixed) != 0 || !mixed ||
        backup_load(folder->env, folder->path, &folder->key, job->backup.number, &used) != 0)
        return;
    if (mixed_avoid(folder, 0, &used, &mixed) == 0 && !mixed)
        json_object_set_new(facts, "consistent_ms", json_integer(used.time_ms));
    backup_free(&used);
}

/* Tell the cluster where the backup is. It is complete even if the cluster cannot record that. */
static int record_folder(const struct job *job)
{
    struct task *task = job->link->task;
    const struct thinning_rules rules = repository_rules(&job->repository);
    json_t *facts =
        db_json(task, json_pack("{s:I, s:o, s:b}", "time_ms", (json_int_t)job->backup.time_ms,
                                "uploads_omitted", json_of_uint(job->objects.omitted_count),
                                "cold_omitted", omits_cold_history(job)));
    /* `parley cold sweep` must keep the objects that such backups need. */
    if (job->bucket_settings[0] == '\0' && cold_nodes_setting(&job->survey, "bucket") != NULL)
        json_object_set_new(facts, BACKUP_NEEDS_COLD_MS,
                            json_integer(series_oldest_ms(&job->folder)));
    const char *problem = bucket_rules_problem(&job->folder);
    if (problem != NULL) fprintf(stderr, "parley: warning: %s\n", problem);
    if (problem != NULL) json_object_set_new(facts, "warning", json_string(problem));
    note_consistent_time(job, facts);
    json_object_set_new(facts, "off_site", json_boolean(is_off_site(job)));
    int rv = erasure_forecast(&job->folder, &rules, job->repository.id != 0, facts);
    int err = repository_record(&job->folder, &job->repository, json_incref(facts));
    if (err != 0) folder_warn(job->folder.path, err, "`parley status` will not show this backup");
    return rv;
}

/* The rules may have changed during the backup. A full backup also writes the identity again,
 * because a bucket's lifecycle rule may expire or archive old files. */
static int refresh_identity(struct job *job)
{
    struct repository latest;
    if (job->repository.id == 0) return 0;
    int rv = repository_load(&job->folder, &latest);
    if (rv != 0 || latest.id != job->repository.id) return rv;
    job->repository.keep = latest.keep;
    return job->objects.previous == 0 && latest.generation == job->repository.generation
               ? repository_save(&job->folder, &latest)
               : 0;
}

static int record_success(struct job *job)
{
    struct backup_folder named = job->folder;
    named.path[named.root_len] = '\0';
    conditions_clear(job->link, REPORT_ROLLBACK);
    conditions_report_operator(job->cli);
    if (!is_verified(job)) return 0;
    if (damage_is_reported(&job->folder, named.path))
        conditions_clear(job->link, REPORT_BACKUP_DAMAGED);
    return verified_record(job->link, &job->backup);
}

/* The service keeps a head in the repository, but it may not be running, or may not have noticed
 * yet that the repository was emptied. */
static int require_head(struct job *job)
{
    struct task *task = job->link->task;
    struct backup_progress *progress = task_alloc(task, sizeof(*progress));
    /* After an error, assume that there is a service, which only makes a restore wait. */
    bool has_service =
        backup_progress_read(task, job->repository.id, progress) != 0 || progress->version != 0;
    return head_list_nodes(&job->folder, &job->survey.map, has_service);
}

/* Make one backup. Save the revocations first: every backup needs them, and saving them detects a
 * rollback. Save them again just before the manifest, because copying may take hours. Unreadable
 * settings or S3 objects fail the command, but the cluster's data is still saved. */
static int backup_make(struct job *job)
{
    char path[BACKUP_PATH_BYTES];
    const struct backup_folder *folder = &job->folder;
    int64_t time_ms;
    struct audit *audit;
    int rv = folder_lock_and_load(job);
    if (rv == 0) rv = record_begin_copy(job->cli, job->link, "cluster.backup", "", "", &audit);
    if (rv != 0) return rv;
    rv = revocations_update(folder, job->rolled_back ? REVOCATIONS_REBUILD : REVOCATIONS_WAIT,
                            &time_ms);
    if (rv == 0 && job->repository.id != 0) rv = require_head(job);
    if (rv == 0) rv = at_rest_write(folder, at_rest_is_on(&job->survey));
    if (rv == 0) rv = copy_rows(job);
    int objects_rv = rv == 0 ? copy_objects(job) : 0;
    if (rv == 0) rv = revocations_update(folder, REVOCATIONS_WAIT, &time_ms);
    if (rv == 0) {
        backup_list_path(path, folder->path, job->backup.number);
        int err = backup_save(folder->env, folder->path, &folder->key, &job->backup);
        if (err != 0) rv = folder_fail(folder, path, err);
    }
    audit_close(audit, rv);
    int identity_rv = rv == 0 ? refresh_identity(job) : 0;
    if (rv == 0) rv = record_folder(job);
    if (rv == 0 && objects_rv == 0) rv = record_success(job);
    /* The settings include secrets, so they need a key. */
    if (rv == 0 && folder->key.given && (job->cli->dir[0] != '\0' || machine_is_in(job->cli)))
        rv = settings_save(folder, job->backup.number,
                           job->cli->dir[0] != '\0' ? job->cli->dir : machine_path("", path));
    if (rv == 0) rv = identity_rv;
    if (rv == 0 && objects_rv != 0)
        output_note("parley: backup %" PRIu64 " was saved, but without all its S3 objects\n",
                    job->backup.number);
    return rv != 0 ? rv : objects_rv;
}

static void backup_print(const struct job *job)
{
    char time[DATE_TEXT_BYTES];
    const struct backup *backup = &job->backup;
    const struct object_copy *objects = &job->objects;
    output_result(
        json_pack(
            "{s:I, s:o, s:I, s:i, s:i, s:I, s:o, s:o, s:o, s:o}", "backup",
            (json_int_t)backup->number, "cluster", json_sprintf("%016" PRIx64, backup->cluster),
            "time_ms", (json_int_t)backup->time_ms, "partitions", backup->parts_count, "files",
            job->rows.written_count, "bytes", (json_int_t)job->rows.written_bytes, "folder",
            json_of_text(slice_str(job->folder.path)), "objects", json_of_uint(objects->count),
            "objects_copied", json_of_uint(objects->copied_count), "uploads_omitted",
            json_of_uint(objects->omitted_count)),
        "backup %" PRIu64
        " contains every write acknowledged before %s\n"
        "copied %.1f MB of new data from %u of %" PRIu64 " partition%s\n",
        backup->number, date_text(backup->time_ms, time), (double)job->rows.written_bytes / 1e6,
        job->rows.parts_count, PLURAL(backup->parts_count));
    if (job->repository.id != 0) output_text("it is in %s\n", job->folder.path);
    if (!job->folder.key.given)
        output_text("without --key, it is not encrypted, and leaves out the settings\n");
    const char *why = job->lacks_room ? "for lack of space on the node's disk"
                                      : "without the buckets' settings beside parley.ini";
    if (objects->omitted_count > 0)
        output_text("%s, it " BACKUP_OMITS, why, PLURAL(objects->omitted_count));
    if (job->bucket_settings[0] != '\0')
        output_text("it includes %" PRIu64 " S3 object%s; copied %" PRIu64 ", %s\n",
                    PLURAL(objects->count), objects->copied_count,
                    SIZE_TEXT(objects->copied_bytes));
    else if (omits_cold_history(job))
        output_text("%s, it leaves out cold history: a restore needs that bucket too\n", why);
}

/* Poll all nodes. Fails if the listed ones belong to several clusters that are not superseded. */
static int nodes_poll(struct cli *cli, struct survey *survey)
{
    int rv = survey_make(cli, survey);
    if (rv != 0 || !survey->ambiguous) return rv;
    survey_free(survey);
    rv = survey_one_cluster(cli, survey);
    if (rv != 0) return rv;
    survey_free(survey);
    return survey_make(cli, survey);
}

static int nodes_check(const struct job *job)
{
    /* Refuse to back up during a restore, because the cluster may still contain messages and
     * accounts that were revoked. */
    if (job->survey.restoring) return cli_fail(EXIT_UNHEALTHY, ADVICE_RESTORE);
    /* Refuse to start until the cluster has an id, because every backup records it. */
    if (survey_cluster(&job->survey) == 0)
        return cli_fail(EXIT_UNHEALTHY,
                        "nothing to back up: none of the reachable nodes belongs to a cluster yet");
    return 0;
}

/* Enter the repository's subfolder for the backup. After a rollback, --full starts a new one. */
static int enter_month(struct job *job)
{
    struct backup_folder *folder = &job->folder;
    bool fresh =
        job->options->full && conditions_reported(job->link, REPORT_ROLLBACK, folder->path);
    int rv = fresh ? prompt_deletion(job->link,
                                     "The cluster was rolled back. After this backup, a restore "
                                     "lacks the later changes that %s has, including deletions and "
                                     "bans.",
                                     folder->path)
                   : history_check_rollback(folder, job->repository.id);
    return rv != 0 ? rv : series_enter_current(folder, fresh);
}

/* Check that the folder is this cluster's, and enter the subfolder for the backup. */
static int enter_destination(struct job *job)
{
    struct backup_folder *folder = &job->folder;
    struct folder_options options = job->options->folder;
    bool scheduled = job->cli->words[0] == NULL;
    options.writes = true;
    int rv = folder_find(&options, job->link, job->cli->words[0], folder);
    if (rv == 0 && at_rest_is_on(&job->survey)) rv = at_rest_require_key(folder);
    remote_reuse_listing(folder->remote);
    if (rv == 0)
        rv = (scheduled ? scheduled_repository_open : repository_load)(folder, &job->repository);
    if (rv == 0) rv = repository_check_destination(folder, &job->repository);
    if (rv == 0 && scheduled && job->repository.id == 0)
        rv = cli_fail(EXIT_FAILED, REPOSITORY_MISSING, folder->path);
    return rv != 0 || job->repository.id == 0 ? rv : enter_month(job);
}

/* A mistyped subcommand must not succeed as a backup to a new folder of that name. */
static int refuse_subcommand(const char *folder)
{
    static const char *const NAMES[] = {"continuous",  "forget",   "init",   "list",  "restore",
                                        "revocations", "settings", "status", "verify"};
    for (size_t i = 0; i < ARRAY_COUNT(NAMES) && strchr(folder, '/') == NULL; i++)
        if (typo_distance(slice_str(folder), slice_str(NAMES[i])) != TYPO_UNRELATED &&
            access(folder, F_OK) != 0)
            return cli_fail(EXIT_USAGE,
                            "backup has no subcommand \"%s\": see `parley backup --help`. To back "
                            "up to a new folder of that name, write ./%s",
                            folder, folder);
    return 0;
}

static int run(struct cli *cli)
{
    struct job job = {.cli = cli, .options = cli->options};
    int rv = cli->words[0] == NULL ? machine_require_own(cli, "backup needs FOLDER")
                                   : refuse_subcommand(cli->words[0]);
    if (rv == 0) rv = nodes_poll(cli, &job.survey);
    if (rv != 0) return rv;
    rv = nodes_check(&job);
    cli->accepts_old_data = true;
    if (rv == 0) rv = cli_connect(cli);
    job.link = cli->link;
    if (rv == 0) {
        job.bucket_settings = scheduled_bucket_settings(job.link->task, cli);
        rv = enter_destination(&job);
        if (rv == 0) rv = backup_make(&job);
        /* Even after a run by hand, the cluster expects more backups in its repository. */
        if (cli->words[0] == NULL && job.repository.id != 0)
            scheduled_record_run(job.link->task, SCHEDULED_BACKUP);
        if (scheduled_report(cli, SCHEDULED_BACKUP, rv) == 0) backup_print(&job);
    }
    if (job.lock != NULL) env_file_close(job.folder.env, job.lock);
    folder_close(&job.folder);
    backup_free(&job.backup);
    survey_free(&job.survey);
    return rv;
}

const struct command COMMAND_BACKUP = {
    .name = "backup",
    .arguments = "[FOLDER]",
    .summary = "Back up the running cluster to a folder or an S3 bucket",
    .details =
        "The first backup in a folder is a full copy, and later ones add only what changed. FOLDER "
        "may be s3://BUCKET/NAME, and defaults to this machine's repository. On a machine of the "
        "cluster, a backup includes the objects in its S3 buckets, and with a key, the settings in "
        "/etc/parley.",
    .example = "parley backup /media/usb/parley --key /etc/parley/recovery.json",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(backup_options, OPTIONS),
    .run = run,
};
