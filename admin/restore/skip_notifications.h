/* admin/restore/skip_notifications.h -- suppresses notifications for restored data.
 *
 * A backup records the progress of push, email and webhooks, but the old cluster kept sending after
 * the backup. Resuming from the recorded positions would therefore send duplicates.
 *
 * Thread: calls block while they run the CLI's event loop. Tests: web_restore_test. */
#ifndef ADMIN_RESTORE_SKIP_NOTIFICATIONS_H_
#define ADMIN_RESTORE_SKIP_NOTIFICATIONS_H_

#include "admin/cli/cli.h"

/* Advance push, email and webhooks past all current data. Call this while no front-end is using the
 * cluster. Returns 0 or an ERR_*. */
MUST_CHECK int skip_notifications(struct cli_link *link);

#endif /* ADMIN_RESTORE_SKIP_NOTIFICATIONS_H_ */
