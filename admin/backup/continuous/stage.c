/* admin/backup/continuous/stage.c -- see stage.h.
 *
 * Each partition's small runs are merged in memory. When those merges get too large, they are all
 * written out. A large run is copied as it is. */
#include "admin/backup/continuous/stage.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "admin/backup/chain.h"
#include "log/store/backup_merge.h"

enum {
    MERGES_BYTES_MAX = 128 << 20,
    /* A run is compressed, so its rows can take many times this size. */
    MERGED_RUN_BYTES_MAX = 512 << 10,
    UNLOCKED_S = 10, /* A folder is not locked yet when it is created. */
};

struct stage {
    struct backup_folder *folder;
    const struct backup *backup;
    struct backup_link *links;
    struct backup_merge *merges[PARTITIONS_MAX]; /* NULL if no rows are waiting. */
    part_t part;                                 /* The partition of the current run. */
    struct backup_writer *writer;                /* The file that is being written, or NULL. */
};

static int fail_temporary(const struct stage *stage, int err)
{
    return err == 0 ? 0
                    : cli_fail(EXIT_FAILED,
                               "cannot merge the continuous backup in %s: %s. Set TMPDIR to a "
                               "folder with enough free space",
                               stage->folder->staged, err_text(err));
}

/* Delete the temporary folders of this user's processes that were killed. */
static void remove_abandoned(struct task *task, const char *parent)
{
    glob_t found;
    if (glob(task_format(task, "%s/parley-restore-??????", parent).data, 0, NULL, &found) != 0)
        return;
    for (size_t i = 0; i < found.gl_pathc; i++) {
        struct stat facts;
        int fd = open(found.gl_pathv[i], O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
        if (fd < 0) continue;
        if (fstat(fd, &facts) == 0 && facts.st_uid == geteuid() &&
            facts.st_mtime + UNLOCKED_S < time(NULL) && flock(fd, LOCK_EX | LOCK_NB) == 0)
            (void)cli_remove_tree(found.gl_pathv[i]);
        close(fd);
    }
    globfree(&found);
}

static int make_folder(struct backup_folder *folder)
{
    const char *parent = folder_temporary();
    snprintf(folder->staged, sizeof(folder->staged), "%s/parley-restore-XXXXXX", parent);
    remove_abandoned(folder->link->task, parent);
    if (mkdtemp(folder->staged) != NULL &&
        (folder->staged_fd = open(folder->staged, O_RDONLY | O_DIRECTORY | O_CLOEXEC)) >= 0) {
        (void)flock(folder->staged_fd, LOCK_EX | LOCK_NB);
        return 0;
    }
    folder->staged[0] = '\0';
    return cli_fail(EXIT_FAILED, "cannot create a temporary folder in %s: %s. Set TMPDIR", parent,
                    strerror(errno));
}

static uint64_t next_number(const struct stage *stage, part_t part)
{
    return (stage->links[part].number & ~CHAIN_STAGED) + 1;
}

static void add_file(struct backup_link *link, const struct backup_link *file)
{
    if (link->number == 0) link->from = file->from;
    link->number = file->number | CHAIN_STAGED;
    link->to = file->to;
    link->file_bytes += file->file_bytes;
}

static int save_merge(struct stage *stage, part_t part)
{
    const struct backup_folder *folder = stage->folder;
    struct backup_link file;
    if (stage->merges[part] == NULL) return 0;
    int err = backup_merge_save(stage->merges[part], folder->link->env, folder->staged,
                                &folder->key, next_number(stage, part), &file);
    if (err == 0) add_file(&stage->links[part], &file);
    backup_merge_destroy(stage->merges[part]);
    stage->merges[part] = NULL;
    return fail_temporary(stage, err);
}

static int save_merges(struct stage *stage)
{
    int rv = 0;
    for (unsigned i = 0; i < stage->backup->parts_count && rv == 0; i++)
        rv = save_merge(stage, (part_t)i);
    return rv;
}

static int begin_run(void *arg, const struct backup_rows *rows)
{
    struct stage *stage = arg;
    struct backup_folder *folder = stage->folder;
    struct backup_merge **merge = &stage->merges[rows->part];
    int rv = folder->staged[0] == '\0' ? make_folder(folder) : 0;
    if (rv != 0) return rv;
    stage->part = rows->part;
    if (rows->run_bytes > MERGED_RUN_BYTES_MAX) {
        if ((rv = save_merge(stage, rows->part)) != 0) return rv;
        return fail_temporary(
            stage, backup_rows_create(folder->link->env, folder->staged, &folder->key,
                                      next_number(stage, rows->part), rows, &stage->writer));
    }
    if (*merge == NULL)
        *merge = backup_merge_create(rows);
    else
        backup_merge_extend(*merge, rows);
    return 0;
}

static void take_row(void *arg, const struct row *row)
{
    struct stage *stage = arg;
    if (stage->writer == NULL) backup_merge_put(stage->merges[stage->part], row);
}

static int take_bytes(void *arg, struct slice bytes)
{
    struct stage *stage = arg;
    return stage->writer == NULL ? 0 : fail_temporary(stage, backup_rows_put(stage->writer, bytes));
}

static int end_run(void *arg)
{
    struct stage *stage = arg;
    struct backup_link file;
    size_t bytes = 0;
    if (stage->writer != NULL) {
        int err = backup_rows_end(stage->writer, &file);
        stage->writer = NULL;
        if (err == 0) add_file(&stage->links[stage->part], &file);
        return fail_temporary(stage, err);
    }
    for (unsigned i = 0; i < stage->backup->parts_count; i++)
        if (stage->merges[i] != NULL) bytes += backup_merge_bytes(stage->merges[i]);
    return bytes > MERGES_BYTES_MAX ? save_merges(stage) : 0;
}

static void reset(struct stage *stage)
{
    backup_rows_drop(stage->writer);
    stage->writer = NULL;
    for (unsigned i = 0; i < stage->backup->parts_count; i++) {
        backup_merge_destroy(stage->merges[i]);
        stage->merges[i] = NULL;
    }
}

int stage_tail(struct backup_folder *folder, const struct backup *backup, struct tail *tail,
               struct backup_link links[])
{
    struct stage *stage = mem_zero(sizeof(*stage));
    const struct segment_visitor visitor = {NULL, begin_run, take_row, take_bytes, end_run, stage};
    stage->folder = folder;
    stage->backup = backup;
    stage->links = memset(links, 0, backup->parts_count * sizeof(links[0]));
    int rv = tail_read(folder, backup, &visitor, tail);
    /* Part of the damaged segment may have been merged, so start again and stop before it. */
    if (rv == 0 && tail->damaged) {
        reset(stage);
        memset(links, 0, backup->parts_count * sizeof(links[0]));
        if (tail->count > 0)
            rv = tail_read(folder, backup, &visitor, &(struct tail){.count_max = tail->count});
    }
    if (rv == 0) rv = save_merges(stage);
    reset(stage);
    free(stage);
    return rv;
}
