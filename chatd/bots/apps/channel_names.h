/* chatd/bots/apps/channel_names.h -- the names by which a bot posts to channels.
 *
 * A name is bound to a channel when the bot first uses it, and stays bound through renames.
 * Otherwise a member could take over a bot's messages by giving their own channel a name that was
 * given up. Names ignore case, accents and a leading #. Errors: those of db.h. Tests:
 * web_bolt_test. */
#ifndef CHATD_BOTS_APPS_CHANNEL_NAMES_H_
#define CHATD_BOTS_APPS_CHANNEL_NAMES_H_

#include "chatd/db/db.h"

/* *chat is in the task's memory. Returns ERR_PERM if the bot is no longer in the name's channel. A
 * new name is searched among the bot's unarchived groups, with ERR_NOT_FOUND if none has it,
 * ERR_EXISTS if several do, and ERR_TOO_BIG if the bot is in more than 1,000. */
MUST_CHECK int channel_name_resolve(struct task *task, struct slice bot, struct slice name,
                                    struct slice *chat);
/* Return a transaction that binds the name to `chat`, whatever it meant before. */
struct db_txn *channel_name_txn(struct task *task, struct slice bot, struct slice name,
                                struct slice chat);

#endif /* CHATD_BOTS_APPS_CHANNEL_NAMES_H_ */
