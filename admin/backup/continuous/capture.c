/* admin/backup/continuous/capture.c -- see capture.h. */
#include "admin/backup/continuous/capture.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "admin/backup/continuous/files.h"
#include "admin/backup/objects/copy.h"
#include "admin/backup/remote.h"
#include "admin/backup/repository/space.h"
#include "chatd/db/schema.h"
#include "log/base/bytes.h"
#include "log/stream/row.h"

enum {
    BUFFER_BYTES_MAX = 32 << 20,
    /* Cuts are retried for this long, which covers an election. */
    RETRY_MS = 10 * 1000,
    RETRY_PAUSE_MS = 200,
};

/* These streams change even if nobody uses the cluster, and a restore does not need their latest
 * state. The next segment includes their changes. */
static const char *const HOUSEKEEPING[] = {BACKUPS_STREAM, FEED_STREAM, HEALTH_STREAM, JOBS_STREAM,
                                           SEARCH_STREAM};

/* A segment that is being written. */
struct draft {
    struct capture *capture;
    struct segment_name name;
    struct segment_parser *parser;
    uint64_t bytes;
    /* The content is that of the temporary file `spool`, if any, followed by `pending`. */
    struct sealed_writer *spool;
    int spool_fd; /* The file has no name, so it cannot outlive the process. */
    struct buf pending;
    struct object_changes objects;
    bool is_needed;
};

static void inspect_row(void *arg, const struct row *row)
{
    struct draft *draft = arg;
    struct slice stream, rest;
    enum row_class class;
    if (draft->capture->objects[0] != '\0') object_changes_add(&draft->objects, row);
    if (draft->is_needed || !row_key_split(row->key, &stream, &class, &rest)) return;
    for (size_t i = 0; i < ARRAY_COUNT(HOUSEKEEPING); i++)
        if (slice_starts(stream, HOUSEKEEPING[i])) return;
    draft->is_needed = true;
}

/* ---- storing; these functions return 0 or an exit code ---- */

static const char *spool_path(const struct draft *draft)
{
    return task_format(draft->capture->folder.link->task, "/proc/self/fd/%d", draft->spool_fd).data;
}

static int spill(struct draft *draft)
{
    char path[BACKUP_PATH_BYTES];
    const struct capture *capture = draft->capture;
    const struct backup_folder *temporary = &capture->temporary;
    int rv = space_require(temporary, capture->temporary_reserve_bytes, draft->pending.len),
        err = 0;
    if (rv != 0) return rv;
    if (draft->spool_fd < 0) {
        snprintf(path, sizeof(path), "%s/parley-segment-XXXXXX", temporary->path);
        if ((draft->spool_fd = mkstemp(path)) < 0 || unlink(path) != 0)
            return cli_fail(EXIT_FAILED, "cannot create a temporary file in %s: %s. Set TMPDIR",
                            temporary->path, strerror(errno));
        err = sealed_create(temporary->env, spool_path(draft), &capture->folder.key, &draft->spool);
    }
    if (err == 0) err = sealed_put(draft->spool, buf_bytes(&draft->pending));
    draft->pending.len = 0;
    return err == 0 ? 0 : folder_fail(temporary, temporary->path, err);
}

/* These two can also return an ERR_* of the file. */
static int put_pieces(struct capture *capture, struct sealed_writer *file, struct slice bytes)
{
    int rv = 0;
    for (size_t at = 0; at < bytes.len && rv == 0; at += SEALED_PIECE_BYTES) {
        struct slice piece = slice_from(bytes, at);
        if (piece.len > SEALED_PIECE_BYTES) piece.len = SEALED_PIECE_BYTES;
        rv = capture->on_progress(capture);
        if (rv == 0) rv = sealed_put(file, piece);
    }
    return rv;
}

static int copy_spool(struct draft *draft, struct sealed_writer *file)
{
    const struct backup_folder *folder = &draft->capture->folder;
    struct sealed_reader *reader = NULL;
    struct slice piece = {0};
    int err = sealed_end(draft->spool, &(uint64_t){0});
    draft->spool = NULL;
    if (err == 0) err = sealed_open(folder->link->env, spool_path(draft), &folder->key, &reader);
    while (err == 0 && (err = sealed_next(reader, SEALED_PIECE_BYTES, &piece)) == 0 &&
           piece.len > 0) {
        err = put_pieces(draft->capture, file, piece);
        cli_sleep(folder->link, 0); /* The other writers need this one's heartbeats. */
    }
    sealed_close(reader);
    return err;
}

static int admit(void *arg, uint64_t bytes)
{
    struct capture *capture = arg;
    int rv = space_require(&capture->folder, capture->reserve_bytes, bytes);
    return rv != 0 ? rv : capture->on_progress(capture);
}

static int copy_objects(struct draft *draft)
{
    char dir[BACKUP_PATH_BYTES], path[BACKUP_PATH_BYTES];
    struct capture *capture = draft->capture;
    if (!space_allows_objects(&capture->folder, capture->reserve_bytes)) return 0;
    struct object_copy copy = {
        .folder = &capture->folder, .settings = capture->objects, .admit = admit, .arg = capture};
    return object_copy_changes(
        &copy, &draft->objects, segments_dir(&capture->folder, dir),
        segment_path(&capture->folder, &draft->name, SEGMENT_OBJECTS_SUFFIX, path));
}

