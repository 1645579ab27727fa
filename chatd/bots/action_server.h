/* chatd/bots/action_server.h -- the server to which a bot's clicks are posted, if an operator has
 * set one with `parley bot actions` or `parley app add`. Other bots get their clicks over their own
 * connection.
 *
 * Format: HOOKS_ACTIONS in chatd/db/schema.h. Errors: those of db.h. Tests: web_bolt_test. */
#ifndef CHATD_BOTS_ACTION_SERVER_H_
#define CHATD_BOTS_ACTION_SERVER_H_

#include "chatd/db/db.h"

/* With the bot's id appended, this is the URL of an app that uses Socket Mode (socket_mode.h). */
#define SOCKET_URL "socket:"

/* The events that an app can subscribe to. These values are stored. */
enum app_event {
    APP_MESSAGE_CHANNELS,
    APP_MESSAGE_GROUPS,
    APP_MESSAGE_IM,
    APP_MESSAGE_MPIM,
    APP_MENTION,
    APP_REACTION_ADDED,
    APP_REACTION_REMOVED,
    APP_MEMBER_JOINED,
    APP_EVENTS,
};
extern const char *const APP_EVENT_NAMES[APP_EVENTS]; /* As in Slack's manifests. */

struct action_server {
    struct slice url;  /* Empty if the bot has no server. */
    struct slice key;  /* Signs the requests, and selects their format (signature.h). */
    struct slice site; /* The URL at which the server reaches this cluster. */
    /* For `parley app add`: since when the server also gets events (app_events.h), and a bit for
     * each kind that it gets. Otherwise both are 0. */
    int64_t events_since_ms;
    unsigned events;
};

/* *out points into `value`. Returns 0 or ERR_CORRUPT. */
MUST_CHECK int action_server_decode(struct slice value, struct action_server *out);
/* *out is in the task's memory. */
MUST_CHECK int action_server_read(struct task *task, struct slice bot, struct action_server *out);
/* Add the write to a transaction on HOOKS_STREAM. An empty URL removes the server. */
void action_server_put(struct db_txn *txn, struct slice bot, const struct action_server *server);

#endif /* CHATD_BOTS_ACTION_SERVER_H_ */
