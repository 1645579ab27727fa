/* admin/backup/recover.c -- parley cluster recover: a new cluster from the data folders of the
 * nodes that survived the loss of a majority.
 *
 * Each partition comes from the source whose log is the most up to date, as Raft defines that in
 * section 5.4.1: the later term, then the higher index. The rest is a restore (restore.h).
 * Failure modes: a damaged source, or a partition without one, stops the command before any node
 * is changed, unless --salvage accepts the loss. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "admin/backup/chain.h"
#include "admin/backup/restore.h"

enum { WHY_BYTES = 1600, WAIT_MS = 60 * 1000 };

/* ---- the folders ---- */

static bool is_same_folder(const char *a, const char *b)
{
    char *real_a = realpath(a, NULL), *real_b = realpath(b, NULL);
    bool same = real_a != NULL && real_b != NULL && strcmp(real_a, real_b) == 0;
    free(real_a);
    free(real_b);
    return same;
}

static int node_open(struct restoring *restoring, const char *name)
{
    char why[WHY_BYTES];
    struct cli named = {0};
    const char *problem;
    if (name[0] == '\0') return cli_fail(EXIT_USAGE, "the name of a data folder is empty");
    if (cli_set_dir(named.dir, name, &problem) != 0)
        return cli_fail(EXIT_USAGE, "%s: %s", name, problem);
    for (unsigned i = 0; i < restoring->nodes_count; i++)
        if (is_same_folder(named.dir, restoring->nodes[i].dir))
            return cli_fail(EXIT_USAGE, "%s is named twice", name);
    struct offline *node = &restoring->nodes[restoring->nodes_count];
    if (offline_open(restoring->link.env, named.dir, node, why, sizeof(why)) != 0)
        return cli_fail(EXIT_FAILED, "%s", why);
    restoring->nodes_count++;
    return 0;
}

/* All sources must be of one cluster. */
static int node_admit(struct restoring *restoring, const struct offline *node)
{
    struct backup *backup = &restoring->backup;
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
        restoring->folder.env != NULL ? restoring->folder.path : restoring->nodes[0].dir,
        backup->cluster);
}

/* ---- the source of a partition ---- */

static int damage_report(const struct cli *cli, const char *why)
{
    if (!cli->salvage) return cli_fail(EXIT_FAILED, "%s; add --salvage to go on without it", why);
    fprintf(stderr, "parley: warning: %s; skipping this replica\n", why);
    return 0;
}

struct verifying {
    struct env_work work;
    struct offline *node;
    part_t part;
    struct store_look look;
    char why[WHY_BYTES];
    int err;
    bool done;
};

static void verify_work(struct env_work *work)
{
    struct verifying *v = CONTAINER_OF(work, struct verifying, work);
    v->err = offline_part(v->node, v->part, true, &v->look, v->why, sizeof(v->why));
}

static void verify_done(struct env_work *work)
{
    CONTAINER_OF(work, struct verifying, work)->done = true;
}

/* On a worker, so that the connections to the new nodes stay alive. */
static void replica_verify(struct cli_link *link, struct verifying *v)
{
    v->work = (struct env_work){verify_work, verify_done, .class = ENV_CLASS_LONG};
    env_work_submit(link->env, NULL, &v->work);
    while (!v->done)
        (void)cli_run(link, &v->done, WAIT_MS);
}

static bool is_newer(const struct offline_end *a, const struct offline_end *b)
{
    return a->term != b->term ? a->term > b->term : a->index > b->index;
}

static int backup_end(struct restoring *restoring, part_t part, struct offline_end *out)
{
    char path[BACKUP_PATH_BYTES];
    const struct backup_part *chain = &restoring->backup.parts[part];
    const struct chain_reader reader = {
        .cli = restoring->cli, .folder = &restoring->folder, .backup = &restoring->backup};
    *out = (struct offline_end){.index = backup_part_end(chain)};
    if (chain->links_count == 0) return 0;
    int err = chain_last_entry(&reader, part, chain, &out->term, &out->time_ms);
    if (err == 0) return 0;
    backup_rows_path(path, restoring->folder.path, chain->links[chain->links_count - 1].number,
                     part);
    return folder_fail_salvage(&restoring->folder, path, err);
}

