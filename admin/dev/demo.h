/* admin/dev/demo.h -- parley dev --demo: fill a new cluster with sample data about a fictional
 * company.
 *
 * Thread: the functions block, running the connection's event loop.
 * Errors: they return 0, or an exit code after printing an error. */
#ifndef ADMIN_DEV_DEMO_H_
#define ADMIN_DEV_DEMO_H_

#include "admin/cli/cli.h"

/* Add the sample data, or resume adding it. Fails on an existing cluster that has no sample data,
 * because sample data cannot be removed later. `bin` is the folder that contains `parley`.
 * Sets `*filled` to true unless the data was already complete. */
MUST_CHECK int demo_fill(struct cli *cli, const char *bin, bool is_new, bool *filled);

/* Set `*user` to the id of DEMO_PEOPLE[index]. The id is NUL-terminated, and link->task owns it. */
MUST_CHECK int demo_user(struct cli_link *link, size_t index, struct slice *user);
/* Set `*chat` to the id of the public sample channel called `name`. The task owns the id. */
MUST_CHECK int demo_channel(struct task *task, const char *name, struct slice *chat);

#endif /* ADMIN_DEV_DEMO_H_ */
