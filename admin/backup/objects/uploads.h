/* admin/backup/objects/uploads.h -- reads the metadata of uploads in S3 from a running cluster.
 *
 * Results are allocated from the task. Thread: the thread that runs the task. Errors: as in
 * chatd/db/db.h. */
#ifndef ADMIN_BACKUP_OBJECTS_UPLOADS_H_
#define ADMIN_BACKUP_OBJECTS_UPLOADS_H_

#include "admin/backup/objects/inventory.h"
#include "chatd/files/file.h"

/* Whether `stream` stores a file's metadata. If so, set out->file to the file's id, and zero the
 * rest of *out. */
bool upload_of_stream(struct slice stream, struct inventory_entry *out);
/* Read the metadata of the file entry->file, and set entry->id to its S3 object. Returns
 * ERR_NOT_FOUND if the file was removed or is not stored in S3. */
MUST_CHECK int upload_read(struct task *task, struct inventory_entry *entry, struct file *out);
/* Set *needed if a message or a legal hold protects the file from garbage collection. */
MUST_CHECK int upload_is_needed(struct task *task, const struct file *file, bool *needed);

/* Warn that neither the bucket nor the backup has this object. `file` is NULL for cold history. */
void object_warn_lost(const struct object_id *id, const struct file *file, int err);

#endif /* ADMIN_BACKUP_OBJECTS_UPLOADS_H_ */
