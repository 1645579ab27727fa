/* admin/backup/continuous/writer.c -- see writer.h. */
#include "admin/backup/continuous/writer.h"

#include <stdlib.h>
#include <sys/param.h>

#include "admin/backup/at_rest.h"
#include "admin/backup/chain.h"
#include "admin/backup/continuous/history.h"
#include "admin/backup/continuous/tail.h"
#include "admin/backup/remote.h"
#include "admin/backup/repository/ownership.h"
#include "admin/backup/repository/space.h"
#include "admin/backup/scheduled.h"
#include "admin/cluster/conditions.h"

enum {
    RECHECK_MS = 2 * 60 * 1000, /* Longer than the longest interval. */
    RECORD_MS = 10 * 1000,      /* A backup is recorded within this time of saving its manifest. */
    RECORD_POLL_MS = 100,
    /* These count the intervals between segments, so by default they are 30 s and 100 s. */
    HEAD_ROUNDS = 6,
    CHECK_ROUNDS = 20,
    /* In a large bucket, checks are further apart, so that they make at most 4,320 listings a day.
     */
    ROUNDS_PER_LISTING = 4,
    FILES_PER_LISTING = 1000,
    MOVED_RENEWAL_MS = 30 * 1000, /* Longer than the service's pause after a failure. */
};

static int renew_during_segment(struct capture *capture);

static int check_repository(struct continuous_writer *writer, const struct backup_folder *month)
{
    struct backup_folder root = *month, *folder = &root;
    struct repository repository;
    folder_enter(folder, NULL);
    int rv = scheduled_repository_open(folder, &repository);
    if (rv == 0) {
        rv = ownership_stop_if_lost(folder, &repository, writer->survey->cli->nodes_count);
        if (rv != 0) return rv;
        rv = repository_check(folder, &repository);
    }
    /* The new repository may have no writer yet, and a recovery must still see that the cluster is
     * alive. */
    if (rv != 0 && repository.cluster == client_cluster(folder->link->client) &&
        repository_replaced_by(folder->link->task, folder->path) != NULL)
        (void)!head_store(folder, MOVED_RENEWAL_MS, &writer->survey->map, &writer->head);
    /* A restore would no longer return this cluster, so `status` must stop promising one. */
    if (rv != 0 && repository_is_displaced(folder))
        rv = conditions_report_failure(folder->link, REPORT_BACKUP_DAMAGED, folder->path, rv);
    if (rv == 0 && repository.id == 0)
        return cli_fail(EXIT_FAILED, REPOSITORY_MISSING, folder->path);
    const struct thinning_rules rules = repository_rules(&repository);
    writer->has_rules = thinning_has_rules(&rules);
    if (rv == 0 && writer->repository != 0 && writer->repository != repository.id)
        return cli_fail(EXIT_FAILED, "another repository has replaced the one in %s", folder->path);
    writer->repository = writer->capture.repository = repository.id;
    return rv;
}

int continuous_open(struct cli_link *link, const struct survey *survey, uint64_t every_ms,
                    struct continuous_writer *out)
{
    const struct folder_options options = {"", "", "", "", "", "", .writes = true};
    struct capture *capture = &out->capture;
    out->survey = survey;
    out->every_ms = every_ms;
    capture->objects = scheduled_bucket_settings(link->task, survey->cli);
    capture->on_progress = renew_during_segment;
    int rv = folder_find(&options, link, NULL, &capture->folder);
    if (rv == 0) rv = folder_find(&options, link, NULL, &out->spare);
    if (rv == 0) rv = folder_locate(&options, link, folder_temporary(), &capture->temporary);
    if (rv == 0 && at_rest_is_on(survey)) rv = at_rest_require_key(&capture->folder);
    if (rv != 0) return rv;
    capture->reserve_bytes = space_reserve(&capture->folder, survey);
    capture->temporary_reserve_bytes = space_reserve(&capture->temporary, survey);
    return check_repository(out, &capture->folder);
}

void continuous_close(struct continuous_writer *writer)
{
    folder_close(&writer->capture.folder);
    folder_close(&writer->capture.temporary);
    folder_close(&writer->spare);
    free(writer->obsolete.files);
}

/* ---- finding the place to continue from ---- */

/* Reduce the list to the files that are older than the previous backup's. */
static void keep_obsolete(struct segment_list *list, uint64_t backup)
{
    while (list->count > 0 && list->files[list->count - 1].name.backup >= backup)
        list->count--;
    uint64_t previous = list->count > 0 ? list->files[list->count - 1].name.backup : 0;
    while (list->count > 0 && list->files[list->count - 1].name.backup == previous)
        list->count--;
}

/* Continue the segment that the cluster has recorded. If that or a predecessor is missing, start
 * again from the backup. */
