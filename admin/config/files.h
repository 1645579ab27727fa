/* admin/config/files.h -- turns the stored settings into shared.ini and the secret files in
 * shared/.
 *
 * A secret file's name depends on its contents, so replacing shared.ini switches everything at
 * once. An S3 login is named after its bucket instead, so that logd picks up a new key without a
 * restart.
 *
 * Thread: blocks, and runs the event loop. Errors: a message in the task's memory, or NULL. */
#ifndef ADMIN_CONFIG_FILES_H_
#define ADMIN_CONFIG_FILES_H_

#include "admin/config/stored.h"

/* Run --check for each daemon of this machine. With `for_all`, also check the settings without any
 * local ones, which could hide an error that other machines would have. */
const char *files_check(const struct stored *stored, bool for_all);
/* Whether this machine's files match the settings. */
bool files_are_current(const struct stored *stored);
/* Write this machine's files. */
const char *files_write(const struct stored *stored);
/* Delete the secret files that the settings no longer name. */
void files_prune(const struct stored *stored);

#endif /* ADMIN_CONFIG_FILES_H_ */
