/* admin/backup/restore.c -- parley restore: a new cluster with everything that a backup has.
 *
 * Happy path: the first node gets the rows, partition by partition, in the steps of
 * raft/wire/seed.h -> it becomes the only member of a new cluster -> the other nodes join, as those
 * do that lost their disk, and have all from the first -> what was revoked since the backup is
 * revoked again -> notifications are moved behind it all -> RESTORE_DONE lets front-ends in.
 * Failure modes: run it again. Until the first node is formed nothing counts; afterwards it goes on
 * with that cluster. `parley cluster replace` brings in a node that was missed. */
#include <inttypes.h>
#include <stdio.h>

#include "admin/backup/hush.h"
#include "admin/backup/revocations.h"
#include "admin/data/sync.h"
#include "admin/form.h"
#include "admin/record.h"
#include "admin/survey.h"
#include "raft/client/restored.h"

#define RESTORE_OF \
    "of" /* Beside RESTORE_DONE: u64 this cluster, the old one, the backup's number. */

enum {
    STEP_MS = 30 * 1000,
    AGAIN_MS = 10,
    LOOK_MS = 250,
    TELL_MS = 5000,
    SILENT_MS = 60 * 1000, /* Nobody tells how far the others are. */
};

struct restoring {
    struct cli *cli;
    struct cli_link link;
    struct backup_folder folder;
    struct backup backup;
    struct revocations revocations; /* time_ms 0: none are wanted. */
    struct redone redone;
    struct folder_progress progress;
    uint64_t cluster; /* The new one; 0: an earlier run has formed it. */
};

/* ---- one step ---- */

struct stepping {
    struct client_seed request;
    bool done;
    int err;
};

static void step_told(struct client_seed *request, int err)
{
    struct stepping *stepping = CONTAINER_OF(request, struct stepping, request);
    stepping->err = err;
    stepping->done = true;
}

/* Repeated while the node is busy: its disk sets the pace. */
static int step_take(struct restoring *restoring, const struct seed *seed)
{
    const bool never = false;
    for (;;) {
        struct stepping stepping = {
            .request = {.node = 0, .seed = *seed, .deadline_ms = STEP_MS, .done = step_told}};
        client_seed(restoring->link.client, &stepping.request);
        CHECK(cli_run(&restoring->link, &stepping.done, 4 * STEP_MS));
        if (stepping.err != ERR_BUSY) return stepping.err;
        (void)cli_run(&restoring->link, &never, AGAIN_MS);
    }
}

static int step_finish(struct restoring *restoring, enum seed_step step)
{
    int err = step_take(restoring, &(struct seed){.step = step});
    return err == 0 ? step_take(restoring, &(struct seed){.step = SEED_WAIT}) : err;
}

/* ---- the rows ---- */

/* The message about what did not work: a file here, or the node. */
static int fail(const struct backup_folder *folder, const char *path, int here, int there)
{
    if (here != 0) return folder_fail(folder, path, here);
    return cli_fail(EXIT_FAILED, "the first node did not take %s: %s", path, err_text(there));
}

static int rows_send(struct restoring *restoring, part_t part, const struct backup_link *link)
{
    char path[BACKUP_PATH_BYTES];
    struct backup_reader *reader;
    const struct backup_rows *rows;
    const struct backup_folder *folder = &restoring->folder;
    struct env *env = folder->env;
    struct buf facts = {0};
    struct slice bytes = {0};
    int there = 0;
    backup_rows_path(path, folder->path, link->number, part);
    int here =
        backup_rows_open(env, folder->path, &folder->key, link->number, part, link, &reader, &rows);
    if (here != 0) return fail(folder, path, here, 0);
    facts_encode(&rows->facts, &facts);
    there = step_take(
        restoring,
        &(struct seed){.step = SEED_LINK, .from = link->from, .bytes = buf_bytes(&facts)});
    buf_free(&facts);
    while (there == 0) {
        here = backup_rows_next(reader, &bytes);
        if (here != 0 || bytes.len == 0) break;
        there = step_take(restoring, &(struct seed){.step = SEED_BYTES, .bytes = bytes});
        folder_progress(restoring->cli, env, &restoring->progress, bytes.len, part,
                        restoring->backup.parts_count);
    }
    backup_rows_close(reader);
    if (here == 0 && there == 0) there = step_finish(restoring, SEED_TAKE);
    return here == 0 && there == 0 ? 0 : fail(folder, path, here, there);
}

