/* admin/backup/settings.c -- implements settings.h, and `parley backup settings`. */
#include "admin/backup/settings.h"

#include <stdlib.h>

#include "admin/backup/series.h"
#include "admin/backup/tree.h"
#include "admin/cli/dates.h"

#define SUFFIX ".settings"
/* Not every backup has settings, so an empty file beside each copy reveals the copy's loss. */
#define MARKER_SUFFIX ".with-settings"

/* Load the newest settings file whose number is at most `last`. Sets *number to the file's number,
 * or to 0 if there has never been such a file. */
static int load(const struct backup_folder *folder, uint64_t last, uint64_t *number,
                char path[BACKUP_PATH_BYTES], struct buf *out)
{
    uint64_t marked = 0;
    int err = folder_newest_file(folder, folder->path, SUFFIX, last, number);
    if (err == 0) err = folder_newest_file(folder, folder->path, MARKER_SUFFIX, last, &marked);
    if (marked > *number) *number = marked;
    folder_file_path(path, folder->path, *number, SUFFIX);
    if (err != 0 || *number == 0) return err;
    return backup_file_load(folder->env, path, &folder->key, TREE_BYTES_MAX, out);
}

static int load_fail(const struct backup_folder *folder, const char *path, int err)
{
    if (!folder_is_damage(folder, err)) return folder_fail(folder, path, err);
    return cli_fail(
        EXIT_FAILED,
        "%s: %s; without these settings, `parley restore` needs --salvage. Save them again with "
        "`parley backup`, or extract older ones with `parley backup settings --until`",
        path, err_text(err));
}

int settings_save(const struct backup_folder *folder, uint64_t number, const char *dir)
{
    char path[BACKUP_PATH_BYTES];
    struct buf *tree = task_secret_buf(folder->link->task),
               *old = task_secret_buf(folder->link->task);
    uint64_t copy, marked;
    CHECK(folder->key.given);
    int rv = tree_pack(dir, tree), err = 0;
    if (rv != 0) return rv;
    if (load(folder, number, &copy, path, old) != 0 ||
        !slice_equal(buf_bytes(old), buf_bytes(tree))) {
        copy = number;
        folder_file_path(path, folder->path, copy, SUFFIX);
        err = backup_file_save(folder->env, folder->path, path, &folder->key, buf_bytes(tree));
    }
    if (err == 0) err = folder_newest_file(folder, folder->path, MARKER_SUFFIX, number, &marked);
    if (err == 0 && marked != copy) {
        folder_file_path(path, folder->path, copy, MARKER_SUFFIX);
        err = backup_file_save(folder->env, folder->path, path, &folder->key, slice_str(""));
    }
    return err == 0 ? 0 : folder_fail(folder, path, err);
}

int settings_check(const struct backup_folder *folder, uint64_t number,
                   char path[BACKUP_PATH_BYTES], bool *found)
{
    int err = load(folder, number, &number, path, task_secret_buf(folder->link->task));
    *found = err == 0 && number != 0;
    return err;
}

int settings_verify(const struct backup_folder *folder, uint64_t number)
{
    char path[BACKUP_PATH_BYTES];
    int err = settings_check(folder, number, path, &(bool){false});
    return err == 0 ? 0 : load_fail(folder, path, err);
}

/* File N is used by backup N and by all later backups, until the next such file. */
static int prune(const struct backup_folder *folder, const char *suffix,
                 const struct thinning_backup backups[], size_t count)
{
    char path[BACKUP_PATH_BYTES];
    struct folder_numbers copies;
    int err = folder_list_files(folder, folder->path, suffix, &copies);
    for (size_t i = copies.count; err == 0 && i-- > 0;) {
        bool used = false;
        while (count > 0 && backups[count - 1].number >= copies.numbers[i])
            used |= backups[--count].kept;
        folder_file_path(path, folder->path, copies.numbers[i], suffix);
        if (!used) err = env_unlink(folder->env, path);
    }
    free(copies.numbers);
    return err == 0 || err == ERR_NOT_FOUND ? 0 : folder_fail(folder, folder->path, err);
}

