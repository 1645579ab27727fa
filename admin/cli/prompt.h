/* admin/cli/prompt.h -- confirmation prompts for risky operations.
 *
 * Thread: the main thread. The functions block until the user answers. */
#ifndef ADMIN_CLI_PROMPT_H_
#define ADMIN_CLI_PROMPT_H_

#include "admin/cli/cli.h"

/* --yes. Every command that calls prompt_deletion has it. */
extern const struct command_option PROMPT_OPTIONS[];
#define OPTION_YES "", .kind = OPTION_IS_GROUP, .group = PROMPT_OPTIONS

/* Whether the command would ask: it runs in a terminal, without --yes or --json. */
bool prompt_possible(void);
/* Ask "Continue? [y/N]" on stderr. Returns whether the answer is yes. Unless `link` is NULL, its
 * loop keeps running during the wait, so that the nodes do not close its connections. */
bool prompt_continue(struct cli_link *link);
/* Describe what will be deleted, and get a confirmation from --yes or at the terminal. Without
 * either, refuse. Returns 0, or an exit code after printing an error. */
PRINTF_LIKE(2, 3) MUST_CHECK int prompt_deletion(struct cli_link *link, const char *format, ...);
/* Replace "This cannot be undone." in that prompt. `text` is borrowed. The deletion is then
 * refused if the cluster's level is too low to undo it. */
void prompt_set_undo(const char *text);

#endif /* ADMIN_CLI_PROMPT_H_ */
