/* admin/backup/continuous/spawn.h -- runs a `parley` command as a child process.
 *
 * Thread: the main one. */
#ifndef ADMIN_BACKUP_CONTINUOUS_SPAWN_H_
#define ADMIN_BACKUP_CONTINUOUS_SPAWN_H_

#include <sys/types.h>

#include "admin/cli/cli.h"

struct spawn_request {
    const char *words[8]; /* The arguments after `parley`, up to the first NULL. */
    bool offline;         /* The command does not use the cluster. */
    bool quiet;           /* Discard the command's standard output. */
};

/* Start the command for cli's cluster, at a low priority. It is killed if this process ends.
 * Returns its pid, or 0 after printing an error. */
pid_t spawn_backup_command(const struct cli *cli, const struct spawn_request *request);

#endif /* ADMIN_BACKUP_CONTINUOUS_SPAWN_H_ */
