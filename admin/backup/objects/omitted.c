/* admin/backup/objects/omitted.c -- see omitted.h. */
#include "admin/backup/objects/omitted.h"

#include <stdlib.h>

#define SUFFIX ".omitted"

int omitted_load(const struct backup_folder *folder, uint64_t number, struct inventory *out)
{
    char path[BACKUP_PATH_BYTES];
    struct buf bytes = {0};
    folder_file_path(path, folder->path, number, SUFFIX);
    int err = backup_file_load(folder->env, path, &folder->key, INT32_MAX, &bytes);
    if (err == 0) err = inventory_decode(buf_bytes(&bytes), out);
    buf_free(&bytes);
    return err == ERR_NOT_FOUND ? 0 : err;
}

int omitted_save(const struct backup_folder *folder, uint64_t number,
                 const struct inventory *uploads)
{
    char path[BACKUP_PATH_BYTES];
    struct buf bytes = {0};
    if (uploads->count == 0) return 0;
    folder_file_path(path, folder->path, number, SUFFIX);
    inventory_encode(uploads, &bytes);
    int err = backup_file_save(folder->env, folder->path, path, &folder->key, buf_bytes(&bytes));
    buf_free(&bytes);
    return err;
}

uint64_t omitted_count(const struct backup_folder *folder, uint64_t number)
{
    struct inventory uploads = {0};
    int err = omitted_load(folder, number, &uploads);
    if (err != 0)
        folder_warn(folder->path, err, "cannot count the uploads in S3 that the backup leaves out");
    free(uploads.entries);
    return uploads.count;
}

int omitted_prune(const struct backup_folder *folder, const struct thinning_backup backups[],
                  size_t count)
{
    char path[BACKUP_PATH_BYTES];
    struct folder_numbers lists;
    int err = folder_list_files(folder, folder->path, SUFFIX, &lists);
    for (size_t i = 0, k = 0; err == 0 && i < lists.count; i++) {
        while (k < count && backups[k].number < lists.numbers[i])
            k++;
        if (k < count && backups[k].number == lists.numbers[i] && backups[k].kept) continue;
        folder_file_path(path, folder->path, lists.numbers[i], SUFFIX);
        err = env_unlink(folder->env, path);
    }
    free(lists.numbers);
    return err == 0 || err == ERR_NOT_FOUND ? 0 : folder_fail(folder, folder->path, err);
}
