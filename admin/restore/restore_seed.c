/* admin/restore/restore_seed.c -- sends the partitions to the nodes of a new cluster, using the
 * protocol in raft/wire/seed.h; see restore.h. */
#include <stdlib.h>

#include "admin/cli/sync.h"
#include "admin/restore/restore.h"
#include "admin/restore/survivor.h"
#include "log/base/level.h"
#include "log/store/repartition.h"

enum { STEP_MS = 30 * 1000, AGAIN_MS = 10 };

/* ---- sending one protocol step ---- */

SYNC_FUNCTION(ask_seed, client_seed)

/* Send one step, and retry while the node is busy. This throttles the restore to the speed of the
 * node's disk. */
static int step_take(struct restoring *restoring, const struct seed *seed)
{
    for (;; cli_sleep(&restoring->link, AGAIN_MS)) {
        struct client_seed request = {
            .node = restoring->place, .seed = *seed, .deadline_ms = STEP_MS};
        int err = ask_seed(restoring->link.task, client_seed, &request);
        if (err != ERR_BUSY) return err;
    }
}

static int step_finish(struct restoring *restoring, const struct seed *seed)
{
    int err = step_take(restoring, seed);
    return err == 0 ? step_take(restoring, &(struct seed){.step = SEED_WAIT}) : err;
}

/* ---- sending rows ---- */

static int link_begin(struct restoring *restoring, index_t from, const struct store_facts *facts)
{
    struct buf bytes = {0};
    facts_encode(facts, &bytes);
    int err = step_take(
        restoring, &(struct seed){.step = SEED_LINK, .from = from, .bytes = buf_bytes(&bytes)});
    buf_free(&bytes);
    return err;
}

static int bytes_send(struct restoring *restoring, part_t part, struct slice bytes)
{
    folder_progress(&restoring->sent_bytes, bytes.len, part, restoring->backup.parts_count);
    return transfer_send(restoring->link.task, &restoring->senders[restoring->place],
                         restoring->place, bytes);
}

/* Finish sending one file of a backup chain. `complete` says that all its bytes were sent, in which
 * case the node is told to apply them. */
static int link_end(struct restoring *restoring, bool complete)
{
    int err = transfer_flush(restoring->link.task, &restoring->senders[restoring->place]);
    if (err != 0 || !complete) return err;
    return step_finish(restoring, &(struct seed){.step = SEED_TAKE});
}

static int node_fail(const struct restoring *restoring, part_t part, int err)
{
    const struct env_address *node = &restoring->cli->nodes[restoring->place];
    return cli_fail(EXIT_FAILED, "cannot send partition %u to the node at %s: %s", (unsigned)part,
                    ADDRESS_TEXT(node), err_text(err));
}

/* Report an error in reading the local file (`here`) or, if that is 0, in sending it to the node
 * (`there`). */
static int fail(const struct restoring *restoring, const char *path, int here, int there)
{
    const struct env_address *node = &restoring->cli->nodes[restoring->place];
    if (here != 0) return folder_fail_salvage(&restoring->folder, path, here);
    return cli_fail(EXIT_FAILED, "cannot send %s to the node at %s: %s", path, ADDRESS_TEXT(node),
                    err_text(there));
}

static int rows_send(struct restoring *restoring, part_t part, const struct backup_link *link)
{
    char path[BACKUP_PATH_BYTES];
    struct backup_reader *reader;
    const struct backup_rows *rows;
    const struct backup_folder *folder = &restoring->folder;
    struct env *env = folder->env;
    struct slice bytes = {0};
    backup_rows_path(path, folder->path, link->number, part);
    int here =
        backup_rows_open(env, folder->path, &folder->key, link->number, part, link, &reader, &rows);
    if (here != 0) return fail(restoring, path, here, 0);
    if (rows->cluster != restoring->backup.cluster) here = ERR_FOREIGN;
    int there = here == 0 ? link_begin(restoring, link->from, &rows->facts) : 0;
    while (here == 0 && there == 0) {
        here = backup_rows_next(reader, &bytes);
        if (here != 0 || bytes.len == 0) break;
        there = bytes_send(restoring, part, bytes);
    }
    backup_rows_close(reader);
    if (there == 0) there = link_end(restoring, here == 0);
    return here == 0 && there == 0 ? 0 : fail(restoring, path, here, there);
}

