/* chatd/bots/action_server.h -- the server to which a bot's clicks are posted, if an operator has
 * set one with `parley bot actions`. Other bots get their clicks over their own connection.
 *
 * Format: HOOKS_ACTIONS in chatd/db/schema.h. Errors: those of db.h. Tests: web_bolt_test. */
#ifndef CHATD_BOTS_ACTION_SERVER_H_
#define CHATD_BOTS_ACTION_SERVER_H_

#include "chatd/db/db.h"

struct action_server {
    struct slice url;  /* Empty if the bot has no server. */
    struct slice key;  /* Signs the requests, and selects their format (signature.h). */
    struct slice site; /* The URL at which the server reaches this cluster. */
};

/* *out is in the task's memory. */
MUST_CHECK int action_server_read(struct task *task, struct slice bot, struct action_server *out);
/* Add the write to a transaction on HOOKS_STREAM. An empty URL removes the server. */
void action_server_put(struct db_txn *txn, struct slice bot, const struct action_server *server);

#endif /* CHATD_BOTS_ACTION_SERVER_H_ */
