/* chatd/bots/app_reply.h -- reads a message in Slack's format from an app or a command's server,
 * and delivers it as that integration's bot.
 *
 * A private reply is not stored. If it has buttons, it carries a ticket: its own body, sealed with
 * the key of the bot's server, which the client returns with a click. Thread: the worker's. Tests:
 * hooks_test, web_bolt_test, web_approvals_test. */
#ifndef CHATD_BOTS_APP_REPLY_H_
#define CHATD_BOTS_APP_REPLY_H_

#include "chatd/bots/action_server.h"
#include "chatd/bots/slack.h"
#include "chatd/rpc/rpc.h"

enum { PRIVATE_ID_BYTES = 16 };

/* The slices are borrowed. */
struct app_reply {
    struct rpc *rpc;
    struct slice bot, chat;
    seq_t thread;   /* The root of the thread to reply in, or 0. */
    bool broadcast; /* Also send the reply to the channel. */
    bool mentions;  /* Mentions are shown with names, and notify. */
    json_t *media;  /* Optional: the `media` of a new message. */

    struct slice user; /* Who gets the message unless message->all is set. */
    /* What message->replaces and message->deletes apply to: a stored message, or else the user's
     * private replies with this id. */
    seq_t original, if_version;
    struct slice private_id;
    bool joins_private; /* A new private reply gets that id too. */
    /* Optional: this receives the body of a private reply, which is then not sent. */
    json_t **private_body;

    /* Set by app_reply_read, in the task's memory. */
    struct slack_message *message;
    struct action_server server;
    json_t *body; /* Set by app_reply_check and app_reply_deliver. */
};

/* Read a request's body, whose Content-Type is `type`, or arguments that were parsed before.
 * Returns the errors of slack_read, which leave the message empty, or those of db.h. */
MUST_CHECK int app_reply_read(struct app_reply *reply, struct slice body, struct slice type);
MUST_CHECK int app_reply_read_tree(struct app_reply *reply, json_t *tree, bool incomplete);

/* Why the message would not work as the app has written it, in Slack's terms. Both are C strings,
 * and `error` is NULL if nothing is wrong. */
struct app_refusal {
    const char *error, *message;
};
struct app_refusal app_reply_check(struct app_reply *reply);

/* Post, replace or delete a message, for everyone or in private. Returns the response of `send` or
 * `note`. If app_reply_check objects, only the text is delivered, and the user is told why. */
struct reply app_reply_deliver(struct app_reply *reply);

/* Return a random id for a private reply, in the task's memory. */
struct slice private_id_make(struct task *task);

struct private_reply {
    struct slice bot, id;
    seq_t thread;
    json_t *body;
};
/* Open the ticket with which the caller of `rpc` has clicked. Returns ERR_NOT_FOUND if it is not
 * theirs, not from this chat or expired, and otherwise the errors of db.h. */
MUST_CHECK int private_reply_open(struct rpc *rpc, struct slice chat, struct slice ticket,
                                  struct private_reply *out);

#endif /* CHATD_BOTS_APP_REPLY_H_ */