static int copy_send(struct restoring *restoring, part_t part, const struct survivor_copy *copy)
{
    uint8_t *bytes = mem_alloc(SEED_BYTES_MAX);
    size_t got = 0;
    int here = 0, there = link_begin(restoring, 0, store_delta_facts(copy->delta));
    for (uint64_t offset = 0; there == 0; offset += got) {
        here = store_delta_read(copy->delta, offset, bytes, SEED_BYTES_MAX, &got);
        if (here != 0 || got == 0) break;
        there = bytes_send(restoring, part, (struct slice){bytes, got});
    }
    free(bytes);
    if (there == 0) there = link_end(restoring, here == 0);
    if (here != 0) return cli_fail(EXIT_FAILED, "cannot read %s: %s", copy->dir, err_text(here));
    return there == 0 ? 0 : node_fail(restoring, part, there);
}

static int source_send(struct restoring *restoring, part_t number)
{
    const struct backup_part *part = &restoring->backup.parts[number];
    struct offline *node = restoring->sources[number].node;
    struct survivor_copy copy;
    int rv = 0;
    if (node == NULL) {
        for (unsigned i = 0; i < part->links_count && rv == 0; i++)
            rv = rows_send(restoring, number, &part->links[i]);
        return rv;
    }
    rv = survivor_copy_open(&restoring->link, node, number, &copy);
    if (rv == 0) rv = copy_send(restoring, number, &copy);
    survivor_copy_close(&copy);
    return rv;
}

/* Send the old partition `source`, which the node stores as partition `part`. */
static int part_send(struct restoring *restoring, part_t source, part_t part, unsigned level)
{
    const struct seed begin = {
        .step = SEED_PART, .cluster = restoring->cluster, .part = part, .from = level};
    const struct seed end = {.step = SEED_END,
                             .from = restoring->backup.parts[source].links_count == 0};
    int err = step_take(restoring, &begin);
    if (err != 0) return node_fail(restoring, source, err);
    int rv = source_send(restoring, source);
    if (rv != 0) return rv;
    err = step_finish(restoring, &end);
    return err == 0 ? 0 : node_fail(restoring, source, err);
}

/* Tell the node to split the rows that it stored in parts[0] among all of `parts`. Work backward,
 * so that parts[0] keeps every row until the other partitions have their copies. */
static int part_divide(struct restoring *restoring, const part_t *parts, unsigned count)
{
    while (count > 0) {
        uint8_t targets[2 * REPARTITION_TARGETS_MAX];
        size_t now = count < REPARTITION_TARGETS_MAX ? count : REPARTITION_TARGETS_MAX;
        count -= (unsigned)now;
        for (size_t i = 0; i < now; i++)
            put_u16(targets + 2 * i, parts[count + i]);
        int err = step_finish(restoring, &(struct seed){.step = SEED_REPARTITION,
                                                        .from = restoring->parts_count,
                                                        .bytes = {targets, 2 * now}});
        if (err != 0) return node_fail(restoring, parts[count], err);
    }
    return 0;
}

/* Send the old partition `source` to the current node, if `places` assigns it any of the new
 * partitions that come from `source`. If the partition count grows, the node then splits the
 * rows. */
static int children_send(struct restoring *restoring, part_t source, unsigned level,
                         const uint8_t *places)
{
    const unsigned old_count = restoring->backup.parts_count;
    part_t parts[PARTITIONS_MAX];
    unsigned count = 0;
    for (unsigned part = source; part < restoring->parts_count; part += old_count)
        if (places[part] == restoring->place) parts[count++] = (part_t)part;
    if (count == 0) return 0;
    int rv = part_send(restoring, source, parts[0], level);
    return rv != 0 || restoring->parts_count == old_count ? rv
                                                          : part_divide(restoring, parts, count);
}

int restore_seed(void *arg, uint64_t cluster, unsigned level, const uint8_t *places)
{
    struct restoring *restoring = arg;
    int rv = 0;
    if (restoring->parts_count != restoring->backup.parts_count && level < LEVEL_SCALE)
        return cli_fail(EXIT_FAILED,
                        "--partitions needs Parley 0.3 or later on every node: upgrade them first");
    restoring->cluster = cluster;
    for (unsigned i = 0; i < restoring->backup.parts_count && rv == 0; i++)
        for (unsigned place = 0; place < restoring->cli->nodes_count && rv == 0; place++) {
            restoring->place = place;
            rv = children_send(restoring, (part_t)i, level, places);
        }
    return rv;
}
