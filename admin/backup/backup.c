/* admin/backup/backup.c -- parley backup: copy all of a cluster's data to a folder.
 *
 * The command first verifies the last backup's files. For each partition, it then gets the current
 * Raft index from the leader, fetches the changed rows (from a follower if possible), writes them
 * to a file, and reads that file back. Writing the manifest completes the backup. Partition 0 is
 * copied first, so that the feed positions stored in it are never ahead of the other partitions.
 *
 * Failure modes: if a node fails, the partition is fetched from another node. After an
 * interruption, the next backup reuses complete files and deletes partial ones. If an earlier file
 * is missing or damaged, its data is copied again. */
#include <stdlib.h>

#include "admin/backup/chain.h"
#include "admin/backup/objects/copy.h"
#include "admin/backup/remote.h"
#include "admin/backup/repository/env_file.h"
#include "admin/backup/repository/erasure.h"
#include "admin/backup/repository/repository.h"
#include "admin/backup/revocations.h"
#include "admin/backup/rollback.h"
#include "admin/backup/scheduled.h"
#include "admin/backup/series.h"
#include "admin/backup/settings.h"
#include "admin/backup/transfer.h"
#include "admin/backup/verified.h"
#include "admin/cli/audit.h"
#include "admin/cli/dates.h"
#include "admin/cli/machine.h"
#include "admin/cli/size_text.h"
#include "admin/cli/sync.h"
#include "admin/cluster/advice.h"
#include "admin/cluster/backup_report.h"
#include "admin/cluster/conditions.h"
#include "admin/data/hot_rule.h"
#include "chatd/proto/json.h"
#include "raft/program/device.h"

enum {
    REQUEST_TIMEOUT_MS = 10000,
    /* The first retry delay is short, because a node prepares a small partition almost at once. */
    RETRY_MS_MIN = 10,
    /* The retry delay doubles up to this limit. Preparing a large partition takes minutes. */
    RETRY_MS_MAX = 500,
    LAG_MS = 20 * 1000, /* How long to wait for a lagging follower before trying another node. */
    /* The timeout for preparing rows: enough for a node to merge about 100 GB of runs. */
    PREPARE_TIMEOUT_MS = 2 * 3600 * 1000,
    RATE_MIB = 32, /* The default MiB per second. It leaves disk and network capacity for users. */
    /* Space to leave free on a disk that is shared with a node. A node rejects uploads when its
     * free space falls below RESERVE_BYTES + (its data size / 8). */
    RESERVE_BYTES = 768 << 20,
    ATTEMPTS_MAX = 3, /* Attempts per node. */
    /* From this version of the backup protocol on, a node needs no free space to send rows. */
    BACKUP_STREAMS = 2,
};

struct backup_options {
    struct folder_options folder;
    uint64_t every_s;
    uint64_t rate_mib;
    bool quick, full, monthly, new_folder;
    const char *settings, *objects;
};

static const struct command_option OPTIONS[] = {
    {"rate", "MIB", "Limit the transfer rate to MIB mebibytes per second",
     OPTION_NUMBER(backup_options, rate_mib, 1, 1000000, "MiB per second", RATE_MIB)},
    {"quick", NULL,
     "Check only the sizes of the files from earlier backups, instead of reading them",
     OPTION_FLAG(backup_options, quick)},
    {"full", NULL,
     "Copy all rows again, so that erased data goes when the earlier backups are deleted",
     OPTION_FLAG(backup_options, full)},
    {"monthly", NULL,
     "Write to a subfolder for this month, such as FOLDER/2026-12, and start another one after a "
     "restore",
     OPTION_FLAG(backup_options, monthly)},
    {"new-folder", NULL, "With --monthly, start another subfolder now, as after a rollback",
     OPTION_FLAG(backup_options, new_folder)},
    {"settings", "DIR",
     "Also back up the settings and secrets in DIR, such as /etc/parley (requires --key)",
     OPTION_NONEMPTY(backup_options, settings)},
    {"objects", "DIR",
     "Also back up cold history and uploads from the S3 buckets that logd.ini and chatd.ini in DIR "
     "name",
     OPTION_NONEMPTY(backup_options, objects)},
    {OPTION_EVERY(backup_options)},
    {OPTION_GROUP(backup_options, folder, FOLDER_OPTIONS)},
    {0},
};

