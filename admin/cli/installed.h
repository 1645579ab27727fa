/* admin/cli/installed.h -- finds the files that were built or installed with this program, whatever
 * the installation prefix. Thread: any. */
#ifndef ADMIN_CLI_INSTALLED_H_
#define ADMIN_CLI_INSTALLED_H_

#include "admin/cli/cli.h"

/* Find the directory of this executable, which also contains logd and chatd. On failure, returns
 * false and sets errno. */
MUST_CHECK bool installed_bin(char out[CLI_PATH_BYTES]);
/* Find the directory of the installed web client. Returns false if there is none, for example when
 * running from a build tree. */
MUST_CHECK bool installed_web(char out[CLI_PATH_BYTES]);

#endif /* ADMIN_CLI_INSTALLED_H_ */
