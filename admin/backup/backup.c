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
#include "admin/backup/revocations.h"
#include "admin/backup/rollback.h"
#include "admin/backup/series.h"
#include "admin/backup/settings.h"
#include "admin/backup/transfer.h"
#include "admin/backup/verified.h"
#include "admin/cli/audit.h"
#include "admin/cli/dates.h"
#include "admin/cli/size_text.h"
#include "admin/cli/sync.h"
#include "admin/cluster/advice.h"
#include "admin/cluster/conditions.h"
#include "admin/data/hot_rule.h"
#include "chatd/proto/json.h"
#include "raft/program/device.h"

enum {
    ASK_MS = 10000,
    /* The first retry delay is short, because a node prepares a small partition almost at once. */
    ASK_AGAIN_MS_MIN = 10,
    /* The retry delay doubles up to this limit. Preparing a large partition takes minutes. */
    ASK_AGAIN_MS_MAX = 500,
    LAG_MS = 20 * 1000, /* How long to wait for a lagging follower before trying another node. */
    /* The timeout for preparing rows: enough for a node to merge about 100 GB of runs. */
    MAKE_MS = 2 * 3600 * 1000,
    RATE_MIB = 32, /* The default MiB per second. It leaves disk and network capacity for users. */
    /* Space to leave free on a disk that is shared with a node. A node rejects uploads when its
     * free space falls below RESERVE_BYTES + (its data size / 8). */
    RESERVE_BYTES = 768 << 20,
    TURNS_MAX = 3, /* Attempts per node. */
    /* From this version of the backup protocol on, a node needs no free space to send rows. */
    BACKUP_STREAMS = 2,
};

struct backup_options {
    struct folder_options folder;
    uint64_t rate_mib;
    bool quick, monthly, new_folder;
    const char *settings, *objects;
};

static const struct command_option OPTIONS[] = {
    {"rate", "MIB", "Limit the transfer rate to MIB mebibytes per second",
     OPTION_NUMBER(backup_options, rate_mib, 1, 1000000, "MiB per second", RATE_MIB)},
    {"quick", NULL,
     "Check only the sizes of the files from earlier backups, instead of reading them",
     OPTION_FLAG(backup_options, quick)},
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
    {OPTION_GROUP(backup_options, folder, FOLDER_OPTIONS)},
    {0},
};

struct backing {
    struct cli *cli;
    const struct backup_options *options;
    struct cli_link *link;
    struct survey survey;
    struct backup_folder folder;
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
    const char *broken;
    bool quick; /* Check only the sizes of earlier backups' files, without reading them. */
    uint64_t reserve_bytes; /* The space to leave free if a node has its data on the same disk. */
};

SYNC_FUNCTION(ask_point, client_point)
SYNC_FUNCTION(ask_rows, client_rows)

/* ---- copying a partition's rows from one node ---- */

/* Ask a node to prepare a partition's rows for reading, and retry until they are ready. The node
 * returns ERR_BUSY while it flushes its memtable and prepares the rows. */
static int rows_open(struct backing *backing, struct client_rows *rows)
{
    uint64_t since_ms = env_now_ms(backing->link->env), again_ms = ASK_AGAIN_MS_MIN;
    for (;;) {
        int err = ask_rows(backing->link->task, client_rows_open, rows);
        uint64_t ms = env_now_ms(backing->link->env) - since_ms;
        bool lags = err == ERR_NOT_FOUND && ms < LAG_MS;
        bool makes = (err == ERR_BUSY || err == ERR_TIMEOUT) && ms < MAKE_MS;
        if (!lags && !makes) return err;
        cli_sleep(backing->link, again_ms);
        again_ms = 2 * again_ms < ASK_AGAIN_MS_MAX ? 2 * again_ms : ASK_AGAIN_MS_MAX;
    }
}

static void throttle_transfer(struct backing *backing, uint64_t bytes)
{
    uint64_t rate = backing->options->rate_mib * 1024 * 1024;
    uint64_t now_ms = env_now_ms(backing->link->env);
    if (backing->since_ms == 0) backing->since_ms = now_ms;
    backing->sent_bytes += bytes;
    uint64_t due_ms = backing->since_ms + backing->sent_bytes * 1000 / rate;
    if (due_ms > now_ms) cli_sleep(backing->link, due_ms - now_ms);
}

