/* admin/data/expiry.h -- shows how much history a new retention policy would delete immediately.
 *
 * If options.dry_run is set, these functions only print the amount. Otherwise they call
 * prompt_deletion if anything would be deleted. They also set *amount for the command's JSON,
 * unless nothing is deleted. The link's task owns it.
 *
 * Thread: the functions block, running the event loop of `link`.
 * Errors: they return 0, or an exit code after printing an error. Tests: deletion_test. */
#ifndef ADMIN_DATA_EXPIRY_H_
#define ADMIN_DATA_EXPIRY_H_

#include "admin/cli/cli.h"
#include "chatd/admin/retention.h"

/* The flags that `parley retention` and `parley org retention` share. */
struct expiry_options {
    bool undo, now, dry_run;
};
extern const struct command_option EXPIRY_OPTIONS[];

/* Print how to undo a shortening, if there is one, and return the same as JSON, or NULL. `command`
 * is the command line without --undo. */
json_t *expiry_print_undo(struct task *task, struct retention_undo undo, const char *command);

/* Preview a new default retention for groups, direct chats or both. If `days` is 0, nothing
 * expires. */
MUST_CHECK int expiry_review_default(struct cli_link *link, enum retention_kind kind, uint64_t days,
                                     struct expiry_options options, json_t **amount);
/* Preview a new policy for one stream, which must exist. */
MUST_CHECK int expiry_review_policy(struct cli_link *link, struct slice stream,
                                    struct retention policy, struct expiry_options options,
                                    json_t **amount);

#endif /* ADMIN_DATA_EXPIRY_H_ */
