/* admin/backup/verify.c -- parley backup verify, parley backup list: what a folder of backups has.
 * Only `verify --record` contacts the cluster. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "admin/backup/chain.h"
#include "admin/backup/revocations.h"
#include "admin/backup/verified.h"
#include "admin/cli/dates.h"

/* ---- verify ---- */

/* Read every byte that a restore would read, and name each damaged file. */
static int files_verify(struct chain_reader *reader, unsigned *files_count, uint64_t *bytes)
{
    char path[BACKUP_PATH_BYTES];
    const struct backup_folder *folder = reader->folder;
    int rv = 0;
    for (unsigned i = 0; i < reader->backup->parts_count; i++) {
        const struct backup_part *part = &reader->backup->parts[i];
        for (unsigned k = 0; k < part->links_count; k++) {
            backup_rows_path(path, folder->path, part->links[k].number, (part_t)i);
            int err = chain_verify(reader, (part_t)i, &part->links[k]);
            if (err != 0) rv = folder_fail(folder, path, err);
            if (err != 0 && !folder_is_damage(folder, err)) return rv;
            ++*files_count;
            *bytes += part->links[k].file_bytes;
        }
    }
    if (rv != 0 && !reader->cli->json)
        return cli_fail(
            rv,
            "backup %" PRIu64
            " cannot be restored completely. If the cluster still runs, "
            "`parley backup` without --quick copies that data again. If not, restore an "
            "older backup with --until, or add --salvage",
            reader->backup->number);
    return rv;
}

static int backup_verify(const struct cli *cli, const struct backup_folder *folder,
                         const struct backup *backup, int64_t revocations_ms)
{
    struct chain_reader reader = {.cli = cli, .folder = folder, .backup = backup};
    char time[DATE_TEXT_BYTES], revoked[DATE_TEXT_BYTES];
    unsigned files_count = 0;
    uint64_t bytes = 0;
    int rv = files_verify(&reader, &files_count, &bytes);
    if (rv == 0 && cli->record) rv = verified_record(folder->link, backup);
    if (rv != 0) return rv;
    date_text(backup->time_ms, time);
    date_text(revocations_ms, revoked);
    if (cli->json)
        printf("{\"backup\":%" PRIu64 ",\"cluster\":\"%016" PRIx64 "\",\"time_ms\":%" PRId64
               ",\"partitions\":%u,\"files\":%u,\"bytes\":%" PRIu64 ",\"revocations_ms\":%" PRId64
               "}\n",
               backup->number, backup->cluster, backup->time_ms, backup->parts_count, files_count,
               bytes, revocations_ms);
    else
        printf("backup %" PRIu64
               " is whole: %u files, %.1f MB, everything that was acknowledged "
               "before %s\n"
               "what was revoked before %s does not come back with it\n",
               backup->number, files_count, (double)bytes / 1e6, time, revoked);
    return EXIT_FINE;
}

static int newest_verify(const struct cli *cli, const struct backup_folder *folder)
{
    struct backup backup;
    struct revocations revocations = {0};
    int rv = folder_backup(cli, folder, &backup);
    if (rv != 0) return rv;
    rv = revocations_load(folder, &backup, &revocations);
    if (rv == 0) rv = backup_verify(cli, folder, &backup, revocations.time_ms);
    revocations_free(&revocations);
    backup_free(&backup);
    return rv;
}

/* ---- list ---- */

/* What it wrote itself; the rest it has from earlier ones. */
static void list_print(const struct cli *cli, const struct backup *backup, bool first)
{
    char time[DATE_TEXT_BYTES];
    uint64_t bytes = 0;
    for (unsigned i = 0; i < backup->parts_count; i++)
        for (unsigned k = 0; k < backup->parts[i].links_count; k++)
            if (backup->parts[i].links[k].number == backup->number)
                bytes += backup->parts[i].links[k].file_bytes;
    date_text(backup->time_ms, time);
    if (cli->json)
        printf("%s{\"backup\":%" PRIu64 ",\"time_ms\":%" PRId64 ",\"bytes\":%" PRIu64 "}",
               first ? "" : ",", backup->number, backup->time_ms, bytes);
    else
        printf("%6" PRIu64 "  %s  %10.1f MB\n", backup->number, time, (double)bytes / 1e6);
}

static int lists_print(const struct cli *cli, const struct backup_folder *folder)
{
    char path[BACKUP_PATH_BYTES];
    uint64_t *numbers;
    unsigned count;
    int err = backup_lists(folder->env, folder->path, &numbers, &count), rv = EXIT_FINE;
    if (err != 0) return folder_fail(folder, folder->path, err);
    if (cli->json) putchar('[');
    if (!cli->json && count == 0) printf("%s: no complete backup is here\n", folder->path);
    for (unsigned i = 0, printed_count = 0; i < count; i++) {
        struct backup backup;
        backup_list_path(path, folder->path, numbers[i]);
        err = backup_load(folder->env, folder->path, &folder->key, numbers[i], &backup);
        if (err != 0) {
            rv = folder_fail(folder, path, err);
            if (folder_is_damage(folder, err)) continue;
            break;
        }
        list_print(cli, &backup, printed_count++ == 0);
        backup_free(&backup);
    }
    if (cli->json) printf("]\n");
    free(numbers);
    return rv;
}

/* ---- both ---- */

static int inspect(struct cli *cli,
                   int (*look)(const struct cli *cli, const struct backup_folder *folder))
{
    struct backup_folder folder;
    struct cli_link link = {0}; /* Without --record, a loop without a client. */
    int rv = 0;
    if (cli->record)
        rv = cli_open(cli, &link, true);
    else if (env_uv_create(NULL, &link.uv) != 0)
        rv = cli_fail(EXIT_FAILED, "the system gives no event loop");
    if (rv != 0) return rv;
    link.env = env_uv_env(link.uv);
    rv = folder_find(cli, &link, cli->words[0], &folder);
    if (rv == 0) rv = look(cli, &folder);
    folder_close(&folder);
    if (cli->record)
        cli_close(&link);
    else
        env_uv_destroy(link.uv);
    return rv;
}

int command_backup_verify(struct cli *cli)
{
    return inspect(cli, newest_verify);
}

int command_backup_list(struct cli *cli)
{
    return inspect(cli, lists_print);
}
