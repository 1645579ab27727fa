/* admin/backup/repository/env_file.h -- reads and changes this machine's backup.env.
 *
 * systemd passes the same file to the timers. It skips lines that it does not understand, and takes
 * a comment after a value as part of that value, so this reader reports such lines.
 *
 * Borrows: the task, whose memory holds all results. Thread: blocks. Tests: repository_test. */
#ifndef ADMIN_BACKUP_REPOSITORY_ENV_FILE_H_
#define ADMIN_BACKUP_REPOSITORY_ENV_FILE_H_

#include "admin/cli/cli.h"

enum { BACKUP_RATE_MIB_MAX = 1000000 };

struct backup_env {
    json_t *values;    /* The variables, by their names without PARLEY_BACKUP_. */
    const char *fault; /* Describes an invalid line, or is NULL. */
    bool invalid_dir;  /* The line with PARLEY_BACKUP_DIR is invalid. */
};

/* Read the file. A missing or unreadable one has no variables. */
struct backup_env backup_env_read(struct task *task);
/* Set the variables in the borrowed object `changes`, and keep all other lines. Returns 0, or an
 * exit code after printing an error. */
MUST_CHECK int backup_env_change(struct task *task, json_t *changes);
/* Durably replace a file with one that only its owner can read. Returns like backup_env_change. */
MUST_CHECK int backup_env_write_private(struct task *task, const char *name, struct slice text);

#endif /* ADMIN_BACKUP_REPOSITORY_ENV_FILE_H_ */
