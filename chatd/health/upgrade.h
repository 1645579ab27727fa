/* chatd/health/upgrade.h -- raises the cluster level once all daemons have run this release for a
 * waiting period, during which an operator can still roll back.
 *
 * The start of the period is a record (records.h). It is deleted whenever an older node or
 * front-end is seen, so a rollback starts the period again. The period ends by the nodes' trusted
 * time, because a wrong clock must not cause a step that cannot be undone.
 *
 * Thread: the task's. Format: log/FORMAT.md, "Health". Tests: upgrade_test. */
#ifndef CHATD_HEALTH_UPGRADE_H_
#define CHATD_HEALTH_UPGRADE_H_

#include "chatd/health/facts.h"

/* Append what keeps the level from being raised now, as a list with semicolons. Returns whether
 * that includes an older daemon, rather than only ones that do not respond. */
bool upgrade_obstacles(const struct health_facts *facts, struct buf *list);
/* Return the Unix time at which the waiting period ends, or 0 if it has not begun. */
int64_t upgrade_due_ms(const struct health_facts *facts);
/* Cancel the waiting period if an older version wrote one of these front-ends' records, because it
 * may have run while no new front-end did. Call this before replacing or deleting a record. Those
 * of absent front-ends are updated, so that they count only once. Errors: those of record_write. */
MUST_CHECK int upgrade_notice_rollback(struct task *task, json_t *front_ends);
/* Start or cancel the period, or raise the level. Only the front-end that is `in_charge` starts or
 * raises. After an error, the next call tries again. */
MUST_CHECK int upgrade_watch(struct task *task, const struct health_facts *facts, bool in_charge);

#endif /* CHATD_HEALTH_UPGRADE_H_ */
