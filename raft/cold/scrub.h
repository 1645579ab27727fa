/* raft/cold/scrub.h -- finds lost objects of cold history before a user asks for them.
 *
 * A pass walks the streams of the partitions that this node leads. For each stream, the monitor
 * checks one piece per object. Bucket requests cost money, so they are at least SCRUB_READ_MS
 * apart, and there is an hour's pause between passes.
 *
 * Borrows: `env`, the monitor and the partitions.
 * Thread:  the event loop's. Tests: grid_cold_test. */
#ifndef RAFT_COLD_SCRUB_H_
#define RAFT_COLD_SCRUB_H_

#include "raft/cold/monitor.h"
#include "raft/part/part.h"

enum { SCRUB_READ_MS = 2000, SCRUB_FIRST_MS = 5 * 60 * 1000, SCRUB_PAUSE_MS = 3600 * 1000 };

struct cold_scrub;

struct cold_scrub *cold_scrub_create(struct env *env, struct cold_monitor *monitor);
/* `parts` is indexed by partition number, with NULL for partitions that are not open. */
void cold_scrub_tick(struct cold_scrub *scrub, struct part *const parts[], unsigned parts_count);
void cold_scrub_destroy(struct cold_scrub *scrub); /* Close the partitions first. Accepts NULL. */

#endif /* RAFT_COLD_SCRUB_H_ */
