/* admin/backup/verify.c -- parley backup verify: read everything that a restore would read. It
 * contacts the cluster only with --record. */
#include "admin/backup/verify.h"

#include "admin/backup/chain.h"
#include "admin/backup/revocations.h"
#include "admin/backup/verified.h"
#include "admin/cli/dates.h"

struct verify_options {
    struct folder_options folder;
    int64_t until_ms;
    bool record;
};

static const struct command_option OPTIONS[] = {
    {"until", "DATE",
     "Use the latest backup started at or before DATE, such as '2026-12-24 18:30' (UTC)",
     OPTION_DATE(verify_options, until_ms)},
    {"record", NULL,
     "Record a successful check in the cluster, to update the backup metric and its alert",
     OPTION_FLAG(verify_options, record)},
    {OPTION_GROUP(verify_options, folder, FOLDER_OPTIONS)},
    {0},
};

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
    if (rv != 0 && !output_is_json())
        return cli_fail(
            rv,
            "backup %" PRIu64
            " cannot be restored completely. If the cluster is still running, run `parley backup` "
            "without --quick to copy the damaged data again. Otherwise, restore an older "
            "backup with --until, or add --salvage",
            reader->backup->number);
    return rv;
}

static int verify(const struct backup_folder *folder, const struct backup *backup,
                  int64_t revocations_ms, bool record)
{
    struct chain_reader reader = {.folder = folder, .backup = backup};
    char time[DATE_TEXT_BYTES], revoked[DATE_TEXT_BYTES];
    unsigned files_count = 0;
    uint64_t bytes = 0;
    int rv = files_verify(&reader, &files_count, &bytes);
    if (rv == 0 && record) rv = verified_record(folder->link, backup);
    if (rv != 0) return rv;
    return output_result(
        json_pack("{s:I, s:o, s:I, s:i, s:i, s:I, s:I}", "backup", (json_int_t)backup->number,
                  "cluster", json_sprintf("%016" PRIx64, backup->cluster), "time_ms",
                  (json_int_t)backup->time_ms, "partitions", backup->parts_count, "files",
                  files_count, "bytes", (json_int_t)bytes, "revocations_ms",
                  (json_int_t)revocations_ms),
        "backup %" PRIu64 " is intact: %" PRIu64
        " file%s, %.1f MB, with every write acknowledged before %s\n"
        "a restore will preserve deletions and revocations made before %s\n",
        backup->number, PLURAL(files_count), (double)bytes / 1e6, date_text(backup->time_ms, time),
        date_text(revocations_ms, revoked));
}

static int verify_folder(struct cli *cli, const struct verify_options *options, const char *name,
                         struct backup *backup)
{
    struct backup_folder folder = {0};
    struct revocations revocations = {0};
    int rv = options->record ? cli_connect(cli) : cli_start_loop(cli);
    if (rv == 0) rv = folder_find(&options->folder, cli->link, name, &folder);
    if (rv == 0) rv = folder_backup(&folder, options->until_ms, false, backup);
    if (rv == 0) rv = revocations_load(&folder, backup, &revocations);
    if (rv == 0) rv = verify(&folder, backup, revocations.time_ms, options->record);
    revocations_free(&revocations);
    folder_close(&folder);
    return rv;
}

int backup_verify(struct cli *cli, const struct folder_options *options, const char *name,
                  struct backup *out)
{
    int rv = verify_folder(cli, &(struct verify_options){.folder = *options}, name, out);
    cli_disconnect(cli);
    return rv;
}

static int run(struct cli *cli)
{
    struct backup backup = {0};
    int rv = verify_folder(cli, cli->options, cli->words[0], &backup);
    backup_free(&backup);
    return rv;
}

const struct command COMMAND_BACKUP_VERIFY = {
    .name = "backup verify",
    .arguments = "FOLDER",
    .summary = "Check that the latest backup can be restored",
    .details =
        "The command reads every byte that a restore would read, and lists each damaged file. It "
        "contacts the cluster only with --record.",
    .example = "parley backup verify /var/backups/parley --key /etc/parley/backup.key",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(verify_options, OPTIONS),
    .run = run,
};
