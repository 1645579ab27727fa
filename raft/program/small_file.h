/* raft/program/small_file.h -- reads a file that fits into the caller's memory, such as a key.
 *
 * Thread: any; blocks on the file. Errors: false if the file cannot be opened, with errno set. */
#ifndef RAFT_PROGRAM_SMALL_FILE_H_
#define RAFT_PROGRAM_SMALL_FILE_H_

#include "log/base/base.h"

/* Read up to size bytes into memory, and point *out at them. The rest of the file is ignored. */
MUST_CHECK bool small_file_read(const char *path, void *memory, size_t size, struct slice *out);
/* The same, followed by secret_clean. */
MUST_CHECK bool small_file_secret(const char *path, void *memory, size_t size, struct slice *out);

/* Remove in place what an editor adds to a secret: final line breaks, a byte order mark, and the
 * UTF-16 encoding that PowerShell writes. The result starts at memory. */
struct slice secret_clean(void *memory, size_t len);
/* Remove only the final line breaks, as Parley 0.2 did. Backups and tokens that depend on a key in
 * that form must keep working. */
struct slice secret_trim(struct slice secret);
/* Warn on stderr if a line of text starts or ends with a space, which is usually a mistake. The
 * space stays, because passwords and existing keys may depend on it. */
void secret_warn_of_spaces(const char *path, struct slice secret);

/* A number that changes whenever the file or folder at path does. 0: it is missing, or path is
 * NULL. */
uint64_t small_file_version(const char *path);

#endif /* RAFT_PROGRAM_SMALL_FILE_H_ */
