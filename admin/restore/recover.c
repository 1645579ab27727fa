/* admin/restore/recover.c -- parley cluster recover: build a new cluster from the data directories
 * of the nodes that survived the loss of a majority.
 *
 * Each partition comes from the source with the most up-to-date log, as defined in section 5.4.1 of
 * the Raft paper: the later term wins, then the higher index. From there on, the command works like
 * a restore (restore.h).
 *
 * Failure modes: if a source is damaged, or a partition has no source, the command stops before it
 * changes any node, unless --salvage is given. */
#include <stdlib.h>

#include "admin/backup/chain.h"
#include "admin/backup/repository/recovery_file.h"
#include "admin/backup/repository/repository.h"
#include "admin/backup/scheduled.h"
#include "admin/backup/series.h"
#include "admin/cli/key_option.h"
#include "admin/cli/machine.h"
#include "admin/restore/restore.h"
#include "raft/program/drill.h"

enum { WHY_BYTES = 1600 };

struct recover_options {
    struct restore_options restore;
    const char *backup;
    struct key_options keys;
};

static const struct command_option OPTIONS[] = {
    {"backup", "FOLDER",
     "Also read the backup in FOLDER, and use it for a partition unless the data directories have "
     "a newer replica (default: this machine's repository)",
     OPTION_NONEMPTY(recover_options, backup)},
    {"revocations", "FOLDER",
     "Take the deletions and access revocations from FOLDER; 'none' reapplies nothing, and reads "
     "no backup without --backup (default: the --backup folder)",
     OPTION_NONEMPTY(recover_options, restore.revocations)},
    RESTORE_REPLICAS_OPTION(recover_options, restore.replicas),
    {"salvage", NULL,
     "Read a damaged write-ahead log up to the damage, and skip damaged replicas and backups; a "
     "partition with no readable copy starts empty",
     OPTION_FLAG(recover_options, restore.salvage)},
    {OPTION_GROUP(recover_options, keys, KEY_OPTIONS)},
    {OPTION_GROUP(recover_options, restore.folder, FOLDER_OPTIONS)},
    {0},
};

/* ---- opening the data directories ---- */

static bool is_same_folder(const char *a, const char *b)
{
    char *real_a = realpath(a, NULL), *real_b = realpath(b, NULL);
    bool same = real_a != NULL && real_b != NULL && strcmp(real_a, real_b) == 0;
    free(real_a);
    free(real_b);
    return same;
}

static int node_open(struct restore_job *job, const char *name, const struct data_keys *keys)
{
    char why[WHY_BYTES], dir[CLI_PATH_BYTES];
    if (name[0] == '\0') return cli_fail(EXIT_USAGE, "a data directory name is empty");
    if (cli_absolute(name, dir) != 0) return EXIT_USAGE;
    for (unsigned i = 0; i < job->nodes_count; i++)
        if (is_same_folder(dir, job->nodes[i].dir))
            return cli_fail(EXIT_USAGE, "%s is listed twice", name);
    struct offline *node = &job->nodes[job->nodes_count];
    if (offline_open(job->link.env, dir, keys, node, why, sizeof(why)) != 0)
        return cli_fail(EXIT_FAILED, "%s", why);
    job->nodes_count++;
    if (drill_is_cluster(node->identity.cluster))
        return cli_fail(EXIT_FAILED,
                        "%s belongs to a restore drill, which cannot become a real cluster: "
                        "restore the backup instead",
                        name);
    if (!node->salvaged) return 0;
    if (!job->options.salvage)
        return cli_fail(EXIT_FAILED, "%s; add --salvage to use the log up to the damage", why);
    fprintf(stderr,
            "parley: warning: %s; the writes after the damage are lost, unless another source has "
            "them\n",
            why);
    return 0;
}

/* Check that the node belongs to the same cluster as the other sources, and record its cluster
 * level. */
static int node_check_cluster(struct restore_job *job, const struct offline *node)
{
    struct backup *backup = &job->backup;
    if (backup->parts == NULL) {
        backup->cluster = node->identity.cluster;
        backup->parts_count = node->identity.parts_count;
        backup->parts = mem_zero(backup->parts_count * sizeof(backup->parts[0]));
    }
    if (node->identity.level > backup->level) backup->level = node->identity.level;
    if (node->identity.cluster == backup->cluster &&
        node->identity.parts_count == backup->parts_count)
        return 0;
    return cli_fail(
        EXIT_FAILED, "%s belongs to cluster %016" PRIx64 ", but %s belongs to %016" PRIx64,
        node->dir, node->identity.cluster,
        job->folder.env != NULL ? job->folder.path : job->nodes[0].dir, backup->cluster);
}

