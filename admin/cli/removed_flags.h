/* admin/cli/removed_flags.h -- tells a script of version 0.5 what has replaced a backup flag,
 * because its backups stop until somebody changes it.
 *
 * Thread: any; no state. Tests: repository_test. */
#ifndef ADMIN_CLI_REMOVED_FLAGS_H_
#define ADMIN_CLI_REMOVED_FLAGS_H_

/* Call this after a usage error. It prints a line for each such flag. */
void removed_flags_explain(int argc, char *const argv[]);

#endif /* ADMIN_CLI_REMOVED_FLAGS_H_ */