static void resume(struct continuous_writer *writer, const struct backup *backup)
{
    struct backup_progress *progress = &writer->progress;
    const struct segment_name *last = segments_last(&writer->obsolete, backup->number);
    bool continues = progress->backup_ms == backup->time_ms &&
                     progress->parts_count == backup->parts_count &&
                     tail_reaches(&writer->obsolete, backup->number, progress->id);
    writer->capture.backup = backup->number;
    /* The previous writer may only be frozen, and may yet store a segment with the next number. */
    writer->capture.next_number = (last != NULL ? last->number : 0) + 2;
    writer->capture.is_forced = last != NULL && (!continues || last->id != progress->id);
    if (continues) return;
    progress->backup_ms = progress->time_ms = backup->time_ms;
    progress->number = writer->capture.next_number - 2;
    progress->id = 0;
    progress->parts_count = backup->parts_count;
    for (unsigned i = 0; i < backup->parts_count; i++)
        progress->ends[i] = backup_part_end(&backup->parts[i]);
}

static int make_subfolder(const struct backup_folder *folder)
{
    char dir[BACKUP_PATH_BYTES];
    int err = env_dir_make(folder->env, segments_dir(folder, dir));
    if (err == 0 && folder->remote == NULL) err = env_dir_sync(folder->env, folder->path);
    return err == 0 ? 0 : folder_fail(folder, dir, err);
}

/* The folder may have a backup that has ended since the cluster's records were read. */
static int await_record(struct continuous_writer *writer, struct segment_history *history)
{
    struct cli_link *link = writer->capture.folder.link;
    uint64_t until_ms = env_now_ms(link->env) + RECORD_MS;
    int rv = 0;
    while (rv == 0 && history->backup.time_ms > writer->backup_ms &&
           env_now_ms(link->env) < until_ms) {
        cli_sleep(link, RECORD_POLL_MS);
        rv = history_read_records(link->task, writer->repository, &history->recorded,
                                  &writer->backup_ms);
    }
    return rv;
}

/* Fail unless the cluster's last backup is the folder's newest, and has all its files. */
static int check_backup(struct continuous_writer *writer, struct backup *backup)
{
    const struct backup_folder *folder = &writer->capture.folder;
    struct chain_reader reader = {.folder = folder, .backup = backup, .quick = true};
    bool is_lost = backup->time_ms < writer->backup_ms;
    for (unsigned i = 0; i < backup->parts_count && !is_lost; i++) {
        unsigned count = backup->parts[i].links_count;
        int rv = chain_trim(&reader, (part_t)i, &backup->parts[i], "making a new backup");
        if (rv != 0) return rv;
        is_lost = backup->parts[i].links_count != count;
    }
    writer->backup_is_lost = is_lost;
    writer->capture.needs_backup = is_lost || backup->time_ms != writer->backup_ms;
    if (is_lost)
        return conditions_report_failure(
            folder->link, REPORT_BACKUP_DAMAGED, folder->path,
            cli_fail(EXIT_FAILED,
                     "the last backup in %.*s is gone or has lost files. The backup service is "
                     "making a new one",
                     (int)folder->root_len, folder->path));
    if (!writer->capture.needs_backup) return 0;
    return cli_fail(EXIT_FAILED,
                    "the newest backup in %.*s is not the one that this cluster made last, so the "
                    "latest changes need a new backup",
                    (int)folder->root_len, folder->path);
}

static uint64_t check_interval_ms(const struct continuous_writer *writer,
                                  const struct segment_history *history)
{
    /* Each backup also has a manifest, settings, and lists of objects. */
    uint64_t files = history->backup.number * (history->backup.parts_count + 4);
    /* The identity, the root's files and folders, the month, and the segments. */
    uint64_t listings = 5 + files / FILES_PER_LISTING + history->files.count / FILES_PER_LISTING;
    bool is_bucket = writer->capture.folder.remote != NULL;
    return writer->every_ms * MAX(CHECK_ROUNDS, is_bucket * listings * ROUNDS_PER_LISTING);
}

/* Check the repository, and find the place from which to continue. */
static int take_over(struct continuous_writer *writer, bool is_routine)
{
    struct backup_folder *folder = &writer->capture.folder;
    struct segment_history history;
    remote_reuse_listing(folder->remote);
    int rv = check_repository(writer, folder);
    if (rv != 0) return rv;
    rv = history_load(folder, writer->repository, &history);
    if (rv == 0) rv = await_record(writer, &history);
    if (rv == 0) rv = check_backup(writer, &history.backup);
    writer->check_ms = env_now_ms(folder->link->env) + check_interval_ms(writer, &history);
    if (rv == 0) rv = make_subfolder(folder);
    if (rv == 0) {
        free(writer->obsolete.files);
        writer->obsolete = history.files;
        history.files = (struct segment_list){0};
        writer->progress = history.recorded;
        resume(writer, &history.backup);
        keep_obsolete(&writer->obsolete, history.backup.number);
        if (!is_routine)
            output_note("parley: continuing backup %" PRIu64 " in %s\n", history.backup.number,
                        folder->path);
    }
    history_free(&history);
    return rv;
}

