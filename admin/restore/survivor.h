/* admin/restore/survivor.h -- copies one partition of a stopped node into a single LSM run, which
 * another node can install. The copy includes the changes in the write-ahead log.
 *
 * The work is done in a scratch store, DIR/recover.tmp, which has symbolic links to the node's
 * files. So the node's own data is never changed, and the copy stays on the same (possibly
 * encrypted) disk.
 *
 * Owns:   the scratch folder, which needs disk space for one partition.
 * Thread: calls block while they run the CLI's event loop.
 * Tests:  recover_test. */
#ifndef ADMIN_RESTORE_SURVIVOR_H_
#define ADMIN_RESTORE_SURVIVOR_H_

#include "admin/cli/cli.h"
#include "raft/node/offline.h"

struct survivor_copy {
    struct store_delta *delta; /* The finished copy, as a single run. */
    struct cli_link *link;     /* This field and those below are private. */
    struct store *store;
    struct store_budget budget;
    struct store_fetch fetch;
    char dir[CLI_PATH_BYTES + 16];
};

/* Make the copy. Returns 0, or an exit code after printing an error. Call survivor_copy_close even
 * after an error. */
MUST_CHECK int survivor_copy_open(struct cli_link *link, struct offline *node, part_t part,
                                  struct survivor_copy *out);
void survivor_copy_close(struct survivor_copy *copy);

#endif /* ADMIN_RESTORE_SURVIVOR_H_ */
