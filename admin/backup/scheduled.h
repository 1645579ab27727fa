/* admin/backup/scheduled.h -- this machine's scheduled backups, as its recovery file describes
 * them. Commands use that folder by default, and need no options for it.
 *
 * Borrows: the task, whose memory holds all results. Thread: blocks. */
#ifndef ADMIN_BACKUP_SCHEDULED_H_
#define ADMIN_BACKUP_SCHEDULED_H_

#include "admin/backup/repository/counts.h"
#include "admin/backup/repository/repository.h"

enum { BACKUP_RATE_MIB_MAX = 1000000 };

/* Return the members of the recovery file, or else those of a converted backup.env, or NULL. */
json_t *scheduled_read(struct task *task);
const char *scheduled_folder(struct task *task); /* Returns "" if there is none. */
/* Like scheduled_folder, but fail with an explanation if there is none. */
MUST_CHECK int scheduled_require_folder(struct task *task, const char **folder);
/* Whether `name` is NULL or is the scheduled folder itself. */
bool scheduled_is_folder(struct task *task, const char *name);
/* Whether `name` is the scheduled folder, or is inside it. */
bool scheduled_contains(struct task *task, const char *name);
/* Like repository_load for the scheduled folder, but write the identity again if it was lost. */
MUST_CHECK int scheduled_repository_open(const struct backup_folder *folder,
                                         struct repository *out);

enum scheduled_job { SCHEDULED_BACKUP, SCHEDULED_REVOCATIONS, SCHEDULED_VERIFY, SCHEDULED_JOBS };
extern const struct count_names SCHEDULED_JOB_NAMES; /* The counts are seconds. */
/* Return the interval of a periodic job. */
int64_t scheduled_every_ms(struct task *task, enum scheduled_job job);
/* Call conditions_report_job for a run of the job's command, whose exit code is `rv`. */
int scheduled_report(struct cli *cli, enum scheduled_job job, int rv);
/* Record that the job has run, so that three missed runs raise a warning. */
void scheduled_record_run(struct task *task, enum scheduled_job job);
/* Return the MiB per second at which to back up to the folder `name`, which may be NULL. */
uint64_t scheduled_rate_mib(struct task *task, const char *name);
/* Return the folder that has the settings of the cluster's buckets, or "" if this machine lacks
 * them. */
const char *scheduled_bucket_settings(struct task *task, const struct cli *cli);

/* If `name` is a bucket, add the scheduled S3 options, unless `options` name another server. */
void scheduled_s3_options(struct task *task, const char *name, struct folder_options *options);
/* If `name` is the scheduled folder or is inside it, add its key and S3 options. */
void scheduled_options(struct task *task, const char *name, struct folder_options *options);
const char *scheduled_key(struct task *task); /* The key file of the scheduled folder, or "". */
/* Load the newest backup of a folder that has no key yet. Returns 0, ERR_PERM if it is encrypted,
 * or another ERR_*. */
MUST_CHECK int folder_try_without_key(const struct backup_folder *folder);
/* Call folder_locate and folder_use_key. `name` may be a recovery file, or NULL for the scheduled
 * folder. Returns 0, or an exit code after its message. */
MUST_CHECK int folder_find(const struct folder_options *given, struct cli_link *link,
                           const char *name, struct backup_folder *out);

#endif /* ADMIN_BACKUP_SCHEDULED_H_ */