/* ---- choosing the source of each partition ---- */

static int damage_report(const struct restore_job *job, int err, const char *why)
{
    /* A missing key is not damage, so --salvage must not skip the replica. */
    if (err == ERR_DATA_KEY) return cli_fail(EXIT_FAILED, "%s", why);
    if (!job->options.salvage)
        return cli_fail(EXIT_FAILED, "%s; add --salvage to continue without it", why);
    fprintf(stderr, "parley: warning: %s; skipping this replica\n", why);
    return 0;
}

struct verify_job {
    struct offline *node;
    part_t part;
    struct store_inspect look;
    char why[WHY_BYTES];
    int err;
};

/* Runs on a background thread, so that the event loop can keep the connections to the new nodes
 * alive. */
static void verify_work(void *arg)
{
    struct verify_job *v = arg;
    v->err = offline_part(v->node, v->part, true, &v->look, v->why, sizeof(v->why));
}

static bool is_newer(const struct offline_end *a, const struct offline_end *b)
{
    return a->term != b->term ? a->term > b->term : a->index > b->index;
}

static int backup_end(struct restore_job *job, part_t part, struct offline_end *out)
{
    char path[BACKUP_PATH_BYTES];
    const struct backup_part *chain = &job->backup.parts[part];
    const struct chain_reader reader = {.folder = &job->folder, .backup = &job->backup};
    *out = (struct offline_end){.index = backup_part_end(chain)};
    if (chain->links_count == 0) return 0;
    int err = chain_last_entry(&reader, part, chain, &out->term, &out->time_ms);
    if (err == 0) return 0;
    chain_path(path, &job->folder, part, &chain->links[chain->links_count - 1]);
    return folder_fail_salvage(&job->folder, path, err);
}

static void source_set(struct restore_job *job, part_t part, struct offline *node,
                       const struct offline_end *end)
{
    struct restore_source *source = &job->sources[part];
    struct backup_part *chain = &job->backup.parts[part];
    source->node = node;
    source->last_ms = end->time_ms;
    /* Never lower complete_ms, because the node has everything that the backup has. */
    if (end->time_ms > source->complete_ms) source->complete_ms = end->time_ms;
    chain->links_count = 0;
    chain_append(chain, &(struct backup_link){.to = end->index});
}

static int source_choose(struct restore_job *job, part_t part)
{
    char why[WHY_BYTES];
    struct offline_end ends[NODES_MAX] = {{0}}, in_backup;
    int rv = backup_end(job, part, &in_backup);
    for (unsigned i = 0; i < job->nodes_count && rv == 0; i++) {
        int err = offline_end(&job->nodes[i], part, &ends[i], why, sizeof(why));
        if (err != 0) rv = damage_report(job, err, why);
    }
    while (rv == 0) {
        unsigned best = 0;
        for (unsigned i = 1; i < job->nodes_count; i++)
            if (is_newer(&ends[i], &ends[best])) best = i;
        if (ends[best].index == 0 || is_newer(&in_backup, &ends[best])) break;
        struct verify_job verify = {.node = &job->nodes[best], .part = part};
        task_offload(job->link.task, NULL, ENV_CLASS_LONG, verify_work, &verify);
        if (verify.err == 0) {
            source_set(job, part, verify.node, &ends[best]);
            job->sources[part].committed = verify.look.index;
            break;
        }
        rv = damage_report(job, verify.err, verify.why);
        ends[best] = (struct offline_end){0};
    }
    return rv;
}

static int coverage_check(const struct restore_job *job)
{
    char nodes[REPLICAS_TEXT_BYTES] = "";
    unsigned missing_count = 0, first = 0;
    for (unsigned i = 0; i < job->backup.parts_count; i++)
        if (job->backup.parts[i].links_count == 0 && missing_count++ == 0) first = i;
    if (missing_count == 0 || job->options.salvage) return 0;
    const struct replicas *row = &job->nodes[0].identity.placement.parts[first];
    for (unsigned i = 0; i < row->count; i++)
        snprintf(nodes + strlen(nodes), sizeof(nodes) - strlen(nodes), "%s%u", i == 0 ? "" : ", ",
                 (unsigned)row->at[i].node);
    return cli_fail(
        EXIT_FAILED,
        "%u of %" PRIu64
        " partition%s %s no replica in these folders (partition %u was on nodes %s): list "
        "more folders, add --backup FOLDER, or add --salvage to start those partitions empty",
        missing_count, PLURAL(job->backup.parts_count), missing_count == 1 ? "has" : "have", first,
        nodes);
}

