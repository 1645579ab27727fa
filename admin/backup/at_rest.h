/* admin/backup/at_rest.h -- carries a cluster's encryption at rest over to its backups, and from
 * there to a restored cluster.
 *
 * Thread: blocks, and runs the event loop. Errors: 0, or an exit code after printing an error.
 * Format: log/FORMAT.md, "The repository". Tests: encrypted_copies_test. */
#ifndef ADMIN_BACKUP_AT_REST_H_
#define ADMIN_BACKUP_AT_REST_H_

#include "admin/backup/folder.h"
#include "admin/cli/survey.h"

bool at_rest_is_on(const struct survey *survey); /* Whether any node encrypts its data. */
/* Give a folder without a key this machine's backup key, or fail if there is none. */
MUST_CHECK int at_rest_require_key(struct backup_folder *folder);
/* Record in the folder whether its cluster is encrypted at rest, or read that record. */
MUST_CHECK int at_rest_write(const struct backup_folder *folder, bool is_on);
MUST_CHECK int at_rest_read(const struct backup_folder *folder, bool *is_on);

#endif /* ADMIN_BACKUP_AT_REST_H_ */
