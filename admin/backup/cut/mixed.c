/* admin/backup/cut/mixed.c -- see mixed.h.
 *
 * The marker holds the backup's time, because the number of an interrupted backup may be used
 * again. */
#include "admin/backup/cut/mixed.h"

#include <stdlib.h>

#include "admin/backup/continuous/tail.h"
#include "chatd/db/db.h"

int mixed_save(const struct backup_folder *folder, const struct backup *backup)
{
    char path[BACKUP_PATH_BYTES];
    folder_file_path(path, folder->path, backup->number, MIXED_SUFFIX);
    int err = backup_file_save(folder->env, folder->path, path, &folder->key,
                               db_time(folder->link->task, backup->time_ms));
    return err == 0 ? 0 : folder_fail(folder, path, err);
}

int mixed_check(const struct backup_folder *folder, const struct backup *backup, int64_t until_ms,
                bool *mixed)
{
    char path[BACKUP_PATH_BYTES];
    struct buf *marker = task_buf(folder->link->task);
    struct tail tail = {.until_ms = until_ms, .lenient = true, .count_max = 1};
    folder_file_path(path, folder->path, backup->number, MIXED_SUFFIX);
    int err = backup_file_load(folder->env, path, &folder->key, INT16_MAX, marker);
    if (err != 0 && !folder_is_damage(folder, err)) return folder_fail(folder, path, err);
    *mixed = err == 0 ? slice_equal(buf_bytes(marker), db_time(folder->link->task, backup->time_ms))
                      : err != ERR_NOT_FOUND;
    int rv = *mixed ? tail_read(folder, backup, &(struct segment_visitor){0}, &tail) : 0;
    *mixed &= tail.count == 0;
    return rv;
}

int mixed_avoid(const struct backup_folder *folder, int64_t until_ms, struct backup *backup,
                bool *mixed)
{
    uint64_t *numbers;
    unsigned count;
    int err = backup_lists(folder->env, folder->path, &numbers, &count), rv = 0;
    if (err != 0) return folder_fail(folder, folder->path, err);
    while (count-- > 0 && rv == 0 && *mixed) {
        struct backup earlier;
        if (numbers[count] >= backup->number ||
            backup_load(folder->env, folder->path, &folder->key, numbers[count], &earlier) != 0)
            continue;
        rv = mixed_check(folder, &earlier, until_ms, mixed);
        if (rv != 0 || *mixed) {
            backup_free(&earlier);
            continue;
        }
        backup_free(backup);
        *backup = earlier;
    }
    free(numbers);
    return rv;
}
