/* admin/backup/forget.c -- parley backup forget: delete the backups that no retention rule selects.
 *
 * If some of a folder's backups remain, the unwanted manifests are deleted first, and then the
 * files that no remaining manifest needs. If a whole subfolder is deleted, its manifests are
 * deleted last. Either way, running the command again finishes an interrupted deletion. Unrelated
 * files are left alone. */
#include <limits.h>
#include <stdlib.h>
#include <unistd.h>

#include "admin/backup/chain.h"
#include "admin/backup/continuous/files.h"
#include "admin/backup/objects/omitted.h"
#include "admin/backup/objects/prune.h"
#include "admin/backup/repository/erasure.h"
#include "admin/backup/repository/repository.h"
#include "admin/backup/revocations.h"
#include "admin/backup/scheduled.h"
#include "admin/backup/settings.h"
#include "admin/backup/thinning.h"
#include "admin/cli/dates.h"
#include "admin/cli/machine.h"
#include "admin/cli/prompt.h"
#include "admin/cluster/conditions.h"
#include "chatd/db/cluster.h"
#include "chatd/health/records.h"
#include "chatd/proto/json.h"

#define JOB_NAME "backup-forget"

enum { REPORT_MS = 3000 };

struct forget_options {
    const char *keep;
    bool dry_run;
    struct folder_options folder;
};

static const struct command_option OPTIONS[] = {
    {"keep", "RULES", THINNING_HELP " (default: the repository's rules)",
     OPTION_NONEMPTY(forget_options, keep)},
    {"dry-run", NULL, "List the backups that would be deleted, and change nothing",
     OPTION_FLAG(forget_options, dry_run)},
    {OPTION_YES},
    {OPTION_GROUP(forget_options, folder, FOLDER_OPTIONS)},
    {0},
};

struct forget_job {
    struct backup_folder folder;
    struct repository repository;
    struct thinning_rules rules;
    struct series series;
    struct thinning_backup *backups; /* Oldest first. Owned. */
    size_t count;
    bool skipped;           /* A subfolder has backups that cannot be read. */
    uint64_t objects_count; /* How many backup copies of S3 objects were deleted. */
};

/* ---- listing ---- */

/* Add a subfolder's backups to the list. Skip a subfolder that is encrypted with another key,
 * because it may belong to another server. */
static int list_backups(struct forget_job *all, const char *subfolder)
{
    char path[BACKUP_PATH_BYTES];
    struct backup_folder *folder = &all->folder;
    uint64_t *numbers = NULL;
    unsigned count = 0, readable = 0;
    folder_enter(folder, subfolder);
    int err = backup_lists(folder->env, folder->path, &numbers, &count);
    snprintf(path, sizeof(path), "%s", folder->path);
    all->backups = mem_resize(all->backups, (all->count + count + 1) * sizeof(*all->backups));
    for (unsigned i = 0; i < count && err == 0; i++) {
        struct backup backup = {0};
        backup_list_path(path, folder->path, numbers[i]);
        err = backup_load(folder->env, folder->path, &folder->key, numbers[i], &backup);
        all->backups[all->count + i] = (struct thinning_backup){
            subfolder, numbers[i], backup.cluster, backup.time_ms, .damaged = err != 0};
        readable += err == 0;
        if (err != ERR_IO && folder_is_damage(folder, err)) err = 0;
        backup_free(&backup);
    }
    free(numbers);
    if (err == 0 && readable > 0) all->count += count;
    if (subfolder == NULL || (err != ERR_PERM && (err != 0 || readable > 0 || count == 0)))
        return err == 0 ? 0 : folder_fail(folder, path, err);
    all->skipped = true;
    output_note("parley: keeping %s, because its backups cannot be read with this key\n",
                folder->path);
    return 0;
}

/* Fail if the newest backup has lost a file, because the older backups are then still needed. */
static int check_newest(struct forget_job *all)
{
    struct backup backup = {0};
    struct chain_reader reader = {.folder = &all->folder, .backup = &backup, .quick = true};
    folder_enter(&all->folder, all->backups[all->count - 1].subfolder);
    int rv = folder_backup(&all->folder, 0, false, &backup);
    for (unsigned i = 0; i < backup.parts_count && rv == 0; i++) {
        unsigned count = backup.parts[i].links_count;
        rv = chain_trim(&reader, (part_t)i, &backup.parts[i], "the newest backup needs it");
        if (rv == 0 && backup.parts[i].links_count < count)
            rv = cli_fail(EXIT_FAILED, "nothing was deleted: make a new backup first");
    }
    backup_free(&backup);
    return rv;
}