struct job {
    struct cli *cli;
    const struct backup_options *options;
    struct cli_link *link;
    struct survey survey;
    struct backup_folder folder;
    struct repository repository;
    struct env_file *lock; /* The folder's lock, or NULL if it is not held. */
    struct backup backup;  /* The previous backup, updated in place to become the new one. */
    struct chain_reader reader;
    struct object_copy objects;
    /* The cluster may have been rolled back, so the folder's existing files cannot be reused. */
    bool rolled_back;
    unsigned written_count;
    uint64_t written_bytes;
    /* For rate limiting: when the transfer began, and the bytes transferred since then. */
    uint64_t since_ms, sent_bytes;
    uint64_t copied_bytes;
    struct window windows[NODES_MAX]; /* Each node's transfer window, indexed like cli->nodes. */
    /* Set to the folder's path if writing to it fails. This stops the retries, because fetching
     * from another node would not help. */
    const char *failed_path;
    bool quick; /* Check only the sizes of earlier backups' files, without reading them. */
    uint64_t reserve_bytes; /* The space to leave free if a node has its data on the same disk. */
};

SYNC_FUNCTION(ask_point, client_point)
SYNC_FUNCTION(ask_rows, client_rows)

/* ---- copying a partition's rows from one node ---- */

/* Ask a node to prepare a partition's rows for reading, and retry until they are ready. The node
 * returns ERR_BUSY while it flushes its memtable and prepares the rows. */
static int rows_open(struct job *job, struct client_rows *rows)
{
    uint64_t since_ms = env_now_ms(job->link->env), retry_ms = RETRY_MS_MIN;
    for (;;) {
        int err = ask_rows(job->link->task, client_rows_open, rows);
        uint64_t ms = env_now_ms(job->link->env) - since_ms;
        bool lags = err == ERR_NOT_FOUND && ms < LAG_MS;
        bool preparing = (err == ERR_BUSY || err == ERR_TIMEOUT) && ms < PREPARE_TIMEOUT_MS;
        if (!lags && !preparing) return err;
        cli_sleep(job->link, retry_ms);
        retry_ms = 2 * retry_ms < RETRY_MS_MAX ? 2 * retry_ms : RETRY_MS_MAX;
    }
}

static void throttle_transfer(struct job *job, uint64_t bytes)
{
    uint64_t rate = job->options->rate_mib * 1024 * 1024;
    uint64_t now_ms = env_now_ms(job->link->env);
    if (job->since_ms == 0) job->since_ms = now_ms;
    job->sent_bytes += bytes;
    uint64_t due_ms = job->since_ms + job->sent_bytes * 1000 / rate;
    if (due_ms > now_ms) cli_sleep(job->link, due_ms - now_ms);
}

struct rows_sink {
    struct job *job;
    struct backup_writer *writer;
    part_t part;
};

static int chunk_write(void *arg, struct slice bytes)
{
    const struct rows_sink *rows_sink = arg;
    struct job *job = rows_sink->job;
    int err = backup_rows_put(rows_sink->writer, bytes);
    if (err != 0) {
        if (err != ERR_CORRUPT) job->failed_path = job->folder.path;
        return err;
    }
    folder_progress(&job->copied_bytes, bytes.len, rows_sink->part, job->backup.parts_count);
    throttle_transfer(job, bytes.len);
    return 0;
}

static int rows_copy(struct job *job, struct client_rows *rows, struct backup_writer *writer)
{
    struct task *task = job->link->task;
    int err = transfer_fetch(task, &job->windows[rows->node], rows, chunk_write,
                             &(struct rows_sink){job, writer, rows->part});
    /* A final read at the end of the data tells the node that it can delete the prepared rows. */
    if (err == 0) (void)ask_rows(task, client_rows_read, rows);
    return err;
}

