/* admin/backup/objects/uploads.h -- what a running cluster knows about its uploads in S3.
 *
 * Results are in the task's memory. Thread: the task's. Errors: those of chatd/db/db.h. */
#ifndef ADMIN_BACKUP_OBJECTS_UPLOADS_H_
#define ADMIN_BACKUP_OBJECTS_UPLOADS_H_

#include "admin/backup/objects/inventory.h"
#include "chatd/files/file.h"

/* Whether the stream has a file's metadata. If so, out is an entry with only its file id. */
bool upload_of_stream(struct slice stream, struct inventory_entry *out);
/* Read the entry's file, and set entry->id. ERR_NOT_FOUND: it was removed, or is not in S3. */
MUST_CHECK int upload_read(struct task *task, struct inventory_entry *entry, struct file *out);
/* Whether a message or a legal hold keeps the file from the garbage collector. */
MUST_CHECK int upload_is_needed(struct task *task, const struct file *file, bool *needed);

/* Warn that neither the bucket nor the backup has this object. file is NULL for cold history. */
void object_warn_lost(const struct object_id *id, const struct file *file, int err);

#endif /* ADMIN_BACKUP_OBJECTS_UPLOADS_H_ */
