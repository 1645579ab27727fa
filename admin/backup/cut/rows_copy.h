/* admin/backup/cut/rows_copy.h -- copies the changed rows of all partitions into a backup's files,
 * so that they end at one consistent cut (cut.h).
 *
 * Borrows: everything that the struct points to.
 * Thread: the functions block, and run the event loop of the folder's link.
 * Errors: 0, or an exit code after printing an error. If no cut is possible, the rows are still
 * copied, with a warning, and the backup is marked (mixed.h). */
#ifndef ADMIN_BACKUP_CUT_ROWS_COPY_H_
#define ADMIN_BACKUP_CUT_ROWS_COPY_H_

#include "admin/backup/chain.h"
#include "admin/cli/survey.h"
#include "raft/wire/window.h"

struct rows_copy {
    const struct survey *survey;
    unsigned nodes_count; /* The nodes that the command was given, which the survey lists first. */
    const struct backup_folder *folder;
    /* Gets the new files. Its number increases if they need more than one round. */
    struct backup *backup;
    struct chain_reader *reader; /* Verifies the new files. */
    uint64_t rate_mib;
    bool rolled_back; /* As rollback_check reported. */

    /* Outputs, which start as zeroes. */
    uint64_t first_number;  /* The lowest number that a new file can have. */
    unsigned parts_count;   /* Partitions that have a new file. */
    unsigned written_count; /* New files. */
    uint64_t written_bytes;

    /* Private. For rate limiting: when the transfer began, and the bytes transferred since then. */
    uint64_t since_ms, sent_bytes;
    uint64_t copied_bytes;
    uint64_t reserve_bytes; /* The space to leave free if a node has its data on the same disk. */
    struct window windows[NODES_MAX]; /* Each node's transfer window, indexed like the survey. */
};

/* Copy the rows, and record that in the cluster (rollback.h). Does not write the manifest. */
MUST_CHECK int rows_copy_run(struct rows_copy *copy);
/* Afterward, apply the same limits on rate and free space to other data. `arg` is the struct. */
MUST_CHECK int rows_copy_admit(void *arg, uint64_t bytes);

#endif /* ADMIN_BACKUP_CUT_ROWS_COPY_H_ */
