/* admin/cli/audit.h -- what an operator does is recorded before it is done (chatd/db/audit.h):
 * by whose certificate, and from which user of which machine.
 *
 * Thread: runs the link's loop until it is done. */
#ifndef ADMIN_CLI_AUDIT_H_
#define ADMIN_CLI_AUDIT_H_

#include "admin/cli/cli.h"
#include "chatd/db/audit.h"

/* Record that this command does what to on (a user, a chat, a node); how: in words; both may be
 * empty. 0: do it, then record_end(*out). Or an exit code after its message: it must not be done.
 */
MUST_CHECK int record_begin(const struct cli *cli, struct cli_link *link, const char *what,
                            const char *on, const char *how, struct audit **out);
/* The same for a command that only copies data out. That must be possible when the disk is full, so
 * it then goes ahead with a warning, and *out is NULL. */
MUST_CHECK int record_begin_copy(const struct cli *cli, struct cli_link *link, const char *what,
                                 const char *on, const char *how, struct audit **out);
/* How it ended: 0 or an ERR_*. */
void record_end(struct cli_link *link, struct audit *audit, int err);

#endif /* ADMIN_CLI_AUDIT_H_ */