/* Without --backup, use the folder of --revocations or this machine's repository, if its newest
 * backup is of the survivors' cluster. It may have acknowledged writes that they lack. */
static int plan_default_backup(struct restore_job *job)
{
    const char *revocations = job->options.revocations;
    const char *name = revocations[0] != '\0' ? revocations : NULL;
    struct backup_folder folder;
    struct backup newest = {0};
    uint64_t damaged = 0;
    if (strcmp(revocations, "none") == 0 || (name == NULL && !machine_has(RECOVERY_FILE) &&
                                             scheduled_folder(job->link.task)[0] == '\0'))
        return 0;
    int rv = series_find(&job->options.folder, &job->link, name, 0, &folder);
    if (rv == 0) rv = folder_readable(&folder, 0, &newest, &damaged);
    bool has_backup = damaged != 0 || newest.cluster == job->nodes[0].identity.cluster;
    if (rv == 0 && name == NULL && newest.number == 0 && !has_backup && !repository_exists(&folder))
        rv = cli_fail(EXIT_FAILED, "%s is empty: check that it is mounted", folder.path);
    if (rv != 0) {
        rv = cli_fail(rv,
                      "nothing was done, because only the backups can show whether the old cluster "
                      "is still running, or had newer data. If they are lost and so are the other "
                      "machines, add --revocations none");
    } else if (!has_backup && name == NULL) {
        rv = restore_await_silence(job, &folder);
        output_note("parley: %s has no backup of this cluster yet\n", folder.path);
    }
    backup_free(&newest);
    folder_close(&folder);
    return rv != 0 || !has_backup ? rv : restore_plan_backup(job, name);
}

static int plan(struct restore_job *job, const char *backup, const struct data_keys *keys)
{
    const struct cli *cli = job->cli;
    unsigned count = 0;
    int rv = 0;
    while (count < NODES_MAX && cli->words[count] != NULL)
        count++;
    job->nodes = mem_zero(count * sizeof(job->nodes[0]));
    for (unsigned i = 0; i < count && rv == 0; i++)
        rv = node_open(job, cli->words[i], keys);
    if (rv == 0)
        rv = backup[0] != '\0' ? restore_plan_backup(job, backup) : plan_default_backup(job);
    if (rv == 0 && strcmp(job->options.revocations, "none") != 0)
        rv = restore_require_former_silence(job, job->nodes[0].identity.cluster);
    if (rv == 0) rv = restore_require_majority_lost(job, &job->nodes[0].identity);
    for (unsigned i = 0; i < job->nodes_count && rv == 0; i++)
        rv = node_check_cluster(job, &job->nodes[i]);
    for (unsigned i = 0; i < job->backup.parts_count && rv == 0; i++)
        rv = source_choose(job, (part_t)i);
    job->mixed = true;
    return rv == 0 ? coverage_check(job) : rv;
}

static int run(struct cli *cli)
{
    const struct recover_options *options = cli->options;
    struct restore_job job;
    struct data_keys keys;
    int rv = key_options_read(&options->keys, &keys);
    if (rv == 0) rv = restore_open(cli, &options->restore, &job);
    if (rv != 0) return rv;
    job.was_encrypted = keys.current != KEY_ID_PLAIN;
    rv = plan(&job, options->backup, &keys);
    if (rv == 0) rv = restore_run(&job);
    if (rv == 0) output_json(restore_report(&job));
    restore_close(&job);
    return rv;
}

const struct command COMMAND_CLUSTER_RECOVER = {
    .name = "cluster recover",
    .arguments = "DIR ...",
    .arguments_max = NODES_MAX,
    .summary = "Build a new cluster from the surviving data directories after a majority is lost",
    .details =
        "Stop the surviving nodes and move their data directories aside. Then start logd with an "
        "empty data directory on every new node, and list all the new nodes in --nodes. Writes "
        "that reached only the lost nodes cannot be recovered. The new cluster supersedes the old "
        "one, whose nodes stop when they reach it.",
    .example =
        "parley cluster recover /var/lib/parley.old --nodes "
        "10.0.0.1:7001,10.0.0.2:7001,10.0.0.3:7001",
    .shared = CLI_NODES,
    COMMAND_OPTIONS(recover_options, OPTIONS),
    .run = run,
};