struct copying {
    struct backing *backing;
    struct backup_writer *writer;
    part_t part;
};

static int chunk_write(void *arg, struct slice bytes)
{
    const struct copying *copying = arg;
    struct backing *backing = copying->backing;
    int err = backup_rows_put(copying->writer, bytes);
    if (err != 0) {
        if (err != ERR_CORRUPT) backing->broken = backing->folder.path;
        return err;
    }
    folder_progress(&backing->copied_bytes, bytes.len, copying->part, backing->backup.parts_count);
    throttle_transfer(backing, bytes.len);
    return 0;
}

static int rows_copy(struct backing *backing, struct client_rows *rows,
                     struct backup_writer *writer)
{
    struct task *task = backing->link->task;
    int err = transfer_fetch(task, &backing->windows[rows->node], rows, chunk_write,
                             &(struct copying){backing, writer, rows->part});
    /* A final read at the end of the data tells the node that it can delete the prepared rows. */
    if (err == 0) (void)ask_rows(task, client_rows_read, rows);
    return err;
}

static uint64_t reserve_of(const struct backing *backing)
{
    char disk[DEVICE_ID_BYTES];
    uint64_t bytes = 0;
    if (backing->folder.remote != NULL || device_id(backing->folder.path, disk) == NULL) return 0;
    for (unsigned i = 0; i < backing->cli->nodes_count; i++) {
        const json_t *node = backing->survey.nodes[i].tree;
        const json_t *parts = json_object_get(node, "partitions");
        if (!json_is_text(json_object_get(node, "disk_id"), disk)) continue;
        if (bytes == 0) bytes = RESERVE_BYTES;
        for (size_t p = 0; p < json_array_size(parts); p++)
            bytes +=
                survey_number(json_object_get(json_array_get(parts, p), "store"), "runs_bytes") / 8;
    }
    return bytes;
}

static bool has_room(const struct backing *backing, uint64_t bytes)
{
    uint64_t free_bytes;
    return backing->reserve_bytes == 0 ||
           env_disk_free(backing->folder.env, backing->folder.path, &free_bytes) != 0 ||
           free_bytes >= backing->reserve_bytes + bytes;
}

static int fail_no_space(const struct backing *backing)
{
    return cli_fail(EXIT_FAILED,
                    "%s is on the same disk as the cluster's data, and the backup would leave less "
                    "than %s free: use another disk, or run `parley backup forget`",
                    backing->folder.path, SIZE_TEXT(backing->reserve_bytes));
}

static int rows_write(struct backing *backing, struct client_rows *rows, struct backup_link *link)
{
    struct backup_writer *writer;
    struct backup_rows head = {.cluster = backing->backup.cluster,
                               .part = rows->part,
                               .from = rows->from,
                               .run_bytes = rows->run_bytes};
    struct buf facts = rows->answer; /* Take ownership, so the next response gets a new buffer. */
    struct reader r = reader_of(buf_bytes(&facts));
    rows->answer = (struct buf){0};
    facts_decode(&r, &head.facts);
    int err = reader_done(&r) && head.facts.index >= rows->at_least ? 0 : ERR_CORRUPT;
    if (err != 0) goto out;
    remote_expect(backing->folder.remote, head.run_bytes);
    err = backup_rows_create(backing->folder.env, backing->folder.path, &backing->folder.key,
                             backing->backup.number, &head, &writer);
    if (err != 0) {
        backing->broken = backing->folder.path;
        goto out;
    }
    err = rows_copy(backing, rows, writer);
    if (err != 0) {
        backup_rows_drop(writer);
        goto out;
    }
    err = backup_rows_end(writer, link);
    if (err != 0 && err != ERR_CORRUPT) backing->broken = backing->folder.path;
out:
    buf_free(&facts);
    return err;
}

/* ---- choosing a node, and retrying on the others ---- */