static void source_set(struct restoring *restoring, part_t part, struct offline *node,
                       const struct offline_end *end)
{
    struct restore_source *source = &restoring->sources[part];
    struct backup_part *chain = &restoring->backup.parts[part];
    source->node = node;
    /* The node has all that the backup has, so the backup's time holds for it, too. */
    if (end->time_ms > source->complete_ms) source->complete_ms = end->time_ms;
    chain->links_count = 0;
    chain_append(chain, &(struct backup_link){.to = end->index});
}

static int source_choose(struct restoring *restoring, part_t part)
{
    char why[WHY_BYTES];
    struct offline_end ends[NODES_MAX] = {{0}}, backed;
    int rv = backup_end(restoring, part, &backed);
    for (unsigned i = 0; i < restoring->nodes_count && rv == 0; i++)
        if (offline_end(&restoring->nodes[i], part, &ends[i], why, sizeof(why)) != 0)
            rv = damage_report(restoring->cli, why);
    while (rv == 0) {
        unsigned best = 0;
        for (unsigned i = 1; i < restoring->nodes_count; i++)
            if (is_newer(&ends[i], &ends[best])) best = i;
        if (ends[best].index == 0 || is_newer(&backed, &ends[best])) break;
        struct verifying verifying = {.node = &restoring->nodes[best], .part = part};
        replica_verify(&restoring->link, &verifying);
        if (verifying.err == 0) {
            source_set(restoring, part, verifying.node, &ends[best]);
            restoring->sources[part].committed = verifying.look.index;
            break;
        }
        rv = damage_report(restoring->cli, verifying.why);
        ends[best] = (struct offline_end){0};
    }
    return rv;
}

static int coverage_check(const struct restoring *restoring)
{
    char nodes[REPLICAS_TEXT_BYTES] = "";
    unsigned missing_count = 0, first = 0;
    for (unsigned i = 0; i < restoring->backup.parts_count; i++)
        if (restoring->backup.parts[i].links_count == 0 && missing_count++ == 0) first = i;
    if (missing_count == 0 || restoring->cli->salvage) return 0;
    const struct replicas *row = &restoring->nodes[0].identity.placement.parts[first];
    for (unsigned i = 0; i < row->count; i++)
        snprintf(nodes + strlen(nodes), sizeof(nodes) - strlen(nodes), "%s%u", i == 0 ? "" : ", ",
                 (unsigned)row->at[i].node);
    return cli_fail(EXIT_FAILED,
                    "these folders have no replica of %u of %u partitions (partition %u was on "
                    "nodes %s): name more folders, add --backup FOLDER, or add --salvage to start "
                    "those partitions empty",
                    missing_count, restoring->backup.parts_count, first, nodes);
}

static int plan(struct restoring *restoring)
{
    const struct cli *cli = restoring->cli;
    int rv = 0;
    for (unsigned i = 0; i < NODES_MAX && cli->words[i] != NULL && rv == 0; i++)
        rv = node_open(restoring, cli->words[i]);
    if (rv == 0 && cli->backup[0] != '\0') rv = restore_plan_backup(restoring, cli->backup);
    for (unsigned i = 0; i < restoring->nodes_count && rv == 0; i++)
        rv = node_admit(restoring, &restoring->nodes[i]);
    for (unsigned i = 0; i < restoring->backup.parts_count && rv == 0; i++)
        rv = source_choose(restoring, (part_t)i);
    restoring->mixed = true;
    return rv == 0 ? coverage_check(restoring) : rv;
}

int command_recover(struct cli *cli)
{
    struct restoring restoring;
    int rv = restore_open(cli, &restoring);
    if (rv != 0) return rv;
    rv = plan(&restoring);
    if (rv == 0) rv = restore_run(&restoring);
    restore_close(&restoring);
    return rv;
}
