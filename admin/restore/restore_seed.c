/* admin/restore/restore_seed.c -- sends the partitions to the nodes of a new cluster, using the
 * protocol in raft/wire/seed.h; see restore.h. */
#include <stdlib.h>

#include "admin/backup/chain.h"
#include "admin/cli/sync.h"
#include "admin/restore/restore.h"
#include "admin/restore/survivor.h"
#include "log/store/repartition.h"

enum { STEP_MS = 30 * 1000, RETRY_MS = 10 };

/* ---- sending one protocol step ---- */

SYNC_FUNCTION(ask_seed, client_seed)

/* Send one step, and retry while the node is busy. This throttles the restore to the speed of the
 * node's disk. */
static int step_send(struct restore_job *job, const struct seed *seed)
{
    for (;; cli_sleep(&job->link, RETRY_MS)) {
        struct client_seed request = {.node = job->place, .seed = *seed, .deadline_ms = STEP_MS};
        request.seed.cluster = job->cluster;
        int err = ask_seed(job->link.task, client_seed, &request);
        if (err != ERR_BUSY) return err;
    }
}

static int step_finish(struct restore_job *job, const struct seed *seed)
{
    int err = step_send(job, seed);
    return err == 0 ? step_send(job, &(struct seed){.step = SEED_WAIT}) : err;
}

/* ---- sending rows ---- */

static int link_begin(struct restore_job *job, index_t from, const struct store_facts *facts)
{
    struct buf bytes = {0};
    facts_encode(facts, &bytes);
    int err =
        step_send(job, &(struct seed){.step = SEED_LINK, .from = from, .bytes = buf_bytes(&bytes)});
    buf_free(&bytes);
    return err;
}

static int bytes_send(struct restore_job *job, part_t part, struct slice bytes)
{
    folder_progress(&job->sent_bytes, bytes.len, part, job->backup.parts_count);
    return transfer_send(job->link.task, &job->senders[job->place], job->place, bytes);
}

/* Finish sending one file of a backup chain. `complete` says that all its bytes were sent, in which
 * case the node is told to apply them. */
static int link_end(struct restore_job *job, bool complete)
{
    int err = transfer_flush(job->link.task, &job->senders[job->place]);
    if (err != 0 || !complete) return err;
    return step_finish(job, &(struct seed){.step = SEED_TAKE});
}

static const char *send_error_text(int err)
{
    if (err != ERR_LOCKED) return err_text(err);
    return "another restore has replaced this one, or the node has restarted. If no other restore "
           "is running, run this command again";
}

static int node_fail(const struct restore_job *job, part_t part, int err)
{
    const struct env_address *node = &job->cli->nodes[job->place];
    return cli_fail(EXIT_FAILED, "cannot send partition %u to the node at %s: %s", (unsigned)part,
                    ADDRESS_TEXT(node), send_error_text(err));
}

/* Report a failed transfer. `read_err` comes from reading the local file, and takes precedence.
 * `send_err` comes from sending the file to the node. */
static int fail(const struct restore_job *job, const char *path, int read_err, int send_err)
{
    const struct env_address *node = &job->cli->nodes[job->place];
    if (read_err != 0) return folder_fail_salvage(&job->folder, path, read_err);
    return cli_fail(EXIT_FAILED, "cannot send %s to the node at %s: %s", path, ADDRESS_TEXT(node),
                    send_error_text(send_err));
}

static int rows_send(struct restore_job *job, part_t part, const struct backup_link *link,
                     uint64_t position)
{
    char path[BACKUP_PATH_BYTES];
    struct backup_reader *reader;
    const struct backup_rows *rows;
    const struct backup_folder *folder = &job->folder;
    struct slice bytes = {0};
    chain_path(path, folder, part, link);
    int read_err = chain_open(folder, part, link, position, &reader, &rows);
    if (read_err != 0) return fail(job, path, read_err, 0);
    if (rows->cluster != job->backup.cluster) read_err = ERR_FOREIGN;
    int send_err = read_err == 0 ? link_begin(job, rows->from, &rows->facts) : 0;
    while (read_err == 0 && send_err == 0) {
        read_err = backup_rows_next(reader, &bytes);
        if (read_err != 0 || bytes.len == 0) break;
        send_err = bytes_send(job, part, bytes);
    }
    backup_rows_close(reader);
    if (send_err == 0) send_err = link_end(job, read_err == 0);
    return read_err == 0 && send_err == 0 ? 0 : fail(job, path, read_err, send_err);
}

