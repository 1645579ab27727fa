/* admin/restore/timers.h -- makes the front-ends recheck all timers of a restored cluster.
 *
 * The timers and their index of due times are in different partitions, so they may disagree after a
 * restore. The recheck also informs authors that their scheduled messages are on hold
 * (chatd/db/timers.h).
 *
 * Thread: calls block while they run the CLI's event loop. */
#ifndef ADMIN_RESTORE_TIMERS_H_
#define ADMIN_RESTORE_TIMERS_H_

#include "chatd/task/task.h"

/* Schedule a check of every user's timers. It is safe to repeat. Returns 0 or an ERR_*. */
MUST_CHECK int timers_restore(struct task *task);

#endif /* ADMIN_RESTORE_TIMERS_H_ */
