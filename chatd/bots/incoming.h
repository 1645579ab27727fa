/* chatd/bots/incoming.h -- incoming webhooks: tools post to a group as they would to Slack.
 *
 * POST /hooks/<id>.<secret> sends the message in the body as bot:<id>, with that bot's permissions.
 * The webhook's format (hook_format.h) selects the parser: slack.h or github.h. Requests with the
 * same Idempotency-Key or X-GitHub-Delivery post only one message. The responses match Slack's,
 * so that existing tools understand them.
 * Mentions notify users only if
 * the webhook was created with that option (USER_HOOK_MENTIONS).
 * Thread: the worker's. Tests: hooks_test, webhook_test. */
#ifndef CHATD_BOTS_INCOMING_H_
#define CHATD_BOTS_INCOMING_H_

#include "log/base/codec.h"

#define HOOK_PATH "/hooks/"
#define WHY_HOOK_ADMIN "only the group's owner and admins can create webhooks"

/* Append the JSON arguments of a `send` request that posts `text` to `chat`. `key` is the
 * idempotency key. If `name` is not empty, it is shown instead of the bot's name. */
void hook_send_fields(struct buf *out, struct slice chat, const char *key, struct slice text,
                      struct slice name);

#endif /* CHATD_BOTS_INCOMING_H_ */
