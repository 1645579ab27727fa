/* admin/cluster/backup_report.h -- what `parley status` says about backups.
 *
 * Thread: the task's. Format: log/FORMAT.md, "The repository". Tests: repository_test. */
#ifndef ADMIN_CLUSTER_BACKUP_REPORT_H_
#define ADMIN_CLUSTER_BACKUP_REPORT_H_

#include "admin/cli/cli.h"

/* In a folder's record, the time of its oldest backup, if the backups leave out cold history. */
#define BACKUP_NEEDS_COLD_MS "needs_cold_since_ms"

/* In the record of a folder: the place to which the backups have moved from there. */
#define BACKUP_REPLACED_BY "replaced_by"

/* The end of a sentence about a backup. It takes PLURAL(count). */
#define BACKUP_OMITS "leaves out %" PRIu64 " upload%s in S3: a restore needs that bucket too\n"

/* Return an array, which the task owns, with the last backup in each folder that is in use.
 * `damage` is the report REPORT_BACKUP_DAMAGED, or NULL. */
json_t *backup_report_read(struct task *task, const json_t *damage);
void backup_report_print(const json_t *backups); /* `backups` is borrowed, and may be NULL. */
/* Print only when erased data leaves each folder. */
void backup_report_print_erasure(const json_t *backups);

#endif /* ADMIN_CLUSTER_BACKUP_REPORT_H_ */
