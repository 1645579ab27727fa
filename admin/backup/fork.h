/* admin/backup/fork.h -- records the fork point: where the history of a restored cluster diverges
 * from that of its predecessor, the cluster that was backed up.
 *
 * After that point, the two clusters use the same Raft indexes and seqs for different writes. A
 * restore stores the fork point in the new cluster, which also inherits the fork points of earlier
 * restores. The revocations file includes the fork points, so that the file can be applied to a
 * predecessor's backups.
 *
 * Thread: the thread that runs the task. Format: log/FORMAT.md, "Backup state in the cluster".
 * Tests: second_restore_test. */
#ifndef ADMIN_BACKUP_FORK_H_
#define ADMIN_BACKUP_FORK_H_

#include "admin/backup/revocations.h"

/* The key prefix of a fork point in RESTORE_STREAM. The predecessor's u64 id follows it. */
#define RESTORE_FORK "fork/"
/* A key prefix, followed by the id of a cluster whose revocations were applied. The value is the
 * time of those revocations. */
#define RESTORE_APPLIED "applied/"
/* A key prefix, followed by the id of a cluster whose revocations were applied. The value has the
 * last entry of each partition that those revocations cover. */
#define RESTORE_SEEN "seen/"

/* Store the fork point in the new cluster. `ends` holds the last restored entry of each of the
 * predecessor's partitions. Returns 0 or an ERR_*. */
MUST_CHECK int fork_save(struct task *task, uint64_t predecessor,
                         const struct revocations_mark ends[], unsigned parts_count,
                         const struct revocations *applied);

/* Return the time up to which the cluster that wrote `later` has applied the revocations of
 * `cluster`, or 0 if it has applied none. */
int64_t fork_applied_ms(struct revocations *later, uint64_t cluster);

/* Whether all the revocations in `earlier` were applied when the cluster that wrote `later` was
 * restored. */
bool fork_has_applied(struct revocations *later, const struct revocations *earlier);

/* `one` is an entry in `earlier`. Return whether it reached the cluster that wrote `later`, either
 * in the restored data or by being reapplied. */
bool fork_has_seen(struct revocations *later, struct revocations *earlier,
                   const struct revocation *one);

/* Whether `revocations` was written by a cluster that was restored from `cluster`, directly or
 * indirectly. */
bool fork_descends(struct revocations *revocations, uint64_t cluster);

/* Find where the histories of two clusters diverge, given their revocations. For each partition of
 * `own`, `out` receives the last Raft entry that both have. Returns false unless the `later`
 * cluster descends from the `own` cluster or from one of its predecessors. */
bool fork_find(struct revocations *own, struct revocations *later,
               struct revocations_mark out[PARTITIONS_MAX]);

#endif /* ADMIN_BACKUP_FORK_H_ */