static uint64_t reserve_of(const struct job *job)
{
    char disk[DEVICE_ID_BYTES];
    uint64_t bytes = 0;
    if (job->folder.remote != NULL || device_id(job->folder.path, disk) == NULL) return 0;
    for (unsigned i = 0; i < job->cli->nodes_count; i++) {
        const json_t *node = job->survey.nodes[i].tree;
        const json_t *parts = json_object_get(node, "partitions");
        if (!json_is_text(json_object_get(node, "disk_id"), disk)) continue;
        if (bytes == 0) bytes = RESERVE_BYTES;
        for (size_t p = 0; p < json_array_size(parts); p++)
            bytes +=
                survey_number(json_object_get(json_array_get(parts, p), "store"), "runs_bytes") / 8;
    }
    return bytes;
}

static bool has_space(const struct job *job, uint64_t bytes)
{
    uint64_t free_bytes;
    return job->reserve_bytes == 0 ||
           env_disk_free(job->folder.env, job->folder.path, &free_bytes) != 0 ||
           free_bytes >= job->reserve_bytes + bytes;
}

static int fail_no_space(const struct job *job)
{
    return cli_fail(EXIT_FAILED,
                    "%s is on the same disk as the cluster's data, and the backup would leave less "
                    "than %s free: use another disk, or run `parley backup forget`",
                    job->folder.path, SIZE_TEXT(job->reserve_bytes));
}

static int rows_write(struct job *job, struct client_rows *rows, struct backup_link *link)
{
    struct backup_writer *writer;
    struct backup_rows head = {.cluster = job->backup.cluster,
                               .part = rows->part,
                               .from = rows->from,
                               .run_bytes = rows->run_bytes};
    struct buf facts = rows->answer; /* Take ownership, so the next response gets a new buffer. */
    struct reader r = reader_of(buf_bytes(&facts));
    rows->answer = (struct buf){0};
    facts_decode(&r, &head.facts);
    int err = reader_done(&r) && head.facts.index >= rows->at_least ? 0 : ERR_CORRUPT;
    if (err != 0) goto out;
    remote_expect(job->folder.remote, head.run_bytes);
    err = backup_rows_create(job->folder.env, job->folder.path, &job->folder.key,
                             job->backup.number, &head, &writer);
    if (err != 0) {
        job->failed_path = job->folder.path;
        goto out;
    }
    err = rows_copy(job, rows, writer);
    if (err != 0) {
        backup_rows_drop(writer);
        goto out;
    }
    err = backup_rows_end(writer, link);
    if (err != 0 && err != ERR_CORRUPT) job->failed_path = job->folder.path;
out:
    buf_free(&facts);
    return err;
}

/* ---- choosing a node, and retrying on the others ---- */

/* Returns the partition's leader, or 0 if no node reports one. */
static uint64_t leader_of(const struct job *job, part_t part)
{
    for (unsigned i = 0; i < job->cli->nodes_count; i++) {
        const json_t *parts = json_object_get(job->survey.nodes[i].tree, "partitions");
        uint64_t leader = survey_number(json_array_get(parts, part), "leader");
        if (leader != 0) return leader;
    }
    return 0;
}

static bool node_supports_backup(const struct job *job, unsigned place)
{
    return survey_number(job->survey.nodes[place].tree, "backup") > 0;
}

/* Whether the node can send rows. Nodes older than 0.4 first write the rows to their own disk, so
 * they cannot send while the disk is full. */
static bool node_can_send(const struct job *job, unsigned place)
{
    const json_t *node = job->survey.nodes[place].tree;
    return node_supports_backup(job, place) && (survey_number(node, "backup") >= BACKUP_STREAMS ||
                                                !json_is_true(json_object_get(node, "disk_low")));
}

/* Choose the node for this attempt. Try the followers first, in an order that varies by partition.
 * Then try the leader. Try the other nodes last, in case the partition has moved since the status
 * poll. */
