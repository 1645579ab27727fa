/* admin/restore/hush.h -- nothing that a restored cluster begins with notifies anybody.
 *
 * A backup knows how far push, mail and webhooks had come when it was made; the old cluster has
 * gone on from there. Thread: runs the link's loop. Tests: web_restore_test. */
#ifndef ADMIN_RESTORE_HUSH_H_
#define ADMIN_RESTORE_HUSH_H_

#include "admin/cli/cli.h"

/* They go on behind all that the cluster has now. While no front-end works on it. 0, or an ERR_*.
 */
MUST_CHECK int hush(struct cli_link *link);

#endif /* ADMIN_RESTORE_HUSH_H_ */