/* Returns the partition's leader, or 0 if no node reports one. */
static uint64_t leader_of(const struct backing *backing, part_t part)
{
    for (unsigned i = 0; i < backing->cli->nodes_count; i++) {
        const json_t *parts = json_object_get(backing->survey.nodes[i].tree, "partitions");
        uint64_t leader = survey_number(json_array_get(parts, part), "leader");
        if (leader != 0) return leader;
    }
    return 0;
}

static bool node_serves(const struct backing *backing, unsigned place)
{
    return survey_number(backing->survey.nodes[place].tree, "backup") > 0;
}

/* Whether the node can send rows. Nodes older than 0.4 first write the rows to their own disk, so
 * they cannot send while the disk is full. */
static bool node_can_send(const struct backing *backing, unsigned place)
{
    const json_t *node = backing->survey.nodes[place].tree;
    return node_serves(backing, place) && (survey_number(node, "backup") >= BACKUP_STREAMS ||
                                           !json_is_true(json_object_get(node, "disk_low")));
}

/* Choose the node for this attempt: first the followers (rotated by partition), then the leader,
 * then nodes that may have received the partition since the status poll. */
static unsigned node_choose(const struct backing *backing, part_t part, unsigned try)
{
    unsigned count = backing->cli->nodes_count, order[NODES_MAX], found = 0;
    uint64_t leader = leader_of(backing, part);
    for (unsigned rank = 0; rank < 3; rank++)
        for (unsigned i = 0; i < count; i++) {
            unsigned place = (part + i) % count;
            if (!node_can_send(backing, place)) continue;
            bool leads = survey_node(&backing->survey, place) == leader;
            bool holds = survey_holds(&backing->survey.nodes[place], part);
            if ((leads ? 1u : holds ? 0u : 2u) == rank) order[found++] = place;
        }
    CHECK(found > 0);
    return order[try % found];
}

/* Verify a new file by reading it back, and then add it to the partition's chain of files. */
static int link_keep(struct backing *backing, part_t number, const struct backup_link *link)
{
    char path[BACKUP_PATH_BYTES];
    backup_rows_path(path, backing->folder.path, link->number, number);
    int err = chain_verify(&backing->reader, number, link);
    if (err != 0) return folder_fail(&backing->folder, path, err);
    chain_append(&backing->backup.parts[number], link);
    backing->written_count++;
    backing->written_bytes += link->file_bytes;
    return 0;
}

/* Return the Raft index to copy from when a partition's chain has the maximum number of files. The
 * new file replaces all files from that index on, which shortens the chain. Starting at the oldest
 * file that is no larger than all later files combined means that each byte is recopied only a few
 * times. */
static index_t merge_start(const struct backup_part *part)
{
    unsigned first = BACKUP_LINKS_MAX / 2;
    uint64_t later_bytes = 0;
    for (unsigned i = part->links_count; i-- > 0; later_bytes += part->links[i].file_bytes)
        if (i < first && part->links[i].file_bytes <= later_bytes) first = i;
    return part->links[first].from;
}

static int back_up_partition(struct backing *backing, part_t number)
{
    struct backup_part *part = &backing->backup.parts[number];
    struct backup_link link;
    struct client_point point = {.part = number};
    int err = ask_point(backing->link->task, client_point, &point);
    index_t index = point.index, from = backup_part_end(part);
    if (err != 0)
        return cli_fail(EXIT_FAILED, "cannot back up partition %u: %s", (unsigned)number,
                        err_text(err));
    if (index == from) return 0;
    if (index < from)
        from = 0;
    else if (part->links_count == BACKUP_LINKS_MAX)
        from = merge_start(part);
    for (unsigned try = 0; try < TURNS_MAX * backing->cli->nodes_count; try++) {
        struct client_rows rows = {.node = node_choose(backing, number, try),
                                   .part = number,
                                   .from = from,
                                   .at_least = index,
                                   .deadline_ms = ASK_MS};
        err = rows_open(backing, &rows);
        bool fits = err != 0 || has_room(backing, rows.run_bytes);
        if (err == 0 && fits) err = rows_write(backing, &rows, &link);
        buf_free(&rows.answer);
        if (!fits) return fail_no_space(backing);
        if (err == 0) return link_keep(backing, number, &link);
        if (backing->broken != NULL) return folder_fail(&backing->folder, backing->broken, err);
        if (err == ERR_ROLE) break;
    }
    return cli_fail(EXIT_FAILED, "cannot copy partition %u from any node: %s", (unsigned)number,
                    err_text(err));
}

