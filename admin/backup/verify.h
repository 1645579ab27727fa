/* admin/backup/verify.h -- runs the checks of `parley backup verify` for a command that is about to
 * restore a backup.
 *
 * Thread: runs its own event loop. Errors: 0, or an exit code after printing an error. */
#ifndef ADMIN_BACKUP_VERIFY_H_
#define ADMIN_BACKUP_VERIFY_H_

#include "admin/backup/folder.h"

/* Verify the newest backup made no later than `until_ms` (0 means no limit) in the folder `name`,
 * and print the result. Settings and S3 objects are not checked. With `salvage`, only the manifest
 * and the revocations are checked. `cli` must not be connected. *out must be zeroed, and receives
 * the manifest. Call backup_free on it even after an error. *was_encrypted says whether its cluster
 * was encrypted at rest. */
MUST_CHECK int backup_verify(struct cli *cli, const struct folder_options *options,
                             const char *name, int64_t until_ms, bool salvage, struct backup *out,
                             bool *was_encrypted);

#endif /* ADMIN_BACKUP_VERIFY_H_ */
