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
/* Whether parley.ini lists one of cli's nodes. */
bool machine_is_in(const struct cli *cli);
/* Return the number that parley-server has given this machine and its node, or 0. */
uint64_t machine_number(void);
/* Write the origin that parley-server has set up, if it has. */
MUST_CHECK bool machine_origin(char out[CLI_PATH_BYTES]);
/* Tell the operator if parley-server has taken this machine out of its cluster. */
void machine_note_if_retired(void);
/* Return 0 if machine_is_in, or else an exit code after a message that ends with `advice`. */
MUST_CHECK int machine_require_own(struct cli *cli, const char *advice);
/* Return the folder of the certificate authority: `dir`, where "" means the current folder. If that
 * has none, but this machine does, write its folder to `out` and return that. */
const char *machine_authority(const char *dir, char out[CLI_PATH_BYTES]);

#endif /* ADMIN_CLI_MACHINE_H_ */
