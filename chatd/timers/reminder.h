/* chatd/timers/reminder.h -- posts a message from REMINDER_BOT to a user.
 *
 * A reminder is an ordinary direct message, so unread counts, push notifications and retention
 * apply to it. It bypasses the `send` operation, because a single bot that writes to every user
 * would exceed its rate limits and the size limit of its chat list.
 * Thread: the task's. Errors: those of chatd/db/db.h. */
#ifndef CHATD_TIMERS_REMINDER_H_
#define CHATD_TIMERS_REMINDER_H_

#include "chatd/db/db.h"

/* Post `text` to `user`, unless the user has been erased. `key` is an idempotency key. */
MUST_CHECK int reminder_post(struct task *task, struct slice user, struct slice key,
                             struct slice text);

#endif /* CHATD_TIMERS_REMINDER_H_ */
