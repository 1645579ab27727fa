/* admin/backup/continuous/files.h -- lists, reads and deletes the files in the subfolder
 * `continuous` of a backup folder.
 *
 * Thread: blocks, and runs the event loop. Errors: 0 or an ERR_*, unless noted. */
#ifndef ADMIN_BACKUP_CONTINUOUS_FILES_H_
#define ADMIN_BACKUP_CONTINUOUS_FILES_H_

#include "admin/backup/thinning.h"
#include "log/store/backup_segment.h"

/* The suffix of the list of S3 objects that were copied for a segment. */
#define SEGMENT_OBJECTS_SUFFIX ".objects"

struct segment_file {
    struct segment_name name;
    char suffix[16]; /* A partly written file has ".new" after its usual suffix. */
};
/* Files in the order of their backups, and then of their numbers. The caller frees `files`. */
struct segment_list {
    struct segment_file *files;
    size_t count;
};

/* Both functions return `out`. */
const char *segments_dir(const struct backup_folder *folder, char out[BACKUP_PATH_BYTES]);
const char *segment_path(const struct backup_folder *folder, const struct segment_name *name,
                         const char *suffix, char out[BACKUP_PATH_BYTES]);

/* List the files with this suffix, or all of them if it is NULL. *out is empty after an error. */
MUST_CHECK int segments_list(const struct backup_folder *folder, const char *suffix,
                             struct segment_list *out);
/* Return the segment of this backup with the highest number, or NULL. */
const struct segment_name *segments_last(const struct segment_list *list, uint64_t backup);
/* Pass a segment's content to `visitor`. */
MUST_CHECK int segment_read(const struct backup_folder *folder, const struct segment_name *name,
                            const struct segment_visitor *visitor);
/* Whether the segment is readable, and continues an earlier backup that had the same number. That
 * happens if the folder is emptied while a writer runs. */
bool segment_is_stale(const struct backup_folder *folder, const struct segment_name *name,
                      const struct backup *backup);
/* Delete the last file of the list, and take it off the list. In this order, an interruption leaves
 * no segment without its predecessors. */
MUST_CHECK int segments_delete_last(const struct backup_folder *folder, struct segment_list *list);
/* Delete the files that belong to none of the kept backups. `backups` lists all backups in the
 * folder. Returns 0, or an exit code after printing an error. */
MUST_CHECK int segments_prune(const struct backup_folder *folder,
                              const struct thinning_backup backups[], size_t count);

#endif /* ADMIN_BACKUP_CONTINUOUS_FILES_H_ */
