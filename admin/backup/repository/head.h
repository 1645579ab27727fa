/* admin/backup/repository/head.h -- the repository's head, which shows that its cluster is alive.
 *
 * The backup service stores a new head whenever it has stored no segment for a while. A restore
 * watches for either, so it needs neither a correct clock nor a connection to the old nodes.
 *
 * Thread: blocks, and runs the event loop. Errors: 0, or an exit code after printing an error.
 * Format: log/FORMAT.md, "The repository". Tests: repository_head_test. */
#ifndef ADMIN_BACKUP_REPOSITORY_HEAD_H_
#define ADMIN_BACKUP_REPOSITORY_HEAD_H_

#include "admin/backup/series.h"
#include "raft/wire/identity.h"

#define HEAD_RUNNING "nothing was done, because a cluster is running"

enum { HEAD_NAME_BYTES = 40 };

/* The last head that this process has stored. It starts as zeroes. */
struct repository_head {
    char name[HEAD_NAME_BYTES];
    char subfolder[SERIES_NAME_BYTES + 1]; /* Where segments go: "/2027-01", or empty. */
};

/* Store a head that promises another head, or a segment in `folder`, every `renewal_ms`, and lists
 * the nodes of `map`. Delete the earlier heads. */
MUST_CHECK int head_store(const struct backup_folder *folder, uint64_t renewal_ms,
                          const struct identity *map, struct repository_head *head);
/* Make sure that a head lists the nodes even if no service runs. Such a head is not a lease, unless
 * `has_service` is set: it then stands in for a lease that was lost with the repository's files. */
MUST_CHECK int head_list_nodes(const struct backup_folder *folder, const struct identity *map,
                               bool has_service);
/* Replace the head of the repository `root` with one for its new owner, which has the nodes of
 * `map`. The interval stays the same. */
MUST_CHECK int head_pass_on(const struct backup_folder *root, const struct identity *map);
/* Whether the head can be read back. This prints nothing. */
bool head_is_stored(const struct backup_folder *folder, const struct repository_head *head);
/* Fail if a cluster still writes to the repository that has `folder`. With a lease, this takes one
 * and a half times its interval, and sets *had_lease. The error ends with `advice`. `writer` must
 * be zeroed, and gets the cluster's id and the nodes' client addresses from the head. */
MUST_CHECK int head_require_silence(const struct backup_folder *folder, const char *advice,
                                    struct identity *writer, bool *had_lease);

#endif /* ADMIN_BACKUP_REPOSITORY_HEAD_H_ */
