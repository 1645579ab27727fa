/* admin/backup/backup.c -- parley backup: everything that a cluster stores, in a
 * folder.
 *
 * Happy path: verify the files of the last backup -> ask the leader of a partition how far it is ->
 * fetch the rows that changed since those files from another node's disk -> one file for each
 * partition, which is read back -> the list, which makes it complete. Partition 0 is first: what it
 * says of others (how far feeds have read) is never ahead of them. Failure modes: a node that fails
 * is left, and the partition had from another one. What was interrupted leaves whole files, which
 * the next backup goes on behind, and half ones, which it deletes. What a missing or damaged file
 * held is copied again. */
#include <stdlib.h>

#include "admin/backup/chain.h"
#include "admin/backup/remote.h"
#include "admin/backup/revocations.h"
#include "admin/backup/rollback.h"
#include "admin/backup/transfer.h"
#include "admin/backup/verified.h"
#include "admin/cli/audit.h"
#include "admin/cli/dates.h"
#include "admin/cli/survey.h"
#include "admin/cli/sync.h"
#include "admin/cluster/advice.h"
#include "admin/data/hot_rule.h"

enum {
    ASK_MS = 10000,
    ASK_AGAIN_MS_MIN = 10,     /* It doubles: small partitions are ready at once, */
    ASK_AGAIN_MS_MAX = 500,    /* others take minutes. */
    LAG_MS = 20 * 1000,        /* A follower that is further behind is left alone. */
    MAKE_MS = 2 * 3600 * 1000, /* A node merges a partition's runs: some 100 GB in that time. */
    RATE_MIB = 32,             /* A second: leaves disks and network to people. */
    TURNS_MAX = 3,             /* How often each node is tried. */
};

struct backup_options {
    struct folder_options folder;
    uint64_t rate_mib;
    bool quick;
};

static const struct command_option OPTIONS[] = {
    {"rate", "MIB", "Limit the transfer rate to MIB mebibytes per second",
     OPTION_NUMBER(backup_options, rate_mib, 1, 1000000, "MiB per second", RATE_MIB)},
    {"quick", NULL,
     "Check only the sizes of the files from earlier backups, instead of reading them",
     OPTION_FLAG(backup_options, quick)},
    {OPTION_GROUP(backup_options, folder, FOLDER_OPTIONS)},
    {0},
};

struct backing {
    struct cli *cli;
    const struct backup_options *options;
    struct cli_link *link;
    struct survey survey;
    struct backup_folder folder;
    struct env_file *lock; /* Of the folder; NULL: not taken. */
    struct backup backup;  /* What was there, and becomes the new one. */
    struct chain_reader reader;
    bool rolled_back; /* Nothing in the folder can be built on. */
    unsigned written_count;
    uint64_t written_bytes;
    uint64_t since_ms, sent_bytes; /* For the rate. */
    uint64_t copied_bytes;
    struct window windows[NODES_MAX]; /* Indexed like cli->nodes. */
    const char *broken; /* A file here could not be written: then no other node helps. */
};

SYNC_FUNCTION(ask_point, client_point)
SYNC_FUNCTION(ask_rows, client_rows)

/* ---- the rows of a partition, from one node ---- */

/* The node makes them first; it says BUSY meanwhile, and while it writes what it has in memory. */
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

static void rate_keep(struct backing *backing, uint64_t bytes)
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
    rate_keep(backing, bytes.len);
    return 0;
}

static int rows_copy(struct backing *backing, struct client_rows *rows,
                     struct backup_writer *writer)
{
    struct task *task = backing->link->task;
    int err = transfer_fetch(task, &backing->windows[rows->node], rows, chunk_write,
                             &(struct copying){backing, writer, rows->part});
    if (err == 0) (void)ask_rows(task, client_rows_read, rows); /* It may delete them now. */
    return err;
}

static int rows_write(struct backing *backing, struct client_rows *rows, struct backup_link *link)
{
    struct backup_writer *writer;
    struct backup_rows head = {.cluster = backing->backup.cluster,
                               .part = rows->part,
                               .from = rows->from,
                               .run_bytes = rows->run_bytes};
    struct buf facts = rows->answer; /* The next answer gets memory of its own. */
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

/* ---- from any node ---- */

/* Who leads it, as the nodes say; 0: nobody knows. */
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

/* The node to try: followers come first, another one for each partition; then the leader; then
 * those that may have got the partition since the survey. */
static unsigned node_choose(const struct backing *backing, part_t part, unsigned try)
{
    unsigned count = backing->cli->nodes_count, order[NODES_MAX], found = 0;
    uint64_t leader = leader_of(backing, part);
    for (unsigned rank = 0; rank < 3; rank++)
        for (unsigned i = 0; i < count; i++) {
            unsigned place = (part + i) % count;
            if (!node_serves(backing, place)) continue;
            bool leads = survey_node(&backing->survey, place) == leader;
            bool holds = survey_holds(&backing->survey.nodes[place], part);
            if ((leads ? 1u : holds ? 0u : 2u) == rank) order[found++] = place;
        }
    CHECK(found > 0);
    return order[try % found];
}

/* Read the new file back before a list names it. */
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

static int part_back(struct backing *backing, part_t number)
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
    if (index < from || part->links_count == BACKUP_LINKS_MAX) from = 0;
    for (unsigned try = 0; try < TURNS_MAX * backing->cli->nodes_count; try++) {
        struct client_rows rows = {.node = node_choose(backing, number, try),
                                   .part = number,
                                   .from = from,
                                   .at_least = index,
                                   .deadline_ms = ASK_MS};
        err = rows_open(backing, &rows);
        if (err == 0) err = rows_write(backing, &rows, &link);
        buf_free(&rows.answer);
        if (err == 0) return link_keep(backing, number, &link);
        if (backing->broken != NULL) return folder_fail(&backing->folder, backing->broken, err);
        if (err == ERR_ROLE) break;
    }
    return cli_fail(EXIT_FAILED, "cannot copy partition %u from any node: %s", (unsigned)number,
                    err_text(err));
}

