/* raft/program/small_file.h -- reads a file that fits into the caller's memory, such as a key.
 *
 * Thread: any; blocks on the file. Errors: false if the file cannot be opened, with errno set. */
#ifndef RAFT_PROGRAM_SMALL_FILE_H_
#define RAFT_PROGRAM_SMALL_FILE_H_

#include "log/base/base.h"

/* Read up to size bytes into memory, and point *out at them. The rest of the file is ignored. */
MUST_CHECK bool small_file_read(const char *path, void *memory, size_t size, struct slice *out);
/* The same, without the line breaks that an editor leaves after a secret. */
MUST_CHECK bool small_file_secret(const char *path, void *memory, size_t size, struct slice *out);

#endif /* RAFT_PROGRAM_SMALL_FILE_H_ */