static unsigned node_choose(const struct job *job, part_t part, unsigned try)
{
    unsigned count = job->cli->nodes_count, order[NODES_MAX], found = 0;
    uint64_t leader = leader_of(job, part);
    for (unsigned rank = 0; rank < 3; rank++)
        for (unsigned i = 0; i < count; i++) {
            unsigned place = (part + i) % count;
            if (!node_can_send(job, place)) continue;
            bool leads = survey_node(&job->survey, place) == leader;
            bool holds = survey_holds(&job->survey.nodes[place], part);
            if ((leads ? 1u : holds ? 0u : 2u) == rank) order[found++] = place;
        }
    CHECK(found > 0);
    return order[try % found];
}

/* Verify a new file by reading it back, and then add it to the partition's chain of files. */
static int verify_and_append(struct job *job, part_t number, const struct backup_link *link)
{
    char path[BACKUP_PATH_BYTES];
    backup_rows_path(path, job->folder.path, link->number, number);
    int err = chain_verify(&job->reader, number, link);
    if (err != 0) return folder_fail(&job->folder, path, err);
    chain_append(&job->backup.parts[number], link);
    job->written_count++;
    job->written_bytes += link->file_bytes;
    return 0;
}

/* Return the Raft index to copy from when a partition's chain has the maximum number of files. The
 * new file replaces all files from that index on, which shortens the chain.
 *
 * Always replace the newer half of the chain. If an older file is no larger than all later files
 * combined, start at that file instead. This way, each byte is recopied only a few times. */
static index_t merge_start(const struct backup_part *part)
{
    unsigned first = BACKUP_LINKS_MAX / 2;
    uint64_t later_bytes = 0;
    for (unsigned i = part->links_count; i-- > 0; later_bytes += part->links[i].file_bytes)
        if (i < first && part->links[i].file_bytes <= later_bytes) first = i;
    return part->links[first].from;
}

static int back_up_partition(struct job *job, part_t number)
{
    struct backup_part *part = &job->backup.parts[number];
    struct backup_link link;
    struct client_point point = {.part = number};
    int err = ask_point(job->link->task, client_point, &point);
    index_t index = point.index, from = backup_part_end(part);
    if (err != 0)
        return cli_fail(EXIT_FAILED, "cannot back up partition %u: %s", (unsigned)number,
                        err_text(err));
    if (index == from) return 0;
    if (index < from)
        from = 0;
    else if (part->links_count == BACKUP_LINKS_MAX)
        from = merge_start(part);
    for (unsigned try = 0; try < ATTEMPTS_MAX * job->cli->nodes_count; try++) {
        struct client_rows rows = {.node = node_choose(job, number, try),
                                   .part = number,
                                   .from = from,
                                   .at_least = index,
                                   .deadline_ms = REQUEST_TIMEOUT_MS};
        err = rows_open(job, &rows);
        bool fits = err != 0 || has_space(job, rows.run_bytes);
        if (err == 0 && fits) err = rows_write(job, &rows, &link);
        buf_free(&rows.answer);
        if (!fits) return fail_no_space(job);
        if (err == 0) return verify_and_append(job, number, &link);
        if (job->failed_path != NULL) return folder_fail(&job->folder, job->failed_path, err);
        if (err == ERR_ROLE) break;
    }
    return cli_fail(EXIT_FAILED, "cannot copy partition %u from any node: %s", (unsigned)number,
                    err_text(err));
}

/* ---- checking the existing backups ---- */

/* Find the files that the new backup can build on: the intact files of the previous backup, and any
 * complete files that an interrupted backup left. */
static int chains_check(struct job *job)
{
    struct backup *backup = &job->backup;
    job->reader =
        (struct chain_reader){.folder = &job->folder, .backup = backup, .quick = job->quick};
    int rv = rollback_check(&job->folder, &job->rolled_back);
    if (rv == 0 && (job->rolled_back || job->options->full)) {
        memset(backup->parts, 0, backup->parts_count * sizeof(backup->parts[0]));
        return 0;
    }
    for (unsigned i = 0; i < backup->parts_count && rv == 0; i++) {
        rv = chain_trim(&job->reader, (part_t)i, &backup->parts[i],
                        "copying this file's data again; earlier backups that need this file "
                        "cannot be restored");
        if (rv == 0)
            rv = chain_extend(&job->reader, (part_t)i, backup->number + 1, UINT64_MAX,
                              &backup->parts[i]);
    }
    chain_forget_files(&job->reader);
    return rv;
}

