/* admin/dev/dev.h -- what other commands need to know about `parley dev`. */
#ifndef ADMIN_DEV_DEV_H_
#define ADMIN_DEV_DEV_H_

#include "log/base/base.h"

/* Build the command line of the first front-end of the cluster in `dir`, pass it to `use`, and
 * return the result of `use`. The command line omits --web, --key, and the flags that `parley dev
 * --origin` adds. If the cluster has never run, the default ports are assumed. */
MUST_CHECK int dev_front_end_arguments(const char *dir,
                                       int (*use)(int argc, char **argv, void *data), void *data);

struct cli;
struct restore_options;
/* Restore the backup in `folder` (NULL: the scheduled one) as a drill at cli->dir and cli->port,
 * and leave it running. With `stops`, start no front-end, and delete the drill again; the exit code
 * is then EXIT_USAGE if this machine lacks the room or the ports. Returns 0, or an exit code after
 * printing an error. */
MUST_CHECK int dev_drill(struct cli *cli, const struct restore_options *restore, const char *folder,
                         bool stops);

#endif /* ADMIN_DEV_DEV_H_ */
