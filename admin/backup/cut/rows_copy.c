/* admin/backup/cut/rows_copy.c -- see rows_copy.h.
 *
 * A round takes a cut, and copies each changed partition from it to a file. Nodes keep a cut only
 * briefly, so that fails if there is much to copy. The round then copies the remaining partitions
 * one by one, from followers if possible. The next round gets a new backup number, and needs only
 * what has changed meanwhile.
 *
 * Without a cut, partition 0 is still copied first, so that the feed positions stored in it are
 * never ahead of the other partitions. If a node fails, another one is tried. */
#include "admin/backup/cut/rows_copy.h"

#include <stdlib.h>

#include "admin/backup/cut/cut.h"
#include "admin/backup/cut/mixed.h"
#include "admin/backup/remote.h"
#include "admin/backup/repository/space.h"
#include "admin/backup/rollback.h"
#include "admin/backup/transfer.h"
#include "admin/cli/sync.h"
#include "chatd/proto/json.h"

enum {
    REQUEST_TIMEOUT_MS = 10000,
    /* The first retry delay is short, because a node prepares a small partition almost at once. */
    RETRY_MS_MIN = 10,
    /* The retry delay doubles up to this limit. Preparing a large partition takes minutes. */
    RETRY_MS_MAX = 500,
    LAG_MS = 20 * 1000, /* How long to wait for a lagging follower before trying another node. */
    /* The timeout for preparing rows: enough for a node to merge about 100 GB of runs. */
    PREPARE_TIMEOUT_MS = 2 * 3600 * 1000,
    ATTEMPTS_MAX = 3, /* Attempts per node. */
    /* If writes arrive at a tenth of the transfer rate, this is enough for a copy of days. */
    ROUNDS_MAX = 6,
    CUT_TRANSFER_S = CUT_PIN_MS / 2000, /* The other half is for preparing and verifying files. */
};

SYNC_FUNCTION(ask_point, client_point)
SYNC_FUNCTION(ask_rows, client_rows)

/* ---- limits on rate and space ---- */

static void throttle_transfer(struct rows_copy *copy, uint64_t bytes)
{
    uint64_t rate = copy->rate_mib * 1024 * 1024;
    uint64_t now_ms = env_now_ms(copy->folder->link->env);
    if (copy->since_ms == 0) copy->since_ms = now_ms;
    copy->sent_bytes += bytes;
    uint64_t due_ms = copy->since_ms + copy->sent_bytes * 1000 / rate;
    if (due_ms > now_ms) cli_sleep(copy->folder->link, due_ms - now_ms);
}

int rows_copy_admit(void *arg, uint64_t bytes)
{
    struct rows_copy *copy = arg;
    throttle_transfer(copy, bytes);
    return space_require(copy->folder, copy->reserve_bytes, bytes);
}

/* ---- writing one partition's file ---- */

struct rows_file {
    struct rows_copy *copy;
    part_t part;
    uint64_t bytes_max;
    struct backup_writer *writer;
    int rv; /* An exit code if the folder has failed, so that another node would not help. */
};

static int file_fail(struct rows_file *file, int err)
{
    const struct backup_folder *folder = file->copy->folder;
    if (err != 0 && err != ERR_CORRUPT) file->rv = folder_fail(folder, folder->path, err);
    return err;
}

static int file_begin(void *arg, const struct backup_rows *head)
{
    struct rows_file *file = arg;
    const struct backup_folder *folder = file->copy->folder;
    if (head->run_bytes > file->bytes_max) return ERR_TOO_BIG;
    file->rv = space_require(file->copy->folder, file->copy->reserve_bytes, head->run_bytes);
    if (file->rv != 0) return ERR_NO_SPACE;
    remote_expect(folder->remote, head->run_bytes);
    return file_fail(file, backup_rows_create(folder->env, folder->path, &folder->key,
                                              file->copy->backup->number, head, &file->writer));
}

static int file_put(void *arg, struct slice bytes)
{
    struct rows_file *file = arg;
    struct rows_copy *copy = file->copy;
    int err = backup_rows_put(file->writer, bytes);
    if (err != 0) return file_fail(file, err);
    folder_progress(&copy->copied_bytes, bytes.len, file->part, copy->backup->parts_count);
    throttle_transfer(copy, bytes.len);
    return 0;
}

/* Whether this run has written a file of the partition for backup `number` or a later one. */
static bool has_file_since(const struct backup_part *part, uint64_t number)
{
    return part->links_count > 0 && part->links[part->links_count - 1].number >= number;
}