/* ---- deleting ---- */

static int delete_file(const struct backup_folder *folder, const char *path)
{
    int err = env_unlink(folder->env, path);
    return err == 0 || err == ERR_NOT_FOUND ? 0 : folder_fail(folder, path, err);
}

static int delete_manifests(const struct backup_folder *folder,
                            const struct thinning_backup backups[], size_t count)
{
    char path[BACKUP_PATH_BYTES];
    int rv = omitted_prune(folder, backups, count);
    for (size_t i = 0; i < count && rv == 0; i++) {
        backup_list_path(path, folder->path, backups[i].number);
        if (!backups[i].kept) rv = delete_file(folder, path);
    }
    return rv;
}

static int file_order(const void *a, const void *b)
{
    const struct backup_file *x = a, *y = b;
    if (x->part != y->part) return x->part - y->part;
    return x->number < y->number ? -1 : x->number > y->number;
}

static int mark_needed(const struct backup_folder *folder, uint64_t number,
                       const struct backup_file files[], size_t count, bool needed[])
{
    char path[BACKUP_PATH_BYTES];
    struct backup backup;
    backup_list_path(path, folder->path, number);
    int err = backup_load(folder->env, folder->path, &folder->key, number, &backup);
    if (err != 0) return folder_fail(folder, path, err);
    for (unsigned p = 0; p < backup.parts_count; p++)
        for (unsigned k = 0; k < backup.parts[p].links_count; k++) {
            const struct backup_file wanted = {backup.parts[p].links[k].number, (part_t)p};
            const struct backup_file *file =
                bsearch(&wanted, files, count, sizeof(wanted), file_order);
            if (file != NULL) needed[file - files] = true;
        }
    backup_free(&backup);
    return 0;
}

/* Delete the data files, except those that the kept backups need. Also keep files with a backup
 * number above `last`. Such a backup was interrupted, or was made after this command read the
 * manifests. */
static int delete_rows(const struct backup_folder *folder, const struct thinning_backup backups[],
                       size_t count, uint64_t last)
{
    char path[BACKUP_PATH_BYTES];
    struct backup_file *files;
    size_t files_count;
    int err = backup_rows_files(folder->env, folder->path, &files, &files_count), rv = 0;
    if (err != 0) return folder_fail(folder, folder->path, err);
    bool *needed = mem_zero(files_count + 1);
    for (size_t i = 0; i < count && rv == 0; i++)
        if (backups[i].kept)
            rv = mark_needed(folder, backups[i].number, files, files_count, needed);
    for (size_t i = 0; i < files_count && rv == 0; i++) {
        backup_rows_path(path, folder->path, files[i].number, files[i].part);
        output_progress("deleting files in %s", folder->path);
        if (!needed[i] && files[i].number <= last) rv = delete_file(folder, path);
    }
    free(needed);
    free(files);
    return rv;
}

static int empty_folder(const struct backup_folder *folder, const struct thinning_backup backups[],
                        size_t count)
{
    char lock[BACKUP_PATH_BYTES];
    backup_tidy(folder->env, folder->path);
    int rv = segments_prune(folder, backups, count);
    if (rv == 0) rv = delete_rows(folder, backups, count, UINT64_MAX);
    if (rv == 0) rv = settings_prune(folder, backups, count);
    if (rv == 0) rv = prune_inventories(folder, backups, count);
    if (rv == 0) rv = revocations_delete(folder);
    if (rv == 0) rv = delete_manifests(folder, backups, count);
    snprintf(lock, sizeof(lock), "%s/LOCK", folder->path);
    if (rv == 0 && folder->remote == NULL && unlink(lock) == 0) (void)rmdir(folder->path);
    return rv;
}

/* Delete the backups that are not marked `kept`. If a kept backup's manifest is damaged, delete no
 * data files, because there is no way to know which of them that backup needs. */
