/* admin/config/local.h -- this machine's daemons: their files, their user and their processes.
 *
 * The daemons' user may own the files and controls the processes, so root trusts neither: it reads
 * the files that they name, and runs the daemons' checks, only as that user.
 *
 * Borrows: the task, whose memory holds all results. Thread: the main one; blocks.
 * Errors: unless noted, 0 or an exit code after its message. */
#ifndef ADMIN_CONFIG_LOCAL_H_
#define ADMIN_CONFIG_LOCAL_H_

#include <sys/types.h>

#include "admin/cli/cli.h"
#include "raft/program/shared_settings.h"

enum { LOCAL_DAEMONS_MAX = NODES_MAX + 1, LOCAL_WORDS_MAX = 256 };

struct local_daemon {
    const char *program; /* "logd" or "chatd". */
    const char *name;    /* Its file's name without .ini, such as "logd-2". */
    const char *path;
    struct slice text; /* The file's contents in UTF-8. */
    json_t *settings;  /* The shareable settings in the file. */
    json_t *arguments; /* Those in the flags and environment of its process. */
    const char *run;   /* Differs after each restart; NULL if it is not running. */
    char *argv[LOCAL_WORDS_MAX], *variables[LOCAL_WORDS_MAX]; /* Both end with NULL. */
};

struct local {
    struct task *task;
    const char *dir; /* The folder with the files. */
    uid_t uid;       /* The daemons' user and group. */
    gid_t gid;
    struct local_daemon *daemons;
    size_t daemons_count;
    const char *error; /* Why one of the files cannot be read, or NULL. */
};

/* Read the daemons' files in `dir`, and find their processes. */
void local_open(struct local *local, struct task *task, const char *dir);
/* Return the path of `name` in the folder. */
const char *local_path(const struct local *local, const char *name);
/* Read up to `bytes_max` bytes of a regular file as the daemons' user. False: see errno. */
MUST_CHECK bool local_read(const struct local *local, const char *path, size_t bytes_max,
                           struct slice *out);
/* Run the daemon's --check on the file at `path`. Returns its error message, or NULL. */
const char *local_check(const struct local *local, const struct local_daemon *daemon,
                        const char *path);

#endif /* ADMIN_CONFIG_LOCAL_H_ */
