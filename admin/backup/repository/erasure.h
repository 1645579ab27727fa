/* admin/backup/repository/erasure.h -- predicts when erased data leaves a backup folder.
 *
 * The backups of a month share one full copy, so the data stays until the last of them is deleted,
 * and in a bucket with versions, until those expire.
 *
 * Thread: blocks, and runs the event loop. Tests: repository_test. */
#ifndef ADMIN_BACKUP_REPOSITORY_ERASURE_H_
#define ADMIN_BACKUP_REPOSITORY_ERASURE_H_

#include "admin/backup/thinning.h"

/* Add to `result` the sentence "erasure", and "erased_by_ms", which is null unless data that is
 * erased now will be gone from the whole folder by then. `rules` are those that `forget` applies
 * regularly. Returns 0, or an exit code after printing an error. */
MUST_CHECK int erasure_forecast(const struct backup_folder *folder,
                                const struct thinning_rules *rules, bool monthly, json_t *result);

#endif /* ADMIN_BACKUP_REPOSITORY_ERASURE_H_ */