static int delete_dropped(const struct backup_folder *folder,
                          const struct thinning_backup backups[], size_t count)
{
    int rv = delete_manifests(folder, backups, count);
    if (rv == 0) rv = segments_prune(folder, backups, count);
    if (rv == 0) rv = settings_prune(folder, backups, count);
    if (rv == 0) rv = prune_inventories(folder, backups, count);
    for (size_t i = 0; i < count; i++)
        if (backups[i].kept && backups[i].damaged) return rv;
    return rv != 0 ? rv : delete_rows(folder, backups, count, backups[count - 1].number);
}

/* Lock one folder and delete its unwanted backups. `backups` lists all backups in that folder.
 * If the folder is in use, mark them all as kept instead. */
static int thin_folder(struct backup_folder *folder, struct thinning_backup backups[], size_t count)
{
    struct backup_numbers now = {0};
    struct env_file *lock;
    bool any_kept = false;
    for (size_t i = 0; i < count; i++)
        any_kept |= backups[i].kept;
    folder_enter(folder, backups[0].subfolder);
    int err = env_dir_lock(folder->env, folder->path, &lock), rv = 0;
    if (err == 0 && (err = backup_numbers(folder->env, folder->path, &now)) != 0)
        env_file_close(folder->env, lock);
    if (err != 0 && err != ERR_LOCKED) return folder_fail(folder, folder->path, err);
    bool in_use = err == ERR_LOCKED || now.list != backups[count - 1].number;
    for (size_t i = 0; i < count; i++)
        backups[i].kept |= in_use;
    if (in_use)
        output_note("parley: skipping %s, because a backup is writing to it\n", folder->path);
    else if (!any_kept)
        rv = empty_folder(folder, backups, count);
    else
        rv = delete_dropped(folder, backups, count);
    if (err == 0) env_file_close(folder->env, lock);
    return rv;
}

static int thin_all(struct forget_job *all)
{
    int rv = 0;
    for (size_t first = 0, end = 0; first < all->count && rv == 0; first = end) {
        while (end < all->count && all->backups[end].subfolder == all->backups[first].subfolder)
            end++;
        rv = thin_folder(&all->folder, all->backups + first, end - first);
    }
    return rv != 0 || all->count == 0 ? rv : prune_pool(&all->folder, &all->objects_count);
}

/* ---- the command ---- */

static size_t count_dropped(const struct forget_job *all, bool print)
{
    char time[DATE_TEXT_BYTES];
    size_t count = 0;
    for (const struct thinning_backup *one = all->backups; one < all->backups + all->count; one++) {
        count += !one->kept;
        if (print && !one->kept)
            output_text("%s%6" PRIu64 "  %s\n", one->subfolder != NULL ? one->subfolder : "",
                        one->number, one->damaged ? "(damaged)" : date_text(one->time_ms, time));
    }
    return count;
}

static int print_result(const struct forget_job *all, const struct forget_options *options)
{
    size_t dropped = count_dropped(all, false), kept = all->count - dropped;
    json_t *result = db_json(all->folder.link->task,
                             json_pack("{s:b, s:o, s:o, s:o}", "dry_run", options->dry_run,
                                       "deleted", json_of_uint(dropped), "kept", json_of_uint(kept),
                                       "objects_deleted", json_of_uint(all->objects_count)));
    /* Rules that were passed for one run say nothing about the future. */
    const struct thinning_rules rules =
        all->repository.id != 0 ? repository_rules(&all->repository) : all->rules;
    bool predictable = all->count > 0 && !all->skipped;
    int rv =
        predictable ? erasure_forecast(&all->folder, &rules, all->series.count > 0, result) : 0;
    if (rv != 0) return rv;
    if (all->objects_count > 0)
        output_text("deleted the copies of %" PRIu64 " S3 object%s\n", PLURAL(all->objects_count));
    output_result(json_incref(result), "%s %" PRIu64 " backup%s, and %s %zu\n",
                  options->dry_run ? "would delete" : "deleted", PLURAL(dropped),
                  options->dry_run ? "keep" : "kept", kept);
    if (predictable) output_text("%s\n", json_string_value(json_object_get(result, "erasure")));
    return 0;
}

