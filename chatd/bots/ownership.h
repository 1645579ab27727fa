/* chatd/bots/ownership.h -- what kind of integration a bot is, whether it is suspended, and who may
 * adopt it (take it over).
 *
 * Thread: the task's. Errors: those of db.h. Tests: web_permit_test. */
#ifndef CHATD_BOTS_OWNERSHIP_H_
#define CHATD_BOTS_OWNERSHIP_H_

#include "chatd/bots/hook_format.h"
#include "chatd/bots/relay.h"
#include "chatd/live/permit.h"

/* A Slack app is an INTEGRATION_BOT, even if it has commands and outgoing webhooks. */
enum integration_kind {
    INTEGRATION_BOT,
    INTEGRATION_INCOMING,
    INTEGRATION_OUTGOING,
    INTEGRATION_COMMAND,
};

/* The slices are in the task's memory. */
struct ownership {
    enum integration_kind kind;
    struct slice owner; /* Empty if an operator owns it. */
    struct slice chat;  /* Empty for INTEGRATION_BOT. */
    bool suspended;
    enum hook_format format;    /* Of an incoming webhook. */
    struct relay_target target; /* Of an outgoing webhook. */
};

/* Describe `bot`, given the finished access check of that bot, without a chat or a credential. */
MUST_CHECK int ownership_read(struct task *task, struct slice bot, const struct permit *permit,
                              struct ownership *out);

/* Set *why to the reason why `user` may not adopt the integration, or to NULL if they may. `admin`
 * says whether they are an administrator of the organization. */
MUST_CHECK int ownership_may_adopt(struct task *task, const struct ownership *integration,
                                   struct slice user, bool admin, const char **why);

#endif /* CHATD_BOTS_OWNERSHIP_H_ */
