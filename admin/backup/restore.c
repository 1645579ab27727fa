/* admin/backup/restore.c -- parley restore: a new cluster with everything that a backup has.
 *
 * Happy path: the first node gets the rows, partition by partition, in the steps of
 * raft/wire/seed.h -> it becomes the only member of a new cluster -> the other nodes join, as those
 * do that lost their disk, and have all from the first.
 * Failure modes: until the first node is formed nothing counts: run it again. Afterwards the
 * cluster goes on by itself, and `parley cluster replace` brings in a node that was missed. */
#include <inttypes.h>
#include <stdio.h>

#include "admin/backup/folder.h"
#include "admin/form.h"
#include "admin/record.h"
#include "admin/survey.h"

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
    struct folder_progress progress;
    uint64_t cluster; /* The new one. */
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
static int fail(const char *path, int here, int there)
{
    if (here != 0) return folder_fail(path, here);
    return cli_fail(EXIT_FAILED, "the first node did not take %s: %s", path, err_text(there));
}

static int rows_send(struct restoring *restoring, part_t part, const struct backup_link *link)
{
    char path[BACKUP_PATH_BYTES];
    struct backup_reader *reader;
    const struct backup_rows *rows;
    const struct backup_folder *folder = &restoring->folder;
    struct env *env = restoring->link.env;
    struct buf facts = {0};
    struct slice bytes = {0};
    int there = 0;
    backup_rows_path(path, folder->path, link->number, part);
    int here =
        backup_rows_open(env, folder->path, &folder->key, link->number, part, link, &reader, &rows);
    if (here != 0) return fail(path, here, 0);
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
    return here == 0 && there == 0 ? 0 : fail(path, here, there);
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
        if (survey.nodes[0].tree != NULL) heard_ms = now_ms;
        survey_free(&survey);
        if (count == restoring->backup.parts_count) return 0;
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

/* ---- all of it ---- */

static int restore(struct restoring *restoring, char cluster[17])
{
    char time[FOLDER_TIME_BYTES];
    struct audit *audit;
    const struct backup *backup = &restoring->backup;
    folder_time(backup->time_ms, time);
    int rv = form_filled(restoring->cli, &restoring->link, backup->level, backup->parts_count,
                         rows_fill, restoring, cluster);
    if (rv == 0) rv = form_wait_leaders(&restoring->link, NULL, NULL);
    if (rv == 0) rv = members_wait(restoring);
    if (rv == 0)
        rv = record_begin(restoring->cli, &restoring->link, "cluster.restore", "", time, &audit);
    if (rv == 0) record_end(&restoring->link, audit, 0);
    return rv;
}

int command_restore(struct cli *cli)
{
    struct restoring restoring = {.cli = cli};
    char cluster[17], time[FOLDER_TIME_BYTES];
    if (cli->nodes_count == 0)
        return cli_fail(EXIT_USAGE,
                        "--nodes HOST:PORT,... must name every node of the new cluster");
    if (cli->nodes_count % 2 == 0)
        return cli_fail(EXIT_USAGE, "--nodes names %u nodes: a cluster has an odd number",
                        cli->nodes_count);
    int rv = folder_find(cli, &restoring.folder);
    if (rv == 0) rv = cli_open(cli, &restoring.link, false);
    if (rv != 0) return rv;
    rv = folder_backup(cli, restoring.link.env, &restoring.folder, &restoring.backup);
    if (rv == 0) rv = restore(&restoring, cluster);
    cli_close(&restoring.link);
    folder_time(restoring.backup.time_ms, time);
    if (rv == 0 && cli->json)
        printf("{\"cluster\":\"%s\",\"nodes\":%u,\"backup\":%" PRIu64 ",\"time_ms\":%" PRId64 "}\n",
               cluster, cli->nodes_count, restoring.backup.number, restoring.backup.time_ms);
    else if (rv == 0)
        printf("cluster %s of %u nodes has everything that was acknowledged before %s\n", cluster,
               cli->nodes_count, time);
    backup_free(&restoring.backup);
    return rv;
}
