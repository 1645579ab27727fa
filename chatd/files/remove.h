/* chatd/files/remove.h -- removing a file: its bytes are erased from every disk, then its metadata.
 *
 * A running upload is refused from the first step on. After an error, call again: that continues
 * where the last attempt stopped. Thread: the loop's. Tests: files_test, s3_test. */
#ifndef CHATD_FILES_REMOVE_H_
#define CHATD_FILES_REMOVE_H_

#include "chatd/files/file.h"

/* 0: the file does not exist any more, or never did. ERR_REJECTED: a message has tried to attach it
 * since the caller read use_version. */
MUST_CHECK int file_remove(struct task *task, struct slice id, uint64_t use_version);
/* Erase only the bytes that are in the cluster. */
MUST_CHECK int file_erase_bytes(struct task *task, const struct file *file);

#endif /* CHATD_FILES_REMOVE_H_ */
