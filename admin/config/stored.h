/* admin/config/stored.h -- the vault's document `settings`, which all `parley config` commands use.
 *
 * Borrows: cli, whose task holds all results. Thread: blocks, and runs the event loop.
 * Errors: 0, or an exit code after its message. Format: log/FORMAT.md. */
#ifndef ADMIN_CONFIG_STORED_H_
#define ADMIN_CONFIG_STORED_H_

#include "admin/config/value.h"
#include "admin/config/vault.h"

#define STORED_DOCUMENT "settings"

struct stored {
    struct cli *cli;
    struct task *task;
    struct vault vault;
    struct vault_document document;
    struct local local;
};

/* Connect, wait for this machine's other `parley config` commands, and read the document. */
MUST_CHECK int stored_open(struct stored *stored, struct cli *cli);
/* Read the document again. */
MUST_CHECK int stored_read(struct stored *stored);
/* Return a setting's array of values (value.h), or NULL if it is not stored. */
json_t *stored_get(const struct stored *stored, const struct shared_setting *setting);
/* Change a setting in memory. NULL removes it. */
void stored_set(struct stored *stored, const struct shared_setting *setting, json_t *values);
/* Return the number of changes so far, which is the version that operators see. */
json_int_t stored_version(const struct stored *stored);
/* Return a salted hash of `tree` in hex, which can be shown even if the tree has secrets. */
const char *stored_digest(const struct stored *stored, const json_t *tree);
/* Call `edit`. If it changes anything, validate the result, store it, and audit it as `action`.
 * After a concurrent change, this starts again with the newer document. */
MUST_CHECK int stored_update(struct stored *stored, const char *action,
                             int (*edit)(struct stored *stored, void *arg), void *arg);

/* Return a setting's name, with a prefix such as "logd." if both daemons have it. */
const char *stored_name(struct task *task, const struct shared_setting *setting);
/* Find the one or two settings that an operator means by `name`. `out` ends with NULL. */
MUST_CHECK int stored_lookup(struct slice name, const struct shared_setting *out[3]);
/* Return an array's strings, separated by commas. */
const char *stored_join(struct task *task, const json_t *names);

#endif /* ADMIN_CONFIG_STORED_H_ */
