/* admin/backup/continuous/history.c -- see history.h. */
#include "admin/backup/continuous/history.h"

#include <stdlib.h>

#include "admin/backup/rollback.h"

static int note_owner(void *owner, const struct segment_head *head)
{
    *(uint64_t *)owner = head->repository;
    return ERR_CANCELED;
}

int history_check_segments(const struct backup_folder *folder, uint64_t repository,
                           const struct backup *backup, const struct segment_list *list,
                           struct backup_progress *out)
{
    /* A writer may be running, so the record must be read after the listing. */
    int err = backup_progress_read(folder->link->task, repository, out);
    if (err != 0)
        return cli_fail(EXIT_UNHEALTHY, "cannot read the cluster's record of its backups: %s",
                        err_text(err));
    const struct segment_name *last = segments_last(list, backup->number);
    bool same = out->backup_ms == backup->time_ms;
    if (last == NULL || out->backup_ms > backup->time_ms) return 0;
    /* Two writers can also continue the same segment, with numbers up to one apart. */
    if (same && (last->previous == out->id || last->number <= out->number + 1)) return 0;
    /* A repository that has lost its identity gets a new id, which has no record. */
    uint64_t owner = 0;
    err = segment_read(folder, last, &(struct segment_visitor){.head = note_owner, .arg = &owner});
    return err == ERR_CANCELED && owner != repository ? 0 : rollback_fail(folder);
}

int history_check_folder(const struct backup_folder *folder, uint64_t repository,
                         const struct backup *backup)
{
    struct segment_list list;
    int err = segments_list(folder, SEGMENT_SUFFIX, &list);
    if (err != 0) return folder_fail(folder, folder->path, err);
    int rv = history_check_segments(folder, repository, backup, &list,
                                    task_alloc(folder->link->task, sizeof(struct backup_progress)));
    free(list.files);
    return rv;
}