static int load_previous(struct job *job)
{
    char path[BACKUP_PATH_BYTES];
    struct backup *backup = &job->backup;
    uint64_t cluster = survey_cluster(&job->survey), damaged;
    unsigned parts_count = client_partitions(job->link->client);
    int rv = folder_readable(&job->folder, 0, backup, &damaged);
    if (rv != 0) return rv;
    backup_list_path(path, job->folder.path, damaged);
    if (damaged != 0) folder_warn(path, ERR_CORRUPT, "the new backup does not need it");
    if (backup->number == 0) {
        backup->cluster = cluster;
        backup->parts_count = parts_count;
        backup->parts = mem_zero(parts_count * sizeof(backup->parts[0]));
    }
    if (backup->cluster != cluster || backup->parts_count != parts_count)
        return folder_foreign(&job->folder, backup->cluster);
    return chains_check(job);
}

/* ---- making the backup ---- */

static int folder_lock_and_load(struct job *job)
{
    struct env *env = job->folder.env;
    const char *path = job->folder.path;
    struct backup_numbers numbers;
    int err = env_dir_make(env, path);
    if (err == 0) err = env_dir_lock(env, path, &job->lock);
    if (err == ERR_LOCKED)
        return cli_fail(EXIT_FAILED, "%s: another backup to this folder is in progress", path);
    if (err == 0) err = backup_numbers(env, path, &numbers);
    if (err != 0) return folder_fail(&job->folder, path, err);
    backup_tidy(env, path);
    job->reserve_bytes = reserve_of(job);
    job->quick =
        job->options->quick && !conditions_reported(job->link, REPORT_BACKUP_DAMAGED, path);
    int rv = load_previous(job);
    if (rv != 0) return rv;
    job->objects.previous = job->rolled_back || job->options->full ? 0 : job->backup.number;
    job->backup.number = numbers.any + 1;
    job->backup.level = survey_level(&job->survey);
    job->backup.time_ms = env_wall_ms(env);
    return 0;
}

static int copy_rows(struct job *job)
{
    int rv = 0;
    /* Record in the cluster that this backup has started. If a rollback is suspected, wait until
     * all rows are copied, because the record hides the rollback. If this backup were interrupted,
     * the next backup would wrongly reuse the old files. */
    if (job->rolled_back)
        fprintf(stderr,
                "parley: warning: making a full backup, because the cluster has no record of the "
                "last one: the cluster was rolled back or upgraded, its disk was full, or the "
                "folder was moved\n");
    else
        rv = rollback_mark(&job->folder, job->backup.number, false);
    for (unsigned i = 0; i < job->backup.parts_count && rv == 0; i++)
        rv = back_up_partition(job, (part_t)i);
    return rv == 0 ? rollback_mark(&job->folder, job->backup.number, true) : rv;
}

static int admit_object_bytes(void *job, uint64_t bytes)
{
    throttle_transfer(job, bytes);
    return has_space(job, bytes) ? 0 : fail_no_space(job);
}

static int copy_objects(struct job *job)
{
    job->since_ms = job->sent_bytes = 0;
    job->objects = (struct object_copy){.folder = &job->folder,
                                        .backup = &job->backup,
                                        .previous = job->objects.previous,
                                        .settings = job->options->objects,
                                        .quick = job->quick,
                                        .admit = admit_object_bytes,
                                        .arg = job};
    return (job->options->objects[0] != '\0' ? object_copy_run : object_copy_omit)(&job->objects);
}

/* Whether this command has read every file that the new backup needs. */
static bool is_verified(const struct job *job)
{
    for (unsigned i = 0; job->quick && i < job->backup.parts_count; i++)
        if (job->backup.parts[i].links[0].number != job->backup.number) return false;
    return !job->quick || job->objects.copied_count == job->objects.count;
}

static bool omits_cold_history(const struct job *job)
{
    struct hot_rule rules[HOT_KINDS];
    return job->options->objects[0] == '\0' && hot_rules_read(job->link, rules) == 0 &&
           hot_rules_any(rules);
}

