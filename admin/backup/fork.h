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
/* A key prefix, followed by a cluster id. The key shows that a restore applied that cluster's
 * revocations. The value is their timestamp. */
#define RESTORE_APPLIED "applied/"
/* A key prefix like RESTORE_APPLIED. For each partition, the value holds the last Raft entry
 * covered by the applied revocations. */
#define RESTORE_SEEN "seen/"

/* Store the fork point in the new cluster. `ends` holds the last restored entry of each of the
 * predecessor's partitions. Returns 0 or an ERR_*. */
MUST_CHECK int fork_save(struct task *task, uint64_t predecessor,
                         const struct revocations_mark ends[], unsigned parts_count,
                         const struct revocations *applied);

/* In the functions below, "the `later` cluster" means the cluster that wrote the revocations
 * `later`.
 *
 * A restore may have applied the revocations of `cluster` to the `later` cluster. Return their
 * timestamp, or 0 if none were applied. */
int64_t fork_applied_ms(struct revocations *later, uint64_t cluster);

/* Whether a restore applied all the revocations in `earlier` to the `later` cluster. */
bool fork_has_applied(struct revocations *later, const struct revocations *earlier);

/* Whether the `later` cluster received the entry `one` of `earlier`. The entry may have been part
 * of the restored data, or the restore may have reapplied it. */
bool fork_has_seen(struct revocations *later, struct revocations *earlier,
                   const struct revocation *one);

/* Whether `cluster` is a direct or indirect predecessor of revocations->cluster. */
bool fork_descends(struct revocations *revocations, uint64_t cluster);

/* Find where the histories of the `own` and `later` clusters diverge. For each partition of `own`,
 * `out` receives the last shared Raft entry. Returns true only if the `later` cluster descends from
 * the `own` cluster, or they share a predecessor. */
bool fork_find(struct revocations *own, struct revocations *later,
               struct revocations_mark out[PARTITIONS_MAX]);

#endif /* ADMIN_BACKUP_FORK_H_ */
