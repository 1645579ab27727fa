/* chatd/bots/action_call.h -- describes a click to its bot, in Parley's format or as Slack's
 * `block_actions`, and posts it to the bot's server.
 *
 * Thread: the worker's. Tests: actions_test, web_bolt_test. */
#ifndef CHATD_BOTS_ACTION_CALL_H_
#define CHATD_BOTS_ACTION_CALL_H_

#include "chatd/bots/app_call.h"
#include "chatd/rpc/rpc.h"

/* What the caller of a request has clicked. Everything is in the task's memory. */
struct clicked {
    struct slice id, chat, bot;
    /* The message as an `event` of the API reference, with its current body. A private reply has
     * no `s`. */
    json_t *message;
    struct slice private_id; /* The id of a private reply, or empty. */
    json_t *state;  /* By the id of a menu that keeps its choice: the chosen option, or null. */
    json_t *action; /* An entry of its `actions`. */
    json_t *choice; /* The chosen option of a menu, or else `action`. */
};

/* The body of the `action` note, as JSON in the task's memory. */
struct slice action_json(struct rpc *rpc, const struct clicked *clicked);

/* Build the request for app_fetch, with a new response URL. Returns the errors of db.h. */
MUST_CHECK int action_request(struct rpc *rpc, const struct clicked *clicked,
                              const struct action_server *server, struct outgoing_request *out);

#endif /* CHATD_BOTS_ACTION_CALL_H_ */