static int forget(struct forget_job *all, const struct forget_options *options)
{
    int rv = series_list(&all->folder, &all->series);
    if (rv == 0 && all->series.count == 0) rv = list_backups(all, NULL);
    for (size_t i = 0; i < all->series.count && rv == 0; i++)
        if (!series_is_set_aside(all->series.names[i]))
            rv = list_backups(all, all->series.names[i]);
    if (rv != 0) return rv;
    if (all->count == 0 && !all->skipped) {
        folder_enter(&all->folder, NULL);
        /* Scripts use a dry run to test their access to a new bucket. */
        if (!options->dry_run)
            return cli_fail(EXIT_FAILED, "%s: no complete backup found", all->folder.path);
        output_note("parley: warning: %s: no complete backup found\n", all->folder.path);
    }
    thinning_choose(&all->rules, all->backups, all->count);
    size_t dropped = count_dropped(all, options->dry_run), kept = all->count - dropped;
    if (dropped > 0) rv = check_newest(all);
    if (rv == 0 && dropped > 0 && !options->dry_run)
        rv = prompt_deletion(all->folder.link, "This deletes %" PRIu64 " backup%s, and keeps %zu.",
                             PLURAL(dropped), kept);
    if (rv == 0 && !options->dry_run) rv = thin_all(all);
    return rv != 0 ? rv : print_result(all, options);
}

/* Only a failure is recorded, because a repository may have no rules. A success does not end the
 * failure in another machine's own folder. */
static void report_result(struct task *task, const struct backup_folder *folder, int rv)
{
    char host[HOST_NAME_MAX + 1] = "";
    (void)gethostname(host, HOST_NAME_MAX);
    const char *advice =
        task_format(task, "Correct that, and run `parley backup forget` on %s", host).data;
    task->deadline_ms = REPORT_MS;
    const json_t *last = json_object_get(records_read(task, HEALTH_STREAM, RECORD_JOB), JOB_NAME);
    if (rv == 0 && last != NULL &&
        (!folder_is_local(folder) || json_is_text(json_object_get(last, "advice"), advice)))
        (void)!record_write(task, RECORD_JOB, JOB_NAME, NULL);
    if (rv != 0 && rv != EXIT_USAGE && !isatty(fileno(stderr)))
        (void)!conditions_record_run(
            task, JOB_NAME,
            &(struct job_run){JOB_EVERY_S_MAX, advice, .failure = cli_last_failure()});
}

static int run(struct cli *cli)
{
    struct forget_options options = *(const struct forget_options *)cli->options;
    struct forget_job all = {0};
    options.folder.writes = true;
    /* On a machine of the cluster, the locks must also exclude the other machines. */
    bool uses_cluster = machine_has("parley.ini") && cli->words[0] == NULL;
    int rv = thinning_parse_option(options.keep, &all.rules);
    if (rv == 0) rv = uses_cluster ? cli_start_client(cli) : cli_start_loop(cli);
    if (rv == 0) rv = folder_find(&options.folder, cli->link, cli->words[0], &all.folder);
    if (rv == 0) rv = repository_load(&all.folder, &all.repository); /* This checks the key. */
    if (rv == 0 && options.keep[0] == '\0') all.rules = repository_rules(&all.repository);
    if (rv == 0 && !thinning_has_rules(&all.rules))
        rv = cli_fail(EXIT_USAGE, "%s keeps all backups: pass rules, such as --keep daily=30",
                      all.folder.path);
    if (rv == 0) rv = forget(&all, &options);
    if (uses_cluster && cli->link != NULL && !options.dry_run)
        report_result(cli->link->task, &all.folder, rv);
    folder_close(&all.folder);
    free(all.series.names);
    free(all.backups);
    return rv;
}

const struct command COMMAND_BACKUP_FORGET = {
    .name = "backup forget",
    .arguments = "[FOLDER]",
    .summary = "Delete old backups, and the files that only they need",
    .details =
        "A backup stays if any rule keeps it, and the newest one always stays. The rules apply "
        "across all monthly subfolders of FOLDER. "
        "Periods are in UTC. A rule with periods to spare also keeps the oldest backup.",
    .example = "parley backup forget /var/backups/parley --keep hourly=48,daily=30 --dry-run",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(forget_options, OPTIONS),
    .run = run,
};
