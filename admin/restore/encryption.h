/* admin/restore/encryption.h -- what a restore does for end-to-end encrypted chats.
 *
 * - It deletes all one-time keys, because they may have been handed out since the backup.
 * - It drops the devices and identities that the revocations list as removed or replaced.
 * - It expires the devices whose login has ended.
 * - It repairs each member's list of encrypted chats, and rewrites each roster.
 * - It turns encryption off if the backup is from before that feature, as an upgrade does.
 *
 * Thread: calls block while they run the CLI's event loop. Tests: encryption_test. */
#ifndef ADMIN_RESTORE_ENCRYPTION_H_
#define ADMIN_RESTORE_ENCRYPTION_H_

#include "admin/restore/restore.h"

/* Run the steps above. Call this after reapplying the revocations, and before front-ends may use
 * the cluster. It is safe to repeat. Returns 0 or an ERR_*. */
MUST_CHECK int encryption_restore(struct restore_job *job);

#endif /* ADMIN_RESTORE_ENCRYPTION_H_ */