/* Drop the file if the transfer ended with an error. Otherwise verify it by reading it back, and
 * add it to the partition's chain. */
static int file_end(struct rows_file *file, int err)
{
    char path[BACKUP_PATH_BYTES];
    struct rows_copy *copy = file->copy;
    struct backup_part *part = &copy->backup->parts[file->part];
    struct backup_link link;
    if (err != 0) {
        backup_rows_drop(file->writer);
        return err;
    }
    err = backup_rows_end(file->writer, &link);
    if (err != 0) return file_fail(file, err);
    err = chain_verify(copy->reader, file->part, &link);
    if (err != 0) {
        backup_rows_path(path, copy->folder->path, link.number, file->part);
        file->rv = folder_fail(copy->folder, path, err);
        return err;
    }
    copy->parts_count += !has_file_since(part, copy->first_number);
    chain_append(part, &link);
    copy->written_count++;
    copy->written_bytes += link.file_bytes;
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

static index_t file_start(const struct backup_part *part)
{
    return part->links_count == BACKUP_LINKS_MAX ? merge_start(part) : backup_part_end(part);
}

/* ---- copying a partition without a cut ---- */

/* Ask a node to prepare a partition's rows for reading, and retry until they are ready. The node
 * returns ERR_BUSY while it flushes its memtable and prepares the rows. */
static int rows_open(struct rows_copy *copy, struct client_rows *rows)
{
    uint64_t since_ms = env_now_ms(copy->folder->link->env), retry_ms = RETRY_MS_MIN;
    for (;;) {
        int err = ask_rows(copy->folder->link->task, client_rows_open, rows);
        uint64_t ms = env_now_ms(copy->folder->link->env) - since_ms;
        bool lags = err == ERR_NOT_FOUND && ms < LAG_MS;
        bool preparing = (err == ERR_BUSY || err == ERR_TIMEOUT) && ms < PREPARE_TIMEOUT_MS;
        if (!lags && !preparing) return err;
        cli_sleep(copy->folder->link, retry_ms);
        retry_ms = 2 * retry_ms < RETRY_MS_MAX ? 2 * retry_ms : RETRY_MS_MAX;
    }
}

static int rows_fetch(struct rows_file *file, struct client_rows *rows)
{
    struct rows_copy *copy = file->copy;
    struct task *task = copy->folder->link->task;
    int err = rows_open(copy, rows);
    if (err != 0) return err;
    struct backup_rows head = {.cluster = copy->backup->cluster,
                               .part = rows->part,
                               .from = rows->from,
                               .run_bytes = rows->run_bytes};
    struct reader r = reader_of(buf_bytes(&rows->answer));
    facts_decode(&r, &head.facts);
    if (!reader_done(&r) || head.facts.index < rows->at_least) return ERR_CORRUPT;
    err = file_begin(file, &head);
    if (err == 0) err = transfer_fetch(task, &copy->windows[rows->node], rows, file_put, file);
    /* A final read at the end of the data tells the node that it can delete the prepared rows. */
    if (err == 0) (void)ask_rows(task, client_rows_read, rows);
    return err;
}

/* Returns the partition's leader, or 0 if no node reports one. */
static uint64_t leader_of(const struct rows_copy *copy, part_t part)
{
    for (unsigned i = 0; i < copy->nodes_count; i++) {
        const json_t *parts = json_object_get(copy->survey->nodes[i].tree, "partitions");
        uint64_t leader = survey_number(json_array_get(parts, part), "leader");
        if (leader != 0) return leader;
    }
    return 0;
}

/* Choose the node for this attempt. Try the followers first, in an order that varies by partition.
 * Then try the leader. Try the other nodes last, in case the partition has moved since the status
 * poll. */
static unsigned node_choose(const struct rows_copy *copy, part_t part, unsigned try)
{
    unsigned count = copy->nodes_count, order[NODES_MAX], found = 0;
    uint64_t leader = leader_of(copy, part);
    for (unsigned rank = 0; rank < 3; rank++)
        for (unsigned i = 0; i < count; i++) {
            unsigned place = (part + i) % count;
            if (copy->survey->nodes[place].tree == NULL) continue;
            bool leads = survey_node(copy->survey, place) == leader;
            bool holds = survey_holds(&copy->survey->nodes[place], part);
            if ((leads ? 1u : holds ? 0u : 2u) == rank) order[found++] = place;
        }
    CHECK(found > 0);
    return order[try % found];
}

static int partition_copy(struct rows_copy *copy, part_t number)
{
    const struct backup_part *part = &copy->backup->parts[number];
    struct client_point point = {.part = number};
    int err = ask_point(copy->folder->link->task, client_point, &point);
    if (err != 0)
        return cli_fail(EXIT_FAILED, "cannot back up partition %u: %s", (unsigned)number,
                        err_text(err));
    if (point.index == backup_part_end(part)) return 0;
    for (unsigned try = 0; try < ATTEMPTS_MAX * copy->nodes_count && err != ERR_ROLE; try++) {
        struct rows_file file = {.copy = copy, .part = number, .bytes_max = UINT64_MAX};
        struct client_rows rows = {
            .node = node_choose(copy, number, try),
            .part = number,
            .from = point.index < backup_part_end(part) ? 0 : file_start(part),
            .at_least = point.index,
            .deadline_ms = REQUEST_TIMEOUT_MS};
        err = file_end(&file, rows_fetch(&file, &rows));
        buf_free(&rows.answer);
        if (err == 0 || file.rv != 0) return file.rv;
    }
    return cli_fail(EXIT_FAILED, "cannot copy partition %u from any node: %s", (unsigned)number,
                    err_text(err));
}

/* ---- rounds ---- */

/* Returns 0 if all partitions now end at one cut, or else the reason. Sets *rv if the folder has
 * failed. */
static int cut_copy(struct rows_copy *copy, int *rv)
{
    struct cli_link *link = copy->folder->link;
    const struct backup *backup = copy->backup;
    struct cut *cut = mem_zero(sizeof(*cut));
    uint64_t until_bytes = copy->sent_bytes + (CUT_TRANSFER_S * copy->rate_mib << 20);
    for (unsigned i = 0; i < backup->parts_count; i++)
        cut->parts[i].from = file_start(&backup->parts[i]);
    int err = cut_take(link, cut);
    for (part_t i = 0; i < backup->parts_count && err == 0; i++) {
        index_t end = backup_part_end(&backup->parts[i]);
        struct rows_file file = {
            .copy = copy, .part = i, .bytes_max = until_bytes - copy->sent_bytes};
        if (cut->parts[i].index < end) err = ERR_RESET; /* The cluster was rolled back. */
        if (cut->parts[i].index > end)
            err = file_end(&file, cut_fetch(link, cut, i, file_begin, file_put, &file));
        *rv = file.rv;
    }
    cut_release(link, cut);
    free(cut);
    return err;
}

/* Record in the cluster that a backup has started. If a rollback is suspected, wait until all rows
 * are copied, because the record hides the rollback. If this backup were interrupted, the next
 * backup would wrongly reuse the old files. */
static int mark_start(const struct rows_copy *copy)
{
    return copy->rolled_back ? 0 : rollback_mark(copy->folder, copy->backup->number, false);
}

static int rounds_run(struct rows_copy *copy)
{
    struct backup *backup = copy->backup;
    int rv = mark_start(copy);
    for (unsigned round = 1; rv == 0; round++) {
        unsigned written_before = copy->written_count;
        int err = cut_copy(copy, &rv);
        for (part_t i = 0; i < backup->parts_count && err != 0 && rv == 0; i++)
            if (!has_file_since(&backup->parts[i], backup->number)) rv = partition_copy(copy, i);
        if (rv != 0 || err == 0 || backup->parts_count == 1) break;
        if (round == ROUNDS_MAX) {
            fprintf(stderr,
                    "parley: warning: the partitions were copied at different times, so this "
                    "backup may contain a write without an earlier one that it depends on: %s\n",
                    err == ERR_TOO_BIG ? "the data changes too fast for --rate" : err_text(err));
            return mixed_save(copy->folder, backup);
        }
        if (copy->written_count == written_before) continue;
        backup->number++;
        rv = mark_start(copy);
    }
    return rv;
}

int rows_copy_run(struct rows_copy *copy)
{
    copy->first_number = copy->backup->number;
    copy->reserve_bytes = space_reserve(copy->folder, copy->survey);
    if (copy->rolled_back)
        fprintf(stderr,
                "parley: warning: making a full backup, because the cluster has no record of the "
                "last one: the cluster was rolled back or upgraded, its disk was full, or the "
                "folder was moved\n");
    int rv = rounds_run(copy);
    copy->since_ms = copy->sent_bytes = 0;
    return rv == 0 ? rollback_mark(copy->folder, copy->backup->number, true) : rv;
}
