/* chatd/bots/apps/app_status.h -- reads which Slack apps do not take their events.
 *
 * Errors: those of db.h. Bounds: 100 failing chats of each app are read. Tests: outage_test. */
#ifndef CHATD_BOTS_APPS_APP_STATUS_H_
#define CHATD_BOTS_APPS_APP_STATUS_H_

#include <jansson.h>

#include "chatd/db/db.h"

/* Add the apps that have been failing for at least `for_ms` to the result of relays_failing, by
 * their bots' ids. Each also has `socket`, and in `waiting` the number of its chats' new events. */
MUST_CHECK int apps_add_failing(struct task *task, int64_t for_ms, json_t *found);

#endif /* CHATD_BOTS_APPS_APP_STATUS_H_ */