/* ---- checking the existing backups ---- */

/* Find the files that the new backup can build on: the intact files of the previous backup, and any
 * complete files that an interrupted backup left. */
static int chains_check(struct backing *backing)
{
    struct backup *backup = &backing->backup;
    backing->reader = (struct chain_reader){
        .folder = &backing->folder, .backup = backup, .quick = backing->quick};
    int rv = rollback_check(&backing->folder, &backing->rolled_back);
    if (rv == 0 && backing->rolled_back) {
        memset(backup->parts, 0, backup->parts_count * sizeof(backup->parts[0]));
        return 0;
    }
    for (unsigned i = 0; i < backup->parts_count && rv == 0; i++) {
        rv = chain_trim(&backing->reader, (part_t)i, &backup->parts[i],
                        "copying this file's data again; earlier backups that need this file "
                        "cannot be restored");
        if (rv == 0)
            rv = chain_extend(&backing->reader, (part_t)i, backup->number + 1, UINT64_MAX,
                              &backup->parts[i]);
    }
    chain_forget_files(&backing->reader);
    return rv;
}

static int last_load(struct backing *backing)
{
    char path[BACKUP_PATH_BYTES];
    struct backup *backup = &backing->backup;
    uint64_t cluster = survey_cluster(&backing->survey), damaged;
    unsigned parts_count = client_partitions(backing->link->client);
    int rv = folder_readable(&backing->folder, 0, backup, &damaged);
    if (rv != 0) return rv;
    backup_list_path(path, backing->folder.path, damaged);
    if (damaged != 0) folder_warn(path, ERR_CORRUPT, "the new backup does not need it");
    if (backup->number == 0) {
        backup->cluster = cluster;
        backup->parts_count = parts_count;
        backup->parts = mem_zero(parts_count * sizeof(backup->parts[0]));
    }
    if (backup->cluster != cluster || backup->parts_count != parts_count)
        return folder_foreign(&backing->folder, backup->cluster);
    return chains_check(backing);
}

/* ---- making the backup ---- */

static int folder_take(struct backing *backing)
{
    struct env *env = backing->folder.env;
    const char *path = backing->folder.path;
    struct backup_numbers numbers;
    int err = env_dir_make(env, path);
    if (err == 0) err = env_dir_lock(env, path, &backing->lock);
    if (err == ERR_LOCKED)
        return cli_fail(EXIT_FAILED, "%s: another backup to this folder is in progress", path);
    if (err == 0) err = backup_numbers(env, path, &numbers);
    if (err != 0) return folder_fail(&backing->folder, path, err);
    backup_tidy(env, path);
    backing->reserve_bytes = reserve_of(backing);
    backing->quick =
        backing->options->quick && !conditions_reported(backing->link, REPORT_BACKUP_DAMAGED, path);
    int rv = last_load(backing);
    if (rv != 0) return rv;
    backing->objects.previous = backing->rolled_back ? 0 : backing->backup.number;
    backing->backup.number = numbers.any + 1;
    backing->backup.level = survey_level(&backing->survey);
    backing->backup.time_ms = env_wall_ms(env);
    return 0;
}

static int copy_rows(struct backing *backing)
{
    int rv = 0;
    /* Record in the cluster that this backup has started, except after a rollback. In that case the
     * record must wait until all rows are copied, or else an interruption would let the next backup
     * reuse the old files. */
    if (backing->rolled_back)
        fprintf(stderr,
                "parley: warning: making a full backup, because the cluster has no record of the "
                "last one: the cluster was rolled back or upgraded, its disk was full, or the "
                "folder was moved\n");
    else
        rv = rollback_mark(&backing->folder, backing->backup.number, false);
    for (unsigned i = 0; i < backing->backup.parts_count && rv == 0; i++)
        rv = back_up_partition(backing, (part_t)i);
    return rv == 0 ? rollback_mark(&backing->folder, backing->backup.number, true) : rv;
}

