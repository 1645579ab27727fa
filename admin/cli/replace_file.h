/* admin/cli/replace_file.h -- replaces a file atomically and durably.
 *
 * Thread: any; blocks on file I/O. */
#ifndef ADMIN_CLI_REPLACE_FILE_H_
#define ADMIN_CLI_REPLACE_FILE_H_

#include <sys/types.h>

#include "log/base/base.h"

/* Give the file at `path` this content, mode and group; (gid_t)-1 keeps the default group. Returns
 * 0, or an exit code after its message. */
MUST_CHECK int replace_file(const char *path, struct slice content, mode_t mode, gid_t group);

#endif /* ADMIN_CLI_REPLACE_FILE_H_ */