int settings_prune(const struct backup_folder *folder, const struct thinning_backup backups[],
                   size_t count)
{
    int rv = prune(folder, MARKER_SUFFIX, backups, count);
    return rv != 0 ? rv : prune(folder, SUFFIX, backups, count);
}

/* ---- parley backup settings ---- */

struct settings_options {
    struct folder_options folder;
    int64_t until_ms;
};

static const struct command_option OPTIONS[] = {
    {"until", "DATE",
     "Use the latest backup started at or before DATE, such as '2026-12-24 18:30' (UTC)",
     OPTION_PAST_DATE(settings_options, until_ms)},
    {OPTION_GROUP(settings_options, folder, FOLDER_OPTIONS)},
    {0},
};

/* Like load, for the subfolders before the current one. Those under another key are skipped. */
static int load_earlier(struct backup_folder *folder, uint64_t *number, struct buf *out)
{
    char path[BACKUP_PATH_BYTES];
    struct series series;
    if (folder->path[folder->root_len] == '\0') return 0;
    struct slice current =
        task_copy(folder->link->task, slice_str(folder->path + folder->root_len + 1));
    folder_enter(folder, NULL);
    int rv = series_list_all(folder, &series);
    size_t i = 0;
    while (i < series.count && !slice_equal(current, slice_str(series.names[i])))
        i++;
    while (rv == 0 && *number == 0 && i-- > 0) {
        folder_enter(folder, series.names[i]);
        int err = load(folder, UINT64_MAX, number, path, out);
        if (folder_is_other_key(folder, path, err))
            *number = 0;
        else if (err != 0)
            rv = load_fail(folder, path, err);
        else if (*number != 0)
            fprintf(
                stderr,
                "parley: warning: this backup has no settings, so the older ones in %s are used\n",
                folder->path);
    }
    free(series.names);
    return rv;
}

static int extract(struct backup_folder *folder, uint64_t last, const char *dir)
{
    char path[BACKUP_PATH_BYTES];
    struct buf *tree = task_secret_buf(folder->link->task);
    struct tree_counts counts = {0};
    uint64_t number;
    int err = load(folder, last, &number, path, tree);
    if (err != 0) return load_fail(folder, path, err);
    int rv = number == 0 ? load_earlier(folder, &number, tree) : 0;
    if (rv == 0 && number != 0) rv = tree_unpack(buf_bytes(tree), dir, &counts);
    if (rv != 0) return rv;
    json_t *result = json_pack("{s:b, s:i, s:i}", "found", number != 0, "written", counts.written,
                               "existing", counts.existing);
    if (number == 0) return output_result(result, "this backup has no settings\n");
    return output_result(result, "wrote %" PRIu64 " file%s to %s, and kept %u that existed\n",
                         PLURAL(counts.written), dir, counts.existing);
}

static int run(struct cli *cli)
{
    const struct settings_options *options = cli->options;
    struct backup_folder folder = {0};
    struct backup backup = {0};
    int rv = cli_start_loop(cli);
    if (rv == 0)
        rv = series_find(&options->folder, cli->link, cli->words[0], options->until_ms, &folder);
    if (rv == 0) rv = folder_backup(&folder, options->until_ms, false, &backup);
    if (rv == 0) rv = extract(&folder, backup.number, cli->words[1]);
    backup_free(&backup);
    folder_close(&folder);
    return rv;
}

const struct command COMMAND_BACKUP_SETTINGS = {
    .name = "backup settings",
    .arguments = "FOLDER DIR",
    .summary = "Write the settings and secrets that a backup contains to DIR",
    .details =
        "If the backup has no settings, those of an earlier one are used. Existing files are kept, "
        "but logd.ini and "
        "chatd.ini get the shareable settings that they lack, such as those for LDAP and email.",
    .example = "parley backup settings /backup /etc/parley --key /etc/parley/backup.key",
    .shared = CLI_JSON,
    COMMAND_OPTIONS(settings_options, OPTIONS),
    .run = run,
};
