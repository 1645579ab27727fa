/* raft/program/small_file.h -- reads a file that fits into the caller's memory, such as a key.
 *
 * Thread: any; blocks on the file. Errors: false if the file cannot be opened, with errno set. */
#ifndef RAFT_PROGRAM_SMALL_FILE_H_
#define RAFT_PROGRAM_SMALL_FILE_H_

#include "log/base/base.h"

/* Read up to `size` bytes into `memory`, and point *out at them. The rest of the file is
 * ignored. */
MUST_CHECK bool small_file_read(const char *path, void *memory, size_t size, struct slice *out);
/* Call small_file_read, and then secret_clean on the result. */
MUST_CHECK bool small_file_secret(const char *path, void *memory, size_t size, struct slice *out);

/* Normalize a secret that a text editor or a shell saved. Strip trailing line breaks and a byte
 * order mark, and convert PowerShell's UTF-16 to UTF-8. This works in place, and the result starts
 * at `memory`. */
struct slice secret_clean(void *memory, size_t len);
/* Strip only the trailing line breaks. Parley 0.2 read keys this way, and its backups and tokens
 * must keep working. */
struct slice secret_trim(struct slice secret);
/* Warn on stderr if a text secret starts or ends with a space, which is usually a mistake. The
 * space is not removed, because passwords and existing keys may depend on it. */
void secret_warn_of_spaces(const char *path, struct slice secret);

/* Return a number that changes whenever the file or directory at `path` changes. Returns 0 if it
 * does not exist, or if `path` is NULL. */
uint64_t small_file_version(const char *path);

#endif /* RAFT_PROGRAM_SMALL_FILE_H_ */
