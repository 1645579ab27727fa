/* admin/backup/continuous/writer.c -- see writer.h. */
#include "admin/backup/continuous/writer.h"

#include <stdlib.h>

#include "admin/backup/continuous/history.h"
#include "admin/backup/continuous/tail.h"
#include "admin/backup/remote.h"
#include "admin/backup/repository/repository.h"
#include "admin/backup/repository/space.h"
#include "admin/backup/scheduled.h"

enum {
    RECHECK_MS = 2 * 60 * 1000, /* Longer than the longest interval. */
    RECORD_MS = 10 * 1000,      /* A backup is recorded within this time of saving its manifest. */
    RECORD_POLL_MS = 100,
};

static int check_repository(struct continuous_writer *writer)
{
    struct backup_folder *folder = &writer->capture.folder;
    struct repository repository;
    folder_enter(folder, NULL);
    int rv = repository_load(folder, &repository);
    if (rv == 0) rv = repository_check(folder, &repository, REPOSITORY_ANYTHING);
    if (rv == 0 && repository.id == 0)
        return cli_fail(EXIT_FAILED, "%s is not a repository: run `parley backup init`",
                        folder->path);
    if (rv == 0 && writer->repository != 0 && writer->repository != repository.id)
        return cli_fail(EXIT_FAILED, "another repository has replaced the one in %s", folder->path);
    writer->repository = writer->capture.repository = repository.id;
    return rv;
}

int continuous_open(struct cli_link *link, const struct survey *survey,
                    struct continuous_writer *out)
{
    const struct folder_options options = {"", "", "", "", "", "", .writes = true};
    struct capture *capture = &out->capture;
    capture->objects = scheduled_setting(link->task, "OBJECTS");
    int rv = folder_find(&options, link, NULL, &capture->folder);
    if (rv == 0) rv = folder_locate(&options, link, folder_temporary(), &capture->temporary);
    if (rv != 0) return rv;
    capture->reserve_bytes = space_reserve(&capture->folder, survey);
    capture->temporary_reserve_bytes = space_reserve(&capture->temporary, survey);
    return check_repository(out);
}

void continuous_close(struct continuous_writer *writer)
{
    folder_close(&writer->capture.folder);
    folder_close(&writer->capture.temporary);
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

static int take_over(struct continuous_writer *writer)
{
    struct backup_folder *folder = &writer->capture.folder;
    struct segment_history history;
    remote_reuse_listing(folder->remote);
    int rv = check_repository(writer);
    if (rv != 0) return rv;
    rv = history_load(folder, writer->repository, &history);
    if (rv == 0) rv = await_record(writer, &history);
    writer->capture.needs_backup = rv == 0 && history.backup.time_ms != writer->backup_ms;
    if (writer->capture.needs_backup)
        rv = cli_fail(EXIT_FAILED,
                      "the newest backup in %.*s is not the one that this cluster made last, so "
                      "the latest changes need a new backup",
                      (int)folder->root_len, folder->path);
    if (rv == 0) rv = make_subfolder(folder);
    if (rv == 0) {
        free(writer->obsolete.files);
        writer->obsolete = history.files;
        history.files = (struct segment_list){0};
        writer->progress = history.recorded;
        resume(writer, &history.backup);
        keep_obsolete(&writer->obsolete, history.backup.number);
        output_note("parley: continuing backup %" PRIu64 " in %s\n", history.backup.number,
                    folder->path);
    }
    history_free(&history);
    return rv;
}

/* ---- writing ---- */

int continuous_write(struct continuous_writer *writer)
{
    struct task *task = writer->capture.folder.link->task;
    struct backup_progress *progress = &writer->progress, recorded;
    int rv = history_read_records(task, writer->repository, &recorded, &writer->backup_ms);
    const int64_t backup_ms = writer->backup_ms;
    writer->is_informed = rv == 0;
    writer->is_writing = false;
    if (rv != 0 || backup_ms == 0) return rv;
    /* A virtual machine that is reverted with its memory notices only that its clock jumps. */
    int64_t now_ms = env_wall_ms(task->env);
    if (recorded.version != progress->version || backup_ms != progress->backup_ms ||
        imaxabs(now_ms - writer->written_ms) > RECHECK_MS)
        rv = take_over(writer);
    writer->written_ms = now_ms;
    if (rv != 0) return rv;
    /* At most one segment may be unrecorded (history.h), so full disks pause the writer. */
    if ((progress->id != recorded.id || progress->backup_ms != recorded.backup_ms) &&
        backup_progress_write(task, writer->repository, progress) != 0)
        return 0;
    rv = capture_changes(&writer->capture, progress);
    writer->is_writing = rv == 0;
    /* The next call notices if this fails, or if another writer was faster. */
    if (rv == 0) (void)!backup_progress_write(task, writer->repository, progress);
    return rv;
}

void continuous_recheck(struct continuous_writer *writer)
{
    writer->written_ms = 0;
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