/* ---- what is there already ---- */

/* Keep only the files that are intact, and add those that an interrupted backup left. */
static int chains_check(struct backing *backing)
{
    struct backup *backup = &backing->backup;
    backing->reader = (struct chain_reader){
        .folder = &backing->folder, .backup = backup, .quick = backing->options->quick};
    int rv = rollback_check(&backing->folder, &backing->rolled_back);
    if (rv == 0 && backing->rolled_back) {
        fprintf(stderr,
                "parley: warning: making a full backup, because the cluster has no record of the "
                "last one: the cluster was rolled back or upgraded, or the folder was moved\n");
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

/* ---- all of it ---- */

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
    int rv = last_load(backing);
    if (rv != 0) return rv;
    backing->backup.number = numbers.any + 1;
    backing->backup.level = survey_level(&backing->survey);
    backing->backup.time_ms = env_wall_ms(env);
    return 0;
}

/* The revocations come first, so that no backup is without them; and last, for that may be hours
 * later. */
static int backup_make(struct backing *backing)
{
    char path[BACKUP_PATH_BYTES];
    int64_t time_ms;
    struct audit *audit;
    int rv = folder_take(backing);
    if (rv != 0) return rv;
    rv = record_begin(backing->cli, backing->link, "cluster.backup", "", "", &audit);
    if (rv != 0) return rv;
    rv = revocations_update(
        &backing->folder, backing->rolled_back ? REVOCATIONS_REBUILD : REVOCATIONS_WAIT, &time_ms);
    /* After a rollback, the mark must not vouch for the old files until they are superseded. */
    if (rv == 0 && !backing->rolled_back)
        rv = rollback_mark(&backing->folder, backing->backup.number, false);
    for (unsigned i = 0; i < backing->backup.parts_count && rv == 0; i++)
        rv = part_back(backing, (part_t)i);
    if (rv == 0) rv = rollback_mark(&backing->folder, backing->backup.number, true);
    if (rv == 0) {
        backup_list_path(path, backing->folder.path, backing->backup.number);
        int err = backup_save(backing->folder.env, backing->folder.path, &backing->folder.key,
                              &backing->backup);
        if (err != 0) rv = folder_fail(&backing->folder, path, err);
    }
    if (rv == 0) rv = revocations_update(&backing->folder, REVOCATIONS_WAIT, &time_ms);
    record_end(backing->link, audit, rv == 0 ? 0 : ERR_CANCELED);
    if (rv == 0 && !backing->options->quick) rv = verified_record(backing->link, &backing->backup);
    return rv;
}

static void backup_print(const struct backing *backing)
{
    char time[DATE_TEXT_BYTES];
    const struct backup *backup = &backing->backup;
    output_result(json_pack("{s:I, s:o, s:I, s:i, s:i, s:I}", "backup", (json_int_t)backup->number,
                            "cluster", json_sprintf("%016" PRIx64, backup->cluster), "time_ms",
                            (json_int_t)backup->time_ms, "partitions", backup->parts_count, "files",
                            backing->written_count, "bytes", (json_int_t)backing->written_bytes),
                  "backup %" PRIu64
                  " contains every write acknowledged before %s\n"
                  "copied %.1f MB of new data from %u of %" PRIu64 " partition%s\n",
                  backup->number, date_text(backup->time_ms, time),
                  (double)backing->written_bytes / 1e6, backing->written_count,
                  PLURAL(backup->parts_count));
    struct hot_rule rules[HOT_KINDS];
    if (hot_rules_read(backing->link, rules) == 0 && hot_rules_any(rules))
        output_text("cold history is not copied: a restore needs its bucket too\n");
}

static int nodes_check(const struct backing *backing)
{
    char conflict[SURVEY_CONFLICT_BYTES];
    if (backing->survey.ambiguous && survey_conflict(&backing->survey, conflict))
        return cli_fail(EXIT_UNHEALTHY, "nothing was done: %s", conflict);
    /* Such a cluster may still have messages and accounts that were revoked. */
    if (backing->survey.restoring) return cli_fail(EXIT_UNHEALTHY, ADVICE_RESTORE);
    /* If the cluster were created while this command connects, the backup would lack its id. */
    if (survey_cluster(&backing->survey) == 0)
        return cli_fail(EXIT_UNHEALTHY,
                        "nothing to back up: none of the reachable nodes belongs to a cluster yet");
    for (unsigned i = 0; i < backing->cli->nodes_count; i++)
        if (node_serves(backing, i)) return 0;
    return cli_fail(EXIT_FAILED,
                    "none of the reachable nodes supports backups: upgrade them to this version");
}

static int run(struct cli *cli)
{
    struct backing backing = {.cli = cli, .options = cli->options};
    int rv = survey_make(cli, &backing.survey);
    if (rv != 0) return rv;
    rv = nodes_check(&backing);
    if (rv == 0) rv = cli_connect(cli);
    backing.link = cli->link;
    if (rv == 0)
        rv = folder_find(&backing.options->folder, cli->link, cli->words[0], &backing.folder);
    if (rv == 0) rv = backup_make(&backing);
    if (rv == 0) backup_print(&backing);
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
    .example = "parley backup /var/backups/parley --key /etc/parley/backup.key",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(backup_options, OPTIONS),
    .run = run,
};
