/* admin/backup/series_find.c -- opens the subfolder that has a backup; see series.h. */
#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "admin/backup/scheduled.h"
#include "admin/backup/series.h"

/* Set *found if the folder has a backup from `until_ms` or earlier. A damaged manifest counts as a
 * backup, so that the damage gets reported later. */
static int has_backup(const struct backup_folder *folder, int64_t until_ms, bool *found)
{
    struct backup backup;
    uint64_t damaged;
    int rv = folder_readable(folder, until_ms, &backup, &damaged);
    *found = rv == 0 && (backup.number != 0 || damaged != 0);
    if (rv == 0) backup_free(&backup);
    return rv;
}

int series_find(const struct folder_options *options, struct cli_link *link, const char *name,
                int64_t until_ms, struct backup_folder *out)
{
    struct series series = {0};
    bool found = false;
    int rv = folder_find(options, link, name, out);
    if (rv == 0 && name != NULL && out->remote == NULL && access(name, F_OK) == 0 &&
        access(out->path, F_OK) != 0 && errno == ENOENT)
        rv = cli_fail(EXIT_FAILED,
                      "%s: not found. If the repository is not mounted, mount it. If it has moved, "
                      "name its new folder: FOLDER --key %s",
                      out->path, name);
    if (rv == 0) rv = series_list(out, &series);
    for (size_t i = series.count; rv == 0 && !found && i-- > 0;) {
        folder_enter(out, series.names[i]);
        rv = has_backup(out, until_ms, &found);
    }
    static char announced[CLI_PATH_BYTES]; /* A drill opens its source twice. */
    if (found && strcmp(announced, out->path) != 0) {
        output_note("parley: using %s\n", out->path);
        memcpy(announced, out->path, sizeof(announced));
    }
    if (rv == 0 && !found && series.count > 0) folder_enter(out, NULL);
    free(series.names);
    return rv;
}

static int64_t oldest_ms(const struct backup_folder *folder)
{
    uint64_t *numbers;
    unsigned count;
    int64_t time_ms = 0;
    int err = backup_lists(folder->env, folder->path, &numbers, &count);
    if (err != 0) return 0;
    err = ERR_NOT_FOUND;
    for (unsigned i = 0; i < count && folder_is_damage(folder, err); i++) {
        struct backup backup = {0};
        err = backup_load(folder->env, folder->path, &folder->key, numbers[i], &backup);
        if (err == 0 && backup.cluster == client_cluster(folder->link->client))
            time_ms = backup.time_ms;
        backup_free(&backup);
    }
    free(numbers);
    return time_ms;
}

int64_t series_oldest_ms(const struct backup_folder *folder)
{
    struct backup_folder month = *folder;
    struct series series = {0};
    int64_t time_ms = 0;
    if (folder->path[folder->root_len] == '\0') return oldest_ms(folder);
    folder_enter(&month, NULL);
    int rv = series_list_all(&month, &series);
    for (size_t i = 0; rv == 0 && time_ms == 0 && i < series.count; i++) {
        folder_enter(&month, series.names[i]);
        time_ms = oldest_ms(&month);
    }
    free(series.names);
    return time_ms;
}
