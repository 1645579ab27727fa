/* chatd/bots/response_url.h -- the URL to which a Slack app posts delayed responses to a slash
 * command or a click: POST /hooks/commands/<secret>.
 *
 * As in Slack, the URL can be used five times within 30 minutes. Its state is in the log store, so
 * every front-end accepts it. It works only while the user is still allowed to run the command,
 * or to click.
 * Format: see RESPONSES_STREAM in chatd/db/schema.h.
 * Thread: the worker's. Tests: web_bolt_test. */
#ifndef CHATD_BOTS_RESPONSE_URL_H_
#define CHATD_BOTS_RESPONSE_URL_H_

#include "chatd/db/db.h"

/* One run of a command, or one click. All slices are borrowed. */
struct invocation {
    struct slice chat, name, bot, user; /* A click has no name. */
    seq_t message, thread;              /* The clicked message and its thread's root, or 0. */
    struct slice private_id; /* Identifies the clicked private reply, or the command's replies. */
};

/* Create a response URL for the invocation. *path receives the URL's path, in the task's memory.
 * Returns the errors of db.h. */
MUST_CHECK int response_url_create(struct task *task, const struct invocation *invocation,
                                   struct slice *path);
/* If a sweep of RESPONSES_STREAM is due, add it to `txn`. Returns the errors of db.h. */
MUST_CHECK int responses_sweep(struct db_txn *txn);

#endif /* CHATD_BOTS_RESPONSE_URL_H_ */
