/* admin/backup/inspect.c -- parley backup verify, parley backup list: what a folder of backups has.
 * No cluster is asked. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "admin/backup/folder.h"

/* ---- verify ---- */

static int rows_verify(struct env *env, const struct backup_folder *folder, part_t part,
                       const struct backup_link *link, uint64_t cluster)
{
    char path[BACKUP_PATH_BYTES];
    struct backup_reader *reader = NULL;
    const struct backup_rows *rows;
    struct slice bytes = {0};
    backup_rows_path(path, folder->path, link->number, part);
    int err =
        backup_rows_open(env, folder->path, &folder->key, link->number, part, link, &reader, &rows);
    if (err != 0) return folder_fail(path, err);
    if (rows->cluster != cluster) err = ERR_FOREIGN;
    do {
        if (err == 0) err = backup_rows_next(reader, &bytes);
    } while (err == 0 && bytes.len > 0);
    backup_rows_close(reader);
    return err == 0 ? 0 : folder_fail(path, err);
}

/* Every byte that a restore would read. */
static int backup_verify(const struct cli *cli, struct env *env, const struct backup_folder *folder,
                         const struct backup *backup)
{
    struct folder_progress progress = {0};
    char time[FOLDER_TIME_BYTES];
    unsigned files_count = 0;
    for (unsigned i = 0; i < backup->parts_count; i++) {
        const struct backup_part *part = &backup->parts[i];
        for (unsigned k = 0; k < part->links_count; k++) {
            int rv = rows_verify(env, folder, (part_t)i, &part->links[k], backup->cluster);
            if (rv != 0) return rv;
            files_count++;
            folder_progress(cli, env, &progress, part->links[k].file_bytes, i, backup->parts_count);
        }
    }
    folder_time(backup->time_ms, time);
    if (cli->json)
        printf("{\"backup\":%" PRIu64 ",\"cluster\":\"%016" PRIx64 "\",\"time_ms\":%" PRId64
               ",\"partitions\":%u,\"files\":%u,\"bytes\":%" PRIu64 "}\n",
               backup->number, backup->cluster, backup->time_ms, backup->parts_count, files_count,
               progress.bytes);
    else
        printf("backup %" PRIu64
               " is whole: %u files, %.1f MB, everything that was acknowledged "
               "before %s\n",
               backup->number, files_count, (double)progress.bytes / 1e6, time);
    return EXIT_FINE;
}

int command_backup_verify(struct cli *cli)
{
    struct backup_folder folder;
    struct backup backup;
    struct env_uv *uv;
    int rv = folder_find(cli, &folder);
    if (rv != 0) return rv;
    if (env_uv_create(NULL, &uv) != 0)
        return cli_fail(EXIT_FAILED, "the system gives no event loop");
    rv = folder_backup(cli, env_uv_env(uv), &folder, &backup);
    if (rv == 0) {
        rv = backup_verify(cli, env_uv_env(uv), &folder, &backup);
        backup_free(&backup);
    }
    env_uv_destroy(uv);
    return rv;
}

/* ---- list ---- */

/* What it wrote itself; the rest it has from earlier ones. */
static void list_print(const struct cli *cli, const struct backup *backup, bool first)
{
    char time[FOLDER_TIME_BYTES];
    uint64_t bytes = 0;
    for (unsigned i = 0; i < backup->parts_count; i++)
        for (unsigned k = 0; k < backup->parts[i].links_count; k++)
            if (backup->parts[i].links[k].number == backup->number)
                bytes += backup->parts[i].links[k].file_bytes;
    folder_time(backup->time_ms, time);
    if (cli->json)
        printf("%s{\"backup\":%" PRIu64 ",\"time_ms\":%" PRId64 ",\"bytes\":%" PRIu64 "}",
               first ? "" : ",", backup->number, backup->time_ms, bytes);
    else
        printf("%6" PRIu64 "  %s  %10.1f MB\n", backup->number, time, (double)bytes / 1e6);
}

static int lists_print(const struct cli *cli, struct env *env, const struct backup_folder *folder)
{
    char path[BACKUP_PATH_BYTES];
    uint64_t *numbers;
    unsigned count;
    int err = backup_lists(env, folder->path, &numbers, &count), rv = EXIT_FINE;
    if (err != 0) return folder_fail(folder->path, err);
    if (cli->json) putchar('[');
    for (unsigned i = 0; i < count && rv == EXIT_FINE; i++) {
        struct backup backup;
        backup_list_path(path, folder->path, numbers[i]);
        err = backup_load(env, folder->path, &folder->key, numbers[i], &backup);
        if (err != 0) {
            rv = folder_fail(path, err);
            break;
        }
        list_print(cli, &backup, i == 0);
        backup_free(&backup);
    }
    if (cli->json) printf("]\n");
    free(numbers);
    return rv;
}

int command_backup_list(struct cli *cli)
{
    struct backup_folder folder;
    struct env_uv *uv;
    int rv = folder_find(cli, &folder);
    if (rv != 0) return rv;
    if (env_uv_create(NULL, &uv) != 0)
        return cli_fail(EXIT_FAILED, "the system gives no event loop");
    rv = lists_print(cli, env_uv_env(uv), &folder);
    env_uv_destroy(uv);
    return rv;
}
