/* admin/backup/repository/bucket_rules.h -- finds lifecycle rules that would damage the backups.
 *
 * Thread: blocks, and runs the event loop. Tests: repository_test. */
#ifndef ADMIN_BACKUP_REPOSITORY_BUCKET_RULES_H_
#define ADMIN_BACKUP_REPOSITORY_BUCKET_RULES_H_

#include "admin/backup/folder.h"

/* Return a sentence about such a rule, or NULL. A bucket that does not reveal its rules gives NULL
 * too. */
const char *bucket_rules_problem(const struct backup_folder *folder);

#endif /* ADMIN_BACKUP_REPOSITORY_BUCKET_RULES_H_ */
