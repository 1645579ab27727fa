/* admin/cli/replace_file.c -- see replace_file.h. */
#include "admin/cli/replace_file.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "admin/cli/output.h"

int replace_file(const char *path, struct slice content, mode_t mode, gid_t group)
{
    char draft[PATH_MAX];
    snprintf(draft, sizeof(draft), "%s.XXXXXX", path);
    int fd = mkstemp(draft);
    if (fd < 0) return cli_fail(EXIT_FAILED, "cannot write %s: %s", path, strerror(errno));
    errno = ENOSPC; /* A short write does not set it. */
    bool done = write(fd, content.data, content.len) == (ssize_t)content.len &&
                fchown(fd, (uid_t)-1, group) == 0 && fchmod(fd, mode) == 0 && fsync(fd) == 0 &&
                rename(draft, path) == 0;
    int cause = errno;
    close(fd);
    if (!done) {
        (void)unlink(draft);
        return cli_fail(EXIT_FAILED, "cannot write %s: %s", path, strerror(cause));
    }
    int folder = open(dirname(draft), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    done = folder >= 0 && fsync(folder) == 0;
    cause = errno;
    if (folder >= 0) close(folder);
    return done ? 0 : cli_fail(EXIT_FAILED, "cannot sync %s: %s", path, strerror(cause));
}
