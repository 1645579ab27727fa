/* admin/backup/verify.c -- parley backup verify: read everything that a restore would read. For
 * this machine's repository, it also records the result in the cluster. */
#include "admin/backup/verify.h"

#include <stdlib.h>

#include "admin/backup/at_rest.h"
#include "admin/backup/chain.h"
#include "admin/backup/chain_pieces.h"
#include "admin/backup/continuous/tail.h"
#include "admin/backup/objects/buckets.h"
#include "admin/backup/objects/omitted.h"
#include "admin/backup/objects/pool.h"
#include "admin/backup/revocations.h"
#include "admin/backup/scheduled.h"
#include "admin/backup/series.h"
#include "admin/backup/settings.h"
#include "admin/backup/verified.h"
#include "admin/cli/dates.h"
#include "admin/cli/machine.h"
#include "admin/cli/size_text.h"
#include "admin/cluster/backup_report.h"
#include "admin/cluster/conditions.h"
#include "admin/cold/check.h"

struct verify_options {
    struct folder_options folder;
    int64_t until_ms;
    bool rows_only, salvage; /* These are set by backup_verify, and have no command-line flags. */
};

static const struct command_option OPTIONS[] = {
    {"until", "DATE",
     "Use the latest backup started at or before DATE, such as '2026-12-24 18:30' (UTC)",
     OPTION_PAST_DATE(verify_options, until_ms)},
    {OPTION_GROUP(verify_options, folder, FOLDER_OPTIONS)},
    {0},
};

enum { RECORD_MS = 3000 };

/* The cold history that a backup refers to. */
struct cold {
    /* Set if the records are read from the bucket. They are only counted if the backup has copies
     * of them, or if this machine lacks the bucket's settings. */
    bool checked;
    struct buckets buckets;
    struct cold_check check;
    struct chain_pieces pieces;
};

static int piece_found(void *arg, const struct piece_view *view)
{
    struct cold *cold = arg;
    if (cold->checked) return cold_check_add(&cold->check, view);
    cold->check.records += piece_records(view);
    return 0;
}

static int cold_finish(struct cold *cold, const struct backup *backup, int rv)
{
    int err = cold_check_finish(&cold->check, rv != 0 ? ERR_CANCELED : cold->pieces.err);
    if (rv != 0) return rv;
    if (err != 0)
        return cli_fail(EXIT_FAILED, "cannot check cold history: %s",
                        objects_why(&cold->buckets.of[OBJECT_COLD], err));
    if (cold->check.lost_records == 0) return 0;
    fflush(stdout);
    return cli_fail(EXIT_FAILED,
                    "the files of backup %" PRIu64 " are intact, but the bucket has lost %" PRIu64
                    " cold record%s that it needs",
                    backup->number, PLURAL(cold->check.lost_records));
}

static int cold_open(struct cold *cold, const struct backup_folder *folder, uint64_t number)
{
    uint64_t with_copies;
    int err =
        folder_newest_file(folder, folder->path, INVENTORY_MARKER_SUFFIX, number, &with_copies);
    if (err != 0) return folder_fail(folder, folder->path, err);
    if (with_copies == number || !machine_has("logd.ini")) return 0;
    int rv = buckets_open(&cold->buckets, folder->link,
                          machine_path("", task_alloc(folder->link->task, CLI_PATH_BYTES)));
    cold->checked = cold->buckets.has[OBJECT_COLD];
    return rv;
}

/* Read every byte that a restore would read, and report each damaged file. */
static int files_verify(struct chain_reader *reader, struct chain_pieces *pieces,
                        unsigned *files_count, uint64_t *bytes, bool *damaged)
{
    char path[BACKUP_PATH_BYTES];
    const struct backup_folder *folder = reader->folder;
    int rv = 0;
    for (unsigned i = 0; i < reader->backup->parts_count; i++) {
        const struct backup_part *part = &reader->backup->parts[i];
        chain_pieces_reset(pieces);
        for (unsigned k = part->links_count; k-- > 0;) {
            backup_rows_path(path, folder->path, part->links[k].number, (part_t)i);
            int err = chain_verify(reader, (part_t)i, &part->links[k]);
            if (err != 0) rv = folder_fail(folder, path, err);
            if (err != 0 && !folder_is_damage(folder, err)) return rv;
            ++*files_count;
            *bytes += part->links[k].file_bytes;
        }
    }
    *damaged = rv != 0;
    if (rv != 0 && !output_is_json())
        return cli_fail(
            rv,
            "backup %" PRIu64
            " in %s cannot be restored completely. If the cluster is still running, back up again, "
            "which repairs that. Otherwise, restore an older backup with --until, or add --salvage",
            reader->backup->number, folder->path);
    return rv;
}

