/* chatd/bots/command.h -- how slash commands are stored, under HOOKS_COMMAND. op_command.c runs
 * them.
 *
 * Each command belongs to one group, and has a bot in that group. Removing the bot disables the
 * command.
 * Thread: any, or the task's. Tests: hooks_test. */
#ifndef CHATD_BOTS_COMMAND_H_
#define CHATD_BOTS_COMMAND_H_

#include "chatd/db/db.h"
#include "chatd/db/integrations.h"

#define SLACK_API_PATH "/hooks/api/" /* See slack_api.c. */

enum {
    COMMAND_NAME_BYTES_MAX = 32,
    COMMAND_HELP_BYTES_MAX = 200,
    COMMAND_URL_BYTES_MAX = 1000,
};

struct slash_command {
    struct slice bot, url; /* `bot` is stored first, for commands_include. */
    /* The key that signs the command's requests. Its type also selects the request format: ours or
     * Slack's (signature.h). */
    struct slice key;
    struct slice help; /* Help text: the command's arguments, and what it does. */
    struct slice site; /* Slack format only: the URL at which the app reaches this cluster. */
};
void command_encode(const struct slash_command *command, struct buf *out);
/* Decode a stored command. *out points into `value`. Returns 0 or ERR_CORRUPT. */
MUST_CHECK int command_decode(struct slice value, struct slash_command *out);
/* Whether name is valid: a lowercase letter, followed by lowercase letters, digits, - and _. */
bool command_name_valid(struct slice name);
/* Return the attribute key under which a command is stored. If `name` is empty, return the prefix
 * of all the group's commands. */
struct slice command_key(struct task *task, struct slice chat, struct slice name);

/* Make room for another command in the group. At the limit, this deletes a command whose bot has
 * left the group. Returns ERR_TOO_BIG if no command can be deleted. */
MUST_CHECK int command_make_room(struct task *task, struct slice chat);
/* Delete the bot's commands in all groups. */
MUST_CHECK int commands_drop(struct task *task, struct slice bot);

#endif /* CHATD_BOTS_COMMAND_H_ */