static int copy_send(struct restore_job *job, part_t part, const struct survivor_copy *copy)
{
    uint8_t *bytes = mem_alloc(SEED_BYTES_MAX);
    size_t got = 0;
    int read_err = 0, send_err = link_begin(job, 0, store_delta_facts(copy->delta));
    for (uint64_t offset = 0; send_err == 0; offset += got) {
        read_err = store_delta_read(copy->delta, offset, bytes, SEED_BYTES_MAX, &got);
        if (read_err != 0 || got == 0) break;
        send_err = bytes_send(job, part, (struct slice){bytes, got});
    }
    free(bytes);
    if (send_err == 0) send_err = link_end(job, read_err == 0);
    if (read_err != 0)
        return cli_fail(EXIT_FAILED, "cannot read %s: %s", copy->dir, err_text(read_err));
    return send_err == 0 ? 0 : node_fail(job, part, send_err);
}

static int source_send(struct restore_job *job, part_t number)
{
    const struct backup_part *part = &job->backup.parts[number];
    struct offline *node = job->sources[number].node;
    struct survivor_copy copy;
    int rv = 0;
    if (node == NULL) {
        for (unsigned i = 0; i < part->links_count && rv == 0; i++)
            for (uint64_t k = 0; k < chain_files_count(&part->links[i]) && rv == 0; k++)
                rv = rows_send(job, number, &part->links[i], k);
        return rv;
    }
    rv = survivor_copy_open(&job->link, node, number, &copy);
    if (rv == 0) rv = copy_send(job, number, &copy);
    survivor_copy_close(&copy);
    return rv;
}

/* Send the old partition `source`, which the node stores as partition `part`. */
static int part_send(struct restore_job *job, part_t source, part_t part, unsigned level)
{
    const struct seed begin = {.step = SEED_PART, .part = part, .from = level};
    const struct seed end = {.step = SEED_END, .from = job->backup.parts[source].links_count == 0};
    int err = step_send(job, &begin);
    if (err != 0) return node_fail(job, source, err);
    int rv = source_send(job, source);
    if (rv != 0) return rv;
    err = step_finish(job, &end);
    return err == 0 ? 0 : node_fail(job, source, err);
}

/* Tell the node to split the rows that it stored in parts[0] among all of `parts`. Work backward,
 * so that parts[0] keeps every row until the other partitions have their copies. */
static int part_divide(struct restore_job *job, const part_t *parts, unsigned count)
{
    while (count > 0) {
        uint8_t targets[2 * REPARTITION_TARGETS_MAX];
        size_t now = count < REPARTITION_TARGETS_MAX ? count : REPARTITION_TARGETS_MAX;
        count -= (unsigned)now;
        for (size_t i = 0; i < now; i++)
            put_u16(targets + 2 * i, parts[count + i]);
        int err = step_finish(job, &(struct seed){.step = SEED_REPARTITION,
                                                  .from = job->parts_count,
                                                  .bytes = {targets, 2 * now}});
        if (err != 0) return node_fail(job, parts[count], err);
    }
    return 0;
}

/* Send the old partition `source` to the current node. Each old partition becomes one or more new
 * partitions. Skip the node if `places` assigns none of those to it. If the partition count grows,
 * the node then splits the rows among its new partitions. */
static int children_send(struct restore_job *job, part_t source, unsigned level,
                         const uint8_t *places)
{
    const unsigned old_count = job->backup.parts_count;
    part_t parts[PARTITIONS_MAX];
    unsigned count = 0;
    for (unsigned part = source; part < job->parts_count; part += old_count)
        if (places[part] == job->place) parts[count++] = (part_t)part;
    if (count == 0) return 0;
    int rv = part_send(job, source, parts[0], level);
    return rv != 0 || job->parts_count == old_count ? rv : part_divide(job, parts, count);
}

int restore_seed(void *arg, uint64_t cluster, unsigned level, const uint8_t *places)
{
    struct restore_job *job = arg;
    int rv = 0;
    job->cluster = cluster;
    for (unsigned i = 0; i < job->backup.parts_count && rv == 0; i++)
        for (unsigned place = 0; place < job->cli->nodes_count && rv == 0; place++) {
            job->place = place;
            rv = children_send(job, (part_t)i, level, places);
        }
    return rv;
}