static int commit(struct draft *draft)
{
    char dir[BACKUP_PATH_BYTES], temp[BACKUP_PATH_BYTES], path[BACKUP_PATH_BYTES];
    const struct backup_folder *folder = &draft->capture->folder;
    struct sealed_writer *file = NULL;
    int rv = copy_objects(draft);
    if (rv == 0) rv = admit(draft->capture, draft->bytes);
    if (rv != 0) return rv;
    segment_path(folder, &draft->name, SEGMENT_SUFFIX ".new", temp);
    segment_path(folder, &draft->name, SEGMENT_SUFFIX, path);
    remote_expect(folder->remote, draft->bytes);
    remote_expect_unique(folder->remote);
    int err = sealed_create(folder->env, temp, &folder->key, &file);
    if (err != 0) return folder_fail(folder, path, err);
    if (draft->spool != NULL) err = copy_spool(draft, file);
    if (err == 0) err = put_pieces(draft->capture, file, buf_bytes(&draft->pending));
    if (err == 0)
        err = sealed_end(file, &(uint64_t){0});
    else
        sealed_drop(file);
    if (err == 0) err = env_replace(folder->env, segments_dir(folder, dir), temp, path);
    if (err == 0) return 0;
    rv = err > 0 ? err : folder_fail(folder, path, err);
    /* In a bucket that is down, this would only wait again. It goes with the backup's segments. */
    if (folder->remote == NULL) (void)!env_unlink(folder->env, temp);
    return rv;
}

static void draft_free(struct draft *draft)
{
    sealed_drop(draft->spool);
    if (draft->spool_fd >= 0) close(draft->spool_fd);
    segment_parser_destroy(draft->parser);
    buf_free(&draft->pending);
    object_changes_free(&draft->objects);
}

/* ---- fetching; these functions can also return an ERR_* of the cluster ---- */

static int parse_from(struct draft *draft, size_t start)
{
    draft->bytes += draft->pending.len - start;
    int err = segment_parser_put(draft->parser, slice_from(buf_bytes(&draft->pending), start));
    if (err == 0) err = draft->capture->on_progress(draft->capture);
    return err != 0 || draft->pending.len < BUFFER_BYTES_MAX ? err : spill(draft);
}

static int begin_rows(void *arg, const struct backup_rows *rows)
{
    struct draft *draft = arg;
    size_t start = draft->pending.len;
    segment_put_rows(rows, &draft->pending);
    return parse_from(draft, start);
}

static int take_bytes(void *arg, struct slice bytes)
{
    struct draft *draft = arg;
    size_t start = draft->pending.len;
    buf_append(&draft->pending, bytes);
    return parse_from(draft, start);
}

static int fetch(struct draft *draft, const struct backup_progress *progress)
{
    struct cut *cut = &draft->capture->cut;
    struct cli_link *link = draft->capture->folder.link;
    for (unsigned i = 0; i < progress->parts_count; i++)
        cut->parts[i].from = progress->ends[i];
    int err = cut_take(link, cut);
    if (err != 0) return err;
    segment_put_head(
        &(struct segment_head){client_cluster(link->client), client_map_level(link->client),
                               progress->backup_ms, cut->time_ms, draft->name.id,
                               draft->capture->repository},
        &draft->pending);
    err = parse_from(draft, 0);
    for (unsigned i = 0; i < cut->parts_count && err == 0; i++) {
        if (cut->parts[i].index < cut->parts[i].from)
            err = cli_fail(EXIT_FAILED, "the cluster was rolled back, so %s has later changes",
                           draft->capture->folder.path);
        else if (cut->parts[i].index > cut->parts[i].from)
            err = cut_fetch(link, cut, (part_t)i, begin_rows, take_bytes, draft);
    }
    cut_release(link, cut);
    return err != 0 ? err : segment_parser_end(draft->parser);
}

static int attempt(struct capture *capture, struct backup_progress *progress)
{
    struct draft draft = {
        .capture = capture,
        .spool_fd = -1,
        .is_needed = capture->is_forced,
        .name = {capture->backup, capture->next_number,
                 (uint32_t)env_random(capture->folder.link->env) | 1, progress->id}};
    draft.parser =
        segment_parser_create((struct segment_visitor){.row = inspect_row, .arg = &draft});
    int rv = fetch(&draft, progress);
    if (rv == 0 && draft.is_needed) rv = commit(&draft);
    if (rv == 0) progress->time_ms = capture->cut.time_ms;
    if (rv == 0 && draft.is_needed) {
        capture->is_forced = false;
        progress->number = capture->next_number++;
        progress->id = draft.name.id;
        for (unsigned i = 0; i < progress->parts_count; i++)
            progress->ends[i] = capture->cut.parts[i].index;
    }
    draft_free(&draft);
    return rv;
}

int capture_changes(struct capture *capture, struct backup_progress *progress)
{
    struct cli_link *link = capture->folder.link;
    uint64_t since_ms = env_now_ms(link->env);
    int rv;
    while ((rv = attempt(capture, progress)) < 0 && env_now_ms(link->env) - since_ms < RETRY_MS)
        cli_sleep(link, RETRY_PAUSE_MS);
    /* If the nodes dropped a snapshot before it was fetched, another would fare no better. */
    capture->needs_backup = rv == ERR_NOT_FOUND;
    return rv >= 0 ? rv
                   : cli_fail(rv == ERR_NOT_FOUND ? EXIT_FAILED : EXIT_UNHEALTHY,
                              "cannot read the latest changes from the cluster: %s",
                              rv == ERR_NOT_FOUND ? "there are too many, so they need a new backup"
                                                  : err_text(rv));
}