static int part_send(struct restoring *restoring, part_t number, unsigned level)
{
    const struct backup_part *part = &restoring->backup.parts[number];
    int err = step_take(
        restoring,
        &(struct seed){
            .step = SEED_PART, .cluster = restoring->cluster, .part = number, .from = level});
    int rv = 0;
    for (unsigned i = 0; i < part->links_count && err == 0 && rv == 0; i++)
        rv = rows_send(restoring, number, &part->links[i]);
    if (err == 0 && rv == 0) err = step_finish(restoring, SEED_END);
    if (err != 0)
        rv = cli_fail(EXIT_FAILED, "the first node did not take partition %u: %s", (unsigned)number,
                      err_text(err));
    return rv;
}

static int rows_fill(void *arg, uint64_t cluster, unsigned level)
{
    struct restoring *restoring = arg;
    int rv = 0;
    restoring->cluster = cluster;
    for (unsigned i = 0; i < restoring->backup.parts_count && rv == 0; i++)
        rv = part_send(restoring, (part_t)i, level);
    return rv;
}

/* ---- the other nodes ---- */

/* In how many partitions every node votes, and nobody else. */
static unsigned parts_whole(const struct survey *survey, unsigned nodes_count)
{
    unsigned count = 0;
    size_t k;
    const json_t *part;
    json_array_foreach(json_object_get(survey->nodes[0].tree, "partitions"), k, part)
    {
        if (json_array_size(json_object_get(part, "voters")) == nodes_count &&
            json_is_false(json_object_get(part, "changing")))
            count++;
    }
    return count;
}

/* One that belongs to no cluster; 0: there is none. */
static uint64_t node_missed(const struct survey *survey)
{
    for (unsigned i = 0; i < survey->cli->nodes_count; i++)
        if (json_is_null(json_object_get(survey->nodes[i].tree, "cluster")))
            return survey_number(survey->nodes[i].tree, "node");
    return 0;
}

static int members_wait(struct restoring *restoring)
{
    const bool never = false;
    const struct cli *cli = restoring->cli;
    struct env *env = restoring->link.env;
    uint64_t heard_ms = env_now_ms(env), told_ms = heard_ms;
    for (;;) {
        struct survey survey;
        int rv = survey_ask(restoring->cli, &survey);
        if (rv != 0) return rv;
        unsigned count = parts_whole(&survey, cli->nodes_count);
        uint64_t now_ms = env_now_ms(env);
        uint64_t missed = node_missed(&survey);
        if (survey.nodes[0].tree != NULL) heard_ms = now_ms;
        survey_free(&survey);
        if (count == restoring->backup.parts_count) return 0;
        if (missed != 0 && restoring->cluster == 0)
            return cli_fail(EXIT_UNHEALTHY,
                            "node %" PRIu64 " has no data: `parley cluster replace %" PRIu64
                            "`, then restore again",
                            missed, missed);
        if (now_ms - heard_ms > SILENT_MS)
            return cli_fail(EXIT_UNHEALTHY, "the first node does not answer any more: see its log");
        if (!cli->json && now_ms - told_ms > TELL_MS) {
            told_ms = now_ms;
            fprintf(stderr, "%u of %u partitions are on all nodes\n", count,
                    restoring->backup.parts_count);
        }
        (void)cli_run(&restoring->link, &never, LOOK_MS);
    }
}

