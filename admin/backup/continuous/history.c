/* admin/backup/continuous/history.c -- see history.h. */
#include "admin/backup/continuous/history.h"

#include <stdlib.h>

#include "admin/backup/rollback.h"
#include "admin/backup/series.h"
#include "admin/cluster/backup_report.h"
#include "chatd/health/facts.h"
#include "chatd/health/records.h"

int history_read_records(struct task *task, uint64_t repository, struct backup_progress *recorded,
                         int64_t *backup_ms)
{
    int err = backup_progress_read(task, repository, recorded);
    json_t *all = err == 0 ? records_read(task, HEALTH_STREAM, RECORD_BACKUP_FOLDER) : NULL,
           *record;
    const char *name;
    *backup_ms = 0;
    json_object_foreach(all, name, record)
    {
        if ((uint64_t)health_number(record, "repository") == repository &&
            (uint64_t)health_number(record, "cluster") == client_cluster(task->client) &&
            health_number(record, "time_ms") > *backup_ms)
            *backup_ms = health_number(record, "time_ms");
    }
    return all != NULL
               ? 0
               : cli_fail(EXIT_UNHEALTHY,
                          "cannot read the cluster's record of its backups: check `parley status`");
}

static int note_owner(void *owner, const struct segment_head *head)
{
    *(uint64_t *)owner = head->repository;
    return ERR_CANCELED;
}

static int load_newest(struct backup_folder *folder, struct backup *out)
{
    struct series series;
    uint64_t damaged;
    folder_enter(folder, NULL);
    int rv = series_list(folder, &series);
    for (size_t i = series.count; rv == 0 && out->number == 0 && i-- > 0;) {
        if (series_is_set_aside(series.names[i])) continue;
        folder_enter(folder, series.names[i]);
        rv = folder_readable(folder, 0, out, &damaged);
    }
    free(series.names);
    if (out->cluster != client_cluster(folder->link->client)) backup_free(out);
    return rv;
}

static bool is_rolled_back(const struct backup_folder *folder, uint64_t repository,
                           const struct segment_history *history)
{
    const struct backup_progress *recorded = &history->recorded;
    const struct segment_name *last = segments_last(&history->files, history->backup.number);
    if (last == NULL) return false;
    /* Two writers can also continue the same segment, with numbers up to one apart. */
    if (recorded->backup_ms == history->backup.time_ms &&
        (last->previous == recorded->id || last->number <= recorded->number + 1))
        return false;
    if (segment_is_stale(folder, last, &history->backup)) return false;
    /* A repository that was set up again has a new id, which has no record. */
    uint64_t owner = repository;
    (void)!segment_read(folder, last, &(struct segment_visitor){.head = note_owner, .arg = &owner});
    return owner == repository;
}

int history_load(struct backup_folder *folder, uint64_t repository, struct segment_history *out)
{
    *out = (struct segment_history){0};
    int rv = load_newest(folder, &out->backup);
    if (rv != 0 || out->backup.number == 0) return rv;
    int err = segments_list(folder, NULL, &out->files);
    if (err != 0) return folder_fail(folder, folder->path, err);
    /* A writer may be running, so the record must be read after the listing. */
    int64_t backup_ms;
    rv = history_read_records(folder->link->task, repository, &out->recorded, &backup_ms);
    /* A later backup has just finished, or is on another disk with a copy of the repository. */
    if (rv != 0 || backup_ms > out->backup.time_ms) return rv;
    return is_rolled_back(folder, repository, out) ? rollback_fail(folder) : 0;
}

void history_free(struct segment_history *history)
{
    backup_free(&history->backup);
    free(history->files.files);
}

int history_check_rollback(const struct backup_folder *folder, uint64_t repository)
{
    struct backup_folder month = *folder;
    struct segment_history history;
    int rv = history_load(&month, repository, &history);
    history_free(&history);
    return rv;
}
