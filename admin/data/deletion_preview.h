/* admin/data/deletion_preview.h -- shows how much `chat delete` and `user erase` would delete.
 *
 * If `dry_run` is set, these functions only print the amount. Otherwise they call prompt_deletion.
 * `name` must already be escaped for the terminal.
 *
 * Thread: the functions block, running the event loop of `link`.
 * Errors: they return 0, or an exit code after printing an error. Tests: deletion_test. */
#ifndef ADMIN_DATA_DELETION_PREVIEW_H_
#define ADMIN_DATA_DELETION_PREVIEW_H_

#include "admin/cli/cli.h"

struct deletion_options {
    bool dry_run;
};
extern const struct command_option DELETION_OPTIONS[];

/* Preview the deletion of a group. This reads the whole group. *amount is for the command's JSON,
 * and belongs to the link's task. */
MUST_CHECK int deletion_preview_group(struct cli_link *link, struct slice chat, const char *name,
                                      bool dry_run, json_t **amount);
/* Preview the erasure of a user. This reads all chats. Scripts skip the count, because the erasure
 * prints its own count. */
MUST_CHECK int deletion_preview_user(struct cli_link *link, struct slice user, const char *name,
                                     bool dry_run);

#endif /* ADMIN_DATA_DELETION_PREVIEW_H_ */