/* ---- before anything is served ---- */

static int cluster_fail(int err)
{
    return cli_fail(EXIT_FAILED, "the restore is not finished, run it again: %s", err_text(err));
}

/* Whether the attribute of RESTORE_STREAM is this cluster's, not one that came with the backup. */
static int mark_read(struct cli_link *link, const char *key, struct buf *value, bool *ours)
{
    int err = sync_attribute(link, slice_str(RESTORE_STREAM), slice_str(key), value);
    *ours = err == 0 && value->len >= 8 && get_u64(value->data) == client_cluster(link->client);
    return err == 0 || err == ERR_NOT_FOUND ? 0 : cluster_fail(err);
}

static int mark_write(struct cli_link *link, const char *key, struct slice value)
{
    const struct txn_set set = {.key = slice_str(key), .value = value};
    int err = sync_txn(
        link, &(struct txn){.stream = slice_str(RESTORE_STREAM), .sets = &set, .sets_count = 1});
    return err == 0 ? 0 : cluster_fail(err);
}

/* Whether the first node belongs to a cluster that a restore has formed, and not finished. */
static int unfinished_find(struct restoring *restoring, bool *unfinished)
{
    struct survey survey;
    struct buf value = {0};
    struct cli_link *link = &restoring->link;
    bool done = true;
    int rv = survey_ask(restoring->cli, &survey);
    if (rv != 0) return rv;
    bool member = json_is_string(json_object_get(survey.nodes[0].tree, "cluster"));
    survey_free(&survey);
    if (member) rv = form_wait_leaders(link, NULL, NULL);
    if (member && rv == 0 && client_epoch(link->client) != 1)
        rv = mark_read(link, RESTORE_DONE, &value, &done);
    buf_free(&value);
    *unfinished = !done;
    return rv;
}

/* The revocations go by the backup: a later one would leave out some that these data lack. */
static int origin_keep(struct restoring *restoring)
{
    uint8_t origin[24];
    struct buf value = {0};
    bool ours;
    put_u64(origin, client_cluster(restoring->link.client));
    put_u64(origin + 8, restoring->backup.cluster);
    put_u64(origin + 16, restoring->backup.number);
    int rv = mark_read(&restoring->link, RESTORE_OF, &value, &ours);
    bool same = client_partitions(restoring->link.client) == restoring->backup.parts_count &&
                (!ours || slice_equal(buf_bytes(&value), (struct slice){origin, sizeof(origin)}));
    buf_free(&value);
    if (rv != 0) return rv;
    if (same)
        return mark_write(&restoring->link, RESTORE_OF, (struct slice){origin, sizeof(origin)});
    return cli_fail(
        EXIT_FAILED,
        "these nodes have another backup than %" PRIu64
        " of this folder: name that one (--until), or stop them, empty their folders, start them",
        restoring->backup.number);
}

static int restore_finish(struct restoring *restoring)
{
    char time[FOLDER_TIME_BYTES], how[FOLDER_TIME_BYTES + 32];
    uint8_t cluster[8];
    struct cli_link *link = &restoring->link;
    struct audit *audit;
    folder_time(restoring->backup.time_ms, time);
    snprintf(how, sizeof(how), "%s%s", time,
             restoring->revocations.time_ms == 0 ? ", without revocations" : "");
    int rv = record_begin(restoring->cli, link, "cluster.restore", "", how, &audit);
    if (rv != 0) return rv;
    int err = revocations_redo(link, &restoring->revocations, &restoring->backup,
                               restoring->cli->json, &restoring->redone);
    if (err == 0) err = hush(link);
    record_end(link, audit, err);
    if (err != 0) return cluster_fail(err);
    put_u64(cluster, client_cluster(link->client));
    return mark_write(link, RESTORE_DONE, (struct slice){cluster, sizeof(cluster)});
}

/* ---- all of it ---- */

