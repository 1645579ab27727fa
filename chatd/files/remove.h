/* chatd/files/remove.h -- removes a file by erasing its contents from every disk, and then its
 * metadata.
 *
 * Once a removal has started, a running upload of the file can no longer complete. After an error,
 * calling again continues where the last attempt stopped.
 * Thread: the loop's. Tests: files_test, s3_test. */
#ifndef CHATD_FILES_REMOVE_H_
#define CHATD_FILES_REMOVE_H_

#include "chatd/files/file.h"

/* Remove a file. Succeeds if the file does not exist. Returns ERR_REJECTED if a message has tried
 * to attach the file since the caller read `use_version`. */
MUST_CHECK int file_remove(struct task *task, struct slice id, uint64_t use_version);
/* Like file_remove, for a file that the caller has read. If that file has since been removed and
 * uploaded again under the same id, the new upload is kept. */
MUST_CHECK int file_remove_as_read(struct task *task, const struct file *file);
/* Erase the cluster's copy of the contents. The metadata and any S3 object remain. */
MUST_CHECK int file_erase_bytes(struct task *task, const struct file *file);

#endif /* CHATD_FILES_REMOVE_H_ */