/* Tell the cluster where the backup is. It is complete even if the cluster cannot record that. */
static int record_folder(const struct job *job)
{
    struct task *task = job->link->task;
    struct thinning_rules rules = {0};
    json_t *facts =
        db_json(task, json_pack("{s:I, s:o, s:b}", "time_ms", (json_int_t)job->backup.time_ms,
                                "uploads_omitted", json_of_uint(job->objects.omitted_count),
                                "cold_omitted", omits_cold_history(job)));
    if (scheduled_is_folder(task, job->cli->words[0])) (void)!scheduled_rules(task, &rules);
    int rv = erasure_forecast(&job->folder, &rules, job->options->monthly, facts);
    int err = repository_record(&job->folder, &job->repository, job->options->monthly,
                                json_incref(facts));
    if (err != 0 && err != ERR_LEVEL)
        folder_warn(job->folder.path, err, "`parley status` will not show this backup");
    return rv;
}

/* Rewrite the identity if someone has edited the rules in backup.env. Also do so with each full
 * backup, because a bucket's lifecycle rule may expire or archive old files. */
static int refresh_identity(const struct job *job)
{
    struct task *task = job->link->task;
    struct thinning_rules rules;
    struct repository latest;
    const char *keep = job->repository.keep;
    if (job->repository.id == 0) return 0;
    if (scheduled_is_folder(task, job->cli->words[0]) && backup_env_read(task).fault == NULL &&
        scheduled_rules(task, &rules))
        keep = thinning_text(task, &rules);
    if (job->objects.previous != 0 && strcmp(keep, job->repository.keep) == 0) return 0;
    int rv = repository_load(&job->folder, &latest); /* It may have changed during the backup. */
    if (rv != 0 || latest.id != job->repository.id ||
        latest.generation != job->repository.generation)
        return rv;
    latest.keep = keep;
    return repository_save(&job->folder, &latest);
}

static int record_success(struct job *job)
{
    struct backup_folder named = job->folder;
    named.path[named.root_len] = '\0';
    conditions_clear(job->link, REPORT_ROLLBACK);
    conditions_report_operator(job->cli);
    if (!is_verified(job)) return 0;
    if (conditions_reported(job->link, REPORT_BACKUP_DAMAGED, named.path))
        conditions_clear(job->link, REPORT_BACKUP_DAMAGED);
    return verified_record(job->link, &job->backup);
}

/* Make one backup. Save the revocations first: every backup needs them, and saving them detects a
 * rollback. Save them again just before the manifest, because copying may take hours. Unreadable
 * settings or S3 objects fail the command, but the cluster's data is still saved. */
static int backup_make(struct job *job)
{
    char path[BACKUP_PATH_BYTES];
    const struct backup_folder *folder = &job->folder;
    int64_t time_ms;
    struct audit *audit;
    int rv = folder_lock_and_load(job);
    if (rv == 0) rv = record_begin_copy(job->cli, job->link, "cluster.backup", "", "", &audit);
    if (rv != 0) return rv;
    rv = revocations_update(folder, job->rolled_back ? REVOCATIONS_REBUILD : REVOCATIONS_WAIT,
                            &time_ms);
    if (rv == 0) rv = copy_rows(job);
    int objects_rv = rv == 0 ? copy_objects(job) : 0;
    if (rv == 0) rv = revocations_update(folder, REVOCATIONS_WAIT, &time_ms);
    if (rv == 0) {
        backup_list_path(path, folder->path, job->backup.number);
        int err = backup_save(folder->env, folder->path, &folder->key, &job->backup);
        if (err != 0) rv = folder_fail(folder, path, err);
    }
    record_end(job->link, audit, rv == 0 ? 0 : ERR_CANCELED);
    if (rv == 0) rv = record_folder(job);
    if (rv == 0 && objects_rv == 0) rv = record_success(job);
    if (rv == 0 && job->options->settings[0] != '\0')
        rv = settings_save(folder, job->backup.number, job->options->settings);
    if (rv == 0) rv = refresh_identity(job);
    if (rv == 0 && objects_rv != 0)
        output_note("parley: backup %" PRIu64 " was saved, but without all its S3 objects\n",
                    job->backup.number);
    return rv != 0 ? rv : objects_rv;
}