static int revocations_take(struct restoring *restoring)
{
    const struct cli *cli = restoring->cli;
    struct backup_folder other;
    if (strcmp(cli->revocations, "none") == 0) return 0;
    if (cli->revocations[0] == '\0')
        return revocations_load(&restoring->folder, &restoring->backup, &restoring->revocations);
    int rv = folder_find(cli, &restoring->link, cli->revocations, &other);
    if (rv == 0) rv = revocations_load(&other, &restoring->backup, &restoring->revocations);
    folder_close(&other);
    return rv;
}

static int restore(struct restoring *restoring)
{
    char cluster[17];
    const struct backup *backup = &restoring->backup;
    bool unfinished = false;
    int rv = folder_backup(restoring->cli, &restoring->folder, &restoring->backup);
    if (rv == 0) rv = revocations_take(restoring);
    if (rv == 0) rv = unfinished_find(restoring, &unfinished);
    if (rv == 0 && !unfinished)
        rv = form_filled(restoring->cli, &restoring->link, backup->level, backup->parts_count,
                         rows_fill, restoring, cluster);
    if (rv == 0) rv = form_wait_leaders(&restoring->link, NULL, NULL);
    if (rv == 0) rv = origin_keep(restoring);
    if (rv == 0) rv = members_wait(restoring);
    return rv == 0 ? restore_finish(restoring) : rv;
}

static void restore_print(const struct restoring *restoring)
{
    char time[FOLDER_TIME_BYTES], revoked[FOLDER_TIME_BYTES];
    const struct redone *redone = &restoring->redone;
    uint64_t cluster = client_cluster(restoring->link.client);
    folder_time(restoring->backup.time_ms, time);
    folder_time(restoring->revocations.time_ms, revoked);
    if (restoring->cli->json) {
        printf("{\"cluster\":\"%016" PRIx64 "\",\"nodes\":%u,\"backup\":%" PRIu64
               ",\"time_ms\":%" PRId64 ",\"revocations_ms\":%" PRId64 ",\"messages\":%" PRIu64
               ",\"members\":%" PRIu64 ",\"accounts\":%" PRIu64 ",\"erased\":%" PRIu64 "}\n",
               cluster, restoring->cli->nodes_count, restoring->backup.number,
               restoring->backup.time_ms, restoring->revocations.time_ms, redone->messages_count,
               redone->members_count, redone->accounts_count, redone->erased_count);
        return;
    }
    printf("cluster %016" PRIx64 " of %" PRIu64
           " node%s has everything that was acknowledged before %s\n",
           cluster, PLURAL(restoring->cli->nodes_count), time);
    if (restoring->revocations.time_ms == 0)
        printf("what was deleted, erased or ended since then is back\n");
    else
        printf("revoked again, as of %s: %" PRIu64 " messages deleted, %" PRIu64
               " members removed or lowered, access of %" PRIu64 " users changed, %" PRIu64
               " erased\n",
               revoked, redone->messages_count, redone->members_count, redone->accounts_count,
               redone->erased_count);
}

int command_restore(struct cli *cli)
{
    struct restoring restoring = {.cli = cli};
    if (cli->nodes_count == 0)
        return cli_fail(EXIT_USAGE,
                        "--nodes HOST:PORT,... must name every node of the new cluster");
    if (cli->nodes_count % 2 == 0)
        return cli_fail(EXIT_USAGE, "--nodes names %u nodes: a cluster has an odd number",
                        cli->nodes_count);
    int rv = cli_open(cli, &restoring.link, false);
    if (rv != 0) return rv;
    rv = folder_find(cli, &restoring.link, cli->words[0], &restoring.folder);
    if (rv == 0) rv = restore(&restoring);
    if (rv == 0) restore_print(&restoring);
    folder_close(&restoring.folder);
    cli_close(&restoring.link);
    revocations_free(&restoring.revocations);
    backup_free(&restoring.backup);
    return rv;
}
