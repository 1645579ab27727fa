/* chatd/bots/incoming.h -- incoming webhooks: whoever has the address of one writes into its
 * group, as tools write to Slack.
 *
 * POST /hooks/<id>.<secret>: the bot bot:<id> says what the body says (chatd/bots/slack.h), with
 * the rights that it has there. Each request is a message of its own, unless they have the same
 * Idempotency-Key. Answers are those of Slack, so that tools understand them.
 * Thread: the worker's. Tests: hooks_test */
#ifndef CHATD_BOTS_INCOMING_H_
#define CHATD_BOTS_INCOMING_H_

#include "chatd/bots/slack.h"
#include "chatd/net/transport.h"

struct worker;

#define HOOK_PATH "/hooks/"

/* Answer the request if its path begins with HOOK_PATH; false: it is another's. */
MUST_CHECK bool hook_request(struct worker *worker, struct request *request,
                             const struct asked *asked);

/* Append the fields of a `send` that says the message in chat, once for key. */
void hook_message(struct buf *out, struct slice chat, const char *key,
                  const struct slack_message *message);

#endif /* CHATD_BOTS_INCOMING_H_ */