static void backup_print(const struct job *job)
{
    char time[DATE_TEXT_BYTES];
    const struct backup *backup = &job->backup;
    const struct object_copy *objects = &job->objects;
    output_result(
        json_pack(
            "{s:I, s:o, s:I, s:i, s:i, s:I, s:o, s:o, s:o, s:o}", "backup",
            (json_int_t)backup->number, "cluster", json_sprintf("%016" PRIx64, backup->cluster),
            "time_ms", (json_int_t)backup->time_ms, "partitions", backup->parts_count, "files",
            job->written_count, "bytes", (json_int_t)job->written_bytes, "folder",
            json_of_text(slice_str(job->folder.path)), "objects", json_of_uint(objects->count),
            "objects_copied", json_of_uint(objects->copied_count), "uploads_omitted",
            json_of_uint(objects->omitted_count)),
        "backup %" PRIu64
        " contains every write acknowledged before %s\n"
        "copied %.1f MB of new data from %u of %" PRIu64 " partition%s\n",
        backup->number, date_text(backup->time_ms, time), (double)job->written_bytes / 1e6,
        job->written_count, PLURAL(backup->parts_count));
    if (job->options->monthly) output_text("it is in %s\n", job->folder.path);
    if (objects->omitted_count > 0)
        output_text("without --objects, it " BACKUP_OMITS, PLURAL(objects->omitted_count));
    if (job->options->objects[0] != '\0')
        output_text("it includes %" PRIu64 " S3 object%s; copied %" PRIu64 ", %s\n",
                    PLURAL(objects->count), objects->copied_count,
                    SIZE_TEXT(objects->copied_bytes));
    else if (omits_cold_history(job))
        output_text(
            "cold history is not copied without --objects: a restore needs its bucket too\n");
}

/* Poll all nodes. Fails if the listed ones belong to several clusters that are not superseded. */
static int nodes_poll(struct cli *cli, struct survey *survey)
{
    int rv = survey_make(cli, survey);
    if (rv != 0 || !survey->ambiguous) return rv;
    survey_free(survey);
    rv = survey_one_cluster(cli, survey);
    if (rv != 0) return rv;
    survey_free(survey);
    return survey_make(cli, survey);
}

static int nodes_check(const struct job *job)
{
    /* Refuse to back up during a restore, because the cluster may still contain messages and
     * accounts that were revoked. */
    if (job->survey.restoring) return cli_fail(EXIT_UNHEALTHY, ADVICE_RESTORE);
    /* Refuse to start until the cluster has an id, because every backup records it. */
    if (survey_cluster(&job->survey) == 0)
        return cli_fail(EXIT_UNHEALTHY,
                        "nothing to back up: none of the reachable nodes belongs to a cluster yet");
    for (unsigned i = 0; i < job->cli->nodes_count; i++)
        if (node_supports_backup(job, i)) return 0;
    return cli_fail(EXIT_FAILED,
                    "none of the reachable nodes supports backups: upgrade them to this version");
}

static int disks_check(const struct job *job)
{
    for (unsigned i = 0; i < job->cli->nodes_count; i++)
        if (node_can_send(job, i)) return 0;
    return cli_fail(EXIT_FAILED,
                    "all nodes have full disks, and need Parley 0.4 or later to be backed up like "
                    "that. Upgrade one, or stop logd and copy its data directory");
}

static int warn_of_months(const struct backup_folder *folder)
{
    struct series series;
    int rv = series_list_all(folder, &series);
    if (rv == 0 && series.count > 0)
        fprintf(stderr,
                "parley: warning: %s has monthly subfolders, so add --monthly: other commands use "
                "either those or the backups directly in it, whichever are newer\n",
                folder->path);
    free(series.names);
    return rv;
}

static void add_scheduled_contents(struct task *task, struct backup_options *options)
{
    if (options->settings[0] == '\0') options->settings = scheduled_setting(task, "SETTINGS");
    if (options->objects[0] == '\0') options->objects = scheduled_setting(task, "OBJECTS");
}

