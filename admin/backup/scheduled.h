/* admin/backup/scheduled.h -- this machine's scheduled backups, as its backup.env describes them.
 * Commands use that folder by default, and need no options for it.
 *
 * Borrows: the task, whose memory holds all results. Thread: blocks. */
#ifndef ADMIN_BACKUP_SCHEDULED_H_
#define ADMIN_BACKUP_SCHEDULED_H_

#include "admin/backup/repository/repository.h"
#include "admin/backup/thinning.h"

/* Return the value of PARLEY_BACKUP_<name>, or "" if it is unset or the file cannot be read. */
const char *scheduled_setting(struct task *task, const char *name);
/* Whether `name` is NULL or is the scheduled folder itself. */
bool scheduled_is_folder(struct task *task, const char *name);
/* If scheduled_is_folder, fail unless every line of backup.env is valid. */
MUST_CHECK int scheduled_validate(struct task *task, const char *name);
/* Get the rules by which the schedule deletes backups, if any. Returns false if they are invalid.
 */
MUST_CHECK bool scheduled_rules(struct task *task, struct thinning_rules *out);
#define SCHEDULED_INVALID_RULES                                                               \
    "backup.env: PARLEY_BACKUP_KEEP takes only --keep-* options, and PARLEY_BACKUP_MONTHS a " \
    "number of months, at least 1"
/* Like scheduled_rules, but also keep what the repository's own rules keep. A machine whose
 * backup.env is out of date then deletes nothing early. */
MUST_CHECK bool scheduled_repository_rules(struct task *task, const struct repository *repository,
                                           struct thinning_rules *out);
/* Like repository_load for the scheduled folder, but write the identity again if it was lost. */
MUST_CHECK int scheduled_repository_open(const struct backup_folder *folder,
                                         struct repository *out);
/* Return the interval of a periodic job. */
enum scheduled_job { SCHEDULED_BACKUP, SCHEDULED_REVOCATIONS, SCHEDULED_VERIFY };
int64_t scheduled_every_ms(struct task *task, enum scheduled_job job);
/* Return the MiB per second at which to back up to the folder `name`, which may be NULL. */
uint64_t scheduled_rate_mib(struct task *task, const char *name);
/* Whether the value of a switch, which may be NULL, turns it on. */
bool scheduled_is_on(const char *value);
/* If `name` is the scheduled folder or is inside it, add its key and S3 options. */
void scheduled_options(struct task *task, const char *name, struct folder_options *options);
const char *scheduled_key(struct task *task); /* The key file of the scheduled folder, or "". */
/* Call folder_locate and folder_use_key. `name` may be a recovery file, or NULL for the scheduled
 * folder. Returns 0, or
 * an exit code after its message. */
MUST_CHECK int folder_find(const struct folder_options *given, struct cli_link *link,
                           const char *name, struct backup_folder *out);

#endif /* ADMIN_BACKUP_SCHEDULED_H_ */
