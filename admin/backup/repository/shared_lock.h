/* admin/backup/repository/shared_lock.h -- extends the lock of a folder in a bucket to the other
 * machines of the cluster.
 *
 * The lock is a claim (client_claim), so it needs no disk space, and it ends soon after its process
 * dies. It is only advisory: it does nothing while the cluster is unreachable, so conditional
 * writes remain the last protection.
 *
 * Thread: blocks, and runs the event loop. Tests: backup_schedule_test. */
#ifndef ADMIN_BACKUP_REPOSITORY_SHARED_LOCK_H_
#define ADMIN_BACKUP_REPOSITORY_SHARED_LOCK_H_

#include "admin/cli/cli.h"

/* The caller must already exclude the other processes on this machine. `id` identifies the folder.
 * Returns false if another machine has the lock. If the link has no client, this succeeds. */
MUST_CHECK bool shared_lock_take(struct cli_link *link, uint64_t id);
void shared_lock_release(struct cli_link *link, uint64_t id);

#endif /* ADMIN_BACKUP_REPOSITORY_SHARED_LOCK_H_ */
