/* admin/backup/objects/prune.c -- see prune.h. */
#include "admin/backup/objects/prune.h"

#include <stdlib.h>

#include "admin/backup/continuous/files.h"
#include "admin/backup/cut/mixed.h"
#include "admin/backup/objects/pool.h"
#include "admin/backup/series.h"

/* Delete the numbered files with this suffix, except those that the kept backups use. Backup N uses
 * file N. If `inherited` is set, a backup without its own file uses the closest earlier file. */
static int delete_unused(const struct backup_folder *folder, const char *suffix, bool inherited,
                         const struct thinning_backup backups[], size_t count)
{
    char path[BACKUP_PATH_BYTES];
    struct folder_numbers found;
    int err = folder_list_files(folder, folder->path, suffix, &found);
    for (size_t i = found.count; err == 0 && i-- > 0;) {
        bool used = false;
        for (; count > 0 && backups[count - 1].number >= found.numbers[i]; count--)
            used |= backups[count - 1].kept &&
                    (inherited || backups[count - 1].number == found.numbers[i]);
        folder_file_path(path, folder->path, found.numbers[i], suffix);
        if (!used) err = env_unlink(folder->env, path);
    }
    free(found.numbers);
    return err == 0 ? 0 : folder_fail(folder, folder->path, err);
}

int prune_inventories(const struct backup_folder *folder, const struct thinning_backup backups[],
                      size_t count)
{
    int rv = delete_unused(folder, INVENTORY_MARKER_SUFFIX, false, backups, count);
    if (rv == 0) rv = delete_unused(folder, INVENTORY_SUFFIX, true, backups, count);
    if (rv == 0) rv = delete_unused(folder, MIXED_SUFFIX, false, backups, count);
    for (size_t i = 0; i < count; i++)
        if (backups[i].kept) return rv;
    /* No backup is kept, so also delete partly written files, which would prevent the folder from
     * being removed. */
    if (rv == 0) rv = folder_delete_files(folder, folder->path, INVENTORY_MARKER_SUFFIX ".new");
    if (rv == 0) rv = folder_delete_files(folder, folder->path, MIXED_SUFFIX ".new");
    return rv != 0 ? rv : folder_delete_files(folder, folder->path, INVENTORY_SUFFIX ".new");
}

struct pruning {
    struct pool pool;
    /* The candidates for deletion. An object is taken off this list when it is found in a backup's
     * inventory. */
    struct inventory unused;
    bool uncertain; /* Some of `unused` may be needed, so nothing is deleted. */
};

/* Keep the copies that one inventory lists. Ignore an inventory that is encrypted with another key,
 * because it belongs to another pool. */
static int keep_listed(struct pruning *pruning, const struct backup_folder *folder,
                       const char *path)
{
    struct pool *pool = &pruning->pool;
    struct inventory named = {0};
    int err = pool_load_list(pool, path, &named);
    for (size_t i = 0; i < named.count; i++) {
        struct inventory_entry *entry = inventory_find(&pruning->unused, named.entries[i].id);
        if (entry != NULL) entry->dropped = true;
    }
    free(named.entries);
    inventory_sort(&pruning->unused);
    if (err == 0 || folder_is_other_key(folder, pool->path, err)) return 0;
    if (!folder_is_damage(folder, err)) return pool_fail(pool, err);
    folder_warn(pool->path, err, "no objects are deleted while this backup is kept");
    pruning->uncertain = true;
    return 0;
}

static int keep_named(struct pruning *pruning, const struct backup_folder *folder, uint64_t number)
{
    char path[BACKUP_PATH_BYTES];
    folder_file_path(path, folder->path, number, INVENTORY_SUFFIX);
    return keep_listed(pruning, folder, path);
}

static int keep_for_segments(struct pruning *pruning, const struct backup_folder *folder)
{
    char path[BACKUP_PATH_BYTES];
    struct segment_list lists;
    int err = segments_list(folder, SEGMENT_OBJECTS_SUFFIX, &lists);
    int rv = err == 0 ? 0 : folder_fail(folder, folder->path, err);
    for (size_t i = 0; rv == 0 && pruning->unused.count > 0 && i < lists.count; i++)
        rv = keep_listed(pruning, folder,
                         segment_path(folder, &lists.files[i].name, SEGMENT_OBJECTS_SUFFIX, path));
    free(lists.files);
    return rv;
}

/* Keep the copies that a folder's inventories list. If the newest backup was interrupted, keep all
 * copies, so that the next backup can reuse them. */
static int keep_for_folder(struct pruning *pruning, const char *subfolder, bool newest)
{
    struct backup_folder folder = pruning->pool.root;
    struct backup_numbers numbers = {0};
    struct folder_numbers found, marked = {0};
    folder_enter(&folder, subfolder);
    int err = folder_list_files(&folder, folder.path, INVENTORY_SUFFIX, &found);
    if (err == 0) err = folder_list_files(&folder, folder.path, INVENTORY_MARKER_SUFFIX, &marked);
    if (err == 0 && newest) err = backup_numbers(folder.env, folder.path, &numbers);
    pruning->uncertain |= numbers.any > numbers.list;
    int rv = err == 0 || err == ERR_NOT_DIR ? 0 : folder_fail(&folder, folder.path, err);
    for (size_t i = found.count; rv == 0 && pruning->unused.count > 0 && i-- > 0;)
        rv = keep_named(pruning, &folder, found.numbers[i]);
    /* A backup with a marker file but no inventory has lost its inventory, so it could need any
     * object. Call keep_named for it, which prints a warning and prevents all deletions. */
    for (size_t i = 0, k = 0; rv == 0 && pruning->unused.count > 0 && i < marked.count; i++) {
        while (k < found.count && found.numbers[k] < marked.numbers[i])
            k++;
        if (k == found.count || found.numbers[k] != marked.numbers[i])
            rv = keep_named(pruning, &folder, marked.numbers[i]);
    }
    if (rv == 0 && pruning->unused.count > 0) rv = keep_for_segments(pruning, &folder);
    free(marked.numbers);
    free(found.numbers);
    return rv;
}

static int find_unused(struct pruning *pruning)
{
    struct series series;
    int err = pool_list(&pruning->pool, &pruning->unused);
    if (err != 0) return pool_fail(&pruning->pool, err);
    if (pruning->unused.count == 0) return 0;
    int rv = series_list_all(&pruning->pool.root, &series);
    for (size_t i = series.count; rv == 0 && i-- > 0;)
        rv = keep_for_folder(pruning, series.names[i], i + 1 == series.count);
    if (rv == 0) rv = keep_for_folder(pruning, NULL, series.count == 0);
    free(series.names);
    return rv;
}

int prune_pool(const struct backup_folder *folder, uint64_t *deleted_count)
{
    struct pruning pruning = {0};
    struct pool *pool = &pruning.pool;
    struct env_file *lock;
    pool_init(pool, folder);
    int err = pool_lock(pool, false, &lock);
    if (err == ERR_LOCKED)
        output_note("parley: skipping %s, because a backup is writing to it\n", pool->dir);
    if (err != 0) return err == ERR_LOCKED || err == ERR_NOT_FOUND ? 0 : pool_fail(pool, err);
    int rv = find_unused(&pruning);
    for (size_t i = 0; i < pruning.unused.count && rv == 0 && !pruning.uncertain; i++) {
        output_progress("deleting objects in %s", pool->dir);
        err = pool_delete(pool, &pruning.unused.entries[i].id);
        if (err != 0) rv = pool_fail(pool, err);
        *deleted_count += err == 0;
    }
    env_file_close(folder->env, lock);
    free(pruning.unused.entries);
    return rv;
}
