/* admin/backup/list.c -- parley backup list: list the complete backups in a folder. */
#include <stdlib.h>

#include "admin/backup/continuous/tail.h"
#include "admin/backup/repository/repository.h"
#include "admin/backup/scheduled.h"
#include "admin/backup/series.h"
#include "admin/cli/dates.h"

/* A backup's size counts only its new files, not those shared with earlier backups. */
static void list_one(const char *folder, const struct backup *backup, int64_t end_ms, bool flat,
                     json_t *rows)
{
    char time[DATE_TEXT_BYTES];
    uint64_t bytes = 0;
    for (unsigned i = 0; i < backup->parts_count; i++)
        for (unsigned k = 0; k < backup->parts[i].links_count; k++)
            if (backup->parts[i].links[k].number == backup->number)
                bytes += backup->parts[i].links[k].file_bytes;
    json_array_append_new(
        rows, json_pack("{s:I, s:I, s:I, s:o, s:I}", "backup", (json_int_t)backup->number,
                        "time_ms", (json_int_t)backup->time_ms, "bytes", (json_int_t)bytes,
                        "folder", json_of_text(slice_str(folder)), "continuous_ms",
                        (json_int_t)(end_ms != 0 ? end_ms : backup->time_ms)));
    if (!flat) output_text("%6" PRIu64 "  ", backup->number);
    output_text("%s  %10.1f MB", date_text(backup->time_ms, time), (double)bytes / 1e6);
    if (flat) output_text("  cluster %016" PRIx64, backup->cluster);
    if (end_ms != 0) output_text("  continuous until %s", date_text(end_ms, time));
    output_text("\n");
}

/* A repository is listed `flat`: without its subfolders, or the numbers that restart in each. */
static int list_folder(const struct backup_folder *folder, bool flat, json_t *rows)
{
    char path[BACKUP_PATH_BYTES];
    uint64_t *numbers;
    unsigned count;
    int err = backup_lists(folder->env, folder->path, &numbers, &count), rv = EXIT_FINE;
    if (err != 0) return folder_fail(folder, folder->path, err);
    struct segment_list segments;
    err = segments_list(folder, SEGMENT_SUFFIX, &segments);
    if (err != 0) rv = folder_fail(folder, folder->path, err);
    if (count == 0 && !flat) output_text("%s: no complete backup found\n", folder->path);
    for (unsigned i = 0; i < count; i++) {
        struct backup backup;
        backup_list_path(path, folder->path, numbers[i]);
        err = backup_load(folder->env, folder->path, &folder->key, numbers[i], &backup);
        if (err != 0) {
            rv = folder_fail(folder, path, err);
            if (folder_is_damage(folder, err)) continue;
            break;
        }
        int64_t end_ms = tail_end_ms(folder, &segments, &backup);
        list_one(folder->path, &backup, end_ms, flat, rows);
        backup_free(&backup);
    }
    free(segments.files);
    free(numbers);
    return rv;
}

static int list_all(struct backup_folder *folder)
{
    struct series series;
    json_t *rows = json_array();
    int rv = series_list(folder, &series);
    size_t count = rv == 0 ? series.count : 0;
    bool flat = count > 0 && repository_exists(folder);
    if (rv == 0 && count == 0) rv = list_folder(folder, false, rows);
    for (size_t i = 0; i < count; i++) {
        folder_enter(folder, series.names[i]);
        if (!flat) output_text("%s:\n", folder->path);
        if (list_folder(folder, flat, rows) != 0) rv = EXIT_FAILED;
    }
    if (rv == 0 || json_array_size(rows) > 0) output_json(json_incref(rows));
    json_decref(rows);
    free(series.names);
    return rv;
}

static int run(struct cli *cli)
{
    struct backup_folder folder = {0};
    int rv = cli_start_loop(cli);
    if (rv == 0) rv = folder_find(cli->options, cli->link, cli->words[0], &folder);
    if (rv == 0) rv = list_all(&folder);
    folder_close(&folder);
    return rv;
}

const struct command COMMAND_BACKUP_LIST = {
    .name = "backup list",
    .arguments = "[FOLDER]",
    .summary = "List the backups in a folder, with their times and sizes",
    .example = "parley backup list /var/backups/parley",
    .shared = CLI_JSON,
    COMMAND_OPTIONS(folder_options, FOLDER_OPTIONS),
    .run = run,
};