static int admit_object_bytes(void *backing, uint64_t bytes)
{
    throttle_transfer(backing, bytes);
    return has_room(backing, bytes) ? 0 : fail_no_space(backing);
}

static int copy_objects(struct backing *backing)
{
    if (backing->options->objects[0] == '\0') return 0;
    backing->since_ms = backing->sent_bytes = 0;
    backing->objects = (struct object_copy){.folder = &backing->folder,
                                            .backup = &backing->backup,
                                            .previous = backing->objects.previous,
                                            .settings = backing->options->objects,
                                            .quick = backing->quick,
                                            .admit = admit_object_bytes,
                                            .arg = backing};
    return object_copy_run(&backing->objects);
}

/* Whether this command has read every file that the new backup needs. */
static bool is_verified(const struct backing *backing)
{
    for (unsigned i = 0; backing->quick && i < backing->backup.parts_count; i++)
        if (backing->backup.parts[i].links[0].number != backing->backup.number) return false;
    return !backing->quick || backing->objects.copied_count == backing->objects.count;
}

static int record_success(struct backing *backing)
{
    struct backup_folder named = backing->folder;
    named.path[named.root_len] = '\0';
    conditions_clear(backing->link, REPORT_ROLLBACK);
    conditions_report_operator(backing->cli);
    if (!is_verified(backing)) return 0;
    if (conditions_reported(backing->link, REPORT_BACKUP_DAMAGED, named.path))
        conditions_clear(backing->link, REPORT_BACKUP_DAMAGED);
    return verified_record(backing->link, &backing->backup);
}

/* Make one backup. The revocations are saved first, so that every backup has them and a rollback is
 * detected. They are saved again just before the manifest, because copying may take hours. If the
 * settings or S3 objects cannot be read, the command fails, but only after it has saved the
 * cluster's data. */
static int backup_make(struct backing *backing)
{
    char path[BACKUP_PATH_BYTES];
    const struct backup_folder *folder = &backing->folder;
    int64_t time_ms;
    struct audit *audit;
    int rv = folder_take(backing);
    if (rv == 0)
        rv = record_begin_copy(backing->cli, backing->link, "cluster.backup", "", "", &audit);
    if (rv != 0) return rv;
    rv = revocations_update(folder, backing->rolled_back ? REVOCATIONS_REBUILD : REVOCATIONS_WAIT,
                            &time_ms);
    if (rv == 0) rv = copy_rows(backing);
    int objects_rv = rv == 0 ? copy_objects(backing) : 0;
    if (rv == 0) rv = revocations_update(folder, REVOCATIONS_WAIT, &time_ms);
    if (rv == 0) {
        backup_list_path(path, folder->path, backing->backup.number);
        int err = backup_save(folder->env, folder->path, &folder->key, &backing->backup);
        if (err != 0) rv = folder_fail(folder, path, err);
    }
    record_end(backing->link, audit, rv == 0 ? 0 : ERR_CANCELED);
    if (rv == 0 && objects_rv == 0) rv = record_success(backing);
    if (rv == 0 && backing->options->settings[0] != '\0')
        rv = settings_save(folder, backing->backup.number, backing->options->settings);
    if (rv == 0 && objects_rv != 0)
        output_note("parley: backup %" PRIu64 " was saved, but without all its S3 objects\n",
                    backing->backup.number);
    return rv != 0 ? rv : objects_rv;
}

