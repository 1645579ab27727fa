/* raft/program/drill.h -- keeps a restore drill apart from everything real.
 *
 * A drill is a cluster that `parley restore --drill` built. The mark is part of the cluster's id,
 * so it is in every data file and greeting, and no setting removes it.
 *
 * - A drill's nodes move no cold history, and serve no backups.
 * - Later clients use a drill only if their process is in drill mode, and then use nothing else.
 * - A process in drill mode makes no HTTP, SMTP or LDAP request, except to read from S3.
 *
 * The mode is global to the process, so that no caller can forget to pass it on.
 * Thread: any. Format: log/FORMAT.md, "Drills". Tests: drill_test. */
#ifndef RAFT_PROGRAM_DRILL_H_
#define RAFT_PROGRAM_DRILL_H_

#include <stdbool.h>
#include <stdint.h>

#define DRILL_REFUSAL "not allowed in a restore drill"

uint64_t drill_cluster_id(uint64_t random); /* Make the id of a new drill. */
bool drill_is_cluster(uint64_t cluster);    /* Whether this is a drill's id. */

void drill_enter(void);     /* Enter drill mode for good. Call this before creating any client. */
bool drill_is_active(void); /* Whether this process is in drill mode. */

#endif /* RAFT_PROGRAM_DRILL_H_ */