/* The copies of S3 objects in a backup. */
struct copies {
    bool included;
    uint64_t count, bytes;
};

static int copies_verify(const struct backup_folder *folder, uint64_t number, struct copies *out,
                         bool *damaged)
{
    struct inventory inventory = {0};
    struct pool pool;
    pool_init(&pool, folder);
    int err = pool_load_inventory(&pool, folder->path, number, &inventory);
    if (err == ERR_NOT_FOUND) {
        uint64_t marked;
        int list_err =
            folder_newest_file(folder, folder->path, INVENTORY_MARKER_SUFFIX, number, &marked);
        if (list_err != 0) return folder_fail(folder, folder->path, list_err);
        if (marked != number) return 0;
    }
    /* In a bucket, one listing saves a request for the size of each copy. */
    if (err == 0 && folder->remote != NULL) err = pool_has_copies(&pool, &(bool){false});
    int rv = err == 0 ? 0 : pool_fail(&pool, err);
    *out = (struct copies){.included = true, .count = inventory.count};
    for (size_t i = 0; i < inventory.count && (err == 0 || folder_is_damage(folder, err)); i++) {
        output_progress("checking objects: %s so far", SIZE_TEXT(out->bytes));
        err = pool_check(&pool, &inventory.entries[i].id, &out->bytes);
        if (err != 0) rv = pool_fail(&pool, err);
    }
    free(inventory.entries);
    *damaged = rv != 0 && (err == 0 || folder_is_damage(folder, err));
    if (!*damaged || output_is_json()) return rv;
    return cli_fail(rv,
                    "backup %" PRIu64
                    " in %s cannot restore all its S3 objects. To copy them again, make another "
                    "backup. If the bucket has lost them too, "
                    "that backup fails and names them: restore them from the bucket's earlier "
                    "versions, or delete the messages that need them",
                    number, folder->path);
}

static int verify(const struct backup_folder *folder, const struct backup *backup,
                  int64_t revocations_ms, const struct verify_options *options, struct cold *cold,
                  bool *damaged)
{
    struct chain_reader reader = {
        .folder = folder, .backup = backup, .each_row = chain_pieces_row, .arg = &cold->pieces};
    char time[DATE_TEXT_BYTES], revoked[DATE_TEXT_BYTES];
    struct copies copies = {0};
    unsigned files_count = 0;
    uint64_t bytes = 0;
    /* The segments come first, because they are deleted soon after the next backups. */
    struct tail tail = {.until_ms = options->until_ms, .lenient = options->until_ms != 0};
    int rv = tail_read(folder, backup, &(struct segment_visitor){0}, &tail);
    *damaged = tail.damaged;
    if (rv != 0) return rv;
    cold->pieces = (struct chain_pieces){.each = piece_found, .arg = cold};
    cold_check_init(&cold->check, &cold->buckets.of[OBJECT_COLD]);
    rv = cold_finish(cold, backup,
                     files_verify(&reader, &cold->pieces, &files_count, &bytes, damaged));
    chain_pieces_reset(&cold->pieces);
    if (rv == 0 && !options->rows_only) rv = settings_verify(folder, backup->number);
    if (rv == 0 && !options->rows_only)
        rv = copies_verify(folder, backup->number, &copies, damaged);
    if (rv != 0) return rv;
    uint64_t omitted = omitted_count(folder, backup->number);
    output_result(json_pack("{s:I, s:o, s:I, s:i, s:i, s:I, s:I, s:o, s:b, s:o, s:o, s:I}",
                            "backup", (json_int_t)backup->number, "cluster",
                            json_sprintf("%016" PRIx64, backup->cluster), "time_ms",
                            (json_int_t)backup->time_ms, "partitions", backup->parts_count, "files",
                            files_count, "bytes", (json_int_t)bytes, "revocations_ms",
                            (json_int_t)revocations_ms, "cold_records",
                            json_of_uint(cold->check.records), "cold_checked", cold->checked,
                            "objects", json_of_uint(copies.count), "uploads_omitted",
                            json_of_uint(omitted), "continuous_ms", (json_int_t)tail.time_ms),
                  "backup %" PRIu64 " is intact: %" PRIu64
                  " file%s, %.1f MB, with every write acknowledged before %s\n"
                  "a restore will preserve deletions and revocations made before %s\n",
                  backup->number, PLURAL(files_count), (double)bytes / 1e6,
                  date_text(backup->time_ms, time), date_text(revocations_ms, revoked));
    if (tail.count > 0)
        output_text("the continuous backup extends it to %s\n", date_text(tail.time_ms, time));
    if (omitted > 0) output_text("it " BACKUP_OMITS, PLURAL(omitted));
    if (copies.included)
        output_text("it includes %" PRIu64 " S3 object%s, %s\n", PLURAL(copies.count),
                    SIZE_TEXT(copies.bytes));
    if (cold->check.records > 0 && (cold->checked || !copies.included))
        output_text("it needs %" PRIu64 " cold record%s from the bucket: %s\n",
                    PLURAL(cold->check.records),
                    cold->checked ? "all are intact" : "to check them, run this command on a node");
    return EXIT_FINE;
}

