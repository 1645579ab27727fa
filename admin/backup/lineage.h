/* admin/backup/lineage.h -- checks whether two states of a cluster belong to the same history.
 *
 * A cluster that is rolled back to a disk snapshot reuses Raft indexes and seqs for different
 * writes. To detect this, the cluster keeps a generation counter for each backup folder, which is
 * incremented before that folder's revocations are saved. The revocations file records all the
 * counters. Counters never decrease within one history, so a lower counter proves a rollback.
 *
 * A lineage is the list of these counters, each encoded as {u64 folder, u64 generation}. It is
 * empty in a revocations file of version 1.
 *
 * Thread: the functions block, and run the event loop. Errors: 0, or an ERR_*. Tests:
 * rollback_test. */
#ifndef ADMIN_BACKUP_LINEAGE_H_
#define ADMIN_BACKUP_LINEAGE_H_

#include "admin/backup/folder.h"

enum { LINEAGE_ENTRY_BYTES = 16 };

/* Read the cluster's current lineage, replacing the contents of `out`. */
MUST_CHECK int lineage_read(struct cli_link *link, struct buf *out);
/* Increment the folder's generation counter. ERR_NO_SPACE is ignored, because backups matter most
 * when the cluster's disks are full. */
MUST_CHECK int lineage_advance(const struct backup_folder *folder);
/* Whether the state `later` equals or descends from the state `earlier`. */
bool lineage_follows(struct slice later, struct slice earlier);

#endif /* ADMIN_BACKUP_LINEAGE_H_ */
