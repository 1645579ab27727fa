/* chatd/bots/app_call.h -- sends an event, a command or a click to a Slack app, as a signed HTTP
 * request or over its Socket Mode connection.
 *
 * Thread: the worker's. Tests: web_bolt_test, web_slack_apps_test. */
#ifndef CHATD_BOTS_APP_CALL_H_
#define CHATD_BOTS_APP_CALL_H_

#include <jansson.h>

#include "chatd/bots/action_server.h"
#include "chatd/net/outgoing.h"

struct worker;

enum { APP_ANSWER_MS = 3000 }; /* As in Slack. */

struct app_call {
    enum app_call_kind { APP_CALL_EVENT, APP_CALL_COMMAND, APP_CALL_CLICK } kind;
    const struct action_server *server;
    json_t *payload;         /* For a command, an object of strings. */
    unsigned failures_count; /* Of earlier attempts to deliver this event. */
    int last_status;         /* The `status` of the latest one. */
};

/* Return the request for app_fetch, in the task's memory. This does not wait. */
struct outgoing_request app_request(struct task *task, struct worker *worker,
                                    const struct app_call *call);
/* Like outgoing_fetch, but the URL may also be a SOCKET_URL. An acknowledgment then has status 200,
 * and its payload is the answer. */
MUST_CHECK int app_fetch(struct task *task, struct worker *worker,
                         struct outgoing_request *request);

#endif /* CHATD_BOTS_APP_CALL_H_ */
