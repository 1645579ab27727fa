/* admin/cli/installed.h -- finds the files that were built or installed with this program, under
 * any prefix. Thread: any. */
#ifndef ADMIN_CLI_INSTALLED_H_
#define ADMIN_CLI_INSTALLED_H_

#include "admin/cli/cli.h"

/* The folder of this program, where logd and chatd are too. False: errno says why not. */
MUST_CHECK bool installed_bin(char out[CLI_PATH_BYTES]);
/* The folder of the installed web client. False: there is none, as in a build tree. */
MUST_CHECK bool installed_web(char out[CLI_PATH_BYTES]);

#endif /* ADMIN_CLI_INSTALLED_H_ */