/* ---- writing ---- */

/* Call take_over if something has changed that this writer did not do, or if a check is due. */
static int follow_repository(struct continuous_writer *writer,
                             const struct backup_progress *recorded)
{
    const struct backup_folder *folder = &writer->capture.folder;
    uint64_t now_ms = env_now_ms(folder->link->env);
    int64_t wall_ms = env_wall_ms(folder->link->env);
    /* A virtual machine that is reverted with its memory notices only that its clock jumps. */
    bool has_changed = recorded->version != writer->progress.version ||
                       writer->backup_ms != writer->progress.backup_ms ||
                       imaxabs(wall_ms - writer->written_ms) > RECHECK_MS;
    writer->written_ms = wall_ms;
    /* A new backup may be the first in a repository that was emptied. */
    bool is_new = writer->backup_ms != writer->progress.backup_ms && !writer->capture.needs_backup;
    if (writer->head.name[0] != '\0' && (is_new || now_ms >= writer->read_back_ms)) {
        writer->read_back_ms = now_ms + HEAD_ROUNDS * writer->every_ms;
        if (!head_is_stored(folder, &writer->head)) writer->check_ms = writer->renewal_ms = 0;
    }
    return has_changed || now_ms >= writer->check_ms ? take_over(writer, !has_changed) : 0;
}

/* Half an interval is left off, so that the renewal does not just miss its round. */
static void postpone_renewal(struct continuous_writer *writer)
{
    writer->renewal_ms = env_now_ms(writer->capture.folder.link->env) +
                         HEAD_ROUNDS * writer->every_ms - writer->every_ms / 2;
}

static int renew_head(struct continuous_writer *writer, const struct backup_folder *folder)
{
    if (env_now_ms(folder->link->env) < writer->renewal_ms &&
        strcmp(writer->head.subfolder, folder->path + folder->root_len) == 0)
        return 0;
    int rv = check_repository(writer, folder);
    if (rv == 0)
        rv =
            head_store(folder, HEAD_ROUNDS * writer->every_ms, &writer->survey->map, &writer->head);
    if (rv == 0) postpone_renewal(writer);
    return rv;
}

/* A large segment can take longer than a restore waits for a sign of life. */
static int renew_during_segment(struct capture *capture)
{
    struct continuous_writer *writer = CONTAINER_OF(capture, struct continuous_writer, capture);
    if (env_now_ms(capture->folder.link->env) < writer->renewal_ms + writer->every_ms / 2) return 0;
    struct backup_folder folder = capture->folder;
    folder.env = writer->spare.env;
    folder.remote = writer->spare.remote;
    return renew_head(writer, &folder);
}

int continuous_write(struct continuous_writer *writer)
{
    struct task *task = writer->capture.folder.link->task;
    struct backup_progress *progress = &writer->progress, recorded;
    int rv = history_read_records(task, writer->repository, &recorded, &writer->backup_ms);
    writer->is_informed = rv == 0;
    writer->is_writing = false;
    if (rv != 0) return rv;
    writer->capture.needs_backup |= writer->backup_ms == 0;
    if (writer->backup_ms != 0) rv = follow_repository(writer, &recorded);
    /* The cluster is alive even if its changes cannot be stored. */
    int head_rv = renew_head(writer, &writer->capture.folder);
    if (rv != 0 || head_rv != 0 || writer->backup_ms == 0) return rv != 0 ? rv : head_rv;
    /* At most one segment may be unrecorded (history.h), so full disks pause the writer. */
    if ((progress->id != recorded.id || progress->backup_ms != recorded.backup_ms) &&
        backup_progress_write(task, writer->repository, progress) != 0)
        return 0;
    uint32_t previous_id = progress->id;
    rv = capture_changes(&writer->capture, progress);
    writer->is_writing = rv == 0;
    if (progress->id != previous_id) postpone_renewal(writer);
    /* The next call notices if this fails, or if another writer was faster. */
    if (rv == 0) (void)!backup_progress_write(task, writer->repository, progress);
    return rv;
}

void continuous_recheck(struct continuous_writer *writer)
{
    writer->check_ms = 0;
}

int continuous_tidy(struct continuous_writer *writer, uint64_t until_ms)
{
    char dir[BACKUP_PATH_BYTES];
    const struct backup_folder *folder = &writer->capture.folder;
    int err = 0;
    while (err == 0 && writer->obsolete.count > 0 && env_now_ms(folder->link->env) < until_ms) {
        err = segments_delete_last(folder, &writer->obsolete);
        cli_sleep(folder->link, 0);
    }
    if (err == 0) return 0;
    writer->obsolete.count = 0;
    /* A bucket that keeps its objects locked must still get new segments. */
    return err == ERR_IO && remote_clear_refusal(folder->remote)
               ? 0
               : folder_fail(folder, segments_dir(folder, dir), err);
}
