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
    bool clickable;                /* Set by app_reply_read if the bot has a server for clicks. */
};

/* Parse `body`, whose Content-Type is `type`, into reply->message. This may suspend the task.
 * Returns the errors of slack_read, which leave the message empty, or those of db.h. */
MUST_CHECK int app_reply_read(struct task *task, struct slice body, struct slice type,
                              struct app_reply *reply);
/* The body of the message, as a JSON object in the task's memory. */
struct slice app_reply_body(struct task *task, const struct app_reply *reply);
/* Post the message as the bot, and return the response of the `send` operation. */
struct reply app_reply_post(struct rpc *rpc, const struct app_reply *reply);
/* Like app_reply_post, but replace the bot's message `seq`, or delete it. */
struct reply app_reply_edit(struct rpc *rpc, const struct app_reply *reply, seq_t seq);
struct reply app_reply_delete(struct rpc *rpc, const struct app_reply *reply, seq_t seq);
/* Show the message only to the connected devices of `user`, and return the response of `note`. */
struct reply app_reply_private(struct rpc *rpc, const struct app_reply *reply, struct slice user);

/* Why the message's buttons or menus would not work, in Slack's terms. Both are C strings, and
 * `error` is NULL if the message can be sent. */
struct app_refusal {
    const char *error, *message;
};
struct app_refusal app_reply_check(struct task *task, const struct app_reply *reply,
                                   bool is_private);

#endif /* CHATD_BOTS_APP_REPLY_H_ */