/* Record the result in the cluster. Call this only for the newest backup, because a damage report
 * makes the next backup reread and repair the existing files. */
static int record_result(struct cli *cli, const struct backup_folder *folder,
                         const struct backup *backup, bool damaged, int rv)
{
    cli->link->task->deadline_ms = RECORD_MS;
    if (damaged)
        return conditions_report_failure(cli->link, REPORT_BACKUP_DAMAGED, folder->path, rv);
    /* The backup is intact even if the cluster cannot record that. */
    if (rv == 0 && backup->cluster == client_cluster(cli->link->client))
        (void)!verified_record(cli->link, backup);
    if (rv == 0 && damage_is_reported(folder, folder->path))
        conditions_clear(cli->link, REPORT_BACKUP_DAMAGED);
    return scheduled_report(cli, SCHEDULED_VERIFY, rv);
}

/* A verification must also work while the cluster is down. */
static bool connect_if_up(struct cli *cli)
{
    struct survey survey;
    if (!machine_has("parley.ini") || cli_find_nodes(cli) != 0 || !machine_is_in(cli) ||
        survey_ask(cli, &survey) != 0)
        return false;
    bool is_up = survey_cluster(&survey) != 0;
    survey_free(&survey);
    cli->accepts_old_data = true;
    if (is_up && cli_connect(cli) == 0) return true;
    cli_disconnect(cli);
    return false;
}

static int verify_folder(struct cli *cli, const struct verify_options *options, const char *name,
                         struct backup *backup, bool *was_encrypted)
{
    struct backup_folder folder = {0};
    struct revocations revocations = {0};
    struct cold cold = {0};
    bool damaged = false;
    bool records =
        name == NULL && options->until_ms == 0 && !options->rows_only && connect_if_up(cli);
    int rv = records ? 0 : cli_start_loop(cli);
    if (rv == 0) rv = series_find(&options->folder, cli->link, name, options->until_ms, &folder);
    if (rv == 0) rv = folder_backup(&folder, options->until_ms, options->salvage, backup);
    if (rv == 0 && backup->number == 0)
        rv = cli_fail(
            EXIT_FAILED,
            "%s has no readable backup manifest: use `parley restore --salvage` with empty nodes",
            folder.path);
    if (rv == 0) rv = revocations_load(&folder, backup, &revocations);
    if (rv == 0 && was_encrypted != NULL) rv = at_rest_read(&folder, was_encrypted);
    if (rv == 0 && !options->rows_only) rv = cold_open(&cold, &folder, backup->number);
    if (rv == 0 && !options->salvage)
        rv = verify(&folder, backup, revocations.time_ms, options, &cold, &damaged);
    if (records) rv = record_result(cli, &folder, backup, damaged, rv);
    buckets_close(&cold.buckets);
    revocations_free(&revocations);
    folder_close(&folder);
    return rv;
}

int backup_verify(struct cli *cli, const struct folder_options *options, const char *name,
                  int64_t until_ms, bool salvage, struct backup *out, bool *was_encrypted)
{
    const struct verify_options all = {
        .folder = *options, .until_ms = until_ms, .rows_only = true, .salvage = salvage};
    int rv = verify_folder(cli, &all, name, out, was_encrypted);
    cli_disconnect(cli);
    return rv;
}

static int run(struct cli *cli)
{
    struct backup backup = {0};
    int rv = verify_folder(cli, cli->options, cli->words[0], &backup, NULL);
    backup_free(&backup);
    return rv;
}

const struct command COMMAND_BACKUP_VERIFY = {
    .name = "backup verify",
    .arguments = "[FOLDER]",
    .summary = "Check that the latest backup can be restored",
    .details =
        "The command reads every byte that a restore would read, and lists each damaged file. "
        "Without FOLDER, it checks this machine's repository, and records the result for `parley "
        "status` if the cluster is running.",
    .example = "parley backup verify recovery.json",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(verify_options, OPTIONS),
    .run = run,
};
