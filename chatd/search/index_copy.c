/* chatd/search/index_copy.c -- see index_copy.h. */
#include "chatd/search/index_copy.h"

#include <stdlib.h>
#include <sys/statvfs.h>
#include <unistd.h>

enum { PAGE_BYTES = 4096, STEP_PAGES = 256 };

struct index_copy {
    char *path;
    struct index_key key;
    sqlite3 *db;
    sqlite3_backup *backup;
};

/* Whether the disk has space for the copy, plus 25% for other writes in the meantime. A node may
 * share the disk, and must not run out of space because of the copy. */
static bool has_space(const char *path, uint64_t bytes)
{
    struct statvfs disk;
    return statvfs(path, &disk) != 0 || disk.f_bavail * disk.f_frsize >= bytes + bytes / 4;
}

/* Grow the file to its final size before copying, because wipe.c uses the file's size to decide
 * which pages it may wipe. */
static int file_extend(struct index_copy *copy)
{
    sqlite3_file *file;
    sqlite3_int64 bytes = (sqlite3_int64)sqlite3_backup_pagecount(copy->backup) * PAGE_BYTES;
    if (!has_space(copy->path, (uint64_t)bytes)) return ERR_NO_SPACE;
    CHECK(sqlite3_file_control(copy->db, "main", SQLITE_FCNTL_FILE_POINTER, &file) == SQLITE_OK);
    return sql_err(file->pMethods->xTruncate(file, bytes));
}

int index_copy_create(sqlite3 *source, const char *path, const struct index_key *key,
                      struct index_copy **out)
{
    struct index_copy *copy = mem_zero(sizeof(*copy));
    copy->path = mem_string(slice_str(path));
    copy->key = *key;
    int err = index_key_write(path, key);
    if (err == 0) err = sql_open_scratch(path, key, &copy->db);
    if (err == 0) copy->backup = sqlite3_backup_init(copy->db, "main", source, "main");
    if (err == 0)
        err = copy->backup == NULL ? ERR_IO : sql_err(sqlite3_backup_step(copy->backup, 0));
    if (err == 0) err = file_extend(copy);
    if (err == 0)
        *out = copy;
    else
        index_copy_destroy(copy);
    return err;
}

static int copy_close(struct index_copy *copy)
{
    int err = sql_err(sqlite3_backup_finish(copy->backup));
    sql_close(copy->db);
    copy->backup = NULL;
    copy->db = NULL;
    return err;
}

int index_copy_step(struct index_copy *copy, bool *complete)
{
    CHECK(copy->backup != NULL);
    int rc = sqlite3_backup_step(copy->backup, STEP_PAGES);
    int err = rc == SQLITE_DONE ? copy_close(copy) : sql_err(rc);
    if (err == 0) *complete = rc == SQLITE_DONE;
    return err;
}

const struct index_key *index_copy_key(const struct index_copy *copy)
{
    return &copy->key;
}

void index_copy_destroy(struct index_copy *copy)
{
    if (copy == NULL) return;
    (void)copy_close(copy);
    (void)unlink(copy->path);
    free(copy->path);
    free(copy);
}