static void backup_print(const struct backing *backing)
{
    char time[DATE_TEXT_BYTES];
    const struct backup *backup = &backing->backup;
    const struct object_copy *objects = &backing->objects;
    output_result(
        json_pack(
            "{s:I, s:o, s:I, s:i, s:i, s:I, s:o, s:o, s:o}", "backup", (json_int_t)backup->number,
            "cluster", json_sprintf("%016" PRIx64, backup->cluster), "time_ms",
            (json_int_t)backup->time_ms, "partitions", backup->parts_count, "files",
            backing->written_count, "bytes", (json_int_t)backing->written_bytes, "folder",
            json_of_text(slice_str(backing->folder.path)), "objects", json_of_uint(objects->count),
            "objects_copied", json_of_uint(objects->copied_count)),
        "backup %" PRIu64
        " contains every write acknowledged before %s\n"
        "copied %.1f MB of new data from %u of %" PRIu64 " partition%s\n",
        backup->number, date_text(backup->time_ms, time), (double)backing->written_bytes / 1e6,
        backing->written_count, PLURAL(backup->parts_count));
    if (backing->options->monthly) output_text("it is in %s\n", backing->folder.path);
    struct hot_rule rules[HOT_KINDS];
    if (backing->options->objects[0] != '\0')
        output_text("it includes %" PRIu64 " S3 object%s; copied %" PRIu64 ", %s\n",
                    PLURAL(objects->count), objects->copied_count,
                    SIZE_TEXT(objects->copied_bytes));
    else if (hot_rules_read(backing->link, rules) == 0 && hot_rules_any(rules))
        output_text(
            "cold history is not copied without --objects: a restore needs its bucket too\n");
}

static int nodes_check(const struct backing *backing)
{
    char conflict[SURVEY_CONFLICT_BYTES];
    if (backing->survey.ambiguous && survey_conflict(&backing->survey, conflict))
        return cli_fail(EXIT_UNHEALTHY, "nothing was done: %s", conflict);
    /* Refuse to back up during a restore, because the cluster may still contain messages and
     * accounts that were revoked. */
    if (backing->survey.restoring) return cli_fail(EXIT_UNHEALTHY, ADVICE_RESTORE);
    /* Refuse to start until the cluster has an id, because every backup records it. */
    if (survey_cluster(&backing->survey) == 0)
        return cli_fail(EXIT_UNHEALTHY,
                        "nothing to back up: none of the reachable nodes belongs to a cluster yet");
    for (unsigned i = 0; i < backing->cli->nodes_count; i++)
        if (node_serves(backing, i)) return 0;
    return cli_fail(EXIT_FAILED,
                    "none of the reachable nodes supports backups: upgrade them to this version");
}

static int disks_check(const struct backing *backing)
{
    for (unsigned i = 0; i < backing->cli->nodes_count; i++)
        if (node_can_send(backing, i)) return 0;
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

static int run(struct cli *cli)
{
    const struct backup_options *options = cli->options;
    struct backing backing = {.cli = cli, .options = options};
    if (options->settings[0] != '\0' && options->folder.key[0] == '\0')
        return cli_fail(EXIT_USAGE, "--settings requires --key, because they include secrets");
    if (options->new_folder && !options->monthly)
        return cli_fail(EXIT_USAGE, "--new-folder requires --monthly");
    int rv = survey_make(cli, &backing.survey);
    if (rv != 0) return rv;
    rv = nodes_check(&backing);
    if (rv == 0) rv = disks_check(&backing);
    if (rv == 0) rv = cli_connect(cli);
    backing.link = cli->link;
    if (rv == 0)
        rv = folder_find(&backing.options->folder, cli->link, cli->words[0], &backing.folder);
    if (rv == 0 && options->monthly)
        rv = series_enter_current(&backing.folder, options->new_folder);
    if (rv == 0 && !options->monthly) rv = warn_of_months(&backing.folder);
    if (rv == 0) rv = backup_make(&backing);
    if (conditions_report_job(cli, REPORT_BACKUP_FAILED, rv) == 0) backup_print(&backing);
    if (backing.lock != NULL) env_file_close(backing.folder.env, backing.lock);
    folder_close(&backing.folder);
    backup_free(&backing.backup);
    survey_free(&backing.survey);
    return rv;
}

const struct command COMMAND_BACKUP = {
    .name = "backup",
    .arguments = "FOLDER",
    .summary = "Back up the running cluster to a folder or an S3 bucket",
    .details =
        "The first backup in a folder is a full copy, and later ones add only what changed. FOLDER "
        "may be s3://BUCKET/NAME.",
    .example = "parley backup /var/backups/parley --monthly --key /etc/parley/backup.key",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(backup_options, OPTIONS),
    .run = run,
};
