/* chatd/bots/integration.h -- finds the webhook or slash command that a bot serves, for the audit
 * log. Either works only while its bot is in the channel, so removing the bot from the channel is
 * the same change as removing the integration.
 *
 * Thread: the task's. Errors: those of db_query. Tests: audit_paths_test. */
#ifndef CHATD_BOTS_INTEGRATION_H_
#define CHATD_BOTS_INTEGRATION_H_

#include "chatd/db/db.h"

/* The slices are in the task's memory. */
struct bot_integration {
    const char *added, *removed; /* The audit actions, or NULL if the bot serves neither. */
    struct slice chat, name;
};

/* Find what `bot` serves in `chat`, whether or not it is a member. If `chat` is empty, use the
 * channel that the bot was created for. Slack apps and plain bots have none. */
MUST_CHECK int bot_integration_find(struct task *task, struct slice bot, struct slice chat,
                                    struct bot_integration *out);

#endif /* CHATD_BOTS_INTEGRATION_H_ */
