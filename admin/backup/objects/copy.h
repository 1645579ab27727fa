/* admin/backup/objects/copy.h -- copies S3 objects (cold history and uploads) into a backup.
 *
 * Thread: blocks, and runs the event loop. Tests: backup_objects_test. */
#ifndef ADMIN_BACKUP_OBJECTS_COPY_H_
#define ADMIN_BACKUP_OBJECTS_COPY_H_

#include "admin/backup/folder.h"

/* The arguments and results of object_copy_run. The caller sets the fields from `folder` to `arg`.
 * The pointers are borrowed. */
struct object_copy {
    const struct backup_folder *folder;
    /* The new backup. Its rows are already copied, but its manifest is not saved yet. */
    const struct backup *backup;
    uint64_t previous;    /* The number of the previous backup, or 0. */
    const char *settings; /* The folder with logd.ini and chatd.ini. */
    bool quick;           /* Do not reread the objects and rows that earlier backups copied. */
    /* Called before each write. It may sleep to limit the rate, or return an exit code to abort. */
    int (*admit)(void *arg, uint64_t bytes);
    void *arg;
    bool is_abandoned; /* `admit` may set this, so that no list of objects is saved. */

    uint64_t count, copied_count, copied_bytes, omitted_count;
};

/* Copy the objects that are not yet in the backup folder (see pool.h), and save the list of objects
 * that this backup needs. Returns 0, or an exit code after printing an error. The rest of the
 * backup is usable even after an error. */
MUST_CHECK int object_copy_run(struct object_copy *copy);
/* Copy nothing, but count the uploads that the backup therefore lacks (omitted.h). Returns like
 * object_copy_run. */
MUST_CHECK int object_copy_omit(struct object_copy *copy);

/* The rows of a continuous backup's segment that can refer to S3 objects. It starts as zeroes. */
struct object_changes {
    struct buf rows; /* Private. */
};
struct row;
void object_changes_add(struct object_changes *changes, const struct row *row);
void object_changes_free(struct object_changes *changes);
/* Copy the objects that these rows need, and list them in the file `path` in `dir`, unless there
 * are none. `copy` needs no `backup`. Lost objects are left for the next backup to report. */
MUST_CHECK int object_copy_changes(struct object_copy *copy, const struct object_changes *changes,
                                   const char *dir, const char *path);

#endif /* ADMIN_BACKUP_OBJECTS_COPY_H_ */
