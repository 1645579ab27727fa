/* admin/cli/loop.h -- an event loop without a cluster, in the caller's memory. */
#ifndef ADMIN_CLI_LOOP_H_
#define ADMIN_CLI_LOOP_H_

#include "admin/cli/cli.h"

/* Like cli_open, but link->client is NULL. Returns 0, or an exit code after printing an error. */
MUST_CHECK int cli_open_loop(struct cli_link *link);

#endif /* ADMIN_CLI_LOOP_H_ */
