/* admin/cli/machine.h -- what this machine's configuration folder says, so that commands need no
 * flags for it. That is the folder of parley.ini: /etc/parley, unless PARLEY_CONFIG is set.
 *
 * Thread: the main one; blocks on files. */
#ifndef ADMIN_CLI_MACHINE_H_
#define ADMIN_CLI_MACHINE_H_

#include "admin/cli/cli.h"

/* Write the absolute path of `name` in the folder, or for "" of the folder itself. Returns `out`.
 */
const char *machine_path(const char *name, char out[CLI_PATH_BYTES]);
/* Whether the folder has a file or subfolder with this name. */
bool machine_has(const char *name);

#endif /* ADMIN_CLI_MACHINE_H_ */
