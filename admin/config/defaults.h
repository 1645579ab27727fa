/* admin/config/defaults.h -- defaults for commands' options, from the settings of this machine's
 * daemons, both local and stored.
 *
 * Borrows: the task, whose memory holds all results. Thread: the main one; blocks on files.
 * Errors: none. What cannot be read counts as unset, so the command asks for its option. */
#ifndef ADMIN_CONFIG_DEFAULTS_H_
#define ADMIN_CONFIG_DEFAULTS_H_

#include "admin/cli/cli.h"
#include "admin/cli/cold_options.h"

/* Write the first `origin`, if cli's nodes are those of this machine's cluster. */
MUST_CHECK bool default_origin(const struct cli *cli, char out[CLI_PATH_BYTES]);
/* Complete `options` with the bucket of "logd" or "chatd". They stay as they are if they name
 * another bucket, or if they need nothing more. */
void default_bucket(struct task *task, const char *daemon, struct cold_options *options);

struct egress;
/* Return chatd's rules for URLs that any user can choose, with its outbound proxy. */
struct egress *default_user_egress(struct task *task);

struct default_signer {
    const char *path, *issuer, *audience; /* Each may be empty. */
};
/* Return the file of chatd's key and the claims that it requires, if it has exactly one HS256 key.
 */
struct default_signer default_signer(struct task *task);

#endif /* ADMIN_CONFIG_DEFAULTS_H_ */
