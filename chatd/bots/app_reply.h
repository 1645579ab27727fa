/* chatd/bots/app_reply.h -- parses a Slack-format message from a slash command's server or a Slack
 * app, and posts it as that integration's bot.
 *
 * Thread: the worker's. Tests: hooks_test, web_bolt_test. */
#ifndef CHATD_BOTS_APP_REPLY_H_
#define CHATD_BOTS_APP_REPLY_H_

#include "chatd/bots/slack.h"
#include "chatd/rpc/rpc.h"

struct app_reply {
    struct slice bot, chat; /* Set by the caller, and borrowed. */
    seq_t thread;           /* The root of the thread to reply in, or 0. */
    bool broadcast;         /* Also send the reply to the channel. */
    bool mentions; /* If set, <@id> is shown as the member's name and notifies that member. */
    struct slack_message *message; /* Set by app_reply_read, in the task's memory. */
};

/* Parse `body` into reply->message. This may suspend the task. Returns the errors of slack_read,
 * and leaves the message empty after an error. */
MUST_CHECK int app_reply_read(struct task *task, struct slice body, struct app_reply *reply);
/* The body of the message, as a JSON object in the task's memory. */
struct slice app_reply_body(struct task *task, const struct app_reply *reply);
/* Post the message as the bot, and return the response of the `send` operation. */
struct reply app_reply_post(struct rpc *rpc, const struct app_reply *reply);

#endif /* CHATD_BOTS_APP_REPLY_H_ */
