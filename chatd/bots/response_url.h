/* chatd/bots/response_url.h -- the URL through which a slash command in Slack's format responds
 * later: POST /hooks/commands/<secret>.
 *
 * As at Slack, it can be used five times within 30 minutes. Its state is in the log store, so every
 * front-end accepts it. It works only while the user could run the command again.
 * Format: see RESPONSES_STREAM in chatd/db/schema.h.
 * Thread: the worker's. Tests: web_bolt_test. */
#ifndef CHATD_BOTS_RESPONSE_URL_H_
#define CHATD_BOTS_RESPONSE_URL_H_

#include "chatd/db/db.h"

/* One run of a command. All slices are borrowed. */
struct invocation {
    struct slice chat, name, bot, user;
};

/* Store the invocation, and set *path, which is in the task's memory. Errors: those of db.h. */
MUST_CHECK int response_url_create(struct task *task, const struct invocation *invocation,
                                   struct slice *path);

#endif /* CHATD_BOTS_RESPONSE_URL_H_ */