/* Check that the folder is this cluster's, and enter the subfolder for the backup. */
static int enter_destination(struct job *job, struct backup_options *options)
{
    struct backup_folder *folder = &job->folder;
    int rv = folder_find(&options->folder, job->link, job->cli->words[0], folder);
    if (rv == 0) rv = repository_load(folder, &job->repository);
    if (rv != 0) return rv;
    bool owned = job->repository.id != 0;
    options->monthly |= owned;
    if (owned && folder->key.given && scheduled_is_folder(job->link->task, job->cli->words[0]))
        add_scheduled_contents(job->link->task, options);
    rv = repository_check(
        folder, &job->repository,
        options->monthly && !options->new_folder ? REPOSITORY_A_BACKUP : REPOSITORY_ANYTHING);
    if (rv != 0) return rv;
    return options->monthly ? series_enter_current(folder, options->new_folder, owned)
                            : warn_of_months(folder);
}

static int run_with(struct cli *cli, struct backup_options *options)
{
    struct job job = {.cli = cli, .options = options};
    if (options->settings[0] != '\0' && options->folder.key[0] == '\0')
        return cli_fail(EXIT_USAGE, "--settings requires --key, because they include secrets");
    if (options->new_folder && !options->monthly)
        return cli_fail(EXIT_USAGE, "--new-folder requires --monthly");
    int rv = nodes_poll(cli, &job.survey);
    if (rv != 0) return rv;
    rv = nodes_check(&job);
    if (rv == 0) rv = disks_check(&job);
    if (rv == 0) rv = cli_connect(cli);
    job.link = cli->link;
    if (rv == 0) rv = enter_destination(&job, options);
    if (rv == 0) rv = backup_make(&job);
    /* An invalid line must be noticed, but should not cost a backup. */
    if (rv == 0 && (rv = scheduled_validate(job.link->task, cli->words[0])) != 0)
        output_note("parley: backup %" PRIu64
                    " was saved, but none is deleted until you correct that line\n",
                    job.backup.number);
    if (conditions_report_job(cli, REPORT_BACKUP_FAILED, options->every_s, rv) == 0)
        backup_print(&job);
    if (job.lock != NULL) env_file_close(job.folder.env, job.lock);
    folder_close(&job.folder);
    backup_free(&job.backup);
    survey_free(&job.survey);
    return rv;
}

/* Without FOLDER, do what parley-backup.service does. */
static int use_schedule(struct task *task, struct backup_options *options)
{
    const char *dir = scheduled_setting(task, "DIR");
    if (dir[0] == '\0')
        return cli_fail(EXIT_USAGE,
                        "backup needs FOLDER, because no readable backup.env names one");
    scheduled_options(task, dir, &options->folder);
    options->monthly = true;
    options->quick |= scheduled_is_on(scheduled_setting(task, "QUICK"));
    add_scheduled_contents(task, options);
    return 0;
}

static int run(struct cli *cli)
{
    struct backup_options options = *(const struct backup_options *)cli->options;
    struct scheduler scheduler = {0};
    struct task *memory = task_create(&scheduler);
    int rv = cli->words[0] == NULL ? use_schedule(memory, &options) : 0;
    if (rv == 0 && cli->words[0] == NULL) rv = machine_require_own(cli, "backup needs FOLDER");
    if (options.every_s > 0) options.quick |= scheduled_is_on(getenv("PARLEY_BACKUP_QUICK"));
    options.folder.writes = true;
    if (rv == 0) rv = run_with(cli, &options);
    task_destroy(memory);
    return rv;
}

const struct command COMMAND_BACKUP = {
    .name = "backup",
    .arguments = "[FOLDER]",
    .summary = "Back up the running cluster to a folder or an S3 bucket",
    .details =
        "The first backup in a folder is a full copy, and later ones add only what changed. FOLDER "
        "may be s3://BUCKET/NAME. Without FOLDER, the command uses the repository that `parley "
        "backup init` saved in /etc/parley/backup.env.",
    .example = "parley backup /var/backups/parley --monthly --key /etc/parley/backup.key",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(backup_options, OPTIONS),
    .run = run,
};
